package dev.steppe.move;

import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.pipeline.JobGate;
import dev.steppe.reconcile.DisruptionBudget;
import dev.steppe.state.StateReads;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Whether an allocation may move. Apply, the leader and the search use the same rules. Stateless, any thread. */
public final class MoveRules {
    private MoveRules() {}

    /**
     * Why the allocation cannot move to any node; null if it can. {@code isPaced}: within its group's {@code migrate}
     * limits.
     */
    public static @Nullable CodedReason obstacle(StateReads state, Allocation row, boolean isPaced) {
        boolean isMoving =
                MovesUnderWay.of(state, row.id()) != null || MovesUnderWay.isIn(Phase.PAIRED, state, row.previous());
        return isMoving && !row.isTerminal() ? ReasonCode.ALREADY_MOVING.reason() : obstacleOfJob(state, row, isPaced);
    }

    /** The same, whatever moves are under way. */
    static @Nullable CodedReason obstacleOfJob(StateReads state, Allocation row, boolean isPaced) {
        JobVersion job = state.job(row.slot().job());
        if (row.isTerminal()
                || job == null
                || job.stopped()
                || row.history().transition().migrate()) {
            return ReasonCode.ALLOCATION_ENDING.reason();
        } else if (job.spec().type().isOnEveryNode()) {
            return ReasonCode.ON_EVERY_NODE.reason();
        } else if (!row.origin().isOf(job) || row.origin().canary()) {
            return ReasonCode.UPDATE_UNFINISHED.reason();
        } else if (JobGate.of(state, job.key()).isClosed()) {
            return ReasonCode.JOB_HELD.reason();
        }
        boolean isPinned = job.spec().type() != JobType.SERVICE
                || job.spec()
                                .group(row.slot().group())
                                .orElseThrow()
                                .policies()
                                .migrate()
                                .maxParallel()
                        < 1;
        return isPaced && isPinned ? ReasonCode.NOT_MIGRATABLE.reason() : null;
    }

    /** Whether the job can spare the movable allocation now, and no outage follows that the request does not allow. */
    static boolean mayBegin(StateReads state, Allocation row, StoredMove move, boolean startsFirst) {
        JobVersion job = Objects.requireNonNull(state.job(row.slot().job()));
        DisruptionBudget budget = new DisruptionBudget(state, job, MovesUnderWay.ofJob(state, job.key()));
        return budget.refusalOfMove(row) == null
                && (startsFirst || move.terms().allowsOutage() || budget.servingCountBeside(row) > 0);
    }
}
