package dev.steppe.planner;

import dev.steppe.feasible.ClassVerdicts;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Waiting;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.SortedMap;

/**
 * Derives from a plan draft which changes may unblock the groups that found no node; see
 * {@code engine/docs/jobs/queue.md}, Blocked evaluations.
 */
final class BlockedReasons {
    private BlockedReasons() {}

    /**
     * What the groups without a node wait for; a node class is included if it may suit any of them. NONE if all were
     * placed.
     */
    static Blockage of(PlanDraft draft, StateView view) {
        SortedMap<String, GroupContext> failed = draft.failedTerms();
        if (failed.isEmpty()) {
            return Blockage.NONE;
        }
        List<GroupFeasibility> groups =
                failed.values().stream().map(GroupContext::feasibility).toList();
        return new Blockage(
                ClassVerdicts.of(groups, view::className),
                groups.stream().anyMatch(GroupFeasibility::escapes),
                groups.stream()
                        .flatMap(group -> group.missing().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                draft.needsLessThanRequested() ? Resources.NONE : least(failed));
    }

    /** The minimum of free resources that could help any of the groups; nothing if a group may preempt. */
    private static Resources least(SortedMap<String, GroupContext> failed) {
        Resources least = Resources.MAX;
        for (GroupContext groupContext : failed.values()) {
            if (groupContext.allowPreemption()) {
                return Resources.NONE;
            }
            least = least.min(groupContext.group().resources());
        }
        return least;
    }

    /** What the job waits for. A blocked evaluation keeps waiting; otherwise a new one is created. */
    static Waiting waiting(Blockage blockage, String nodeId, Evaluation evaluation) {
        boolean isBlocked = evaluation.status() == Evaluation.Status.BLOCKED;
        return new Waiting(blockage, nodeId, isBlocked ? null : Evaluation.Trigger.QUEUED_ALLOCS);
    }
}
