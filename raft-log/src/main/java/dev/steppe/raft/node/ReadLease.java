package dev.steppe.raft.node;

import dev.steppe.runtime.SuspensionDetector;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.EpochClock;
import org.jspecify.annotations.Nullable;

/**
 * The leader's lease, for threads that read without a message to the consensus agent. A reader checks the clocks
 * itself, so the lease also ends while that agent is paused. The wall clock ends it after a suspension of the machine,
 * during which the monotonic clock stands still.
 *
 * <p>The consensus agent writes, any thread reads. Access modes: all fields are volatile. The commit index is written
 * first and read last, so a reader never combines a lease with an older index.
 */
final class ReadLease {
    private final ConsensusAgent.NodeClock clock;
    private final @Nullable EpochClock wallClock;
    private volatile BooleanSupplier condition = () -> true;
    private volatile long commitIndex;
    private volatile long wallEndMs;
    private volatile long endNs = Long.MIN_VALUE;

    ReadLease(ConsensusAgent.NodeClock clock, @Nullable EpochClock wallClock) {
        this.clock = clock;
        this.wallClock = wallClock;
    }

    /** See {@link RaftNode#leaseOnlyIf}. */
    void permitOnlyIf(BooleanSupplier newCondition) {
        condition = newCondition;
    }

    boolean isPermitted() {
        return condition.getAsBoolean();
    }

    /**
     * Called after each step of the core, before its output is executed: a message may reveal the new commit index, or
     * ask another member to take over. {@code newEndNs} is {@link dev.steppe.raft.core.RaftCore#leaseEndNs}.
     */
    void publish(long newCommitIndex, long newEndNs) {
        if (commitIndex != newCommitIndex) {
            commitIndex = newCommitIndex;
        }
        if (endNs != newEndNs) {
            SuspensionDetector suspensions = clock.suspensions();
            if (suspensions != null && newEndNs != Long.MIN_VALUE && newEndNs != Long.MAX_VALUE) {
                wallEndMs = suspensions.wallMsAt(newEndNs);
            }
            endNs = newEndNs;
        }
    }

    /** This member has stopped. */
    void end() {
        endNs = Long.MIN_VALUE;
    }

    /** See {@link RaftNode#leaseIndex}. */
    long index() {
        long untilNs = endNs;
        boolean holds = untilNs == Long.MAX_VALUE
                || (untilNs != Long.MIN_VALUE
                        && clock.nowNs() < untilNs
                        && (wallClock == null || wallClock.time() < wallEndMs)
                        && isPermitted());
        return holds ? commitIndex : -1;
    }
}
