package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueueSettings;
import dev.steppe.claim.StoredUse;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Namespace;
import dev.steppe.keyvalue.Tables;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What namespaces have used of each node pool ({@code engine/docs/jobs/queue.md#past-use}). The leader's instance
 * follows every view, also while no job waits. Owned by one thread.
 *
 * <p>Past use is the mean of the dominant fraction over time, in which a moment counts half after each half-life. A
 * namespace that has used the whole pool for one half-life has 0.5, and after another idle one 0.25. Between two
 * changes the value follows from a formula, so no timer updates it.
 *
 * <p>The leader stores a namespace some time after its use has changed. An election loses the changes of that time. A
 * deleted namespace loses its past use at once; see also {@link PastUseCleaner}.
 */
final class PastUse {
    /** Rows that one entry of the log stores or deletes. */
    static final int ROWS_MAX = 256;

    /** Storing waits for this part of the half-life, in which past use moves by about 1 % of the pool. */
    private static final int STORES_PER_HALF_LIFE = 64;

    private static final long STORE_MIN_MS = 1_000;
    private static final long STORE_MAX_MS = 300_000;
    /** A snapshot grows to twice its size and so many changes more. */
    private static final int SPARE_MIN = 64;
    /** Less than this fraction is forgotten. */
    private static final double FADED = 1e-9;

    private final long halfLifeMs;
    private final Map<String, SortedMap<String, Use>> byNamespace = new TreeMap<>();
    private final Map<String, NodeAmounts> capacities = new HashMap<>(); // by pool; look-up only
    private final TreeSet<String> unstored = new TreeSet<>();
    private NodeAmounts limits = NodeAmounts.NONE;
    private long storeMs = Long.MAX_VALUE;
    private @Nullable Snapshot snapshot; // null = to be made anew when it is needed
    /** How many more changes the snapshot takes before it is made anew. */
    private int spareCount;

    /**
     * The exact past use of all namespaces at one moment, which the stored rows lag behind. Immutable: a list whose
     * first element for a namespace and pool counts, so that a change costs O(1).
     */
    static final class Snapshot {
        private final String namespace;
        private final String pool;
        private final double present;
        private final double past;
        private final long atMs;
        private final @Nullable Snapshot earlier;

        private Snapshot(String namespace, String pool, Use use, @Nullable Snapshot earlier) {
            this.namespace = namespace;
            this.pool = pool;
            present = use.present;
            past = use.past;
            atMs = use.atMs;
            this.earlier = earlier;
        }
    }

    /** The present and past use of one namespace in one pool. */
    private final class Use {
        private NodeAmounts amounts = NodeAmounts.NONE;
        private double present;
        private double past;
        private long atMs;

        double pastAt(long nowMs) {
            double halfLives = (double) Math.max(0, nowMs - atMs) / halfLifeMs;
            return present + (past - present) * StrictMath.exp(-halfLives * StrictMath.log(2));
        }
    }

    private PastUse(long halfLifeMs) {
        this.halfLifeMs = halfLifeMs;
    }

    /** Reads the past use that the leader has stored; null if it does not count under these settings. */
    static @Nullable PastUse storedIn(StateView view, QueueSettings settings) {
        long halfLifeMs = halfLifeMsOf(settings);
        if (halfLifeMs == 0) {
            return null;
        }
        PastUse all = new PastUse(halfLifeMs);
        for (String namespace : StoredUse.TABLE.keys(view)) {
            StoredUse row = StoredUse.of(view, namespace);
            if (row != null) {
                row.pools().forEach((pool, stored) -> {
                    Use use = all.useOf(namespace, pool);
                    use.present = (double) stored.present() / StoredUse.WHOLE;
                    use.past = (double) stored.past() / StoredUse.WHOLE;
                    use.atMs = row.atMs();
                });
            }
        }
        return all;
    }

    /** The half-life under these settings; 0 if past use does not count. */
    static long halfLifeMsOf(QueueSettings settings) {
        return settings.weights().isEmpty() ? 0 : settings.policy().shareHalfLifeMs();
    }

    long halfLifeMs() {
        return halfLifeMs;
    }

    /** Takes the present use from all nodes and live allocations of the view. */
    void read(StateView view) {
        capacities.clear();
        limits = NodeAmounts.limitsIn(view);
        byNamespace.values().forEach(pools -> pools.values().forEach(use -> use.amounts = NodeAmounts.NONE));
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeRow node = view.nodeAt(ordinal);
            countCapacity(node, 1);
            for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                count(live, node, 1);
            }
        }
        updateAll(view.logTimeMs());
        if (Tables.NAMESPACES_DECLARED.stored(view, "") != null) { // Else a namespace needs no row.
            byNamespace.keySet().forEach(namespace -> forgetIfDeleted(namespace, view));
        }
    }

    private void forgetIfDeleted(String namespace, StateView view) {
        SortedMap<String, Use> pools = byNamespace.get(namespace);
        if (pools == null || namespace.equals(Namespace.DEFAULT) || Namespace.TABLE.stored(view, namespace) != null) {
            return;
        }
        for (Use use : pools.values()) {
            use.past = 0;
            use.atMs = Math.max(use.atMs, view.logTimeMs());
        }
        snapshot = null;
        unstored.add(namespace);
        storeMs = Math.min(storeMs, view.logTimeMs());
    }

    /** Follows the view that comes directly after the last one. */
    void onView(StateView before, StateView after, boolean haveLimitsChanged) {
        followUse(before, after, haveLimitsChanged);
        List<String> keys = after.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            String namespace = Namespace.TABLE.keyOf(keys.get(i));
            if (namespace != null) {
                forgetIfDeleted(namespace, after);
            }
        }
    }

    private void followUse(StateView before, StateView after, boolean haveLimitsChanged) {
        boolean haveNodesChanged = before.nodeHash() != after.nodeHash();
        if (haveNodesChanged && !followNodes(before, after)) {
            read(after);
            return;
        }
        limits = haveLimitsChanged ? NodeAmounts.limitsIn(after) : limits;
        for (AllocationChanges change = new AllocationChanges(before, after); change.next(); ) {
            AllocationCursor now = change.now();
            AllocationCursor old = change.before();
            boolean wasLive = old != null && !old.isTerminal();
            NodeRow node = wasLive == now.isTerminal() ? after.node(now.nodeId()) : null;
            if (node != null) {
                count(old != null && wasLive ? old : now, node, wasLive ? -1 : 1);
                update(now.job().namespace(), node.node().nodePool(), after.logTimeMs());
            }
        }
        if (haveNodesChanged || haveLimitsChanged) {
            updateAll(after.logTimeMs());
        }
    }

    /** Updates the capacities of the pools. Returns false if a node was removed, or has moved to another pool. */
    private boolean followNodes(StateView before, StateView after) {
        if (FreedNodes.isRenumbered(before, after)) {
            return false;
        }
        for (int ordinal : after.journal().nodeOrdinals()) {
            NodeRow now = after.nodeAt(ordinal);
            if (ordinal < before.nodeCount()) {
                NodeRow old = before.nodeAt(ordinal);
                if (!old.node().nodePool().equals(now.node().nodePool())) {
                    return false;
                }
                countCapacity(old, -1);
            }
            countCapacity(now, 1);
        }
        return true;
    }

    private void countCapacity(NodeRow node, int sign) {
        if (node.status() == NodeStatus.READY) {
            capacities.merge(
                    node.node().nodePool(), NodeAmounts.capacityOf(node.node()).times(sign), NodeAmounts::plus);
        }
    }

    private void count(AllocationCursor row, NodeRow node, int sign) {
        Use use = useOf(row.job().namespace(), node.node().nodePool());
        NodeAmounts amounts = NodeAmounts.of(row.resources(), row.held())
                .plus(NodeAmounts.ofLimits(row.held().limits()));
        use.amounts = use.amounts.plus(amounts.times(sign));
    }

    private void updateAll(long nowMs) {
        byNamespace.forEach((namespace, pools) -> pools.keySet().forEach(pool -> update(namespace, pool, nowMs)));
    }

    private void update(String namespace, String pool, long nowMs) {
        Use use = useOf(namespace, pool);
        NodeAmounts capacity = capacities.getOrDefault(pool, NodeAmounts.NONE).plus(limits);
        // As it is stored, so that a new leader finds nothing to store again.
        double present = (double) stored(Math.min(1, use.amounts.dominantFraction(capacity))) / StoredUse.WHOLE;
        if (Double.compare(present, use.present) != 0) {
            use.past = use.pastAt(nowMs);
            use.atMs = Math.max(use.atMs, nowMs);
            use.present = present;
            snapshot = snapshot == null || spareCount-- == 0 ? null : new Snapshot(namespace, pool, use, snapshot);
            unstored.add(namespace);
            long delayMs = Math.max(STORE_MIN_MS, Math.min(STORE_MAX_MS, halfLifeMs / STORES_PER_HALF_LIFE));
            storeMs = Math.min(storeMs, nowMs + delayMs);
        }
    }

    private static long stored(double fraction) {
        return Math.round(fraction * StoredUse.WHOLE);
    }

    private Use useOf(String namespace, String pool) {
        return byNamespace.computeIfAbsent(namespace, _ -> new TreeMap<>()).computeIfAbsent(pool, _ -> new Use());
    }

    /** The present snapshot; null if no namespace has used anything. Amortized O(1) for each change. */
    @Nullable
    Snapshot snapshot() {
        if (snapshot == null && !byNamespace.isEmpty()) {
            spareCount = SPARE_MIN;
            byNamespace.forEach((namespace, pools) -> pools.forEach((pool, use) -> {
                snapshot = new Snapshot(namespace, pool, use, snapshot);
                spareCount++;
            }));
        }
        return snapshot;
    }

    /** After {@link #read}: takes over the past from the snapshot of this view, or of an earlier one. */
    void resume(Snapshot newest, long nowMs) {
        Set<List<String>> seen = new HashSet<>(); // look-up only
        for (Snapshot row = newest; row != null; row = row.earlier) {
            if (seen.add(List.of(row.namespace, row.pool))) {
                Use use = useOf(row.namespace, row.pool);
                use.present = row.present;
                use.past = row.past;
                use.atMs = row.atMs;
            }
        }
        snapshot = null;
        updateAll(nowMs);
    }

    /** The past use of the namespace, as a fraction of the pool from 0 to 1. */
    double of(String namespace, String pool, long nowMs) {
        SortedMap<String, Use> pools = byNamespace.get(namespace);
        Use use = pools == null ? null : pools.get(pool);
        return use == null ? 0 : use.pastAt(nowMs);
    }

    /** The command that stores changed namespaces, and deletes faded ones; null if none is due. */
    @Nullable
    Command takeWrites(long nowMs) {
        if (nowMs < storeMs) {
            return null;
        }
        byNamespace.forEach((namespace, pools) -> {
            if (pools.values().removeIf(use -> use.amounts.equals(NodeAmounts.NONE) && use.pastAt(nowMs) < FADED)) {
                snapshot = null;
                unstored.add(namespace);
            }
        });
        List<Command.WriteKeyValues.Write> writes = new ArrayList<>();
        while (!unstored.isEmpty() && writes.size() < ROWS_MAX) {
            String namespace = unstored.pollFirst();
            SortedMap<String, StoredUse.OfPool> pools = new TreeMap<>();
            Objects.requireNonNull(byNamespace.get(namespace))
                    .forEach((pool, use) ->
                            pools.put(pool, new StoredUse.OfPool(stored(use.present), stored(use.pastAt(nowMs)))));
            if (pools.isEmpty()) {
                byNamespace.remove(namespace);
                writes.add(StoredUse.TABLE.delete(namespace, Command.ANY_INDEX));
            } else {
                writes.add(StoredUse.TABLE.put(namespace, new StoredUse(nowMs, pools), Command.ANY_INDEX));
            }
        }
        storeMs = unstored.isEmpty() ? Long.MAX_VALUE : storeMs;
        return new Command.WriteKeyValues(writes);
    }
}
