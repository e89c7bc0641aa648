package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.feasible.NeighbourCheck;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.GoalTerms;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.offline.BatchPlanner;
import dev.steppe.offline.OfflineRegion;
import dev.steppe.offline.PlanningSize;
import dev.steppe.rank.Scorer;
import dev.steppe.rebalance.Rebalancer;
import dev.steppe.runtime.HeapRoom;
import dev.steppe.search.fleet.EmbedderTerms;
import dev.steppe.search.fleet.EmbedderTerms.Term;
import dev.steppe.search.fleet.FleetSearch.Defaults;
import dev.steppe.search.spi.ArrangementCost;
import dev.steppe.search.spi.ArrangementRule;
import dev.steppe.search.spi.Inventory;
import dev.steppe.search.spi.LoadCost;
import dev.steppe.search.spi.PlacementCost;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The engine's planner as a function, for programs that keep their own records ({@code engine/docs/embed/planning.md}).
 * It needs no directory, thread, Netty or flag of the JVM, and equal arguments give equal results on every machine.
 * Immutable, any thread.
 *
 * <pre>{@code PlannedWork work = Planning.of(nodes, running).place(jobs);}</pre>
 *
 * <p>Input that an engine would refuse, and a term that throws or returns no number, cause an
 * {@link IllegalArgumentException} with the reason. So does a call that does not fit the heap; the message names the
 * heap to give.
 */
public final class Planning {
    /** About a second of search for hundreds of allocations, and less for few. */
    public static final int DEFAULT_EFFORT = GoalTerms.DEFAULT_EFFORT;

    private final List<Node> nodes;
    private final List<Assignment> running;
    private final Set<String> leaving;
    private final SchedulerConfig.Algorithm algorithm;
    private final SortedMap<String, Long> limits;
    private final BatchPlanner planner;
    private final Rebalancer rebalancer;

    private Planning(Builder from) {
        nodes = from.nodes;
        running = from.running;
        leaving = from.leaving;
        algorithm = from.algorithm;
        limits = new TreeMap<>(from.limits);
        PluginChecks checks = new PluginChecks(from.checks);
        EmbedderTerms own = new EmbedderTerms(
                from.loadCosts, from.placementCosts, from.arrangementCosts, from.rules, List.copyOf(from.transients));
        planner = new BatchPlanner(
                List.copyOf(from.scorers), checks, own, new Defaults(from.seed, from.effort), HeapRoom::require);
        Defaults ofMoves = new Defaults(from.seed, from.effort == 0 ? DEFAULT_EFFORT : from.effort);
        rebalancer = new Rebalancer(checks, planner.scorers(), own, ofMoves);
    }

    private OfflineRegion newRegion(boolean mayOverfill) {
        HeapRoom.require(PlanningSize.leastOfRegion(nodes.size(), running.size()));
        OfflineRegion region = new OfflineRegion(nodes, leaving, algorithm, limits);
        region.adopt(running, mayOverfill);
        return region;
    }

    private PlannedWork placeWithinHeap(List<Job> jobs, @Nullable RebalanceGoal goal) {
        return withinHeap(jobs, () -> planner.place(newRegion(/* mayOverfill= */ false), jobs, goal));
    }

    /** {@code search} gets a region with the running work. Every live allocation is an item of the search. */
    private <T> T searchWithinHeap(RebalanceGoal goal, Function<OfflineRegion, T> search) {
        return withinHeap(Required.value("goal", goal).job().stream().toList(), () -> {
            long liveCount =
                    running.stream().filter(each -> !each.hasSucceeded()).count();
            HeapRoom.require(PlanningSize.leastOfSearch(liveCount, 0)
                    + PlanningSize.leastOfRegion(nodes.size(), running.size()));
            return search.apply(newRegion(/* mayOverfill= */ true));
        });
    }

    /** All that a call builds belongs to its thread, and so is garbage once the call has thrown. */
    private <T> T withinHeap(List<Job> jobs, Supplier<T> call) {
        try {
            return call.get();
        } catch (RuntimeException | Error fault) {
            if (!HeapRoom.isLacking(fault)) {
                throw fault;
            }
            PlanningSize size = PlanningSize.of(nodes, running, jobs);
            throw new IllegalArgumentException("planning up to " + size.allocationCount() + " allocations on "
                    + size.nodeCount() + " nodes " + HeapRoom.advice(size.ampleBytes()) + ", or plan less at once");
        }
    }

    /** These nodes and the work that runs on them, with the defaults of the {@link Builder}. */
    public static Planning of(List<Node> nodes, List<Assignment> running) {
        return builder(nodes).running(running).build();
    }

    /** Begins with these nodes, empty. */
    public static Builder builder(List<Node> nodes) {
        return new Builder(nodes);
    }

    /**
     * Places the jobs beside the running work, which stays. Of a job that runs in part, it places the rest. It chooses
     * the order, and then searches for an arrangement that places more, or needs fewer nodes.
     */
    public PlannedWork place(List<Job> jobs) {
        return placeWithinHeap(Required.list("jobs", jobs), null);
    }

    /**
     * Places the jobs like {@link #place(List)}, at the lowest cost by the terms of the goal. With
     * {@link RebalanceGoal.Builder#price}, the nodes of the result are those to buy.
     *
     * @throws IllegalArgumentException also for a goal that is about running work: room, repair, a pool or a namespace
     */
    public PlannedWork place(List<Job> jobs, RebalanceGoal goal) {
        GoalTerms terms = Required.value("goal", goal).terms();
        if (goal.job().isPresent() || terms.repairs() || !(terms.pool() + terms.namespace()).isEmpty()) {
            throw new IllegalArgumentException(
                    "placing moves nothing, so its goal has no room, repair, pool or namespace; leave that out");
        }
        return placeWithinHeap(Required.list("jobs", jobs), goal);
    }

