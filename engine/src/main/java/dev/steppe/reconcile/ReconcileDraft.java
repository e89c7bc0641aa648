package dev.steppe.reconcile;

import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Collects the changes of a job, group by group. */
final class ReconcileDraft {
    /** Follow-ups that are due within this time are combined. */
    private static final long BATCH_MS = 5_000;

    final List<ReconcileResult.Placement> destructive = new ArrayList<>();
    final List<ReconcileResult.Placement> places = new ArrayList<>();
    final List<Plan.InPlace> updates = new ArrayList<>();
    final List<Plan.Mark> marks = new ArrayList<>();
    final List<Plan.Stop> stops = new ArrayList<>();
    final List<Plan.FollowUp> followUps = new ArrayList<>();
    final List<Plan.GroupGoal> goals = new ArrayList<>();
    final List<Plan.GroupGoal> adjusted = new ArrayList<>();
    /** The successor of a move that starts first; null if there is none. */
    ReconcileResult.@Nullable Placement beside;

    private final SortedMap<String, Map<Change, Integer>> desiredUpdates = new TreeMap<>();
    private final Set<AllocationId> stopped = new HashSet<>(); // never iterated
    private @Nullable String countedGroup; // the group that was counted last
    private Map<Change, Integer> counts = Map.of(); // the counts of that group

    /**
     * Stops an allocation unless the draft already does. An allocation that was stopped before can only be marked as
     * lost.
     */
    void stop(Allocation allocation, StopReason reason, int followUp) {
        if (reason == StopReason.LOST || !allocation.isServerTerminal()) {
            stop(allocation.id(), reason, followUp);
        }
    }

    /** Stops an allocation that was not stopped before, unless the draft already does. */
    void stop(AllocationId id, StopReason reason, int followUp) {
        if (stopped.add(id)) {
            stops.add(new Plan.Stop(id, reason == StopReason.LOST, reason, followUp));
        }
    }

    /**
     * Marks allocations as lost that are stopped or evicted on a node that is down: nobody will report their end. An
     * awaited handler is lost with a disconnected node too, as a running task is.
     */
    void markStoppedAsLost(ReconcileInput input) {
        AllocationColumns allocations = input.allocations();
        for (int position = 0; position < allocations.count(); position++) {
            if (allocations.isServerTerminal(position)
                    && !allocations.status(position).client().isTerminal()) {
                NodeRow node = input.nodes().node(allocations.nodeId(position));
                boolean isDown = node == null
                        || node.status() == NodeStatus.DOWN
                        || (node.status() == NodeStatus.DISCONNECTED
                                && AwaitedHandlers.isAwaited(allocations.row(position), input.job()));
                // An allocation that its client never reported holds nothing, and the loss of its node causes no
                // evaluation for it.
                if (isDown && allocations.record(position).isReported()) {
                    loseOrAwait(allocations.record(position), input);
                }
            }
        }
    }

    /**
     * Marks the allocation as lost, or waits until its client must have ended it by itself. A follow-up records that
     * time.
     */
    private void loseOrAwait(Allocation row, ReconcileInput input) {
        long waitMs = DisconnectTimeouts.silentShutdownMs(row, input.versionOf(row.origin()), input.rules());
        Evaluation followUp = waitMs == 0 ? null : input.followUpOf(row);
        long endedByMs = followUp == null ? row.history().modifyTimeMs() + waitMs : followUp.waitUntilMs();
        boolean isDue = endedByMs <= input.nowMs()
                || (followUp != null && followUp.id() == input.evaluation().id());
        if (waitMs == 0 || isDue) {
            stop(row.id(), StopReason.LOST, 0);
        } else if (followUp == null || followUp.status().isTerminal()) {
            Plan.FollowUp due = new Plan.FollowUp(Evaluation.Trigger.ALLOC_FAILURE, endedByMs);
            if (!followUps.contains(due)) {
                followUps.add(due);
            }
            marks.add(new Plan.Mark(row.id(), Plan.MarkKind.FOLLOW_UP, followUps.indexOf(due) + 1));
        }
    }

    void count(String group, Change change, int amount) {
        if (!group.equals(countedGroup)) {
            countedGroup = group;
            counts = desiredUpdates.computeIfAbsent(group, _ -> new EnumMap<>(Change.class));
        }
        counts.put(change, counts.getOrDefault(change, 0) + amount);
    }

    boolean isStopped(AllocationId id) {
        return stopped.contains(id);
    }

    /**
     * Schedules follow-ups for the allocations; those due within five seconds of the first are combined.
     *
     * @return the position of its follow-up for each allocation, from 1
     */
    Map<AllocationId, Integer> scheduleFollowUps(List<RescheduleSplit.Due> dues, Evaluation.Trigger trigger) {
        if (dues.isEmpty()) {
            return Map.of();
        }
        List<RescheduleSplit.Due> sorted = new ArrayList<>(dues);
        sorted.sort(Comparator.comparingLong(RescheduleSplit.Due::atMs));
        Map<AllocationId, Integer> positions = new HashMap<>();
        long openedMs = 0;
        for (RescheduleSplit.Due due : sorted) {
            if (positions.isEmpty() || due.atMs() - openedMs >= BATCH_MS) {
                openedMs = due.atMs();
                followUps.add(new Plan.FollowUp(trigger, openedMs));
            }
            positions.put(due.allocation().id(), followUps.size());
        }
        return Collections.unmodifiableMap(positions);
    }

    /**
     * The collected changes; {@code isComplete} is whether all groups have reached the goal of the active deployment,
     * if any.
     */
    ReconcileResult result(DeploymentContext context, boolean isComplete) {
        Deployment active = context.active();
        boolean completes = isComplete
                && beside == null
                && active != null
                && active.status() == DeploymentStatus.RUNNING
                && !active.isBaking();
        Plan.DeploymentChange change = new Plan.DeploymentChange(goals, context.cancelId(), completes, adjusted);
        if (!marks.isEmpty()) {
            marks.removeIf(mark -> isStopped(mark.id()));
        }
        places.addAll(0, destructive); // They free resources that the others may need.
        if (beside != null) {
            places.add(beside);
        }
        return new ReconcileResult(places, stops, updates, marks, followUps, change, active, desiredUpdates);
    }
}
