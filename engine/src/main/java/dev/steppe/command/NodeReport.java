package dev.steppe.command;

import dev.steppe.base.Required;
import dev.steppe.model.field.Field;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PackedTaskStates;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the client of a node reports about its allocations. Apply skips the allocations of other nodes. */
public record NodeReport(String nodeId, List<ReportItem> items) {
    /** Takes an ordered copy. */
    public NodeReport {
        Required.value("NodeReport.nodeId", nodeId);
        items = Required.list("NodeReport.items", items);
    }

    /** The task states of one allocation; {@link PackedTaskStates#NONE} deletes them. */
    public record States(AllocationId id, PackedTaskStates packed) {}

    /**
     * A report of these statuses and states, each in their order. If both lists are ordered by id, an allocation has a
     * single item: the statuses of 1 and 2 with the states of 2 and 3 give three items.
     */
    public static NodeReport of(String nodeId, List<ReportItem> statuses, List<States> states) {
        if (states.isEmpty()) {
            return new NodeReport(nodeId, statuses);
        }
        List<ReportItem> items = new ArrayList<>(Math.max(statuses.size(), states.size()));
        int next = 0;
        for (ReportItem status : statuses) {
            for (; next < states.size() && states.get(next).id().compareTo(status.id()) < 0; next++) {
                items.add(itemOf(states.get(next)));
            }
            // With states, the status UNKNOWN would read as no status.
            boolean isJoined = next < states.size()
                    && states.get(next).id().equals(status.id())
                    && status.client() != ClientStatus.UNKNOWN;
            items.add(isJoined ? status.withTaskStates(states.get(next++).packed()) : status);
        }
        states.subList(next, states.size()).forEach(rest -> items.add(itemOf(rest)));
        return new NodeReport(nodeId, items);
    }

    private static ReportItem itemOf(States states) {
        return ReportItem.ofTaskStates(states.id(), states.packed());
    }

    /**
     * Whether the report has task states and no status. Task states imply nothing about the node, which need not even
     * exist.
     */
    public boolean hasOnlyStates() {
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i).hasStatus()) {
                return false;
            }
        }
        return !items.isEmpty();
    }

    /** Whether any item has an optional field. */
    public boolean hasFields() {
        for (int i = 0; i < items.size(); i++) {
            if (!items.get(i).fields().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Whether any item has this field of {@link ReportItem}. */
    public boolean has(Field<?> field) {
        for (int i = 0; i < items.size(); i++) {
            if (items.get(i).fields().has(field)) {
                return true;
            }
        }
        return false;
    }

    /** The first field of an item that a region at {@code level} does not accept; null if it accepts all. */
    public @Nullable Field<?> firstAbove(int level) {
        Field<?> field = null;
        for (int i = 0; field == null && i < items.size(); i++) {
            field = items.get(i).fields().firstAbove(level);
        }
        return field;
    }
}
