package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import dev.steppe.model.job.Job;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What a rebalancing is to achieve: a sum of weighted costs, which the search lowers. Take a preset, change one with
 * {@link #toBuilder}, or begin with {@link #builder}. {@code engine/docs/operate/rebalancing.md} has the units of the
 * costs. Immutable.
 *
 * <pre>{@code RebalanceGoal.builder().balance("cpu", 1).balance("memory", 1).apart("${meta.rack}", 5).build()}</pre>
 */
public final class RebalanceGoal {
    /** The measure of {@link #even()}. */
    public static final String COUNT = "count";

    /** The attribute by which {@link Builder#apart} keeps replicas on different nodes. */
    public static final String NODE = "${node.unique.id}";

    private final Kind kind;
    private final String measure;
    private final @Nullable Job job;
    private final GoalTerms terms;

    /** The preset with which a goal began. */
    public enum Kind {
        EVEN,
        COMPACT,
        REPAIR,
        ROOM,
        /** No preset. */
        CUSTOM
    }

    private RebalanceGoal(Kind kind, String measure, @Nullable Job job, GoalTerms terms) {
        this.kind = kind;
        this.measure = measure;
        this.job = job;
        this.terms = terms;
    }

    /** The same number of allocations on each node. */
    public static RebalanceGoal even() {
        return even(COUNT);
    }

    /**
     * Each node uses the same part of its {@code cpu}, {@code memory}, {@code disk}, or of a named amount. Also
     * restores spreads, and separates replicas where that costs no balance.
     */
    public static RebalanceGoal even(String measure) {
        return new Builder(Kind.EVEN, Required.value("measure", measure), null)
                .balance(measure, 1)
                .spreads(1)
                .apart(NODE, 0.02)
                .build();
    }

    /** As many empty nodes as possible; jobs that run on every node stay. */
    public static RebalanceGoal compact() {
        return new Builder(Kind.COMPACT, "", null).nodeCost(100).build();
    }

    /** No allocation where its constraints or a check would not place it now, or on a node that is leaving. */
    public static RebalanceGoal repair() {
        return new Builder(Kind.REPAIR, "", null).repairs(true).build();
    }

    /** Room for the allocations that the job lacks; it need not be submitted yet. */
    public static RebalanceGoal roomFor(Job job) {
        return new Builder(Kind.ROOM, "", Required.value("job", job)).build();
    }

    /** A goal that seeks nothing yet. Like every goal, it relieves overfull nodes and moves little. */
    public static Builder builder() {
        return new Builder(Kind.CUSTOM, "", null);
    }

    public Builder toBuilder() {
        return new Builder(this);
    }

    public Kind kind() {
        return kind;
    }

    /** What {@link #even} was given; empty for the other kinds. */
    public String measure() {
        return measure;
    }

    /** The job that needs room; empty for the other kinds. */
    public Optional<Job> job() {
        return Optional.ofNullable(job);
    }

    @Internal
    public GoalTerms terms() {
        return terms;
    }

    @Override
    public String toString() {
        String name = job != null ? "room for " + job.key() : kind.name().toLowerCase(Locale.ROOT) + " " + measure;
        return name.strip() + (isPreset() ? "" : " with own settings");
    }

    private boolean isPreset() {
        return terms.equals(preset(kind, measure, job).terms);
    }

    private static RebalanceGoal preset(Kind kind, String measure, @Nullable Job job) {
        return switch (kind) {
            case EVEN -> even(measure);
            case COMPACT -> compact();
            case REPAIR -> repair();
            case ROOM -> roomFor(Objects.requireNonNull(job, "job"));
            case CUSTOM -> builder().build();
        };
    }

    /** {@code terms} is null for an unchanged preset. */
    record Json(
            Kind kind,
            String measure,
            @Nullable Job job,

            @JsonUnlessDefault @Nullable GoalTerms terms) {}

    @JsonValue
    Json toJson() {
        return new Json(kind, measure, job, isPreset() ? null : terms);
    }

    @JsonCreator
    static RebalanceGoal fromJson(Json json) {
        RebalanceGoal preset = preset(json.kind(), json.measure(), json.job());
        return json.terms() == null ? preset : new RebalanceGoal(preset.kind, preset.measure, preset.job, json.terms());
    }

    /**
     * Builds a goal. A weight of 0 removes a term. {@link #build} throws an IllegalArgumentException for a value out of
     * range. Used by one thread.
     */
    public static final class Builder {
        private final Kind kind;
        private final String measure;
        private final @Nullable Job job;
        private final SortedMap<String, Double> balances = new TreeMap<>();
        private final List<GoalTerms.Overload> overloads = new ArrayList<>();
        private final SortedMap<String, Double> apart = new TreeMap<>();
        private double spreads;
        private double affinities;
        private double nodeCost;
        private String price = "";
        private double moveCost = 0.001;
        private double sizeCost = 0.01;
        private double outageCost = 0.1;
        private double threshold = 0.01;
        private boolean allowsOutages;
        private boolean repairs;
        private boolean preserves = true;
        private String pool = "";
        private String namespace = "";
        private @Nullable Long seed;
        private @Nullable Integer effort;

        private Builder(Kind kind, String measure, @Nullable Job job) {
            this.kind = kind;
            this.measure = measure;
            this.job = job;
        }

        private Builder(RebalanceGoal goal) {
            this(goal.kind, goal.measure, goal.job);
            GoalTerms from = goal.terms;
            balances.putAll(from.balances());
            overloads.addAll(from.overloads());
            apart.putAll(from.apart());
            spreads = from.spreads();
            affinities = from.affinities();
            nodeCost = from.nodeCost();
            price = from.price();
            moveCost = from.moveCost();
            sizeCost = from.sizeCost();
            outageCost = from.outageCost();
            threshold = from.threshold();
            allowsOutages = from.allowsOutages();
            repairs = from.repairs();
            preserves = from.preserves();
            pool = from.pool();
            namespace = from.namespace();
            seed = from.seed();
            effort = from.effort();
        }

        /**
         * Evens out {@code count}, {@code cpu}, {@code memory}, {@code disk} or a named amount. For example, at weight
         * 1, moving an allocation of mean size from a node with 10 such allocations to a node with 6 gains 3: their
         * difference, less 1.
         */
        public Builder balance(String name, double weight) {
            balances.put(Required.value("measure", name), weight);
            return this;
        }

        /**
         * Charges {@code weight} for each mean allocation by which a node exceeds this part, 0 to 1, of its capacity.
         */
        public Builder overload(String name, double part, double weight) {
            overloads.removeIf(overload -> overload.measure().equals(name) && overload.part() == part);
            overloads.add(new GoalTerms.Overload(Required.value("measure", name), part, weight));
            return this;
        }

        /**
         * Charges {@code weight} for each pair of a group's allocations that share a value of the attribute, such as
         * {@code ${meta.rack}}.
         */
        public Builder apart(String attribute, double weight) {
            apart.put(Required.value("attribute", attribute), weight);
            return this;
        }

        /** Restores the jobs' spreads. The last step to a spread of weight 50 gains {@code weight}. */
        public Builder spreads(double weight) {
            spreads = weight;
            return this;
        }

        /**
         * Follows the jobs' affinities. An allocation gains {@code weight} on a node that meets all of its affinities.
         */
        public Builder affinities(double weight) {
            affinities = weight;
            return this;
        }

        /** The cost of each node in use, or of each unit of its {@link #price}. */
        public Builder nodeCost(double weight) {
            nodeCost = weight;
            return this;
        }

        /** The attribute that has each node's price, such as {@code ${meta.price}}; empty = all have the price 1. */
        public Builder price(String attribute) {
            price = Required.value("attribute", attribute);
            return this;
        }

        /** The cost of each move; 0.001 by default. */
        public Builder moveCost(double weight) {
            moveCost = weight;
            return this;
        }

        /** The cost of moving as much memory and disk as a mean allocation has; 0.01 by default. */
        public Builder sizeCost(double weight) {
            sizeCost = weight;
            return this;
        }

        /** Whether a move may leave a group without a serving allocation; not by default. */
        public Builder allowsOutages(boolean value) {
            allowsOutages = value;
            return this;
        }

        /** The further cost of such a move; 0.1 by default. */
        public Builder outageCost(double weight) {
            outageCost = weight;
            return this;
        }

        /**
         * A plan begins only for moves that gain this much each, beyond their cost, and goes on down to half of it;
         * 0.01 by default. With 0, planning again may find further small gains.
         */
        public Builder threshold(double gain) {
            threshold = gain;
            return this;
        }

        /** Whether the goal also does what {@link RebalanceGoal#repair} does, at any cost. */
        public Builder repairs(boolean value) {
            repairs = value;
            return this;
        }

        /**
         * Whether moves avoid worsening the qualities that the goal does not seek: spreads, affinities, the distance
         * between replicas, the balance of other resources, and nodes with GPUs that are free of other work. True by
         * default.
         */
        public Builder preserves(boolean value) {
            preserves = value;
            return this;
        }

        /** Moves only among the nodes of this pool; empty = all. */
        public Builder pool(String name) {
            pool = Required.value("pool", name);
            return this;
        }

        /** Moves only the allocations of this namespace; empty = all. */
        public Builder namespace(String name) {
            namespace = Required.value("namespace", name);
            return this;
        }

        /** The random seed of the search; by default that of the {@code Planning}, or 0. */
        public Builder seed(long value) {
            seed = value;
            return this;
        }

        /** The length of the search in millions of steps, from 1; by default that of the {@code Planning}, or 30. */
        public Builder effort(int value) {
            effort = value;
            return this;
        }

        public RebalanceGoal build() {
            return new RebalanceGoal(
                    kind,
                    measure,
                    job,
                    new GoalTerms(
                            balances,
                            overloads,
                            apart,
                            spreads,
                            affinities,
                            nodeCost,
                            price,
                            moveCost,
                            sizeCost,
                            outageCost,
                            threshold,
                            allowsOutages,
                            repairs,
                            preserves,
                            pool,
                            namespace,
                            seed,
                            effort));
        }
    }
}
