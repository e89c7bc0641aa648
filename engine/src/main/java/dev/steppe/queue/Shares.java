package dev.steppe.queue;

import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.QueuePosition;
import dev.steppe.state.AllocationChanges;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.NamespaceUsage;
import dev.steppe.state.StateView;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;

/**
 * Dominant-resource fairness between namespaces ({@code engine/docs/jobs/queue.md#shares}). Exists only while a
 * namespace has a weight and jobs wait. Owned by {@link JobQueue}.
 */
final class Shares {
    /** Shares are integers; this many are the whole fleet, for a namespace of weight 1. */
    private static final BigInteger WHOLE = BigInteger.ONE.shiftLeft(40);

    private final SortedMap<String, Integer> weights;
    /** Live allocations, and those that are granted. */
    private final NamespaceUsage usage;

    private final Map<String, Long> shares = new HashMap<>(); // a cache; look-up only
    private Usage capacity;

    Shares(SortedMap<String, Integer> weights, StateView view) {
        this.weights = weights;
        usage = NamespaceUsage.of(view);
        capacity = capacityOf(view);
    }

    void onView(StateView before, StateView after) {
        for (AllocationChanges change = new AllocationChanges(before, after); change.next(); ) {
            AllocationCursor now = change.now();
            AllocationCursor old = change.before();
            boolean wasLive = old != null && !old.isTerminal();
            if (wasLive == now.isTerminal()) {
                usage.add(
                        now.job().namespace(),
                        Usage.of(now.resources(), now.held()).times(wasLive ? -1 : 1));
            }
        }
        if (before.nodeHash() != after.nodeHash()) {
            capacity = capacityOf(after);
        }
        shares.clear();
    }

    /**
     * Counts {@code count} more allocations of the demand as used, or fewer if it is negative. An all-at-once job is
     * not counted before it is placed: it must win all its nodes, or none.
     */
    void grant(Demand demand, int count) {
        if (demand.needs != null && !demand.isAllAtOnce()) {
            add(demand.waiter.job, demand.needs.group(), count);
        }
    }

    /** Counts {@code count} more allocations of the job's group as used. */
    void add(JobKey job, TaskGroup group, int count) {
        usage.add(job.namespace(), Usage.of(group).times(count));
        shares.remove(job.namespace());
    }

    /** The largest fraction of the fleet's CPU, memory or devices that the namespace uses, divided by its weight. */
    long of(String namespace) {
        return shares.computeIfAbsent(namespace, unused -> {
            Usage used = usage.in(namespace);
            long dominant = Math.max(
                    Math.max(
                            fraction(used.cpuMhz(), capacity.cpuMhz()), fraction(used.memoryMb(), capacity.memoryMb())),
                    fraction(used.deviceThousandths(), capacity.deviceThousandths()));
            return dominant / weights.getOrDefault(namespace, QueueSettings.DEFAULT_WEIGHT);
        });
    }

    /** The order of service: priority, then the smaller share, then age. */
    int compare(JobKey left, QueuePosition leftPosition, JobKey right, QueuePosition rightPosition) {
        int order = leftPosition.priority() == rightPosition.priority()
                ? Long.compare(of(left.namespace()), of(right.namespace()))
                : 0;
        return order == 0 ? leftPosition.compareTo(rightPosition) : order;
    }

    private static long fraction(long used, long capacity) {
        return capacity == 0
                ? 0
                : WHOLE.multiply(BigInteger.valueOf(used))
                        .divide(BigInteger.valueOf(capacity))
                        .min(BigInteger.valueOf(Long.MAX_VALUE))
                        .longValue();
    }

    private static Usage capacityOf(StateView view) {
        Usage sum = Usage.NONE;
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeRow row = view.nodeAt(ordinal);
            sum = row.status() == NodeStatus.READY ? sum.plus(Usage.capacityOf(row.node())) : sum;
        }
        return sum;
    }
}
