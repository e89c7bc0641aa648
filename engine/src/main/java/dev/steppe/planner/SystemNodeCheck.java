package dev.steppe.planner;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import dev.steppe.reconcile.NodeCheck;
import dev.steppe.state.proposal.ProposedState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether single nodes can take one more allocation of a job that runs on every node. */
final class SystemNodeCheck implements NodeCheck {
    private final ProposedState proposal;
    private final PlacementSearch search;
    private final @Nullable JobVersion job;
    private final PlanDraft.TermsSource source;
    private final Map<String, GroupContext> byGroup = new HashMap<>(); // never iterated

    /** A check for {@code job}, which is null if it was purged; then there are no queries. */
    SystemNodeCheck(
            ProposedState proposal, PlacementSearch search, @Nullable JobVersion job, PlanDraft.TermsSource source) {
        this.proposal = proposal;
        this.search = search;
        this.job = job;
        this.source = source;
    }

    @Override
    public void free(List<Plan.Stop> stops) {
        for (Plan.Stop stop : stops) {
            Allocation allocation = proposal.view().allocation(stop.id());
            if (allocation != null && !allocation.isTerminal() && !proposal.isStopped(stop.id())) {
                search.stop(allocation);
            }
        }
    }

    @Override
    public Verdict of(NodeRow node, TaskGroup group, int ordinal, @Nullable Allocation replaced) {
        JobVersion version = job;
        if (version == null) {
            return Verdict.FILTERED;
        }
        GroupContext groupContext = byGroup.computeIfAbsent(group.name(), name -> source.terms(version, name));
        groupContext.feasibility().use(proposal, ordinal);
        if (replaced == null || replaced.isTerminal() || proposal.isStopped(replaced.id())) {
            return verdict(node, groupContext, ordinal);
        }
        search.stop(replaced);
        Verdict verdict = verdict(node, groupContext, ordinal);
        search.keep(replaced);
        return verdict;
    }

    private Verdict verdict(NodeRow node, GroupContext groupContext, int ordinal) {
        if (groupContext.feasibility().reason(node.ordinal()) != null) {
            return Verdict.FILTERED;
        }
        Wish request = groupContext.request(ordinal, Wish.Where.only(node.node().id()), groupContext.allowPreemption());
        // The quota is left to the plan, which knows what its stops release.
        return search.choose(request, groupContext.withoutAccounts()) == null ? Verdict.EXHAUSTED : Verdict.FITS;
    }
}
