package dev.steppe.raft.node;

import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.core.CoreSettings;
import dev.steppe.raft.log.FrameHeader;
import dev.steppe.raft.log.LogConfig;
import dev.steppe.raft.log.RecordLayout;
import dev.steppe.raft.message.RaftMessageEncoder;
import org.agrona.BitUtil;

/**
 * The sizes that follow from the limits of the configuration. They apply to what this member creates; entries, runs and
 * segments of other sizes, from other members or from before a change of the limits, are accepted as well.
 *
 * @param strideBytes approximate bytes of commands in one batch, and of entries in one message
 * @param runMaxBytes longest run of entries in one message or batch: two strides, and the largest entry
 * @param frameMaxBytes longest frame between members
 * @param chunkFrameMaxBytes longest frame with a snapshot chunk
 * @param slotCount maximum number of proposals under way, a power of two
 */
record NodeSizes(int strideBytes, int runMaxBytes, int frameMaxBytes, int chunkFrameMaxBytes, int slotCount) {
    /** A message of this size, with its headers and the last entry, which may exceed it, fills eight TLS records. */
    private static final int STRIDE_MAX_BYTES = 126 << 10;

    private static final int SEGMENT_STRIDES = 16;
    private static final int SLOT_BYTES = 512;
    private static final int SLOTS_MIN = 64;
    private static final int SLOTS_MAX = 1 << 14;

    static NodeSizes of(RaftConfig.Limits limits) {
        int strideBytes = Math.min(STRIDE_MAX_BYTES, limits.segmentBytes() / SEGMENT_STRIDES);
        int payloadMaxBytes = LogConfig.BATCH_LIMIT_BYTES - 2 * strideBytes - RecordLayout.HEADER_BYTES;
        if (limits.maxEntryBytes() > payloadMaxBytes) {
            throw new IllegalArgumentException("an entry of the log holds at most " + payloadMaxBytes
                    + " bytes, but maxEntryBytes is " + limits.maxEntryBytes() + "; lower it");
        }
        int runMaxBytes = 2 * strideBytes + RecordLayout.recordBytes(limits.maxEntryBytes());
        int slots = BitUtil.findNextPositivePowerOfTwo(limits.proposalQueueBytes() / SLOT_BYTES);
        int chunkBytes = Math.min(CoreSettings.CHUNK_MAX_BYTES, Math.max(1, limits.inFlightBytes() / 4));
        int chunkFrameBytes = RaftMessageEncoder.HEAD_MAX_BYTES + chunkBytes;
        return new NodeSizes(
                strideBytes,
                runMaxBytes,
                Math.max(RaftMessageEncoder.HEAD_MAX_BYTES + runMaxBytes, chunkFrameBytes),
                chunkFrameBytes,
                Math.min(Math.max(slots, SLOTS_MIN), SLOTS_MAX));
    }

    /** Longest frame between members as long as entries are shorter than a stride. */
    int defaultFrameBytes() {
        return Math.min(frameMaxBytes, RaftMessageEncoder.HEAD_MAX_BYTES + 2 * strideBytes);
    }

    /** Longest payload of an entry that a frame of {@code frameMaxBytes} carries. */
    static int payloadMaxBytes(int frameMaxBytes) {
        int recordMaxBytes = frameMaxBytes - RaftMessageEncoder.HEAD_MAX_BYTES;
        return recordMaxBytes / FrameHeader.ALIGNMENT_BYTES * FrameHeader.ALIGNMENT_BYTES - RecordLayout.HEADER_BYTES;
    }

    /** The log configuration of a member with {@code config}, from which these sizes were derived. */
    LogConfig log(RaftConfig config) {
        return new LogConfig(
                config.limits().segmentBytes(), runMaxBytes, config.options().strategy());
    }
}
