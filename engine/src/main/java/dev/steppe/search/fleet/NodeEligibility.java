package dev.steppe.search.fleet;

import dev.steppe.capacity.Occupancy;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.Confinement;
import dev.steppe.feasible.FeasibilityMemo.Requirements;
import dev.steppe.feasible.NodeTarget;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.planner.FeasibleNodeReader;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.GroupRequestCache;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.search.Problem;
import dev.steppe.search.fleet.SearchAllocations.Cohort;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sorts allocations into kinds that the same nodes can run, whatever else is there, by the planner's own rules. Owned
 * by one search.
 */
final class NodeEligibility implements Problem.Eligibility {
    private final StateView view;
    private final PlacementTrial trial;
    private final FailingNodes failing;
    private final GroupRequestCache requests;
    /**
     * The kinds by their requirements, which include all constraints, also each {@code distinct_property}. Look-up
     * only.
     */
    private final Map<Requirements, Integer> kinds = new HashMap<>();
    /** By cohort, the kind of its members plus 1; 0 = unknown. */
    private final int[] kindsOfCohorts;

    private final List<Entry> samples = new ArrayList<>();
    /** The test of each kind, created on its first use. */
    private final List<@Nullable IntPredicate> tests = new ArrayList<>();

    NodeEligibility(SearchAllocations allocations, PlacementTrial trial, FailingNodes failing) {
        this.trial = trial;
        this.failing = failing;
        view = allocations.view;
        requests = new GroupRequestCache(new FeasibleNodeReader(ConditionParser.in(view::follows)));
        kindsOfCohorts = new int[allocations.cohorts.size()];
    }

    /** The allocation's kind; 0 if its group no longer exists, and no node allows that kind. */
    int kindOf(Entry entry) {
        Cohort cohort = entry.cohort;
        if (cohort.sample == null) {
            return 0;
        } else if (!cohort.group().needs().volumes().isEmpty()) { // Volumes may depend on its ordinal and own claim.
            return add(entry);
        } else if (!entry.isWanted() && failing.closedTo(entry.slot.job()).get(entry.home)) { // It may stay there.
            return add(entry);
        } else if (kindsOfCohorts[cohort.number] == 0) {
            boolean isPlain = requestOf(cohort).isEverywhere()
                    && failing.closedTo(entry.slot.job()).isEmpty()
                    && !Topology.of(cohort.job()).isRequired();
            kindsOfCohorts[cohort.number] =
                    isPlain ? kinds.computeIfAbsent(trial.requirementsOf(cohort.work()), _ -> add(entry)) : add(entry);
        }
        return kindsOfCohorts[cohort.number];
    }

    private int add(Entry sample) {
        samples.add(sample);
        tests.add(null);
        return samples.size();
    }

    @Override
    public boolean allows(int kind, int node) {
        if (kind == 0) {
            return false;
        }
        IntPredicate test = tests.get(kind - 1);
        if (test == null) {
            test = testOf(samples.get(kind - 1));
            tests.set(kind - 1, test);
        }
        return test.test(node);
    }

    private IntPredicate testOf(Entry entry) {
        Cohort cohort = entry.cohort;
        IntPredicate test = trial.feasibilityOf(cohort.work())::meetsRequirements;
        for (String property : propertiesOf(cohort)) {
            NodeTarget target = NodeTarget.of(property);
            test = test.and(node -> target.valueOn(view.nodeAt(node).node()) != null);
        }
        BitSet closed = failing.closedTo(entry.slot.job());
        test = closed.isEmpty() ? test : test.and(node -> node == entry.home || !closed.get(node));
        Confinement confinement = trial.confinementOf(cohort.work());
        test = confinement == null ? test : test.and(confinement::has);
        GroupRequest request = requestOf(cohort);
        test = request.isEverywhere()
                ? test
                : test.and(node -> hasParts(view.nodeAt(node).node(), request));
        return cohort.group().needs().volumes().isEmpty() ? test : test.and(volumesOf(entry));
    }

    private static boolean hasParts(Node node, GroupRequest request) {
        return request.on(node, new Occupancy(node), 0) instanceof NodeOffer.Given;
    }

    private IntPredicate volumesOf(Entry entry) {
        PlacementConstraints volumes = new PlacementConstraints(
                entry.cohort.job().withConstraints(List.of()),
                entry.cohort.group().withConstraints(List.of()));
        ProposedState without = new ProposedState(view);
        if (!entry.isWanted()) {
            without.stop(entry.live());
        }
        volumes.use(without, entry.slot.ordinal());
        return node -> volumes.refusal(view.nodeAt(node)) == null;
    }

    /**
     * The properties of the cohort's {@code distinct_property} constraints. A node that lacks one takes no allocation.
     */
    private static List<String> propertiesOf(Cohort cohort) {
        return Stream.concat(cohort.job().constraints().stream(), cohort.group().constraints().stream())
                .filter(constraint -> constraint.operator() == Constraint.Operator.DISTINCT_PROPERTY)
                .map(Constraint::left)
                .toList();
    }

    /** The ports, cores and devices that the cohort needs. */
    GroupRequest requestOf(Cohort cohort) {
        return requests.of(cohort.group(), GroupRequest.Rules.in(view, /* isOversubscribed= */ false));
    }
}
