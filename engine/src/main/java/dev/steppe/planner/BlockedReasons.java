package dev.steppe.planner;

import dev.steppe.feasible.ClassVerdicts;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Waiting;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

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
        List<GroupFeasibility> groups = new ArrayList<>(failed.size());
        SortedSet<String> missing = new TreeSet<>();
        boolean escapes = false;
        for (GroupContext context : failed.values()) {
            groups.add(context.feasibility());
            missing.addAll(context.feasibility().missing());
            escapes |= context.feasibility().escapes();
        }
        return new Blockage(
                ClassVerdicts.of(groups, view::className),
                escapes,
                List.copyOf(missing),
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
