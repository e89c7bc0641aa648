package dev.steppe.sim.engine;

import dev.steppe.keyvalue.Quota;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.state.StateView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The quotas and the limits of the region in one view, without the planner's code. Both bound a dimension of a
 * {@link Tally}. A quota counts the live allocations of its namespaces. A limit counts those of all namespaces, also
 * while they shut down.
 */
final class Accounts {
    static final long UNBOUNDED = Long.MAX_VALUE;

    private final Map<String, String> quotasByNamespace = new HashMap<>(); // look-up only, as are the next two
    private final Map<String, Map<String, Long>> boundsByQuota = new HashMap<>();
    private final Map<String, Long> limits = new HashMap<>();
    /** The cores of all simulated nodes are equally fast. */
    private final int coreMhz;

    Accounts(StateView view) {
        for (String namespace : Quota.ASSIGNMENTS.keys(view)) {
            quotasByNamespace.put(namespace, Quota.ASSIGNMENTS.valueOr(view, namespace, ""));
        }
        for (String quota : Quota.TABLE.keys(view)) {
            boundsByQuota.put(quota, boundsOf(view, quota));
        }
        for (String name : RegionLimits.TABLE.keys(view)) {
            limits.put(Tally.limit(name), RegionLimits.TABLE.valueOr(view, name, 0L));
        }
        coreMhz = IntStream.range(0, view.nodeCount())
                .map(ordinal -> view.nodeAt(ordinal).node().equipment().cores().coreMhz())
                .reduce(0, Math::max);
    }

    /** By dimension, without those that the quota leaves unlimited. */
    static Map<String, Long> boundsOf(StateView view, String quota) {
        QuotaLimit limit =
                Quota.TABLE.valueOr(view, quota, Quota.of(QuotaLimit.NONE)).limit();
        Map<String, Long> bounds = new TreeMap<>();
        bound(bounds, Tally.CPU, limit.cpuMhz());
        bound(bounds, Tally.CORES, limit.coreCount());
        bound(bounds, Tally.MEMORY, limit.memoryMb());
        bound(bounds, Tally.MEMORY, limit.memoryMaxMb()); // No simulated task has a higher limit than its memory.
        limit.devices().values().forEach(count -> bound(bounds, Tally.GPUS, (long) NodeUsage.WHOLE_DEVICE * count));
        limit.amounts().toMap().forEach((name, amount) -> bound(bounds, Tally.amount(name), amount));
        return bounds;
    }

    private static void bound(Map<String, Long> bounds, String dimension, long amount) {
        if (amount != QuotaLimit.UNLIMITED) {
            bounds.merge(dimension, Math.max(0, amount), Math::min);
        }
    }

    /** Empty if the namespace has none. */
    String quotaOf(String namespace) {
        return quotasByNamespace.getOrDefault(namespace, "");
    }

    /** The most that the accounts of the namespace allow. */
    long bound(String namespace, String dimension) {
        return Tally.isLimit(dimension)
                ? limits.getOrDefault(dimension, 0L)
                : boundsByQuota.getOrDefault(quotaOf(namespace), Map.of()).getOrDefault(dimension, UNBOUNDED);
    }

    /** Of one allocation for each item of the list. */
    Tally needOf(List<TaskGroup> allocations) {
        Tally need = new Tally();
        allocations.forEach(group -> need.add(Tally.of(group, coreMhz), 1));
        return need;
    }

    /** What these allocations take from the accounts of the namespace. */
    Tally usedBy(List<Allocation> rows, String namespace) {
        Tally used = new Tally();
        for (Allocation row : rows) {
            used.addLimits(row.held());
            if (!row.isTerminal() && shareQuota(namespace, row.slot().job().namespace())) {
                used.addOfNode(row.resources(), row.held());
            }
        }
        return used;
    }

    /** Whether the accounts of the namespace allow one more allocation for each item of the list. */
    boolean hasRoom(Outlook outlook, String namespace, List<TaskGroup> allocations) {
        return roomCount(outlook, namespace, allocations) > 0;
    }

    /** How many times they allow that. */
    long roomCount(Outlook outlook, String namespace, List<TaskGroup> allocations) {
        if (quotaOf(namespace).isEmpty() && allocations.stream().allMatch(Accounts::needsNoLimit)) {
            return UNBOUNDED;
        }
        Tally need = needOf(allocations);
        List<String> bounded = need.dimensions()
                .filter(dimension -> bound(namespace, dimension) != UNBOUNDED)
                .toList();
        if (bounded.isEmpty()) {
            return UNBOUNDED;
        }
        Outlook.Load load = outlook.accounts();
        Tally used = usedBy(outlook.census().all().stream().filter(load.stay()).toList(), namespace);
        for (Outlook.Hold hold : load.holds()) {
            boolean isSameQuota = shareQuota(namespace, hold.job().key().namespace());
            used.add(Tally.of(hold.group(), coreMhz), hold.count(), name -> isSameQuota || Tally.isLimit(name));
        }
        return bounded.stream()
                .mapToLong(name -> Math.max(0, bound(namespace, name) - used.get(name)) / need.get(name))
                .min()
                .orElseThrow();
    }

    private static boolean needsNoLimit(TaskGroup group) {
        return group.tasks().stream().allMatch(task -> task.limits().isEmpty());
    }

    /** Whether the allocation takes from an account that the job needs. */
    boolean compete(Job job, Allocation row) {
        Tally held = new Tally().addOfNode(row.resources(), row.held()).addLimits(row.held());
        return compete(job, row.slot().job().namespace(), held);
    }

    /** Whether both jobs need the same account. */
    boolean compete(Job job, Job other) {
        return compete(job, other.key().namespace(), needOf(other.groups()));
    }

    private boolean compete(Job job, String otherNamespace, Tally other) {
        String namespace = job.key().namespace();
        boolean isSameQuota = shareQuota(namespace, otherNamespace);
        return needOf(job.groups())
                .dimensions()
                .filter(dimension -> other.get(dimension) > 0 && bound(namespace, dimension) != UNBOUNDED)
                .anyMatch(dimension -> isSameQuota || Tally.isLimit(dimension));
    }

    boolean shareQuota(String namespace, String other) {
        String quota = quotaOf(namespace);
        return !quota.isEmpty() && quota.equals(quotaOf(other));
    }
}
