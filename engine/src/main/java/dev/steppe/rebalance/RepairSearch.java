package dev.steppe.rebalance;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.rebalance.MoveDraft.Movable;
import dev.steppe.state.AllocationCursor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Moves the allocations that the planner would not place where they are. Of those that exclude each other, one stays.
 */
final class RepairSearch {
    private final MoveDraft draft;
    private final boolean seesNeighbours;

    RepairSearch(MoveDraft draft, boolean seesNeighbours) {
        this.draft = draft;
        this.seesNeighbours = seesNeighbours;
    }

    MovePlan plan() {
        List<Allocation> broken = new ArrayList<>();
        draft.view.forEachJob(job -> {
            for (int i = 0;
                    !job.stopped()
                            && !job.spec().type().isOnEveryNode()
                            && i < job.spec().groups().size();
                    i++) {
                addBroken(new Work(job, job.spec().groups().get(i), 0), broken);
            }
        });
        int brokenCount = broken.size();
        Collections.reverse(broken); // The youngest leave.
        boolean hasRepaired = true;
        while (hasRepaired) { // A move may make room for an earlier one.
            hasRepaired = broken.removeIf(this::repair);
        }
        String example = broken.isEmpty()
                ? ""
                : ", such as " + broken.get(0).slot().name() + " (" + violation(broken.get(0)) + ")";
        return draft.plan(
                "allocations that break a rule: " + brokenCount + " before, " + broken.size() + " after" + example,
                broken.isEmpty(),
                !broken.isEmpty() && draft.movesLeft() == 0);
    }

    private void addBroken(Work sample, List<Allocation> broken) {
        JobVersion job = sample.version();
        GroupFeasibility feasibility = draft.trial.feasibilityOf(sample);
        boolean dependsOnOthers = seesNeighbours || PlacementConstraints.isAboutSiblings(job.spec(), sample.group());
        for (AllocationCursor row = draft.view.cursorOfJob(job.key());
                row.hasLive(live -> live.origin().isOf(job)
                        && live.group().equals(sample.group().name())); ) {
            NodeRow node = nodeOf(row.nodeId());
            if ((dependsOnOthers || isLeaving(node) || !feasibility.meetsRequirements(node.ordinal()))
                    && violation(row.record()) != null) {
                broken.add(row.record());
            }
        }
    }

    private boolean repair(Allocation row) {
        Movable item = draft.movable(row, nodeOf(row.nodeId()).ordinal());
        return violation(row) == null || (item != null && draft.moveAnywhere(item, node -> true, false));
    }

    private @Nullable String violation(Allocation row) {
        NodeRow node = nodeOf(row.nodeId());
        draft.trial.stop(row);
        String violation = isLeaving(node)
                ? "its node is leaving"
                : draft.trial.violation(Work.of(row, draft.view), node.ordinal());
        draft.trial.keep(row);
        return violation;
    }

    private static boolean isLeaving(NodeRow node) {
        return node.eligibility() == NodeRow.Eligibility.DRAINING;
    }

    private NodeRow nodeOf(String id) {
        return Objects.requireNonNull(draft.view.node(id));
    }
}
