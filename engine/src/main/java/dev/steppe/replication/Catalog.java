package dev.steppe.replication;

import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.region.RegionMessage.Change;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The objects of the authoritative region, in the order of their last change. Owned by {@link Publisher}. */
final class Catalog {
    /**
     * The most deletions that are kept. A follower that has missed an older deletion finds a wrong hash, and pulls
     * everything again.
     */
    private static final int DELETIONS_MAX = 4_096;

    private final String region;
    private final ObjectSet objects = new ObjectSet();
    private final TreeMap<String, Change> byKey = new TreeMap<>();
    private final TreeSet<Change> inOrder =
            new TreeSet<>(Comparator.comparingLong(Change::index).thenComparing(Change::key));
    private final ArrayDeque<Change> deletions = new ArrayDeque<>();
    /** The rows at the last refresh, by the prefix of their table. */
    private final TreeMap<String, List<KeyValue>> rows = new TreeMap<>();

    private List<NodePool> pools = List.of();
    private @Nullable KeyValue aclMarker;
    private long index;
    private long withdrawalIndex;

    Catalog(String region) {
        this.region = region;
    }

    /** The log index of the view that it shows. */
    long index() {
        return index;
    }

    /** The entry of the newest withdrawal; 0 if there is none. */
    long withdrawalIndex() {
        return withdrawalIndex;
    }

    long hash() {
        return objects.hash();
    }

    /** The changes that come after the given one. */
    SortedSet<Change> after(long afterIndex, String afterKey) {
        return inOrder.tailSet(new Change(afterIndex, afterKey, ""), false);
    }

    /** Catches up with {@code view}, and decodes only the rows that have changed. Returns whether an object has. */
    boolean refresh(StateView view) {
        long hashBefore = hash();
        index = view.index();
        KeyValue marker = AclTables.marker(view);
        for (ReplicatedKind kind : ReplicatedKind.ALL) {
            if (!kind.isAcl() || !Objects.equals(marker, aclMarker)) {
                kind.tables().forEach(table -> compare(view, table, name -> update(view, kind, name)));
            }
        }
        if (!Objects.equals(marker, aclMarker)) {
            compare(view, ReplicationStatus.WITHDRAWALS, key -> updateWithdrawal(view, key));
        }
        aclMarker = marker;
        if (!pools.equals(view.pools())) {
            pools.forEach(pool -> update(view, ReplicatedKind.NODE_POOL, pool.name()));
            pools = view.pools();
            pools.forEach(pool -> update(view, ReplicatedKind.NODE_POOL, pool.name()));
        }
        return hash() != hashBefore;
    }

    /** Walks the former and the present rows of a table side by side, and passes on the names that have changed. */
    private void compare(StateView view, KeyValueTable<String, ?> table, Consumer<String> onChange) {
        Consumer<KeyValue> update = row -> onChange.accept(Objects.requireNonNull(table.keyOf(row.key())));
        List<KeyValue> present = view.keyValues(table.prefix(), "", Integer.MAX_VALUE);
        List<KeyValue> former = Objects.requireNonNullElse(rows.put(table.prefix(), present), List.of());
        int next = 0;
        for (KeyValue row : present) {
            boolean isUnchanged = false;
            while (next < former.size() && KeyValue.compare(former.get(next).key(), row.key()) <= 0) {
                KeyValue formerRow = former.get(next++);
                isUnchanged = formerRow.equals(row);
                if (!isUnchanged) {
                    update.accept(formerRow);
                }
            }
            if (!isUnchanged) {
                update.accept(row);
            }
        }
        former.subList(next, former.size()).forEach(update);
    }

    private void update(StateView view, ReplicatedKind kind, String name) {
        put(new Change(index, new ObjectKey(kind, name).text(), kind.read(view, region, name)));
    }

    private void updateWithdrawal(StateView view, String key) {
        KeyValue row = ReplicationStatus.WITHDRAWALS.stored(view, key);
        withdrawalIndex = Math.max(withdrawalIndex, row == null ? 0 : row.modifyIndex());
        put(new Change(index, Withdrawals.publishedKey(key), Withdrawals.publishedValue(view, key)));
    }

    private void put(Change change) {
        if (!objects.put(change.key(), change.value())) {
            return;
        }
        Change replaced = byKey.put(change.key(), change);
        if (replaced != null) {
            inOrder.remove(replaced);
        }
        inOrder.add(change);
        if (change.value().isEmpty()) {
            deletions.add(change);
        }
        if (deletions.size() > DELETIONS_MAX) {
            Change oldest = deletions.removeFirst();
            inOrder.remove(oldest);
            byKey.remove(oldest.key(), oldest);
        }
    }
}
