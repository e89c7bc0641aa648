package dev.steppe.state.table;

import dev.steppe.model.field.Fields;
import dev.steppe.model.job.HeapSize;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.rollout.Deployment;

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

    /** The row with this object; see {@link EvaluationRow}. */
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

    static long of(Node node) {
        Equipment equipment = node.equipment();
        return NODE_BYTES
                + HeapSize.of(node.attributes())
                + HeapSize.ofSettings(node.settings())
                + HeapSize.of(node.amounts())
                + HeapSize.of(equipment.drivers())
                + HeapSize.of(equipment.volumes())
                + HeapSize.of(
                        equipment.networks(),
                        network -> (long) RECORD_BYTES * network.addresses().size())
                + HeapSize.of(
                        equipment.devices(),
                        device -> HeapSize.of(device.attributes())
                                + HeapSize.of(device.instances(), instance -> HeapSize.of(instance.id())));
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

    /** So many node pools and volumes; their long fields are key-value rows. */
    public static long ofSettings(int count) {
        return 4L * RECORD_BYTES * count;
    }
}
