package dev.steppe.sim.engine;

import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.workload.Workload;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/** What the live allocations under a quota use, summed from their rows. All devices of the simulation are GPUs. */
record QuotaUsage(long cpuMhz, long memoryMb, long gpuThousandths, long bandwidth) {
    private static final QuotaUsage NONE = new QuotaUsage(0, 0, 0, 0);

    static QuotaUsage sum(StateView view, IntPredicate nodes, Predicate<AllocationCursor> isCounted) {
        QuotaUsage sum = NONE;
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            for (AllocationCursor row = view.liveCursorOn(ordinal); nodes.test(ordinal) && row.next(); ) {
                if (isCounted.test(row)) {
                    sum = sum.plus(of(row.resources(), row.held()));
                }
            }
        }
        return sum;
    }

    /** Empty if it has none. */
    static String quotaOf(StateView view, String namespace) {
        return Quota.ASSIGNMENTS.valueOr(view, namespace, "");
    }

    /** Accepts the allocations of the namespaces that have the quota in {@code assignments}. */
    private static Predicate<AllocationCursor> isUnder(String quota, StateView assignments) {
        List<String> namespaces = Quota.ASSIGNMENTS.keys(assignments).stream()
                .filter(namespace -> quotaOf(assignments, namespace).equals(quota))
                .toList();
        return row -> namespaces.contains(row.job().namespace());
    }

    private static QuotaUsage of(String quota, StateView assignments, StateView view) {
        return sum(view, ordinal -> true, isUnder(quota, assignments));
    }

    private static QuotaUsage of(Resources resources, Held held) {
        return new QuotaUsage(
                resources.cpuMhz(),
                resources.memoryMb(),
                thousandths(held),
                held.amounts().get(Workload.BANDWIDTH));
    }

    static long thousandths(Held held) {
        long sum = 0;
        for (Held.Device device : held.devices()) {
            sum += (long) device.instances().size() * NodeUsage.thousandthsOfEach(device);
        }
        return sum;
    }

    /** PL16: no entry raises a usage above its limit. H5: the state has the same sums. */
    static void check(AppliedEntry entry, Findings findings) {
        StateView view = entry.after();
        for (String quota : Quota.TABLE.keys(view)) {
            if (isUntouched(entry, quota)) {
                continue;
            }
            QuotaUsage used = of(quota, view, view);
            QuotaLimit limit = limit(view, quota);
            boolean isWithin = used.isWithin(limit, NONE) || used.isWithin(limit, of(quota, view, entry.before()));
            findings.check(isWithin, "PL16", "the quota " + quota + " is exceeded by", used);
            boolean isCounted = view.quotaUsage(quota).cpuMhz() == used.cpuMhz
                    && view.quotaUsage(quota).memoryMb() == used.memoryMb;
            findings.check(isCounted, "H5", "the state has another usage of the quota " + quota + " than", used);
        }
    }

    /** Whether the result is that of the entry before. {@link ReadsChecker} holds the journal to be complete. */
    private static boolean isUntouched(AppliedEntry entry, String quota) {
        StateView view = entry.after();
        for (Allocation row : view.journal().allocationRows()) {
            Allocation old = entry.before().allocation(row.id());
            if ((old == null || old.isTerminal() != row.isTerminal())
                    && quotaOf(view, row.slot().job().namespace()).equals(quota)) {
                return false;
            }
        }
        return view.journal().keys().stream().noneMatch(Quota::isStoredUnder)
                && view.quotaUsage(quota).equals(entry.before().quotaUsage(quota));
    }

    /** Whether the quota of the namespace, if it has one, allows one more allocation for each item of the list. */
    static boolean hasRoom(Outlook outlook, String namespace, List<TaskGroup> allocations) {
        StateView view = outlook.view();
        if (!WorkChecker.hasLicences(view, allocations)) {
            return false;
        }
        String quota = quotaOf(view, namespace);
        if (quota.isEmpty()) {
            return true;
        }
        QuotaUsage before = sum(
                view,
                ordinal -> true,
                isUnder(quota, view).and(row -> outlook.quotas().stay().test(row.record())));
        for (Outlook.Hold hold : outlook.quotas().holds()) {
            if (quotaOf(view, hold.job().key().namespace()).equals(quota)) {
                before = before.plus(Collections.nCopies(hold.count(), hold.group()));
            }
        }
        return before.plus(allocations).isWithin(limit(view, quota), before);
    }

    /** Whether each amount is 0 or smaller than that of {@code other}, which is not 0 altogether. */
    boolean isBelow(QuotaUsage other) {
        return !other.equals(NONE)
                && (cpuMhz == 0 || cpuMhz < other.cpuMhz)
                && (memoryMb == 0 || memoryMb < other.memoryMb)
                && (gpuThousandths == 0 || gpuThousandths < other.gpuThousandths);
    }

    QuotaUsage times(int factor) {
        return new QuotaUsage(factor * cpuMhz, factor * memoryMb, factor * gpuThousandths, factor * bandwidth);
    }

    private QuotaUsage plus(List<TaskGroup> allocations) {
        QuotaUsage sum = this;
        for (TaskGroup group : allocations) {
            sum = sum.plus(new QuotaUsage(
                    NodeUsage.cpuMhz(group),
                    NodeUsage.memoryMb(group),
                    NodeUsage.gpuThousandths(group),
                    group.amounts().get(Workload.BANDWIDTH)));
        }
        return sum;
    }

    /** Whether the quota of {@code placed}, which are of one job, allows them once {@code gone} have ended. */
    static boolean hasRoom(StateView view, Set<AllocationId> gone, List<Allocation> placed) {
        String quota =
                Quota.ASSIGNMENTS.valueOr(view, placed.get(0).slot().job().namespace(), "");
        QuotaUsage before = of(quota, view, view);
        QuotaUsage after = before;
        for (Allocation row : placed) {
            after = after.plus(of(row.resources(), row.held()));
        }
        for (AllocationId id : gone) { // a sum, in any order
            Allocation row = view.allocation(id);
            if (row != null
                    && !row.isTerminal()
                    && quota.equals(view.quotaOf(row.slot().job().namespace()))) {
                after = after.plus(of(row.resources(), row.held()).times(-1));
            }
        }
        return after.isWithin(limit(view, quota), before);
    }

    private static QuotaLimit limit(StateView view, String quota) {
        return Quota.TABLE.valueOr(view, quota, Quota.of(QuotaLimit.NONE)).limit();
    }

    private QuotaUsage plus(QuotaUsage more) {
        return new QuotaUsage(
                cpuMhz + more.cpuMhz,
                memoryMb + more.memoryMb,
                gpuThousandths + more.gpuThousandths,
                bandwidth + more.bandwidth);
    }

    /** A usage that was above a lowered limit may stay as high. */
    private boolean isWithin(QuotaLimit limit, QuotaUsage before) {
        long gpuLimit = (long) NodeUsage.WHOLE_DEVICE * limit.devices().getOrDefault("gpu", QuotaLimit.UNLIMITED);
        return isWithin(cpuMhz, limit.cpuMhz(), before.cpuMhz)
                && isWithin(memoryMb, limit.memoryMb(), before.memoryMb)
                && isWithin(bandwidth, limit.amounts().get(Workload.BANDWIDTH), before.bandwidth)
                && isWithin(gpuThousandths, gpuLimit, before.gpuThousandths);
    }

    private static boolean isWithin(long used, long limit, long before) {
        return limit == QuotaLimit.UNLIMITED || used <= Math.max(limit, before);
    }
}