    /** At most {@code movesMax} moves of running services towards the goal, to be made one after another. */
    public MovePlan rebalance(RebalanceGoal goal, int movesMax) {
        return searchWithinHeap(goal, region -> rebalancer.plan(region.view(), goal, movesMax));
    }

    /**
     * Plans moves like {@link #rebalance}, for a program that stops all moved allocations before it starts any. Only
     * the final arrangement is valid, so it may be better: two full nodes can swap.
     */
    public List<Move> rearrange(RebalanceGoal goal, int movesMax) {
        return searchWithinHeap(goal, region -> rebalancer.arrange(region.view(), goal, movesMax));
    }

    /** Builds a planning. Used by one thread. */
    public static final class Builder {
        private final List<Node> nodes;
        private final SortedMap<String, Long> limits = new TreeMap<>();
        private final List<FeasibilityCheck> checks = new ArrayList<>();
        private final List<Scorer> scorers = new ArrayList<>();
        private final List<Term<LoadCost>> loadCosts = new ArrayList<>();
        private final List<Term<PlacementCost>> placementCosts = new ArrayList<>();
        private final List<Term<ArrangementCost>> arrangementCosts = new ArrayList<>();
        private final List<Term<ArrangementRule>> rules = new ArrayList<>();
        private final Set<String> transients = new TreeSet<>();
        private List<Assignment> running = List.of();
        private Set<String> leaving = Set.of();
        private SchedulerConfig.Algorithm algorithm = SchedulerConfig.Algorithm.BINPACK;
        private long seed;
        private int effort = DEFAULT_EFFORT;

        private Builder(List<Node> nodes) {
            this.nodes = Required.list("nodes", nodes);
        }

        /**
         * The work that runs already. It may break its constraints, and must fit its nodes only for {@code place}. Work
         * that has {@linkplain Assignment#succeeded() succeeded} takes no room, and is not placed again.
         */
        public Builder running(List<Assignment> value) {
            running = Required.list("running", value);
            return this;
        }

        /** The nodes that take no more work, and that {@link RebalanceGoal#repair()} empties. */
        public Builder leaving(List<String> nodeIds) {
            leaving = new TreeSet<>(Required.list("nodeIds", nodeIds));
            return this;
        }

        /** {@code BINPACK}, the default, seeks the fewest nodes; {@code SPREAD} the emptiest. */
        public Builder algorithm(SchedulerConfig.Algorithm value) {
            algorithm = Required.value("algorithm", value);
            return this;
        }

        /** A limit for all work together, as {@link Engine#putLimit} sets it. */
        public Builder limit(String name, long amount) {
            AmountRules.check(name, amount);
            limits.put(name, amount);
            return this;
        }

        /** Adds a check. Checks on the class path are not loaded. */
        public Builder check(FeasibilityCheck check) {
            checks.add(Required.value("check", check));
            return this;
        }

        /** Adds a check that sees what else runs on the node. */
        public Builder neighbourCheck(NeighbourCheck check) {
            return check(check);
        }

        /**
         * Adds a scorer. Its choices are then changed only to place more, not to save nodes. For moves, it chooses
         * among targets that the goal finds equally good.
         */
        public Builder scorer(Scorer scorer) {
            scorers.add(Required.value("scorer", scorer));
            return this;
        }

        /** Adds a cost to every goal. {@code name} is for messages, and {@code factory} is called for each search. */
        public Builder loadCost(String name, double weight, Function<Inventory, LoadCost> factory) {
            loadCosts.add(termOf(name, weight, factory));
            return this;
        }

        /** See {@link #loadCost}. */
        public Builder placementCost(String name, double weight, Function<Inventory, PlacementCost> factory) {
            placementCosts.add(termOf(name, weight, factory));
            return this;
        }

        /** See {@link #loadCost}. */
        public Builder arrangementCost(String name, double weight, Function<Inventory, ArrangementCost> factory) {
            arrangementCosts.add(termOf(name, weight, factory));
            return this;
        }

        /** Adds a rule. {@code factory} is called for each search, and again for each check of its result. */
        public Builder rule(String name, Function<Inventory, ArrangementRule> factory) {
            rules.add(termOf(name, 1, factory));
            return this;
        }

        private static <T> Term<T> termOf(String name, double weight, Function<Inventory, T> factory) {
            GoalTerms.checkWeight("the term \"" + Required.value("name", name) + "\"", weight);
            return new Term<>(name, weight, Required.value("factory", factory));
        }

        /** A moved allocation keeps this measure on its source too, like a disk that is wiped only after all moves. */
        public Builder keptOnSource(String measure) {
            transients.add(Required.value("measure", measure));
            return this;
        }

        /**
         * The random seed of the search, unless the goal has one; 0 by default. Another seed may find another result.
         */
        public Builder seed(long value) {
            seed = value;
            return this;
        }

        /**
         * The length of the search in millions of steps, unless the goal has one. 0 keeps the placements that an engine
         * would make, and plans moves with the default.
         */
        public Builder effort(int value) {
            if (value < 0) {
                throw new IllegalArgumentException("the effort is " + value + "; give 0 or more");
            }
            effort = value;
            return this;
        }

        public Planning build() {
            return new Planning(this);
        }
    }
}
