package dev.steppe.claim;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateView;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The handlers that still run on one node although the region has ended their allocations, because the node was down
 * ({@code engine/docs/internals/task-states.md#lost-handlers}). The calls of the node's worker write the row, and the
 * queue holds these amounts against every job; apply does not read it.
 *
 * @param amounts what each handler occupies. The row has a copy, because the allocation may be collected first
 */
public record LostHandlers(SortedMap<AllocationId, NodeAmounts> amounts) {
    public static final LostHandlers NONE = new LostHandlers(new TreeMap<>());

    /** The handlers, keyed by the node, which owns the row. */
    public static final KeyValueTable<String, LostHandlers> TABLE = new KeyValueTable<>(
            "lost-handlers/",
            KeyCodec.NAME,
            RowCodec.json(1, LostHandlers::toFields, LostHandlers::ofFields),
            LostHandlers::isOrphan);

    /** Bounds the row. More handlers occupy their whole node. */
    private static final int HANDLERS_MAX = 256;

    /** Takes a copy. */
    public LostHandlers {
        amounts = Collections.unmodifiableSortedMap(new TreeMap<>(amounts));
    }

    private static boolean isOrphan(StateReads state, String nodeId, KeyValue row) {
        NodeRow node = state.node(nodeId);
        return node == null || node.createIndex() > row.modifyIndex();
    }

    /** The row of the node; {@link #NONE} if it has none, or the row cannot be read. */
    public static LostHandlers on(StateReads state, String nodeId) {
        try {
            return TABLE.valueOr(state, nodeId, NONE);
        } catch (UnreadableRow unreadable) {
            return NONE;
        }
    }

    /** The row for these allocations of the node. A handler whose size is no longer known occupies the whole node. */
    public static LostHandlers of(List<AllocationId> ids, Node node, StateView view) {
        NodeAmounts whole = wholeOf(node);
        SortedMap<AllocationId, NodeAmounts> amounts = new TreeMap<>();
        if (ids.size() > HANDLERS_MAX) {
            amounts.put(Collections.min(ids), whole);
            return new LostHandlers(amounts);
        }
        LostHandlers stored = on(view, node.id());
        for (AllocationId id : ids) {
            AllocationCursor row = view.cursorAt(id);
            amounts.put(id, row == null ? stored.amounts.getOrDefault(id, whole) : occupiedBy(row, whole, view));
        }
        return new LostHandlers(amounts);
    }

    private static NodeAmounts wholeOf(Node node) {
        NodeAmounts capacity = NodeAmounts.capacityOf(node);
        return stored(capacity, capacity.deviceThousandths());
    }

    /** A hold counts devices and cannot name them, so a handler with a device keeps all devices of its node. */
    private static NodeAmounts occupiedBy(AllocationCursor row, NodeAmounts whole, StateView view) {
        NodeAmounts own = NodeAmounts.of(row, view);
        return stored(own, own.deviceThousandths() > 0 ? whole.deviceThousandths() : 0);
    }

    private static NodeAmounts stored(NodeAmounts own, long deviceThousandths) {
        return new NodeAmounts(
                own.cpuMhz(), own.memoryMb(), own.diskMb(), 0, deviceThousandths, 0, List.of(), own.named());
    }

    public boolean isEmpty() {
        return amounts.isEmpty();
    }

    /** What the handlers occupy together, which may be more than the node has. */
    public NodeAmounts sum() {
        return amounts.values().stream().reduce(NodeAmounts.NONE, NodeAmounts::plus);
    }

    private JsonFields toFields() {
        JsonFields handlers = new JsonFields();
        amounts.forEach((id, occupied) -> {
            JsonFields named = new JsonFields();
            occupied.named().toMap().forEach((name, amount) -> named.put(name, amount.longValue()));
            handlers.put(
                    id.toString(),
                    new JsonFields()
                            .put("CpuMhz", occupied.cpuMhz())
                            .put("MemoryMb", occupied.memoryMb())
                            .put("DiskMb", occupied.diskMb())
                            .put("DeviceThousandths", occupied.deviceThousandths())
                            .put("Amounts", named));
        });
        return new JsonFields().put("Handlers", handlers);
    }

    private static LostHandlers ofFields(JsonFields fields) {
        JsonFields handlers = fields.object("Handlers");
        SortedMap<AllocationId, NodeAmounts> amounts = new TreeMap<>();
        for (String id : handlers.names()) {
            amounts.put(AllocationId.parse(id), amountsOf(handlers.object(id)));
        }
        return new LostHandlers(amounts);
    }

    private static NodeAmounts amountsOf(JsonFields fields) {
        JsonFields amounts = fields.object("Amounts");
        SortedMap<String, Long> named = new TreeMap<>();
        amounts.names().forEach(name -> named.put(name, amounts.number(name)));
        return new NodeAmounts(
                fields.number("CpuMhz"),
                fields.number("MemoryMb"),
                fields.number("DiskMb"),
                0,
                fields.number("DeviceThousandths"),
                0,
                List.of(),
                NamedAmounts.of(named));
    }
}
