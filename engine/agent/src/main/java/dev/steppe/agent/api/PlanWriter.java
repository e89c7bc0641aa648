package dev.steppe.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.object.ApiJson;
import dev.steppe.agent.object.PlacementFailure;
import dev.steppe.api.DryRun;
import dev.steppe.api.DryRun.Change;
import dev.steppe.api.DryRun.GroupPlan;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.timetable.Timetable;
import java.time.Instant;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Writes what the submission of a job would do. */
public final class PlanWriter {
    /** How each change is called in a count of a group. */
    private static final Map<Change, String> LABELS = Map.of(
            Change.IGNORE, "ignore",
            Change.PLACE, "create",
            Change.STOP, "destroy",
            Change.MIGRATE, "migrate",
            Change.CANARY, "canary",
            Change.IN_PLACE_UPDATE, "in-place update",
            Change.DESTRUCTIVE_UPDATE, "create/destroy update");

    private final RegionRows rows;

    public PlanWriter(RegionRows rows) {
        this.rows = rows;
    }

    /**
     * The answer to a plan.
     *
     * @param current the version that is replaced; null for a new job
     * @param job what would be stored
     * @param nowMs wall clock, for the next launch of a periodic job
     */
    public ObjectNode plan(DryRun run, @Nullable JobVersion current, Job job, long nowMs) {
        ObjectNode node = RegionRows.object();
        node.put("JobModifyIndex", current == null ? 0 : current.indexes().jobModifyIndex());
        node.putNull("CreatedEvals");
        ObjectNode diff = JobDiff.of(current == null || current.stopped() ? null : current.spec(), job);
        node.set("Diff", diff);
        ObjectNode annotations = node.putObject("Annotations");
        ObjectNode updates = annotations.putObject("DesiredTGUpdates");
        ArrayNode preempted = annotations.putArray("PreemptedAllocs");
        ObjectNode failures = RegionRows.object();
        for (GroupPlan group : run.groups()) {
            desired(updates.putObject(group.group()), group.changes());
            group.placements().forEach(placement -> placement.preempted().forEach(id -> preempted(preempted, id)));
            if (group.failure() != null) {
                failures.set(group.group(), ApiJson.tree(PlacementFailure.of(group.failure(), job, null)));
            }
            labels(diff, group);
        }
        node.set("FailedTGAllocs", failures.isEmpty() ? null : failures);
        QueueStatus.Place place = run.queuePlace();
        if (place != null) {
            place(node.putObject("Queue"), place);
        }
        node.put("NextPeriodicLaunch", nextLaunch(job, nowMs));
        node.put("Warnings", "");
        node.put("Index", rows.view().index());
        return node;
    }

    /** Adds a place in the queue. */
    public static void place(ObjectNode node, QueueStatus.Place place) {
        node.put("NodePool", place.nodePool()).put("Place", place.number()).put("QueueLength", place.jobCount());
    }

    private void preempted(ArrayNode list, AllocationId id) {
        Allocation row = rows.view().allocation(id);
        if (row != null) {
            list.add(new AllocationWriter(rows).stub(row));
        }
    }

    private static void desired(ObjectNode node, SortedMap<Change, Integer> changes) {
        node.put("Ignore", count(changes, Change.IGNORE));
        node.put("Place", count(changes, Change.PLACE));
        node.put("Migrate", count(changes, Change.MIGRATE));
        node.put("Stop", count(changes, Change.STOP));
        node.put("InPlaceUpdate", count(changes, Change.IN_PLACE_UPDATE));
        node.put("DestructiveUpdate", count(changes, Change.DESTRUCTIVE_UPDATE));
        node.put("Canary", count(changes, Change.CANARY));
        node.put("Preemptions", count(changes, Change.PREEMPT));
        node.put("Disconnect", count(changes, Change.DISCONNECT));
        node.put("Reconnect", count(changes, Change.RECONNECT));
        node.put("RescheduleNow", count(changes, Change.RESCHEDULE_NOW));
        node.put("RescheduleLater", count(changes, Change.RESCHEDULE_LATER));
    }

    private static int count(SortedMap<Change, Integer> changes, Change change) {
        return changes.getOrDefault(change, 0);
    }

    private static void labels(ObjectNode diff, GroupPlan group) {
        for (JsonNode one : diff.path("TaskGroups")) {
            if (one.path("Name").asText().equals(group.group())) {
                ObjectNode updates = ((ObjectNode) one).putObject("Updates");
                group.changes().forEach((change, count) -> {
                    String label = LABELS.get(change);
                    if (label != null) {
                        updates.put(label, count);
                    }
                });
            }
        }
    }

    private static @Nullable String nextLaunch(Job job, long nowMs) {
        Lineage.Periodic periodic = job.lineage().periodic();
        if (periodic == null || !periodic.enabled()) {
            return null;
        }
        OptionalLong next =
                Timetable.read(periodic.crons(), periodic.timeZone()).nextMs(nowMs);
        return next.isEmpty() ? null : Instant.ofEpochMilli(next.getAsLong()).toString();
    }
}
