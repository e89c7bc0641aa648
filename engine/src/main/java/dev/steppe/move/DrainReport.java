package dev.steppe.move;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.DrainObstacle;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the drain of a node waits for, as operators see it. Any server derives that from its state. Used once. */
public final class DrainReport {
    /** Neither a retry nor the end of another move removes these obstacles. */
    private static final Set<ReasonCode> BLOCKING = Set.of(
            ReasonCode.NO_PLACE,
            ReasonCode.NO_OTHER_NODE,
            ReasonCode.MOVE_PLANNING_THREW,
            ReasonCode.JOB_HELD,
            ReasonCode.NOT_MIGRATABLE);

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

    /** The allocations of the job that block a drain until a person acts. Reads the live allocations of a service. */
    public static List<DrainObstacle> blockedOf(StateReads state, JobKey key) {
        JobVersion job = state.job(key);
        if (job == null
                || job.spec().type() != JobType.SERVICE
                || !state.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            return List.of();
        }
        DrainReport report = new DrainReport(state);
        List<DrainObstacle> obstacles = new ArrayList<>();
        for (AllocationCursor row = state.cursorOfJob(key); row.nextLive(row.position() + 1); ) {
            NodeRow node = state.node(row.nodeId());
            if (node != null && node.eligibility() == NodeRow.Eligibility.DRAINING) {
                Allocation leaving = row.record();
                CodedReason reason = report.reasonOf(leaving, job);
                if (BLOCKING.contains(reason.code())) {
                    obstacles.add(new DrainObstacle(leaving.id(), leaving.slot(), reason));
                }
            }
        }
        return Collections.unmodifiableList(obstacles);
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
