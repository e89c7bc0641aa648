package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueueSettings;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Held;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Dominant-resource fairness between namespaces, measured on the nodes that they compete for and on the limits of the
 * region ({@code engine/docs/jobs/queue.md#shares}). Exists only while a namespace has a weight and jobs wait. Owned by
 * {@link JobQueue}.
 */
final class Shares {
    /** Shares are integers, so that equal fractions tie; this many are a whole arena, for a namespace of weight 1. */
    private static final double WHOLE = 0x1p44;
    /** In place of the ordinal of a node: the limits of the region, which belong to every arena. */
    private static final int LIMITS = -1;

    private static final int ARENAS_MAX = 256;

    private final @Nullable PastUse pastUse;
    private final Map<String, Int2ObjectHashMap<Use>> byNode = new HashMap<>(); // by namespace; only summed
    /** The cached arenas, by requirements and by pairs of arenas. The order does not matter. */
    private final Map<Object, Choice> arenas = new HashMap<>();

    private final List<Arena> distinct = new ArrayList<>();
    private SortedMap<String, Integer> weights;
    private StateView view;
    private NodeAmounts limits;
    private long nowMs;

    /** Rules that select the same nodes share an arena. */
    private record Choice(Supplier<IntPredicate> rule, Arena arena) {}

    /** What a namespace has of a node or an arena. */
    private static final class Use {
        private NodeAmounts live = NodeAmounts.NONE;
        private NodeAmounts granted = NodeAmounts.NONE;

        void add(NodeAmounts moreLive, NodeAmounts moreGranted) {
            live = live.plus(moreLive);
            granted = granted.plus(moreGranted);
        }
    }

    /** A namespace in an arena, with its cached shares. */
    private static final class Tenant {
        private static final long OUTDATED = -1;

        private final Use use = new Use();
        private final int weight;
        private long atMs = OUTDATED;
        private double past;
        private long share;
        private long shareWithGrants;

        Tenant(int weight) {
            this.weight = weight;
        }
    }

    /** A set of nodes, and what namespaces use of it. Valid until the next view. */
    final class Arena {
        private final Supplier<IntPredicate> rule;
        private final BitSet nodes;
        private final Map<String, Tenant> tenants = new HashMap<>(); // a cache; the order does not matter
        private final Map<String, Integer> nodeCounts = new TreeMap<>(); // by pool
        private NodeAmounts capacity = limits;
        private int nodeCount;

        private Arena(Supplier<IntPredicate> rule, BitSet nodes) {
            this.rule = rule;
            this.nodes = nodes;
            for (int ordinal = nodes.nextSetBit(0); ordinal >= 0; ordinal = nodes.nextSetBit(ordinal + 1)) {
                count(ordinal, view, 1);
            }
            distinct.add(this);
        }

        private boolean contains(int ordinal) {
            return ordinal == LIMITS || nodes.get(ordinal);
        }

        private void count(int ordinal, StateView in, int sign) {
            if (!nodes.get(ordinal)) {
                return;
            }
            Node node = in.nodeAt(ordinal).node();
            nodeCounts.merge(node.nodePool(), sign, Integer::sum);
            nodeCount += sign;
            addCapacity(NodeAmounts.capacityOf(node).times(sign));
            tenants.forEach((namespace, tenant) -> {
                Use use = nodesOf(namespace).get(ordinal);
                if (use != null) {
                    tenant.use.add(use.live.times(sign), use.granted.times(sign));
                }
            });
        }

        private void addCapacity(NodeAmounts more) {
            capacity = capacity.plus(more);
            tenants.values().forEach(tenant -> tenant.atMs = Tenant.OUTDATED);
        }

        /** Negative if it is the turn of {@code left}. Grants count as used. */
        int compare(String left, String right) {
            return Long.compare(tenantOf(left).shareWithGrants, tenantOf(right).shareWithGrants);
        }

        /** The share of the namespace without its grants, which come and go while nothing is placed. */
        long share(String namespace) {
            return tenantOf(namespace).share;
        }

        /** The share of the namespace if it also had {@code more}, which may be negative. */
        long share(String namespace, NodeAmounts more) {
            Tenant tenant = tenantOf(namespace);
            return more.isNone() ? tenant.share : shareOf(tenant, more);
        }

        /** Whether the namespace would use nothing of the arena if it also had {@code more}. */
        boolean isIdle(String namespace, NodeAmounts more) {
            return tenantOf(namespace).use.live.plus(more).isNone();
        }

        /** The largest fraction of any dimension, plus the past use, divided by the weight. */
        private long shareOf(Tenant tenant, NodeAmounts more) {
            double present = tenant.use.live.plus(more).dominantFraction(capacity);
            return Math.round((present + tenant.past) * WHOLE / tenant.weight);
        }

        private Tenant tenantOf(String namespace) {
            Tenant tenant = tenants.get(namespace);
            if (tenant == null) {
                tenant = read(namespace);
                tenants.put(namespace, tenant);
            }
            if (tenant.atMs != nowMs) {
                tenant.atMs = nowMs;
                tenant.past = pastOf(namespace);
                tenant.share = shareOf(tenant, NodeAmounts.NONE);
                tenant.shareWithGrants = shareOf(tenant, tenant.use.granted);
            }
            return tenant;
        }

        private Tenant read(String namespace) {
            Tenant tenant = new Tenant(weights.getOrDefault(namespace, QueueSettings.DEFAULT_WEIGHT));
            nodesOf(namespace).forEachInt((ordinal, use) -> {
                if (contains(ordinal)) {
                    tenant.use.add(use.live, use.granted);
                }
            });
            return tenant;
        }

        /** Each pool counts by its part of the nodes. */
        private double pastOf(String namespace) {
            double sum = 0;
            if (pastUse != null && nodeCount > 0) {
                for (Map.Entry<String, Integer> pool : nodeCounts.entrySet()) {
                    sum += pastUse.of(namespace, pool.getKey(), nowMs) * pool.getValue() / nodeCount;
                }
            }
            return sum;
        }
    }

    /** Reads every live allocation. {@code pastUse} is null if only the present counts. */
    Shares(SortedMap<String, Integer> weights, @Nullable PastUse pastUse, StateView view) {
        this.weights = weights;
        this.pastUse = pastUse;
        this.view = view;
        limits = NodeAmounts.limitsIn(view);
        at(view.logTimeMs());
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                count(live, ordinal, 1);
            }
        }
    }

    /** Sets the log time for which shares are computed. */
    void at(long newNowMs) {
        nowMs = pastUse == null ? 0 : newNowMs;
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

    void setWeights(SortedMap<String, Integer> newWeights) {
        weights = newWeights;
        distinct.forEach(arena -> arena.tenants.clear());
    }

    /** These ordinals of {@code before} mean other nodes in {@code after}, or none. Precedes {@link #onView}. */
    void onRenumbering(BitSet ordinals, StateView before, StateView after) {
        arenas.clear();
        distinct.clear();
        for (Int2ObjectHashMap<Use> uses : byNode.values()) { // The order does not matter.
            Int2ObjectHashMap<Use> moved = new Int2ObjectHashMap<>();
            for (int ordinal = ordinals.nextSetBit(0); ordinal >= 0; ordinal = ordinals.nextSetBit(ordinal + 1)) {
                Use use = uses.remove(ordinal);
                NodeRow now = after.node(before.nodeAt(ordinal).node().id());
                if (use != null && now != null) {
                    moved.put(now.ordinal(), use);
                }
            }
            uses.putAll(moved);
        }
    }

    /** A limit was written in the current view. */
    void onLimit() {
        NodeAmounts before = limits;
        limits = NodeAmounts.limitsIn(view);
        distinct.forEach(arena -> arena.addCapacity(limits.minus(before)));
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
        AllocationCursor old = change.before();
        if (old != null && !old.isTerminal()) {
            count(old, ordinal, -1);
        }
        if (!change.now().isTerminal()) {
            count(change.now(), ordinal, 1);
        }
    }

    private void count(AllocationCursor row, int ordinal, int sign) {
        String namespace = row.job().namespace();
        Held held = row.held();
        add(namespace, ordinal, NodeAmounts.of(row.resources(), held).times(sign), NodeAmounts.NONE);
        if (!held.limits().isEmpty()) {
            add(namespace, LIMITS, NodeAmounts.ofLimits(held.limits()).times(sign), NodeAmounts.NONE);
        }
    }

    /**
     * Counts {@code count} more allocations of the demand as granted on the node, or fewer if it is negative. A gang
     * that updates gets its nodes one by one, and is not counted before it is placed: it must win all, or none.
     */
    void grant(Demand demand, int ordinal, int count) {
        if ((demand.isAllAtOnce() && demand.lane.reclaim().replaced() != null) || count == 0) {
            return;
        }
        String namespace = demand.waiter.job.namespace();
        Size size = demand.shape.need();
        add(namespace, ordinal, NodeAmounts.NONE, size.amounts().times(count));
        if (!size.limits().isEmpty()) {
            add(
                    namespace,
                    LIMITS,
                    NodeAmounts.NONE,
                    NodeAmounts.ofLimits(size.limits()).times(count));
        }
    }

    /** The nodes that are up and meet the requirements of the demand. */
    Arena arenaOf(Demand demand, DemandReader reader) {
        RequirementKey key = demand.lane.requirements();
        Choice known = arenas.get(key);
        if (known != null) {
            return known.arena;
        }
        Demand.Needs needs = demand.needs;
        return cached(key, () -> needs == null ? ordinal -> true : reader.feasibility(needs, view)::meetsRequirements);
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

    /** The arena of the nodes that are in both arenas. */
    Arena common(Arena left, Arena right) {
        return left.equals(right)
                ? left
                : cached(List.of(left, right), () -> node -> left.nodes.get(node) && right.nodes.get(node));
    }

    private Arena cached(Object key, Supplier<IntPredicate> rule) {
        return arenas.computeIfAbsent(key, _ -> new Choice(rule, arenaOf(rule))).arena;
    }

    private Int2ObjectHashMap<Use> nodesOf(String namespace) {
        return byNode.computeIfAbsent(namespace, _ -> new Int2ObjectHashMap<>());
    }

    private void add(String namespace, int ordinal, NodeAmounts live, NodeAmounts granted) {
        nodesOf(namespace).computeIfAbsent(ordinal, (int _) -> new Use()).add(live, granted);
        for (Arena arena : distinct) {
            Tenant tenant = arena.contains(ordinal) ? arena.tenants.get(namespace) : null;
            if (tenant != null) {
                tenant.use.add(live, granted);
                tenant.atMs = Tenant.OUTDATED;
            }
        }
    }
}
