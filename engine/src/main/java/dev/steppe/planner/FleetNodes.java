package dev.steppe.planner;

import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.NodeCondition;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.reconcile.SystemNodes;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The region's nodes from the perspective of a job that runs on every node. */
final class FleetNodes implements SystemNodes {
    /**
     * Matches clients that do not report deployment health for such jobs. If a suitable node has such a client, the job
     * gets no deployment.
     */
    private static final NodeCondition TELLS_NO_HEALTH = NodeCondition.of(
            new Constraint("${attr.nomad.version}", Constraint.Operator.VERSION, "< 1.11.0"), ConditionParser.FIRST);

    private final StateView view;
    private final @Nullable ChangedNodes changed;
    private final @Nullable GroupContext groupContext;

    /**
     * @param job null if it was purged; then it wants no node
     * @param changed the only nodes to list; null = all
     */
    FleetNodes(
            StateView view,
            ProposedState proposal,
            @Nullable JobVersion job,
            PlanDraft.TermsSource source,
            @Nullable ChangedNodes changed) {
        this.changed = changed;
        this.view = view;
        List<TaskGroup> groups = job == null ? List.of() : job.spec().groups();
        // Candidates depend only on the job, so any group will do.
        groupContext = job == null || groups.isEmpty()
                ? null
                : source.terms(job, groups.get(0).name());
        if (groupContext != null) {
            groupContext.feasibility().use(proposal, 0);
        }
    }

    @Override
    public List<NodeRow> nodes() {
        if (changed != null) {
            return changed.nodes();
        }
        List<NodeRow> nodes = new ArrayList<>(view.nodeCount());
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            nodes.add(view.nodeAt(ordinal));
        }
        return nodes;
    }

    @Override
    public boolean isCandidate(NodeRow node) {
        return groupContext != null && groupContext.feasibility().isCandidate(node.ordinal());
    }

    @Override
    public boolean tellsHealth(NodeRow node) {
        return !TELLS_NO_HEALTH.holdsOn(node.node());
    }
}
