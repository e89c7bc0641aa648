package dev.steppe.reconcile;

import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.History;
import dev.steppe.state.AllocationCursor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The count that updates, drains and moves share when they stop replicas of a group: how many replicas do not serve,
 * whatever the cause ({@code engine/docs/operate/rebalancing.md#the-budget-of-a-job}). Nothing is stored. The leader,
 * the reconciler and the verifier each count on their own state. Used by one thread.
 *
 * <p>For example, a group has count 6, {@code migrate.max_parallel} 1 and {@code update.max_parallel} 2. One replica
 * has crashed, so the group lacks 1. A drain stops no serving replica, and an update stops one.
 */
public final class DisruptionBudget {
    /** The limit that lets a group lack any number of replicas. */
    public static final int UNLIMITED = Integer.MAX_VALUE;

    private int lackingCount;

    /** The budget of a group of which nothing serves yet. */
    public DisruptionBudget(TaskGroup group) {
        lackingCount = group.count();
    }

    /**
     * Whether the allocation is a replica on which its group can rely. A canary may be stopped at any time, a marked
     * allocation is about to be, and one that was disconnected may still lose to its replacement. The caller leaves out
     * a successor that runs beside its predecessor.
     *
     * @param fields its {@link AllocationFields}
     */
    public static boolean serves(AllocationCursor row, @Nullable NodeRow node, Fields fields) {
        Health health = row.status().health();
        boolean isHealthy =
                health == Health.UNKNOWN ? fields.get(AllocationFields.WAS_HEALTHY) : health == Health.HEALTHY;
        return isHealthy && servesIfHealthy(row, node, fields);
    }

    private static boolean servesIfHealthy(AllocationCursor row, @Nullable NodeRow node, Fields fields) {
        return !row.isTerminal()
                && !isDown(row.status(), fields)
                && !row.origin().canary()
                && isConnected(node)
                && (row.hasPlainHistory()
                        || !(row.transition().migrate() || DisconnectTimeouts.hasToReconnect(row.record())));
    }

    /** Whether the allocation is known not to work. One whose health is still open neither serves nor is down. */
    public static boolean isDown(Allocation.Status status, Fields fields) {
        return status.client() != ClientStatus.RUNNING
                || status.health() == Health.UNHEALTHY
                || fields.get(AllocationFields.FAILING);
    }

    /**
     * Whether the allocation lacks only the verdict on its health in order to serve, and its client is about to give
     * it. The report of either verdict evaluates the job. A program that reports no start times need not report health
     * either. The client's deadline runs from the start, which may be long after the placement, so the wait is counted
     * from the last change of status.
     *
     * @param versions finds the version of an allocation, or null
     */
    public static boolean awaitsVerdict(
            AllocationCursor row,
            @Nullable NodeRow node,
            Fields fields,
            Function<Allocation.Origin, @Nullable JobVersion> versions,
            long nowMs) {
        if (row.status().health() != Health.UNKNOWN
                || fields.get(AllocationFields.WAS_HEALTHY)
                || !servesIfHealthy(row, node, fields)) {
            return false;
        }
        JobVersion version = versions.apply(row.origin());
        Update rules = version == null
                ? null
                : version.spec().group(row.group()).map(TaskGroup::update).orElse(null);
        History history = row.record().history();
        return rules != null
                && !rules.isNone()
                && rules.health() != HealthSource.MANUAL
                && history.tasks().runningSinceMs() != 0
                && nowMs < history.modifyTimeMs() + rules.healthyDeadlineMs();
    }

    /** Whether the node exists, and the servers hear from it. */
    public static boolean isConnected(@Nullable NodeRow node) {
        return node != null && node.status() != NodeStatus.DOWN && node.status() != NodeStatus.DISCONNECTED;
    }

    /** Whether the job has a disruption budget. Only services do, as other work serves nothing. */
    public static boolean protects(Job job) {
        return job.type() == JobType.SERVICE;
    }

    /** How many replicas the group may lack because of a new version, including a version that lowers the count. */
    public static int limitOfUpdate(Job job, TaskGroup group) {
        return protects(job) && !group.update().isNone() ? group.update().maxParallel() : UNLIMITED;
    }

    /** Counts replicas that serve. */
    public void addServing(int count) {
        lackingCount -= count;
    }

    /** The count less the serving replicas; negative while the group has a surplus. */
    public int lackingCount() {
        return lackingCount;
    }

    /** Takes a serving replica, unless the group would then lack more than {@code limit}. */
    public boolean take(int limit) {
        boolean isSpared = lackingCount < limit;
        lackingCount += isSpared ? 1 : 0;
        return isSpared;
    }
}
