package dev.steppe.agent.routes;

import dev.steppe.raft.api.RaftStatus;

/**
 * Tells from the status of a server whether its log takes writes. A leader does not learn that the disks of its
 * followers are full; it only sees that its entries are not committed. Thread-safe.
 */
final class WriteWatch {
    static final long PERIOD_MS = 500;

    /** Far beyond the time of a commit, or of an election. */
    static final long STALL_MS = 3_000;

    private long commitIndex = -1;
    private long progressMs;
    private boolean isStalled;

    /** Called every {@link #PERIOD_MS}; {@code nowMs} of a clock that never goes back. */
    synchronized void observe(RaftStatus.Indexes indexes, long nowMs) {
        if (indexes.commitIndex() != commitIndex || indexes.lastIndex() <= indexes.commitIndex()) {
            commitIndex = indexes.commitIndex();
            progressMs = nowMs;
        }
        isStalled = nowMs - progressMs >= STALL_MS;
    }

    /** Why the server takes no writes; empty if it does. */
    synchronized String fault(RaftStatus status) {
        String server = "server-" + status.memberId();
        if (status.disk().isFull()) {
            return "the disk of " + server + " is full: free space in its data_dir";
        } else if (status.role() == RaftStatus.Role.STOPPED) {
            return server + " has stopped after a fault of its disk: see its log";
        } else if (isStalled && status.indexes().commitIndex() == commitIndex) {
            return server
                    + " has entries that are not being committed: check the disks of the servers, and their network";
        }
        return "";
    }
}
