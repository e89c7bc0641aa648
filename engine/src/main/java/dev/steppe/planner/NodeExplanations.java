package dev.steppe.planner;

import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.rank.PlacementSearch;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects the verdicts of all nodes, and the remedies, while an attempt is explained. Used for one attempt. */
final class NodeExplanations {
    private final SortedMap<String, List<NodeVerdict>> nodes = new TreeMap<>();
    private final SortedMap<String, Remedy> remedies = new TreeMap<>();

    /** Collects the verdicts of the nodes before anything is placed. */
    void checkNodes(JobVersion job, PlanDraft.TermsSource source, ProposedState proposal, PlacementSearch search) {
        for (TaskGroup group : job.spec().groups()) {
            GroupContext groupContext = source.terms(job, group.name());
            Wish request = groupContext.request(0, Wish.Where.ANYWHERE, false);
            nodes.put(
                    group.name(),
                    FleetVerdicts.of(proposal, groupContext, request, search).verdicts());
        }
    }

    void explainFailures(PlanDraft draft, ProposedState proposal, PlacementSearch search, FeasibilityMemo memo) {
        draft.failedTerms().forEach((group, groupContext) -> {
            List<NodeVerdict> verdicts = draft.verdicts(group);
            nodes.put(group, verdicts);
            // No smaller request helps on a node that is kept for another job.
            List<NodeVerdict> unclaimed =
                    verdicts.stream().filter(verdict -> !verdict.isClaimed()).toList();
            Remedy remedy =
                    new RemedySearch(proposal, search, memo, groupContext, draft.shortage(group)).find(unclaimed);
            if (remedy != null) {
                remedies.put(group, remedy);
            }
        });
    }

    Explanation of(PlanAttempt attempt, Explanation.Counts counts) {
        return new Explanation(attempt, counts, nodes, remedies);
    }
}
