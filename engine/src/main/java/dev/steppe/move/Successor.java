package dev.steppe.move;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.reconcile.DisruptionBudget;
import dev.steppe.state.StateReads;
import org.jspecify.annotations.Nullable;

/** The facts about the successor in a move, which apply and the leader both read. Stateless, any thread. */
public final class Successor {
    private Successor() {}

    /** The successor of the allocation; null if it has none, or that was collected. */
    public static @Nullable Allocation of(StateReads state, Allocation row) {
        AllocationId next = row.history().next();
        return next == null ? null : state.allocation(next);
    }

    /** How the successor has ended or was lost; null if it is live on a connected node. */
    public static @Nullable CodedReason endOf(StateReads state, @Nullable Allocation successor) {
        if (successor == null || isLost(successor) || !isConnected(state, successor)) {
            return ReasonCode.SUCCESSOR_LOST.reason();
        } else if (successor.status().desired() == Allocation.DesiredStatus.EVICT) {
            return ReasonCode.SUCCESSOR_EVICTED.reason();
        } else if (successor.status().client().isTerminal()) {
            String message = state.reportMessage(successor.id());
            boolean hasFailed = successor.status().client() == ClientStatus.FAILED;
            return message.isEmpty()
                    ? (hasFailed ? ReasonCode.SUCCESSOR_FAILED : ReasonCode.SUCCESSOR_ENDED).reason()
                    : (hasFailed ? ReasonCode.SUCCESSOR_FAILED_WITH : ReasonCode.SUCCESSOR_ENDED_WITH).with(message);
        }
        return successor.isTerminal() ? stopOf(successor) : null;
    }

    /** Why the successor will not become healthy; null if it may. */
    public static @Nullable CodedReason faultOf(StateReads state, @Nullable Allocation successor) {
        CodedReason end = endOf(state, successor);
        return end == null && successor != null && successor.status().health() == Health.UNHEALTHY
                ? ReasonCode.SUCCESSOR_UNHEALTHY.reason()
                : end;
    }

    /** Whether a plan has stopped the successor for a reason that is not the fault of its node. */
    public static boolean isStopped(Allocation successor) {
        return successor.status().desired() == Allocation.DesiredStatus.STOP && !isLost(successor);
    }

    /** The reason of a move whose successor was stopped. */
    public static CodedReason stopOf(Allocation successor) {
        return ReasonCode.SUCCESSOR_STOPPED.with(successor.status().codedReason());
    }

    /** Whether the successor works. Nobody judges the health of work that runs to completion. */
    public static boolean isHealthy(StateReads state, Allocation successor) {
        JobVersion job = state.job(successor.slot().job());
        boolean isRunning = !successor.isTerminal() && successor.status().client() == ClientStatus.RUNNING;
        if (isRunning && state.isFailing(successor.id())) {
            return false;
        }
        return (job != null && job.spec().type().runsToCompletion())
                ? isRunning || successor.hasSucceeded()
                : isRunning && successor.status().health() == Health.HEALTHY;
    }

    private static boolean isLost(Allocation row) {
        return row.status().endedAs(Allocation.Outcome.LOST);
    }

    static boolean isConnected(StateReads state, Allocation row) {
        return DisruptionBudget.isConnected(state.node(row.nodeId()));
    }
}
