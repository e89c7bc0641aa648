package dev.steppe.sim;

import dev.steppe.raft.api.RaftConfig;

/**
 * Settings of the servers in one run, which may change when a server restarts, and properties of their machines.
 *
 * @param isSpeculative whether leaders apply their commands before the commit
 */
record RandomSettings(
        RandomLimits limits,
        RandomTimeouts times,
        RandomAddresses addresses,
        RandomDiskSpace space,
        boolean isSpeculative) {
    /** All servers always have the same settings and sufficient disk space. */
    static RandomSettings unchanging() {
        return unchanging(RaftConfig.Limits.TINY);
    }

    /** The same with other limits. */
    static RandomSettings unchanging(RaftConfig.Limits limits) {
        return new RandomSettings(
                RandomLimits.unchanging(limits),
                RandomTimeouts.unchanging(),
                RandomAddresses.unchanging(),
                RandomDiskSpace.ample(),
                false);
    }
}
