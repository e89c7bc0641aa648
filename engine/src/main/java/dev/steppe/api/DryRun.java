package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * What the submission of a job would do, planned on one view without any effect.
 *
 * @param refusal why the submission would be refused; empty if it would be accepted
 * @param index last log entry of the view; 0 if refused
 * @param version the version that the job would have; -1 if refused
 * @param groups one for each group, in the order of the job, then for each removed group whose allocations would stop;
 *     empty if refused, and for a periodic or parameterized job, which does not run itself
 * @param queuePlace where the job would wait for the allocations that found no node; null if it would not wait
 * @param refusalCode the code of {@code refusal}; null if the job would be accepted
 */
public record DryRun(
        String refusal,
        long index,
        long version,
        List<GroupPlan> groups,
        QueueStatus.@Nullable Place queuePlace,
        @Nullable RefusalCode refusalCode) {
    /** The result for a job that would be accepted, or whose refusal has only a message. */
    public DryRun(
            String refusal, long index, long version, List<GroupPlan> groups, QueueStatus.@Nullable Place queuePlace) {
        this(refusal, index, version, groups, queuePlace, null);
    }

    /** The result for a job that would not wait. */
    public DryRun(String refusal, long index, long version, List<GroupPlan> groups) {
        this(refusal, index, version, groups, null);
    }

    /** Takes an ordered copy. */
    public DryRun {
        Required.value("DryRun.refusal", refusal);
        groups = Required.list("DryRun.groups", groups);
        refusalCode = refusalCode == null && !refusal.isEmpty() ? RefusalCode.UNSPECIFIED : refusalCode;
    }

    /** The job would be refused for this reason. */
    public static DryRun refused(String message) {
        return new DryRun(message, 0, -1, List.of());
    }

    /** The job would be refused with the message and the code of {@code refusal}. */
    public static DryRun refused(Refusal refusal) {
        return new DryRun(refusal.message(), 0, -1, List.of(), null, refusal.code());
    }

    /** Ignores the code, so that it does not matter which constructor was used. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DryRun that
                && refusal.equals(that.refusal)
                && index == that.index
                && version == that.version
                && groups.equals(that.groups)
                && Objects.equals(queuePlace, that.queuePlace);
    }

    @Override
    public int hashCode() {
        return Objects.hash(refusal, index, version, groups, queuePlace);
    }

    /** Whether the job would be accepted and each of its allocations has a node. */
    public boolean isComplete() {
        return refusal.isEmpty() && groups.stream().allMatch(group -> group.failure() == null);
    }

    /** For each group with an allocation that found no node, the smallest change that would help, if one does. */
    public List<Remedy> remedies() {
        List<Remedy> remedies = new ArrayList<>();
        for (GroupPlan group : groups) {
            if (group.remedy() != null) {
                remedies.add(group.remedy());
            }
        }
        return Collections.unmodifiableList(remedies);
    }

    /**
     * What would happen to one group.
     *
     * @param changes how many allocations each change concerns; changes that concern no allocation are left out
     * @param placements the new allocations
     * @param failure why some allocations found no node, or would keep their time limit; null if there are none
     * @param nodes the verdict of each ready node in the job's datacenters and pool, for the allocation that found no
     *     node, or for the first allocation if each has one
     * @param remedy the smallest change that would let one more allocation find a node; null if no single change would,
     *     or none is needed
     */
    public record GroupPlan(
            String group,
            SortedMap<Change, Integer> changes,
            List<Placement> placements,
            @Nullable GroupFailure failure,
            List<NodeVerdict> nodes,
            @Nullable Remedy remedy) {
        /** Takes ordered copies. */
        public GroupPlan {
            Required.value("GroupPlan.group", group);
            changes = Collections.unmodifiableSortedMap(new TreeMap<>(Required.value("GroupPlan.changes", changes)));
            placements = Required.list("GroupPlan.placements", placements);
            nodes = Required.list("GroupPlan.nodes", nodes);
        }
    }

    /** What happens to allocations of a group. */
    public enum Change {
        PLACE,
        CANARY,
        IN_PLACE_UPDATE,
        DESTRUCTIVE_UPDATE,
        MIGRATE,
        RESCHEDULE_NOW,
        RESCHEDULE_LATER,
        DISCONNECT,
        RECONNECT,
        STOP,
        IGNORE,
        /** Allocations of less important jobs that are stopped to make room. */
        PREEMPT,
        /** Not replaced, because of the group's {@code maxLosses}; also counted as ignored or stopped. */
        LOST_TOO_OFTEN;

        /** In words: {@code destructive update}. */
        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', ' ');
        }
    }

    /**
     * A new allocation.
     *
     * @param ordinal position within the group
     * @param preempted allocations of other jobs that are stopped for it
     */
    public record Placement(int ordinal, String nodeId, boolean isCanary, List<AllocationId> preempted) {
        /** Takes an ordered copy. */
        public Placement {
            Required.value("Placement.nodeId", nodeId);
            preempted = Required.list("Placement.preempted", preempted);
        }
    }

    /**
     * Whether one more allocation fits on a node.
     *
     * @param reasons the constraints that exclude the node, or what it lacks, such as {@code memory}; empty if the
     *     allocation fits
     */
    public record NodeVerdict(String nodeId, List<String> reasons, Amounts amounts) {
        /** Takes an ordered copy. */
        public NodeVerdict {
            Required.value("NodeVerdict.nodeId", nodeId);
            Required.value("NodeVerdict.amounts", amounts);
            reasons = Required.list("NodeVerdict.reasons", reasons);
        }

        /** Whether the allocation fits. */
        public boolean fits() {
            return reasons.isEmpty();
        }
    }

    /**
     * Amounts of one node, after the placements of this plan.
     *
     * @param asked what one allocation requests
     * @param used by the allocations on the node
     * @param free less than requested in at least one dimension if the allocation does not fit for lack of an amount
     */
    public record Amounts(Resources asked, Resources used, Resources free) {
        /** Refuses null. */
        public Amounts {
            Required.value("Amounts.asked", asked);
            Required.value("Amounts.used", used);
            Required.value("Amounts.free", free);
        }

        /** In words: {@code asked 500 MHz, 256 MiB memory, 300 MiB disk; used …; free …}. */
        @Override
        public String toString() {
            return "asked " + words(asked) + "; used " + words(used) + "; free " + words(free);
        }

        private static String words(Resources amounts) {
            return amounts.cpuMhz() + " MHz, " + amounts.memoryMb() + " MiB memory, " + amounts.diskMb() + " MiB disk";
        }
    }

    /**
     * The smallest change that would let one more allocation of a group find a node, within its quota and the limits of
     * the region: smaller requests, fewer constraints, or both.
     *
     * @param nodeId a node that would accept the allocation then
     * @param less the amounts by which to reduce the request; may be all 0
     * @param conditions the constraints to remove together, as written in the job; may be empty
     * @param amounts of that node
     * @param sentence the remedy in words
     * @param lessAmounts the named amounts by which to reduce the request
     * @param lessLimits by how much to reduce the request for limits of the region
     * @param lessCores how many fewer cores to reserve
     * @param lessDeviceThousandths how many fewer thousandths of devices to request, by the name with which they are
     *     requested
     */
    public record Remedy(
            String group,
            String nodeId,
            Resources less,
            List<String> conditions,
            Amounts amounts,
            String sentence,
            NamedAmounts lessAmounts,
            NamedAmounts lessLimits,
            int lessCores,
            SortedMap<String, Long> lessDeviceThousandths) {
        /** A remedy without a change of named amounts, limits, cores or devices. */
        public Remedy(
                String group,
                String nodeId,
                Resources less,
                List<String> conditions,
                Amounts amounts,
                String sentence) {
            this(
                    group,
                    nodeId,
                    less,
                    conditions,
                    amounts,
                    sentence,
                    NamedAmounts.NONE,
                    NamedAmounts.NONE,
                    0,
                    new TreeMap<>());
        }

        /** Takes an ordered copy. */
        public Remedy {
            // JSON that an earlier release wrote lacks these.
            lessAmounts = Objects.requireNonNullElse(lessAmounts, NamedAmounts.NONE);
            lessLimits = Objects.requireNonNullElse(lessLimits, NamedAmounts.NONE);
            lessDeviceThousandths = Collections.unmodifiableSortedMap(
                    new TreeMap<>(Objects.requireNonNullElse(lessDeviceThousandths, Collections.emptySortedMap())));
            Required.value("Remedy.group", group);
            Required.value("Remedy.nodeId", nodeId);
            Required.value("Remedy.less", less);
            Required.value("Remedy.amounts", amounts);
            Required.value("Remedy.sentence", sentence);
            conditions = Required.list("Remedy.conditions", conditions);
        }

        /** The message and the amounts. */
        @Override
        public String toString() {
            return group + ": " + sentence + " (" + amounts + ")";
        }
    }
}
