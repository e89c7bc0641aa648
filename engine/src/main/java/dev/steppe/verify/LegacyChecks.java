package dev.steppe.verify;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateReads;
import dev.steppe.state.VerifyView;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The checks of embedders in the verification of plans below {@link ApplyRule#RUNS_NO_PLUGINS}. The log does not record
 * their results, and they may have changed since. A row that no planner with the present checks would have written
 * passed other checks, and is kept. Any other refusal may be the original refusal, and is upheld. Owned by one thread.
 */
public final class LegacyChecks {
    /** The row number that marks an update in place instead of a placement. */
    public static final int UPDATE = -1;

    private final Supplier<PluginChecks> checks;
    private final Listener listener;

    /** Nodes that no planner chooses for {@link #latestGroup} in {@link #latestPlan}. */
    private final BitSet excluded = new BitSet();

    private @Nullable Plan latestPlan;
    private @Nullable Job latestJob;
    private @Nullable TaskGroup latestGroup;

    /**
     * A check's refusal of the node of a row.
     *
     * @param row the row in the plan's placements, or {@link #UPDATE}
     */
    public record Objection(Plan plan, int row, String nodeId, String reason) {}

    /** Receives each objection, and whether its row is kept all the same. */
    @FunctionalInterface
    public interface Listener {
        void onObjection(Objection objection, boolean isKept);
    }

    /** Creates the checks; {@code checks} is called only for plans below {@link ApplyRule#RUNS_NO_PLUGINS}. */
    public LegacyChecks(Supplier<PluginChecks> checks, Listener listener) {
        this.checks = checks;
        this.listener = listener;
    }

    /** Whether any check takes part in the verification of plans in this state. */
    public boolean runIn(VerifyView view) {
        return !view.follows(ApplyRule.RUNS_NO_PLUGINS) && !checks.get().isEmpty();
    }

    /** Why the row is refused, or null. A placement has been verified to name this registration of the node. */
    @Nullable
    String refusal(PlanContext context, int row, Job job, TaskGroup group, NodeRow node) {
        String reason = runIn(context.view()) ? checks.get().refusal(node.node(), job, group) : null;
        if (reason == null) {
            return null;
        }
        boolean wasRead = row != UPDATE || node.specIndex() <= leastPlannedIndex(context);
        boolean isKept = wasRead && isExcluded(context, job, group, node);
        listener.onObjection(new Objection(context.plan(), row, node.node().id(), reason), isKept);
        return isKept ? null : reason;
    }

    /** A lower bound of the index of the planner's view. */
    private static long leastPlannedIndex(PlanContext context) {
        Plan plan = context.plan();
        Evaluation evaluation = Objects.requireNonNull(context.view().evaluation(plan.evalId()));
        return Math.max(Math.max(plan.concludesAt(), plan.basis().placementIndex()), evaluation.createIndex());
    }

    @SuppressWarnings("ReferenceEquality") // An equal group that is another object only costs another search.
    private boolean isExcluded(PlanContext context, Job job, TaskGroup group, NodeRow node) {
        if (checks.get().refusesUniquely(node.node(), job, group)) {
            return true;
        }
        if (context.plan() != latestPlan || group != latestGroup || job != latestJob) {
            latestPlan = context.plan();
            latestJob = job;
            latestGroup = group;
            excluded.clear();
        }
        if (!excluded.get(node.ordinal()) && context.view() instanceof StateReads state) {
            excluded.or(checks.get().refusedFamily(node, job, group, state));
        }
        return excluded.get(node.ordinal());
    }
}
