package dev.steppe.sim.region;

import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.util.HashMap;
import java.util.Map;

/** What the tasks of the rolled-out job really do in one region, and how much of that its servers can know. */
final class Replicas {
    /** The interval of the check, slow workers, a duty cycle, a report and a slow entry. */
    private static final long REPORT_MAX_MS = 8_000;

    private final SimRegion region;
    private final RegionWorld world;
    /** The replicas that have passed their checks at some time; look-up only. */
    private final Map<AllocationId, Replica> replicas = new HashMap<>();
    /** When each node was last unable to report; look-up only. */
    private final Map<SimNode, Long> silentMs = new HashMap<>();

    private String acceptedRelease = "";
    private boolean hasServingRelease;

    /** The latest task of an allocation that has passed its checks, and until when. */
    private record Replica(SimTask task, long untilMs) {}

    Replicas(SimRegion region) {
        this.region = region;
        world = region.world();
    }

    /** A task has begun to pass its checks. */
    void up(SimTask task) {
        replicas.put(task.allocationId(), new Replica(task, Long.MAX_VALUE));
    }

    /** A task that has passed its checks has ended, or hangs. */
    void down(SimTask task) {
        replicas.put(task.allocationId(), new Replica(task, world.nowMs()));
    }

    /** Time has passed. */
    void look(SimNode node) {
        if (!node.agent().isAlive() || node.isCut() || !region.hasLeader()) {
            silentMs.put(node, world.nowMs());
        }
    }

    /** Whether a task of the allocation passes its checks now. */
    boolean isUp(AllocationId id) {
        Replica replica = replicas.get(id);
        return replica != null && replica.untilMs == Long.MAX_VALUE;
    }

    /**
     * Whether the allocation has stopped serving, and its client has not yet had the time to report that. A node that
     * has lost its identity never reports again.
     */
    boolean isDownUnseen(Allocation row) {
        Replica replica = replicas.get(row.id());
        if (replica == null || isUp(row.id())) {
            return false;
        }
        SimNode node = replica.task.node();
        long sinceMs = Math.max(replica.untilMs, silentMs.getOrDefault(node, 0L));
        return !node.declared().id().equals(row.nodeId()) || world.nowMs() - sinceMs < REPORT_MAX_MS;
    }

    /** A deployment of {@code release} has succeeded. */
    void accepted(String release) {
        acceptedRelease = release;
        hasServingRelease |=
                region.runningTasks().stream().anyMatch(task -> task.release().equals(release) && task.serves());
    }

    /**
     * Whether the release that succeeded last cannot work here, and none has ever succeeded with a serving replica. The
     * region has then passed its rollouts at count 0, where no scheduler can tell a broken release from another.
     */
    boolean knowsNoWorkingRelease() {
        return !hasServingRelease && world.fleet().isBroken(region, acceptedRelease);
    }
}
