package dev.steppe.raft.log;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.raft.storage.PrepareVerdict;
import dev.steppe.raft.storage.StorageDirectory;
import dev.steppe.raft.storage.StorageFile;
import java.util.List;
import org.agrona.BitUtil;
import org.jspecify.annotations.Nullable;

/**
 * Creates one segment, either from the blocks of a former one or from new blocks, which may take as long as the disk
 * needs to write it. Also unmaps and deletes unneeded segments. {@link #perform()} may run on any thread; afterwards
 * the owner of the log passes this object to {@link RaftLog#adopt}.
 *
 * <p>A segment is recycled in this order: the forced base file makes it obsolete; its head is overwritten with that of
 * the new generation and forced; it gets its new name; the folder is synced. Before the last step it is an obsolete
 * segment, whatever its head contains; after it, a prepared one.
 */
public final class SegmentPreparation {
    private final StorageDirectory directory;
    private final LogIdentity identity;
    private final LogConfig config;
    private final int segmentBytes;
    private final long generation;
    private final long reserveBytes;
    private final List<LogSegment> unused;
    private final List<String> surplusNames;
    private final int[] usedOffsets;
    private boolean hasKeptReserve;
    private @Nullable String recycledName;
    private @Nullable LogSegment segment;

    SegmentPreparation(
            StorageDirectory directory, LogIdentity identity, LogConfig config, Place place, SegmentPool pool) {
        int neededBytes = SegmentLayout.FRAMES_OFFSET + FrameHeader.BYTES + place.recordBytes();
        segmentBytes = Math.max(config.segmentBytes(), BitUtil.findNextPositivePowerOfTwo(neededBytes));
        this.directory = directory;
        this.identity = identity;
        this.config = config;
        generation = place.generation();
        reserveBytes = place.reserveBytes();
        unused = pool.takeFree();
        recycledName = pool.takeOne();
        surplusNames = pool.takeSurplus();
        usedOffsets = pool.takeOffsets();
    }

    /**
     * Which segment to create, and how much disk space to leave.
     *
     * @param recordBytes the segment must have space for a frame with that many bytes of records
     * @param reserveBytes free disk space that must remain after allocating new blocks; reused blocks need none
     */
    record Place(long generation, int recordBytes, long reserveBytes) {}

    /** Generation of the new segment. */
    long generation() {
        return generation;
    }

    /** True if {@link #perform()} found disk space that had to be left free. */
    public boolean hasKeptReserve() {
        return hasKeptReserve;
    }

    /** Creates, names and maps the file. Blocks on the disk; may be repeated until it returns PREPARED. */
    public PrepareVerdict perform() throws OperatingFault {
        unused.forEach(LogSegment::close);
        for (String name : surplusNames) {
            directory.delete(name);
        }
        String source = recycledName;
        recycledName = null;
        if (source == null || !isRecycled(source)) {
            long leftBytes = reserveBytes == 0 ? Long.MAX_VALUE : directory.freeBytes() - segmentBytes;
            hasKeptReserve = leftBytes >= 0 && leftBytes < reserveBytes;
            if (hasKeptReserve) {
                return PrepareVerdict.NO_SPACE;
            }
            PrepareVerdict verdict = directory.prepare(
                    SegmentLayout.nameOf(generation),
                    segmentBytes,
                    SegmentLayout.head(identity, generation, 0, segmentBytes));
            if (verdict != PrepareVerdict.PREPARED) {
                return verdict;
            }
        }
        StorageFile file = directory.open(SegmentLayout.nameOf(generation), config.strategy());
        file.warm();
        segment = new LogSegment(file, generation, usedOffsets);
        return PrepareVerdict.PREPARED;
    }

    /** The segment, after {@link #perform()} has returned PREPARED. */
    LogSegment segment() {
        LogSegment made = segment;
        if (made == null) {
            throw Invariant.broken("segment adopted before it was prepared: generation", generation);
        }
        return made;
    }

    /** False if {@code source} has another length than the new segment; then it was deleted. */
    private boolean isRecycled(String source) throws OperatingFault {
        try (StorageFile file = directory.open(source)) {
            if (file.lengthBytes() == segmentBytes) {
                long previous = SegmentLayout.generationOf(source);
                file.write(0, SegmentLayout.head(identity, generation, previous, segmentBytes));
                file.force();
            } else {
                directory.delete(source);
                return false;
            }
        }
        directory.rename(source, SegmentLayout.nameOf(generation));
        return true;
    }
}
