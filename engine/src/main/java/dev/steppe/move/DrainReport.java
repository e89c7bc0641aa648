package dev.steppe.move;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.DrainObstacle;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What the drain of a node waits for, as operators see it. Any server derives that from its state. Used once. */
public final class DrainReport {
    private final StateReads state;
    private final Map<JobKey, MoveBudget> budgets = new HashMap<>(); // look-up only

    private DrainReport(StateReads state) {
        this.state = state;
    }

    /**
     * The allocations of services and batch jobs that were not told to leave the node yet; empty unless it is draining.
     * Reads the allocations of each of these services.
     */
    public static List<DrainObstacle> of(StateReads state, String nodeId) {
        NodeRow node = state.node(nodeId);
        if (node == null || node.eligibility() != NodeRow.Eligibility.DRAINING) {
            return List.of();
        }
        DrainReport report = new DrainReport(state);
        List<DrainObstacle> obstacles = new ArrayList<>();
        for (Allocation row : state.liveAllocationsOn(node.ordinal())) {
            JobVersion job = state.job(row.slot().job());
            if (job != null
                    && !job.spec().type().isOnEveryNode()
                    && !row.history().transition().migrate()) {
                obstacles.add(new DrainObstacle(row.id(), row.slot(), report.reasonOf(row, job)));
            }
        }
        return List.copyOf(obstacles);
    }

    private CodedReason reasonOf(Allocation row, JobVersion job) {
        StoredMove move = StoredMove.of(state, row.id());
        if (job.spec().type() == JobType.BATCH) {
            return ReasonCode.RUNS_TO_ITS_END.reason();
        } else if (move != null && move.phase().isUnderWay()) {
            return ReasonCode.SUCCESSOR_STARTING.with(move.toNodeId());
        }
        CodedReason reason = MoveRules.obstacle(state, row, true);
        if (reason == null) {
            reason = budgets.computeIfAbsent(job.key(), key -> new MoveBudget(state, job))
                    .refusalOfDrain(row);
        }
        if (reason != null) {
            return reason;
        }
        return move == null || move.reason().isNone() ? ReasonCode.EARLIER_MOVES_FIRST.reason() : move.reason();
    }
}
