package dev.steppe.server;

import dev.steppe.raft.api.RaftStatus;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Hides the states that an engine passes through after its opening, until it has applied everything that was committed
 * before. Thread-safe.
 *
 * <p>A reader waits for the recovery, because an empty view is not harmless: a worker stops what its view lacks. The
 * wait is bounded, because the waiting thread may be the one that would open the other members. After it the reader
 * gets an unknown view and no exception, because released programs poll the view until it fills.
 */
final class Recovery {
    /** How long readers wait after the last sign of progress; as long as a request waits for a leader. */
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A member with so many committed entries to apply is catching up; one with fewer may just be following. */
    private static final long CATCH_UP_MIN_COUNT = 1_000;

    private static final StateView EMPTY = StateStore.ofEmptyLog().view();

    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private final RegionServer server;
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    /** The end of the log at the opening. The first entry is never a command. */
    private final long storedIndex;

    private volatile boolean isConfirmed;
    private volatile boolean isDriven;
    private long deadlineNs; // guarded by this, like the next two
    private long leaderTerm;
    private long appliedIndex;

    Recovery(RegionServer server) {
        this.server = server;
        storedIndex = server.status().indexes().lastIndex();
        deadlineNs = SystemClocks.nano().nanoTime() + (hasStoredCommands() ? TIMEOUT_NS : 0);
    }

    private boolean hasStoredCommands() {
        return storedIndex > 1;
    }

    /** Confirms the recovery: the view has an entry, or has passed a read index, from after the opening. */
    void confirm() {
        isConfirmed = true;
    }

    /** Whether the server's view has everything that was committed before the opening. */
    boolean isDone() {
        return isConfirmed || server.hasLed();
    }

    /** The newest view; before the recovery, the empty view of index 0. */
    StateView viewNow() {
        return isDone() ? server.view() : EMPTY;
    }

    /** Calls {@link #await}, and then returns {@link #viewNow}. */
    StateView view() {
        await();
        boolean hidesState = !isDone() && hasStoredCommands() && server.isRunning() && !server.isInvoked();
        if (hidesState && !hasWarned.getAndSet(true)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "this engine has not caught up since its opening, so its reads are empty although it has a state;"
                            + " start a majority of the members, and check view().isKnown()");
        }
        return viewNow();
    }

    /**
     * Blocks until the recovery is done, or is not to be expected. An interrupt does not end the wait, and stays set.
     */
    void await() {
        boolean wasInterrupted = false;
        while (!isDone() && server.isRunning() && !server.needsCurrentThread() && isExpected()) {
            wasInterrupted |= Thread.interrupted();
            LockSupport.parkNanos(this, POLL_NS);
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized boolean isExpected() {
        if (server.isInvoked()) {
            return isDriven;
        }
        RaftStatus status = server.status();
        RaftStatus.Indexes indexes = status.indexes();
        boolean hasNewLeader = status.leaderId() > 0 && status.term() > leaderTerm;
        boolean isReplaying = indexes.appliedIndex() > appliedIndex
                && (indexes.appliedIndex() <= storedIndex || indexes.applyLag() >= CATCH_UP_MIN_COUNT);
        leaderTerm = hasNewLeader ? status.term() : leaderTerm;
        appliedIndex = indexes.appliedIndex();
        long nowNs = SystemClocks.nano().nanoTime();
        if (hasNewLeader || isReplaying) {
            deadlineNs = nowNs + TIMEOUT_NS;
        }
        return nowNs - deadlineNs < 0;
    }

    /** Runs one duty cycle of an invoked engine; after a restart, as many cycles as the replay of its log needs. */
    int doWork() {
        if (isDone() || !hasStoredCommands()) {
            return server.doWork();
        }
        int workCount = 0;
        isDriven = true;
        try {
            for (int idleCount = 0; idleCount < 2 && !isDone(); ) {
                int cycleCount = server.doWork();
                idleCount = cycleCount == 0 ? idleCount + 1 : 0;
                workCount += cycleCount;
            }
        } finally {
            isDriven = false;
        }
        return workCount;
    }
}
