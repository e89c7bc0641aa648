package dev.steppe.replication;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.keyvalue.ReplicationHistory;
import dev.steppe.keyvalue.ReplicationStatus;
import dev.steppe.model.job.Opaque;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Turns the objects of a region that was authoritative into copies. Its successor has copied them, and may have changed
 * or deleted them since; as the region's own they would stay for ever. Owned by {@link Copier}.
 */
final class Demotion {
    private static final int BATCH_OBJECTS_MAX = 256;

    private final ArrayDeque<String> unmarked = new ArrayDeque<>();

    Demotion(String region, StateView view) {
        Catalog catalog = new Catalog(region);
        catalog.refresh(view);
        catalog.after(0, "").stream()
                .filter(change -> ObjectKey.parse(change.key()) != null)
                .forEach(change -> unmarked.add(change.key()));
    }

    /** The keys of the objects that have no mark yet. */
    List<String> keys() {
        return List.copyOf(unmarked);
    }

    /**
     * The writes of the next entry. The last entry deletes the history, which shows that a region was authoritative.
     */
    List<Write> next(StateView view) {
        while (!unmarked.isEmpty() && ReplicationStatus.COPIES.stored(view, unmarked.getFirst()) != null) {
            unmarked.removeFirst();
        }
        if (unmarked.isEmpty()) {
            // The region has a whole version, so it knows whether the federation uses ACLs, and need not stay closed.
            return List.of(
                    ReplicationHistory.TABLE.delete("", Command.ANY_INDEX),
                    ReplicationStatus.COMPLETED.put("", Opaque.NONE, Command.ANY_INDEX));
        }
        return unmarked.stream()
                .limit(BATCH_OBJECTS_MAX)
                .map(key -> ReplicationStatus.COPIES.put(key, Opaque.NONE, Command.ANY_INDEX))
                .toList();
    }
}
