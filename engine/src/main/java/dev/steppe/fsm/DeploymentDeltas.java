package dev.steppe.fsm;

import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.Canaries;
import dev.steppe.state.AllocationCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects changes to the counters of deployments during one command, and writes them once at its end. An allocation
 * counts as healthy or unhealthy only while it is desired: a stopped one is removed from both counters, so that a group
 * is complete only while it has enough healthy allocations. Counters of terminal deployments no longer change.
 */
final class DeploymentDeltas {
    private final TreeMap<Long, TreeMap<String, Delta>> deltas = new TreeMap<>();

    // The delta that was used last: most commands concern one group.
    private long latestId;
    private String latestGroup = "";
    private @Nullable Delta latest;

    private static final class Delta {
        private int placed;
        private int healthy;
        private int unhealthy;
        private boolean hasProgress;
        private final List<AllocationId> canaries = new ArrayList<>();
        private int canariesWanted;
    }

    /** Counts new allocations of the deployment; id 0 = no deployment. */
    void placed(long deploymentId, String group, int count) {
        if (deploymentId != 0) {
            of(deploymentId, group).placed += count;
        }
    }

    /** Records that a placed allocation is a canary of {@code group}; called in the order of ids. */
    void canary(long deploymentId, TaskGroup group, AllocationId id) {
        if (deploymentId != 0) {
            Delta delta = of(deploymentId, group.name());
            delta.canaries.add(id);
            delta.canariesWanted = group.update().canary();
        }
    }

    /** Records a change of health; {@code after} is UNKNOWN if the allocation was stopped. */
    void health(AllocationCursor before, Health after) {
        long deploymentId = before.origin().deploymentId();
        Health health = before.status().health();
        if (deploymentId == 0 || health == after) {
            return;
        }
        Delta delta = of(deploymentId, before.group());
        delta.healthy += count(after, Health.HEALTHY) - count(health, Health.HEALTHY);
        delta.unhealthy += count(after, Health.UNHEALTHY) - count(health, Health.UNHEALTHY);
        delta.hasProgress |= after == Health.HEALTHY;
    }

    /** Records the health that an allocation already had when it was updated in place into this deployment. */
    void updatedInPlace(long deploymentId, String group, Health health) {
        if (deploymentId != 0 && health != Health.UNKNOWN) {
            Delta delta = of(deploymentId, group);
            delta.healthy += count(health, Health.HEALTHY);
            delta.unhealthy += count(health, Health.UNHEALTHY);
            delta.hasProgress |= health == Health.HEALTHY;
        }
    }

    /** Writes the collected changes. */
    void flush(EntryTx entry) {
        if (latest == null) {
            return;
        }
        for (Map.Entry<Long, TreeMap<String, Delta>> noted : deltas.entrySet()) {
            Deployment deployment = entry.state().deployment(noted.getKey());
            if (deployment != null && !deployment.status().isTerminal()) {
                List<Deployment.GroupState> groups = new ArrayList<>();
                for (Deployment.GroupState group : deployment.groups()) {
                    Delta delta = noted.getValue().get(group.group());
                    groups.add(delta == null ? group : moved(entry, deployment, group, delta));
                }
                DeploymentTransitions.putGroups(entry, deployment, groups);
            }
        }
    }

    private static Deployment.GroupState moved(
            EntryTx entry, Deployment deployment, Deployment.GroupState group, Delta delta) {
        return group.toBuilder()
                .requireProgressByMs(requireProgressByMs(entry, deployment, group, delta))
                .placedCount(group.placedCount() + delta.placed)
                .healthyCount(group.healthyCount() + delta.healthy)
                .unhealthyCount(group.unhealthyCount() + delta.unhealthy)
                .canaries(canaries(group.canaries(), delta))
                .build();
    }

    /**
     * The first canary determines how many are desired, unless the deployment already has a number
     * ({@code engine/docs/jobs/deployments.md#canaries}).
     */
    private static Canaries canaries(Canaries before, Delta delta) {
        if (delta.canaries.isEmpty()) {
            return before;
        }
        List<AllocationId> placed = new ArrayList<>(before.placed());
        placed.addAll(delta.canaries);
        int wanted = before.desiredCount() == 0 ? delta.canariesWanted : before.desiredCount();
        return new Canaries(wanted, placed, before.promoted(), before.autoPromote());
    }

    /**
     * The first placement starts the progress deadline, and each newly healthy allocation extends it; a deadline of 0
     * is never started.
     */
    private static long requireProgressByMs(
            EntryTx entry, Deployment deployment, Deployment.GroupState group, Delta delta) {
        long timeoutMs = DeploymentTransitions.progressTimeoutMs(entry, deployment, group);
        long armedMs = group.requireProgressByMs();
        boolean isArming = armedMs == 0 && delta.placed > 0;
        return timeoutMs > 0 && (isArming || delta.hasProgress) ? Math.max(armedMs, entry.afterMs(timeoutMs)) : armedMs;
    }

    private Delta of(long deploymentId, String group) {
        if (latest == null || latestId != deploymentId || !latestGroup.equals(group)) {
            latestId = deploymentId;
            latestGroup = group;
            latest = deltas.computeIfAbsent(deploymentId, id -> new TreeMap<>())
                    .computeIfAbsent(group, name -> new Delta());
        }
        return latest;
    }

    private static int count(Health health, Health counted) {
        return health == counted ? 1 : 0;
    }
}
