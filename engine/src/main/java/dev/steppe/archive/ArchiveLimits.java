package dev.steppe.archive;

import dev.steppe.model.retention.HistoryLimits;

/**
 * How much an archive keeps. An archive with a limit in bytes also keeps the details of its allocations.
 *
 * @param rowCountMax the number of positions from the oldest row to the newest
 * @param sectionMaxBytes the most bytes of all rows as a snapshot contains them; {@code Long.MAX_VALUE} = no limit
 * @param ageMaxMs 0 = no limit
 */
record ArchiveLimits(long rowCountMax, long sectionMaxBytes, long ageMaxMs) {
    /**
     * The ratio of disk space to the bytes of the rows. The maps take less than twice the bytes of their rows. A server
     * keeps two snapshots, while it may write a third and still send a fourth.
     */
    private static final int COPIES = 6;
    /** The size of a small row; hardly any row is smaller. */
    private static final int ROW_SMALL_BYTES = 128;

    static ArchiveLimits of(HistoryLimits limits) {
        return new ArchiveLimits(limits.rowCountMax(), Long.MAX_VALUE, limits.ageMaxMs());
    }

    /** The limits for files and snapshots that together take at most {@code diskMaxBytes}, which is 1 MiB or more. */
    static ArchiveLimits ofDisk(long diskMaxBytes) {
        long sectionMaxBytes = diskMaxBytes / COPIES;
        return new ArchiveLimits(sectionMaxBytes / ROW_SMALL_BYTES, sectionMaxBytes, 0);
    }

    /** A number that is equal for limits whose files have the same layout. */
    long capacity() {
        return isInBytes() ? -sectionMaxBytes : rowCountMax;
    }

    boolean isInBytes() {
        return sectionMaxBytes != Long.MAX_VALUE;
    }
}
