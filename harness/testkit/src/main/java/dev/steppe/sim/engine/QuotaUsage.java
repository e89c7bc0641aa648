package dev.steppe.sim.engine;

import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.StateView;
import java.util.List;

/** What the live allocations under a quota use, summed from their rows. All devices of the simulation are GPUs. */
record QuotaUsage(long cpuMhz, long memoryMb, long gpuThousandths) {
    private static final QuotaUsage NONE = new QuotaUsage(0, 0, 0);

    /** Of the namespaces that have the quota in {@code assignments}, in {@code view}. */
    private static QuotaUsage of(String quota, StateView assignments, StateView view) {
        List<String> namespaces = Quota.ASSIGNMENTS.keys(assignments).stream()
                .filter(namespace ->
                        Quota.ASSIGNMENTS.valueOr(assignments, namespace, "").equals(quota))
                .toList();
        QuotaUsage sum = NONE;
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            for (Allocation row : view.liveAllocationsOn(ordinal)) {
                if (namespaces.contains(row.slot().job().namespace())) {
                    sum = sum.plus(row.resources().cpuMhz(), row.resources().memoryMb(), thousandths(row.held()));
                }
            }
        }
        return sum;
    }

    static long thousandths(Held held) {
        return held.devices().stream()
                .mapToLong(device -> (long) device.instances().size() * NodeUsage.thousandthsOfEach(device))
                .sum();
    }

    /** PL16: no entry raises a usage above its limit. H5: the state has the same sums. */
    static void check(AppliedEntry entry, Findings findings) {
        StateView view = entry.after();
        for (String quota : Quota.TABLE.keys(view)) {
            QuotaUsage used = of(quota, view, view);
            boolean isWithin = used.isWithin(limit(view, quota), of(quota, view, entry.before()));
            findings.check(isWithin, "PL16", "the quota " + quota + " is exceeded by", used);
            boolean isCounted = view.quotaUsage(quota).cpuMhz() == used.cpuMhz
                    && view.quotaUsage(quota).memoryMb() == used.memoryMb;
            findings.check(isCounted, "H5", "the state has another usage of the quota " + quota + " than", used);
        }
    }

    /** Whether the quota of the namespace, if it has one, allows one more allocation for each item of the list. */
    static boolean hasRoom(StateView view, String namespace, List<TaskGroup> allocations) {
        String quota = Quota.ASSIGNMENTS.valueOr(view, namespace, "");
        if (quota.isEmpty()) {
            return true;
        }
        QuotaUsage before = of(quota, view, view);
        QuotaUsage after = before;
        for (TaskGroup group : allocations) {
            after = after.plus(NodeUsage.cpuMhz(group), NodeUsage.memoryMb(group), NodeUsage.gpuThousandths(group));
        }
        return after.isWithin(limit(view, quota), before);
    }

    private static QuotaLimit limit(StateView view, String quota) {
        return Quota.TABLE.valueOr(view, quota, Quota.of(QuotaLimit.NONE)).limit();
    }

    private QuotaUsage plus(long moreMhz, long moreMb, long moreThousandths) {
        return new QuotaUsage(cpuMhz + moreMhz, memoryMb + moreMb, gpuThousandths + moreThousandths);
    }

    /** A usage that was above a lowered limit may stay as high. */
    private boolean isWithin(QuotaLimit limit, QuotaUsage before) {
        long gpuLimit = (long) NodeUsage.WHOLE_DEVICE * limit.devices().getOrDefault("gpu", QuotaLimit.UNLIMITED);
        return isWithin(cpuMhz, limit.cpuMhz(), before.cpuMhz)
                && isWithin(memoryMb, limit.memoryMb(), before.memoryMb)
                && isWithin(gpuThousandths, gpuLimit, before.gpuThousandths);
    }

    private static boolean isWithin(long used, long limit, long before) {
        return limit == QuotaLimit.UNLIMITED || used <= Math.max(limit, before);
    }
}
