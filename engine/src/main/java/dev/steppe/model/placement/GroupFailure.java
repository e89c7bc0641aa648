package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.steppe.model.job.OrderedCopy;
import java.util.ArrayList;
import java.util.List;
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
 * @param restrictions the keys of {@code exhaustedBy} that name no resource, in the same order
 */
public record GroupFailure(
        String group,
        int unplacedCount,
        int nodesEvaluated,
        int nodesFiltered,
        int nodesExhausted,
        SortedMap<String, Integer> filteredBy,
        SortedMap<String, Integer> exhaustedBy,
        Detail detail,
        @JsonIgnore List<Restriction> restrictions) {
    /** Takes ordered copies. Derives the restrictions from {@code exhaustedBy}, which is what rows and JSON hold. */
    public GroupFailure(
            String group,
            int unplacedCount,
            int nodesEvaluated,
            int nodesFiltered,
            int nodesExhausted,
            SortedMap<String, Integer> filteredBy,
            SortedMap<String, Integer> exhaustedBy,
            Detail detail,
            @Nullable List<Restriction> restrictions) {
        this.group = group;
        this.unplacedCount = unplacedCount;
        this.nodesEvaluated = nodesEvaluated;
        this.nodesFiltered = nodesFiltered;
        this.nodesExhausted = nodesExhausted;
        this.filteredBy = OrderedCopy.of(filteredBy);
        this.exhaustedBy = OrderedCopy.of(exhaustedBy);
        this.detail = detail;
        List<Restriction> spelled = new ArrayList<>();
        for (String reason : this.exhaustedBy.keySet()) {
            Restriction restriction = Restriction.ofReason(reason);
            if (restriction != null) {
                spelled.add(restriction);
            }
        }
        this.restrictions = List.copyOf(spelled);
    }

    /** A failure with the restrictions that {@code exhaustedBy} spells. */
    public GroupFailure(
            String group,
            int unplacedCount,
            int nodesEvaluated,
            int nodesFiltered,
            int nodesExhausted,
            SortedMap<String, Integer> filteredBy,
            SortedMap<String, Integer> exhaustedBy,
            Detail detail) {
        this(
                group,
                unplacedCount,
                nodesEvaluated,
                nodesFiltered,
                nodesExhausted,
                filteredBy,
                exhaustedBy,
                detail,
                null);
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
        for (Restriction restriction : restrictions) {
            if (restriction instanceof QuotaShortage shortage) {
                return shortage;
            }
        }
        return null;
    }

    /** The resources that nodes lack, such as {@code memory}: the exhausted {@link #reasons} without restrictions. */
    public List<String> lackedResources() {
        List<String> resources = new ArrayList<>(exhaustedBy.keySet());
        restrictions.forEach(restriction -> resources.remove(restriction.reason()));
        return resources.stream().map(DeviceShortage::reword).toList();
    }

    /**
     * All reasons with their number of nodes, for people. Where {@code exhaustedBy} has Nomad's {@code no devices match
     * request}, the reason is {@code matching devices are in use}.
     */
    public SortedMap<String, Integer> reasons() {
        TreeMap<String, Integer> all = new TreeMap<>(filteredBy);
        exhaustedBy.forEach((reason, count) -> all.merge(DeviceShortage.reword(reason), count, Integer::sum));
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
