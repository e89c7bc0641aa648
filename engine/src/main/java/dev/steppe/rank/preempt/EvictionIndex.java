package dev.steppe.rank.preempt;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Usage;
import dev.steppe.rank.AccountScope;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeChanges;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The nodes by the lowest priority of their live allocations, so that preemption reads no node on which it cannot
 * evict. A query for many nodes first catches up with its view, by reading the nodes that changed; after an update in
 * place, which may change a priority and names no node, it compares all nodes. Owned by one thread.
 */
public final class EvictionIndex {
    private static final int EMPTY = Integer.MAX_VALUE;

    private final NavigableMap<Integer, BitSet> byPriority = new TreeMap<>();
    /** By node, its key in {@link #byPriority}, or {@link #EMPTY}. */
    private final IntArrayList keys = new IntArrayList();

    private final IntArrayList changed = new IntArrayList();
    private final Map<List<Object>, Usage> sums = new HashMap<>(); // by quota and priority; look-up only
    private final LossBounds bounds = new LossBounds();
    private @Nullable RankedAllocations[] ranked = {}; // by node
    private @Nullable NodeChanges shown;
    private long shownIndex;
    private long originChangeCount;
    private long readCount;

    /** An index that has seen no view. */
    public EvictionIndex() {}

    /** False only if a job of this priority can evict nothing on the node. Reads no other node. */
    public boolean mayHaveVictimsOn(int ordinal, int priority, StateView view) {
        return view.liveCountOn(ordinal) > 0
                && on(ordinal, view).priorityAtLeast() <= priority - Preemption.PRIORITY_GAP;
    }

    /** False only if a job of this priority can evict nothing in the whole fleet. */
    public boolean mayHaveVictims(int priority, StateView view) {
        return tiersFor(priority, view).values().stream().anyMatch(nodes -> !nodes.isEmpty());
    }

    /** Like {@link #mayHaveVictimsOn}, for a caller that asks about many nodes of a view. */
    boolean mayEvictOn(int ordinal, int priority, StateView view) {
        show(view);
        return keys.getInt(ordinal) <= priority - Preemption.PRIORITY_GAP;
    }

    /** The most that a job of this priority can free of the quota by preemption. */
    Usage evictableUsage(StateView view, String quota, int priority) {
        if (!view.follows(ApplyRule.EVICTIONS_FREE_AT_ONCE)) {
            return Usage.NONE;
        }
        show(view);
        AccountScope scope = AccountScope.ofQuota(quota);
        return sums.computeIfAbsent(List.of(quota, priority), _ -> {
            Usage sum = Usage.NONE;
            for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
                if (mayEvictUnder(scope, ordinal, priority, view)) {
                    sum = sum.plus(view.liveCursorOn(ordinal).liveUsage(victimsUnder(scope, priority, view)));
                }
            }
            return sum;
        });
    }

    /** False only if a job of this priority can evict no holder of the accounts on the node. Reads no allocation. */
    boolean mayEvictUnder(AccountScope scope, int ordinal, int priority, StateView view) {
        return mayEvictOn(ordinal, priority, view)
                && on(ordinal, view).hasAnyUnder(scope, priority - Preemption.PRIORITY_GAP, view);
    }

    /** Which live holders of the accounts make way for a job of this priority. */
    static Predicate<AllocationCursor> victimsUnder(AccountScope scope, int priority, StateView view) {
        return live -> scope.gainsBy(live, view) && PreemptionSearch.isEvictable(live, priority, view);
    }

    /**
     * The nodes on which a job of this priority may evict, by their lowest priority. Read-only, and valid until the
     * next query.
     */
    SortedMap<Integer, BitSet> tiersFor(int priority, StateView view) {
        show(view);
        return byPriority.headMap(priority - Preemption.PRIORITY_GAP, true);
    }

    /** The allocations of one node. Reads no other node. */
    RankedAllocations on(int ordinal, StateView view) {
        readCount++;
        if (ordinal >= ranked.length) {
            ranked = Arrays.copyOf(ranked, 2 * view.nodeCount());
        }
        RankedAllocations known = ranked[ordinal];
        if (known == null || !known.isValidFor(view, ordinal)) {
            known = new RankedAllocations(view, ordinal);
            ranked[ordinal] = known;
        }
        return known;
    }

    /** How often a node was read: the cost of all queries, independent of the machine. */
    long readCount() {
        return readCount;
    }

    /** See {@link LossBounds#of}; for the view of the last query. */
    long lossAtLeast(Resources requested, int ordinal) {
        return bounds.of(requested, ordinal);
    }

    /** See {@link LossBounds#skip}; for the view of the last query. */
    int skip(Resources requested, int ordinal, int previous, long lossMax) {
        return bounds.skip(requested, ordinal, previous, lossMax);
    }

    /** See {@link LossBounds#boundCount}. */
    long boundCount() {
        return bounds.boundCount();
    }

    /** Whether the index has followed any view. */
    boolean isShown() {
        return shown != null;
    }

    /** Catches up with the view. */
    void show(StateView view) {
        NodeChanges before = shown;
        NodeChanges now = view.nodes().changes();
        if (now == before && view.index() == shownIndex) {
            return;
        }
        changed.clear();
        sums.clear();
        boolean isListed =
                before != null && originChangeCount == view.originChangeCount() && now.addSince(before, changed);
        shown = now;
        shownIndex = view.index();
        originChangeCount = view.originChangeCount();
        while (keys.size() > view.nodeCount()) {
            empty(keys.size() - 1);
            keys.popInt();
        }
        while (keys.size() < view.nodeCount()) {
            keys.addInt(EMPTY);
        }
        bounds.grow(keys.size());
        int count = isListed ? changed.size() / NodeChanges.FIELD_COUNT : keys.size();
        for (int i = 0; i < count; i++) {
            int ordinal = isListed ? changed.getInt(i * NodeChanges.FIELD_COUNT) : i;
            if (ordinal < keys.size() && view.liveCountOn(ordinal) == 0) {
                empty(ordinal);
            } else if (ordinal < keys.size()) {
                RankedAllocations live = on(ordinal, view);
                move(ordinal, live.priorityAtLeast());
                bounds.set(ordinal, live, view);
            }
        }
    }

    private void empty(int ordinal) {
        move(ordinal, EMPTY);
        bounds.clear(ordinal);
        if (ordinal < ranked.length) {
            ranked[ordinal] = null;
        }
    }

    private void move(int ordinal, int key) {
        int former = keys.setInt(ordinal, key);
        if (former != key) {
            byPriority.computeIfAbsent(former, _ -> new BitSet()).clear(ordinal);
            byPriority.computeIfAbsent(key, _ -> new BitSet()).set(ordinal);
        }
    }
}
