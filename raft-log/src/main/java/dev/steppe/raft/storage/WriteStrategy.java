package dev.steppe.raft.storage;

import dev.steppe.base.Api;

/** How bytes are written to a file of fixed length. Reads use a mapping either way. */
@Api
public enum WriteStrategy {
    /**
     * A positional write, then a data-only force: a disk fault is an exception at the call. The default, unless a
     * benchmark on the machine favours {@link #MAPPED}.
     */
    POSITIONAL,
    /**
     * Stores through a writable mapping, then msync of the changed range. A disk fault appears at the force, or ends
     * the process; all blocks of the file must have been written before.
     */
    MAPPED
}
