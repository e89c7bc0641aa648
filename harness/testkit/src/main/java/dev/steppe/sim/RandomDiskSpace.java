package dev.steppe.sim;

import dev.steppe.fault.SeededRandom;
import dev.steppe.fault.Swarm;
import dev.steppe.raft.api.RaftConfig.Limits;

/**
 * Disk sizes. In a sixth of the runs the log fills the disks repeatedly, and every member must free space on its own
 * until the end of the run. Uses its own random stream, so that all other runs are unaffected.
 */
final class RandomDiskSpace {
    private static final long SALT = 0xD15C_0L;
    private static final int SEGMENT_COUNT = 7;
    private static final int SNAPSHOT_COUNT = 4;
    private static final int SESSION_BYTES = 64;
    private static final int IMAGE_BYTES = 1_000;

    private final SeededRandom random;
    private final boolean isSmall;

    private RandomDiskSpace(SeededRandom random, boolean isSmall) {
        this.random = random;
        this.isSmall = isSmall;
    }

    /** The disk sizes for the run with that seed. */
    static RandomDiskSpace of(long seed, boolean isSmall) {
        return new RandomDiskSpace(new SeededRandom(seed ^ SALT), isSmall);
    }

    /** Disks are never full. */
    static RandomDiskSpace ample() {
        return new RandomDiskSpace(new SeededRandom(SALT), false);
    }

    /** The size of one machine's disk, sufficient for servers with the limits {@code highest}. */
    long nextBytes(Swarm swarm, Limits highest) {
        if (!isSmall) {
            return Long.MAX_VALUE;
        }
        long snapshotBytes =
                imageBytes(swarm) + (long) SESSION_BYTES * swarm.load().sessionMaxCount();
        long leastBytes = SEGMENT_COUNT * (long) highest.segmentBytes() + SNAPSHOT_COUNT * snapshotBytes;
        return leastBytes + random.skewed(leastBytes);
    }

    /** The size of a snapshot; without snapshots a log could never free space. */
    int imageBytes(Swarm swarm) {
        int defaultBytes = swarm.compaction().imageBytes();
        return isSmall && defaultBytes == 0 ? IMAGE_BYTES : defaultBytes;
    }
}
