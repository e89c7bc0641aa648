package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.feasible.NeighbourCheck;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.AmountMeta;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.offline.BatchPlanner;
import dev.steppe.offline.OfflineRegion;
import dev.steppe.rank.Scorer;
import dev.steppe.rebalance.Rebalancer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * The engine's planner as a function, for programs that keep their own records ({@code engine/docs/embed/planning.md}).
 * It needs no directory, thread, Netty or flag of the JVM, and equal arguments give equal results on every machine.
 * Immutable, any thread.
 *
 * <pre>{@code PlannedWork work = Planning.of(nodes, running).place(jobs);}</pre>
 *
 * <p>Input that an engine would refuse, such as running work that does not fit its node, causes an
 * {@link IllegalArgumentException} with the reason.
 */
public final class Planning {
    /** About a second of search for hundreds of allocations, and less for few. */
    public static final int DEFAULT_EFFORT = 30;

    private static final long STEPS_PER_EFFORT = 1_000_000;

    private final Supplier<OfflineRegion> regions;
    private final BatchPlanner planner;

    private Planning(Builder from) {
        List<Node> nodes = from.nodes;
        List<Assignment> running = from.running;
        Set<String> leaving = from.leaving;
        SchedulerConfig.Algorithm algorithm = from.algorithm;
        SortedMap<String, Long> limits = new TreeMap<>(from.limits);
        regions = () -> {
            OfflineRegion region = new OfflineRegion(nodes, leaving, algorithm, limits);
            region.adopt(running);
            return region;
        };
        planner = new BatchPlanner(
                List.copyOf(from.scorers), new PluginChecks(from.checks), from.seed, from.effort * STEPS_PER_EFFORT);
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
        return planner.place(regions.get(), Required.list("jobs", jobs));
    }

    /** At most {@code movesMax} moves of running services towards the goal. Seed and effort have no part in it. */
    public MovePlan rebalance(RebalanceGoal goal, int movesMax) {
        return new Rebalancer(planner.scorers(), planner.checks())
                .plan(regions.get().view(), Required.value("goal", goal), movesMax);
    }

    /** Builds a planning. Used by one thread. */
    public static final class Builder {
        private final List<Node> nodes;
        private final SortedMap<String, Long> limits = new TreeMap<>();
        private final List<FeasibilityCheck> checks = new ArrayList<>();
        private final List<Scorer> scorers = new ArrayList<>();
        private List<Assignment> running = List.of();
        private Set<String> leaving = Set.of();
        private SchedulerConfig.Algorithm algorithm = SchedulerConfig.Algorithm.BINPACK;
        private long seed;
        private int effort = DEFAULT_EFFORT;

        private Builder(List<Node> nodes) {
            this.nodes = Required.list("nodes", nodes);
        }

        /**
         * The work that runs already. It must fit its nodes, and may break its constraints. Work that has
         * {@linkplain Assignment#succeeded() succeeded} takes no room, and is not placed again.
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
            AmountMeta.check(name, amount);
            limits.put(name, amount);
            return this;
        }

        /** Adds a check. Those of the class path are not loaded. */
        public Builder check(FeasibilityCheck check) {
            checks.add(Required.value("check", check));
            return this;
        }

        /** Adds a check that sees what else runs on the node. */
        public Builder neighbourCheck(NeighbourCheck check) {
            return check(check);
        }

        /** Adds a scorer. Its choices are then changed only to place more, not to save nodes. */
        public Builder scorer(Scorer scorer) {
            scorers.add(Required.value("scorer", scorer));
            return this;
        }

        /** Of the search; 0 by default. */
        public Builder seed(long value) {
            seed = value;
            return this;
        }

        /** The length of the search, in millions of steps; 0 keeps the placements that an engine would make. */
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
