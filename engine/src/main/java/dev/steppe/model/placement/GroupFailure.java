package dev.steppe.model.placement;

import dev.steppe.model.job.OrderedCopy;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Why allocations of a group were not placed ({@code engine/docs/reference/feasibility.md#reasons}). Counts cover all
 * ready nodes; each node is counted once, under its first reason.
 *
 * @param group name of the group
 * @param unplacedCount how many allocations were not placed
 * @param nodesEvaluated ready nodes that were checked
 * @param nodesFiltered how many of them were infeasible
 * @param nodesExhausted how many of them lacked free capacity
 * @param filteredBy number of nodes by failed condition, such as {@code ${attr.kernel.name} = linux} or {@code missing
 *     drivers}
 * @param exhaustedBy number of nodes by exhausted dimension, such as {@code memory}; a {@linkplain #quotaShortage
 *     quota} is listed with 0
 * @param detail the same nodes by class and datacenter
 */
public record GroupFailure(
        String group,
        int unplacedCount,
        int nodesEvaluated,
        int nodesFiltered,
        int nodesExhausted,
        SortedMap<String, Integer> filteredBy,
        SortedMap<String, Integer> exhaustedBy,
        Detail detail) {
    /** Takes ordered copies. */
    public GroupFailure {
        filteredBy = OrderedCopy.of(filteredBy);
        exhaustedBy = OrderedCopy.of(exhaustedBy);
    }

    /** A failure without detail. */
    public GroupFailure(
            String group,
            int unplacedCount,
            int nodesEvaluated,
            int nodesFiltered,
            int nodesExhausted,
            SortedMap<String, Integer> filteredBy,
            SortedMap<String, Integer> exhaustedBy) {
        this(group, unplacedCount, nodesEvaluated, nodesFiltered, nodesExhausted, filteredBy, exhaustedBy, Detail.NONE);
    }

    /** The limit that the next allocation would exceed, whatever the nodes have free; null if there is none. */
    public @Nullable QuotaShortage quotaShortage() {
        return exhaustedBy.keySet().stream()
                .map(QuotaShortage::ofReason)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** All reasons with their number of nodes. */
    public SortedMap<String, Integer> reasons() {
        TreeMap<String, Integer> all = new TreeMap<>(filteredBy);
        exhaustedBy.forEach((reason, count) -> all.merge(reason, count, Integer::sum));
        return OrderedCopy.of(all);
    }

    /**
     * The nodes by datacenter and class.
     *
     * @param nodesInPool nodes of the job's pool, ready or not
     * @param availableIn ready nodes that were checked, by datacenter
     * @param classFiltered infeasible nodes by node class; nodes without a class are not counted
     * @param classExhausted nodes without enough free capacity, by node class
     */
    public record Detail(
            int nodesInPool,
            SortedMap<String, Integer> availableIn,
            SortedMap<String, Integer> classFiltered,
            SortedMap<String, Integer> classExhausted) {
        /** Not available. */
        public static final Detail NONE = new Detail(0, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

        /** Takes ordered copies. */
        public Detail {
            availableIn = OrderedCopy.of(availableIn);
            classFiltered = OrderedCopy.of(classFiltered);
            classExhausted = OrderedCopy.of(classExhausted);
        }
    }
}
