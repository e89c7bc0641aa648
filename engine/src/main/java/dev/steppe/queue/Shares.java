package dev.steppe.queue;

import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Usage;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Dominant-resource fairness between namespaces, measured on the nodes that they compete for
 * ({@code engine/docs/jobs/queue.md#shares}). Exists only while a namespace has a weight and jobs wait. Owned by
 * {@link JobQueue}.
 */
final class Shares {
    /** Shares are integers; this many are a whole arena, for a namespace of weight 1. */
    private static final long WHOLE = 1L << 60;
    /** Sums are arrays: CPU, memory and devices of live allocations, then the same of grants. */
    private static final int GRANTED = 3;

    private static final int ARENAS_MAX = 256;

    private final SortedMap<String, Integer> weights;
    private final Map<String, Int2ObjectHashMap<long[]>> byNode = new HashMap<>(); // by namespace; only summed
    /** By requirements, and by pairs of arenas. The order does not matter. */
    private final Map<Object, Choice> arenas = new HashMap<>();

    private final List<Arena> distinct = new ArrayList<>();
    private StateView view;

    /** Rules that select the same nodes share an arena. */
    private record Choice(Supplier<IntPredicate> rule, Arena arena) {}

    /** A set of nodes, and what namespaces use of it. Valid until the next view. */
    final class Arena {
        private final Supplier<IntPredicate> rule;
        private final BitSet nodes;
        private final long[] capacity = new long[GRANTED];
        private final Map<String, long[]> sums = new HashMap<>(); // a cache; the order does not matter

        private Arena(Supplier<IntPredicate> rule, BitSet nodes) {
            this.rule = rule;
            this.nodes = nodes;
            nodes.stream().forEach(ordinal -> count(ordinal, view, 1));
            distinct.add(this);
        }

        private void count(int ordinal, StateView in, int sign) {
            if (nodes.get(ordinal)) {
                add(capacity, 0, Usage.capacityOf(in.nodeAt(ordinal).node()).times(sign));
                sums.forEach((namespace, sum) ->
                        addUse(sum, ordinal, nodesOf(namespace).get(ordinal), sign));
            }
        }

        private void addUse(long[] sum, int ordinal, long @Nullable [] used, int sign) {
            if (used != null && nodes.get(ordinal)) {
                Arrays.setAll(sum, i -> sum[i] + sign * used[i]);
            }
        }

        /** Negative if it is the turn of {@code left}. Grants count as used. */
        int compare(String left, String right) {
            return Long.compare(share(left, 1, Usage.NONE), share(right, 1, Usage.NONE));
        }

        /** The share of the namespace's live allocations and {@code more}. */
        long share(String namespace, Usage more) {
            return share(namespace, 0, more);
        }

        /** Counts {@code more} as granted, for a forecast. */
        void assume(String namespace, Usage more) {
            add(sumsOf(namespace), GRANTED, more);
        }

        /** The largest fraction of the CPU, memory or devices, divided by the weight. */
        private long share(String namespace, int grantFactor, Usage more) {
            long[] used = sumsOf(namespace).clone();
            add(used, 0, more);
            long dominant = 0;
            for (int i = 0; i < GRANTED; i++) {
                long amount = Math.min(4 * capacity[i], used[i] + grantFactor * used[GRANTED + i]);
                dominant = amount <= 0 ? dominant : Math.max(dominant, amount * (WHOLE / capacity[i]));
            }
            return dominant / weights.getOrDefault(namespace, QueueSettings.DEFAULT_WEIGHT);
        }

        private long[] sumsOf(String namespace) {
            return sums.computeIfAbsent(namespace, unused -> {
                long[] sum = new long[2 * GRANTED];
                nodesOf(namespace).forEachInt((ordinal, used) -> addUse(sum, ordinal, used, 1));
                return sum;
            });
        }
    }

    /** Reads every live allocation. */
    Shares(SortedMap<String, Integer> weights, StateView view) {
        this.weights = weights;
        this.view = view;
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                add(live.job().namespace(), ordinal, 0, Usage.of(live.resources(), live.held()));
            }
        }
    }

    void onView(StateView before, StateView after, boolean haveNodesChanged) {
        view = after;
        if (arenas.size() + distinct.size() > ARENAS_MAX) {
            arenas.clear();
            distinct.clear();
        } else if (haveNodesChanged) {
            after.journal().forEachNode(ordinal -> follow(ordinal, before));
        }
    }

    private void follow(int ordinal, StateView before) {
        for (Arena arena : distinct) { // An intersection comes after its two arenas.
            arena.count(ordinal, before, -1);
            arena.nodes.set(ordinal, selects(arena.rule.get(), ordinal));
            arena.count(ordinal, view, 1);
        }
        arenas.values().removeIf(choice -> selects(choice.rule.get(), ordinal) != choice.arena.nodes.get(ordinal));
    }

    private boolean selects(IntPredicate rule, int ordinal) {
        return rule.test(ordinal) && view.nodeAt(ordinal).status() == NodeStatus.READY;
    }

    void onChange(AllocationChanges change, int ordinal) {
        AllocationCursor now = change.now();
        AllocationCursor old = change.before();
        boolean wasLive = old != null && !old.isTerminal();
        if (wasLive == now.isTerminal()) {
            Usage usage = Usage.of(now.resources(), now.held());
            add(now.job().namespace(), ordinal, 0, usage.times(wasLive ? -1 : 1));
        }
    }

    /**
     * Counts {@code count} more allocations of the demand as granted on the node, or fewer if it is negative. An
     * all-at-once job is not counted before it is placed: it must win all its nodes, or none.
     */
    void grant(Demand demand, int ordinal, int count) {
        if (!demand.isAllAtOnce()) {
            Usage granted = demand.leastUsage().times(count);
            add(demand.waiter.job.namespace(), ordinal, GRANTED, granted);
        }
    }

    /** The nodes that are up and meet the requirements of the demand. */
    Arena arenaOf(Demand demand, DemandReader reader) {
        Demand.Needs needs = demand.needs;
        return cached(
                Optional.ofNullable(demand.lane.requirements()),
                () -> needs == null ? ordinal -> true : reader.feasibility(needs, view)::meetsRequirements);
    }

    /** The nodes that are up and that the {@code rule} for the current view accepts. */
    Arena arenaOf(Supplier<IntPredicate> rule) {
        IntPredicate isMember = rule.get();
        BitSet nodes = new BitSet();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            nodes.set(ordinal, selects(isMember, ordinal));
        }
        for (Arena known : distinct) {
            if (known.nodes.equals(nodes)) {
                return known;
            }
        }
        return new Arena(rule, nodes);
    }

    /** The nodes that are in both. */
    Arena common(Arena left, Arena right) {
        return left.equals(right)
                ? left
                : cached(List.of(left, right), () -> node -> left.nodes.get(node) && right.nodes.get(node));
    }

    private Arena cached(Object key, Supplier<IntPredicate> rule) {
        return arenas.computeIfAbsent(key, unused -> new Choice(rule, arenaOf(rule))).arena;
    }

    private Int2ObjectHashMap<long[]> nodesOf(String namespace) {
        return byNode.computeIfAbsent(namespace, unused -> new Int2ObjectHashMap<>());
    }

    private void add(String namespace, int ordinal, int offset, Usage usage) {
        add(nodesOf(namespace).computeIfAbsent(ordinal, (int unused) -> new long[2 * GRANTED]), offset, usage);
        for (Arena arena : distinct) {
            long[] sum = arena.nodes.get(ordinal) ? arena.sums.get(namespace) : null;
            if (sum != null) {
                add(sum, offset, usage);
            }
        }
    }

    private static void add(long[] sum, int offset, Usage usage) {
        sum[offset] += usage.cpuMhz();
        sum[offset + 1] += usage.memoryMb();
        sum[offset + 2] += usage.deviceThousandths();
    }
}
