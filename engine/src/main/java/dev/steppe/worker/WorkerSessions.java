package dev.steppe.worker;

import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateView;
import org.jspecify.annotations.Nullable;

/** The session of each node that has a worker ({@code engine/docs/embed/workers.md#sessions}). */
public final class WorkerSessions {
    /** The id of the session, by its node, which owns the row. The entry that last wrote the row opened the session. */
    public static final KeyValueTable<String, String> TABLE =
            new KeyValueTable<>("worker-session/", KeyCodec.NAME, RowCodec.TEXT, WorkerSessions::isOrphan);

    /** A row without a value for each node whose session is closed. The node owns the row. */
    public static final KeyValueTable<String, Opaque> CLOSED =
            new KeyValueTable<>("worker-closed/", KeyCodec.NAME, RowCodec.BYTES, WorkerSessions::isOrphan);

    /** One row without a value, whose key is the empty text. The last removal of a node with a session wrote it. */
    public static final KeyValueTable<String, Opaque> REMOVED =
            new KeyValueTable<>("worker-removed", KeyCodec.SINGLE, RowCodec.BYTES, KeyValueTable.Owner.none());

    private WorkerSessions() {}

    private static boolean isOrphan(StateReads state, String nodeId, KeyValue row) {
        NodeRow node = state.node(nodeId);
        return node == null || !isOf(node, row);
    }

    /** A row that is older than its node was written for a removed node with the same id. */
    private static boolean isOf(NodeRow node, KeyValue row) {
        return row.modifyIndex() >= node.createIndex();
    }

    private static @Nullable KeyValue rowOf(StateReads state, String nodeId) {
        KeyValue row = TABLE.stored(state, nodeId);
        return row == null || isOrphan(state, nodeId, row) ? null : row;
    }

    /** Whether this is the session of the node. */
    public static boolean isOpen(StateReads state, String nodeId, String session) {
        NodeRow node = state.node(nodeId);
        return node != null && isOpen(state, node, session);
    }

    /** Like {@link #isOpen(StateReads, String, String)}, for a caller that has read the node. */
    public static boolean isOpen(StateReads state, NodeRow node, String session) {
        KeyValue row = TABLE.stored(state, node.node().id());
        return row != null && isOf(node, row) && row.value().equals(Opaque.of(session));
    }

    /** Whether the worker of the node is leaving or has left. Such a node is never ready. */
    public static boolean isClosed(StateReads state, String nodeId) {
        KeyValue row = state.follows(ApplyRule.SESSIONS_CLOSE) ? CLOSED.stored(state, nodeId) : null;
        return row != null && !isOrphan(state, nodeId, row);
    }

    /** The entry that opened the session of the node; 0 if it has none. */
    public static long openIndex(StateReads state, String nodeId) {
        KeyValue row = rowOf(state, nodeId);
        return row == null ? 0 : row.modifyIndex();
    }

    /**
     * Whether another worker has taken over the node from a worker that has seen the state at {@code seenIndex}. A
     * restore may bring back the session of an earlier worker, which has superseded nobody.
     */
    public static boolean isTaken(StateView view, String nodeId, long seenIndex) {
        long openIndex = openIndex(view, nodeId);
        boolean isRestored = openIndex < view.shift().restoreIndex();
        return openIndex > 0 && !(isRestored && mayOpen(view, nodeId, seenIndex));
    }

    /**
     * Whether a worker that has seen the state at {@code seenIndex} may open a session. A late call of an earlier
     * worker may not, as that worker has never seen the present session. A node without a session may have had one
     * before it was removed, so there the worker must have seen the last such removal.
     */
    public static boolean mayOpen(StateReads state, String nodeId, long seenIndex) {
        KeyValue own = rowOf(state, nodeId);
        KeyValue latest = own == null ? REMOVED.stored(state, "") : own;
        return seenIndex > 0 && (latest == null || seenIndex >= latest.modifyIndex());
    }

    /** Whether the node's worker has a handler for any type of task, and the region has the level that tasks need. */
    public static boolean handlesTasks(StateView view, NodeRow node) {
        return view.level() >= SpecSettings.HANDLER.field().level()
                && node.node().attributes().keySet().stream()
                        .anyMatch(key -> key.startsWith(SpecSettings.HANDLER_ATTRIBUTE_PREFIX));
    }
}
