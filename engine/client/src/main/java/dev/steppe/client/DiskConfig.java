package dev.steppe.client;

import dev.steppe.base.Api;

/**
 * When a client deletes the files of ended allocations, and how long it tries to fetch those of a predecessor.
 *
 * @param intervalMs between two routine collections
 * @param bytesMaxPercent of the disk in use, above which ended allocations are deleted
 * @param inodesMaxPercent the same for its inodes
 * @param endedMax ended allocations that are kept at most
 * @param deletionsMax allocations that are deleted at a time
 * @param migrationTimeoutMs how long the node that has the data may be out of reach
 */
@Api
public record DiskConfig(
        long intervalMs,
        double bytesMaxPercent,
        double inodesMaxPercent,
        int endedMax,
        int deletionsMax,
        long migrationTimeoutMs) {
    /** The defaults of Nomad, where it has the setting. */
    public static final DiskConfig DEFAULT = new DiskConfig(60_000, 80, 70, 50, 2, 60_000);
}
