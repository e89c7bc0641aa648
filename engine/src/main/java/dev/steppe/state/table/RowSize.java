package dev.steppe.state.table;

import dev.steppe.model.config.NodePool;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.volume.Volume;

/**
 * Estimates the heap that a server needs for a row, in bytes: its columns, its objects, and what indexes and the leader
 * keep for it. Jobs are measured by {@link JobSizes}. No size is stored or hashed, so the estimates may change without
 * a level.
 */
public final class RowSize {
    /** An allocation without its shape. */
    public static final int ALLOCATION_BYTES = 48;
    /** The verdict on one node class in a blocked evaluation. */
    public static final int CLASS_VERDICT_BYTES = 72;
    /** An evaluation in the leader's broker and queue. */
    public static final int QUEUED_BYTES = 1_024;

    /** A computed class of nodes, which stays when its last node has gone. */
    public static final int NODE_CLASS_BYTES = 160;

    private static final int NUMBER_BYTES = 24;
    private static final int SHAPE_BYTES = 144;
    private static final int EVALUATION_BYTES = 40;
    private static final int TASK_STATES_BYTES = 56;
    private static final int SLOT_BYTES = 8;
    private static final int NODE_BYTES = 512;
    private static final int RECORD_BYTES = 128;
    private static final int ITEM_BYTES = 48;

    private RowSize() {}

    static long of(AllocationShape shape) {
        Held held = shape.held;
        History history = shape.history;
        int recordCount = held.ports().size()
                + held.devices().size()
                + (held.hasAmounts() ? 1 : 0)
                + history.tracker().attempts().size();
        return SHAPE_BYTES
                + (long) RECORD_BYTES * (recordCount == 0 ? 0 : recordCount + 1)
                + (long) ITEM_BYTES
                        * (held.cores().size()
                                + held.amounts().size()
                                + held.limits().size()
                                + history.states().size());
    }

    /** The size of the evaluation row with this object; see {@link EvaluationRow}. */
    static long ofEvaluation(Object object) {
        if (!(object instanceof Evaluation row)) {
            return EVALUATION_BYTES;
        }
        return EVALUATION_BYTES
                + RECORD_BYTES
                + (row.status().isTerminal() ? 0 : QUEUED_BYTES)
                + (long) CLASS_VERDICT_BYTES * row.blockage().classes().size()
                + HeapSize.of(row.failures(), RowSize::ofFailure);
    }

    private static long ofFailure(GroupFailure failure) {
        return RECORD_BYTES
                // Each reason is kept as a code with its arguments, and as a text.
                + 2 * (HeapSize.of(failure.filteredBy()) + HeapSize.of(failure.exhaustedBy()))
                + HeapSize.of(failure.detail().availableIn())
                + HeapSize.of(failure.detail().classFiltered())
                + HeapSize.of(failure.detail().classExhausted());
    }

    public static long of(Deployment row) {
        return (row.membership() == null ? 2L : 8L) * RECORD_BYTES
                + HeapSize.of(
                        row.groups(),
                        group -> RECORD_BYTES
                                + (long) ITEM_BYTES * group.canaries().placed().size());
    }

    static long of(NodeRow row) {
        Drains drains = row.drains();
        return of(row.node())
                + (drains.current() == null
                        ? 0
                        : HeapSize.of(drains.current().spec().meta()))
                + (drains.last() == null ? 0 : HeapSize.of(drains.last().meta()));
    }

    /** The row of a node that was never drained. */
    public static long of(Node node) {
        Equipment equipment = node.equipment();
        long pluginBytes = 0;
        for (Equipment.Plugin plugin : equipment.plugins().values()) {
            pluginBytes += ITEM_BYTES + HeapSize.of(plugin.topology());
        }
        long volumeBytes = 0;
        for (Equipment.HostVolume volume : equipment.volumes().values()) {
            volumeBytes += HeapSize.of(volume.volumeId());
        }
        return NODE_BYTES
                + node.id().length()
                + node.name().length()
                + node.datacenter().length()
                + node.nodeClass().length()
                + node.nodePool().length()
                + (long) NUMBER_BYTES
                        * (equipment.cores().ids().size()
                                + equipment.ports().reserved().size())
                + HeapSize.of(equipment.plugins())
                + pluginBytes
                + volumeBytes
                + HeapSize.of(node.attributes())
                + HeapSize.ofSettings(node.settings())
                + HeapSize.of(node.amounts())
                + HeapSize.of(equipment.drivers())
                + HeapSize.of(equipment.volumes())
                + HeapSize.of(
                        equipment.networks(),
                        network -> network.mode().length()
                                + network.device().length()
                                + HeapSize.of(network.addresses(), RowSize::ofAddress))
                + HeapSize.of(
                        equipment.devices(),
                        device -> HeapSize.of(device.vendor())
                                + HeapSize.of(device.type())
                                + HeapSize.of(device.name())
                                + HeapSize.of(device.attributes())
                                + HeapSize.of(device.instances(), instance -> HeapSize.of(instance.id())));
    }

    private static long ofAddress(NodeNetwork.Address address) {
        return 2 * ITEM_BYTES
                + address.alias().length()
                + address.address().length()
                + (long) NUMBER_BYTES * address.reserved().size();
    }

    /** The task states of an allocation, with their two objects and their place in the column. */
    public static long of(PackedTaskStates states) {
        return TASK_STATES_BYTES + HeapSize.ofArray(states.lengthBytes());
    }

    /** The optional fields of an allocation, with their place in the column. */
    public static long of(Fields fields) {
        return SLOT_BYTES + fields.heapBytes();
    }

    /** A row of the key-value table. */
    public static long of(String key, Opaque value) {
        return ITEM_BYTES + HeapSize.of(key) + HeapSize.of(value);
    }

    public static long of(NodePool pool) {
        return 4L * RECORD_BYTES + HeapSize.of(pool.name()) + HeapSize.of(pool.description());
    }

    public static long of(Volume volume) {
        return withoutClaims(volume) + (long) RECORD_BYTES * volume.claims().size();
    }

    public static long withoutClaims(Volume volume) {
        return 4L * RECORD_BYTES
                + HeapSize.of(volume.id())
                + HeapSize.of(volume.name())
                + HeapSize.of(volume.where())
                + HeapSize.of(volume.modes(), mode -> HeapSize.of(mode.access()) + HeapSize.of(mode.attachment()))
                + HeapSize.of(volume.topologies(), HeapSize::of);
    }
}
