package dev.steppe.model.placement;

import com.fasterxml.jackson.annotation.JsonIgnore;
import dev.steppe.base.Internal;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCounts;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why allocations of a group were not placed ({@code engine/docs/reference/feasibility.md#reasons}). Counts cover all
 * ready nodes; each node is counted once, under its first reason.
 *
 * <p>The keys of the maps never change their spelling. Programs read {@link #filteredReasons()} and
 * {@link #exhaustedReasons()}, and people {@link #reasons()}.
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
    /** Takes ordered copies, and derives the restrictions from {@code exhaustedBy}. */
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
        this.filteredBy = ReasonCounts.parse(ReleasedSpelling.FILTERED, filteredBy);
        ReasonCounts exhausted = ReasonCounts.parse(ReleasedSpelling.EXHAUSTED, exhaustedBy);
        this.exhaustedBy = exhausted;
        this.detail = detail;
        this.restrictions = restrictionsOf(exhausted);
    }

    /** Most failures have no restriction, and are spared the sorting: every job that waits has a failure. */
    private static List<Restriction> restrictionsOf(ReasonCounts exhausted) {
        for (CodedReason reason : exhausted.reasons()) {
            if (Restriction.of(reason) != null) {
                return inOrderOfKeys(exhausted)
                        .map(Restriction::of)
                        .filter(Objects::nonNull)
                        .toList();
            }
        }
        return List.of();
    }

    private static Stream<CodedReason> inOrderOfKeys(ReasonCounts exhausted) {
        return exhausted.reasons().stream().sorted(Comparator.comparing(ReleasedSpelling.EXHAUSTED::spell));
    }

    /** A failure with these numbers of nodes by reason. */
    @Internal
    public static GroupFailure of(
            String group,
            int unplacedCount,
            int nodesEvaluated,
            Map<CodedReason, Integer> filtered,
            Map<CodedReason, Integer> exhausted,
            Detail detail) {
        ReasonCounts filteredBy = ReasonCounts.of(ReleasedSpelling.FILTERED, filtered);
        ReasonCounts exhaustedBy = ReasonCounts.of(ReleasedSpelling.EXHAUSTED, exhausted);
        return new GroupFailure(
                group,
                unplacedCount,
                nodesEvaluated,
                filteredBy.sum(),
                exhaustedBy.sum(),
                filteredBy,
                exhaustedBy,
                detail);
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

    /** A copy of {@link #filteredBy} with the reasons as codes. */
    public SortedMap<CodedReason, Integer> filteredReasons() {
        return ((ReasonCounts) filteredBy).byReason();
    }

    /** A copy of {@link #exhaustedBy} with the reasons as codes. */
    public SortedMap<CodedReason, Integer> exhaustedReasons() {
        return ((ReasonCounts) exhaustedBy).byReason();
    }

    /** The resources that nodes lack, such as {@code memory}: the exhausted {@link #reasons} without restrictions. */
    public List<String> lackedResources() {
        return inOrderOfKeys((ReasonCounts) exhaustedBy)
                .filter(reason -> Restriction.of(reason) == null)
                .map(CodedReason::text)
                .toList();
    }

    /**
     * All reasons with their number of nodes, for people. Where {@code exhaustedBy} has Nomad's {@code no devices match
     * request}, the reason is {@code matching devices are in use}.
     */
    public SortedMap<String, Integer> reasons() {
        TreeMap<String, Integer> all = new TreeMap<>();
        filteredReasons().forEach((reason, count) -> all.merge(reason.text(), count, Integer::sum));
        exhaustedReasons().forEach((reason, count) -> all.merge(reason.text(), count, Integer::sum));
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
