package dev.steppe.agent.api;

import dev.steppe.agent.object.ApiAllocation;
import dev.steppe.agent.object.ApiQueue;
import dev.steppe.agent.object.JobPlan;
import dev.steppe.agent.object.PlacementFailure;
import dev.steppe.api.DryRun;
import dev.steppe.api.DryRun.Change;
import dev.steppe.api.DryRun.GroupPlan;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.model.timetable.Timetable;
import dev.steppe.queue.WaitReport;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes what the submission of a job would do. */
public final class PlanWriter {
    /** How each change is called in a count of a group. */
    private static final Map<Change, String> LABELS = Map.of(
            Change.IGNORE, "ignore",
            Change.LOST_TOO_OFTEN, "lost too often",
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
     * What the request adds to a plan.
     *
     * @param explanation writes the reasons by node; null if they are not wanted
     * @param nowMs the wall clock, for the next launch of a periodic job
     * @param namespaces those whose preempted allocations are shown
     */
    public record Options(
            boolean withDiff,
            @Nullable PlacementWriter explanation,
            String warnings,
            long checkIndex,
            long nowMs,
            Predicate<String> namespaces) {}

    /**
     * The response to a plan.
     *
     * @param current the version that is replaced; null for a new job
     * @param job what would be stored
     */
    public JobPlan plan(DryRun run, @Nullable JobVersion current, Job job, Options options) {
        Map<String, Object> updates = new LinkedHashMap<>();
        Map<String, Map<String, Integer>> labelled = new LinkedHashMap<>();
        Map<String, PlacementFailure> failures = new LinkedHashMap<>();
        for (GroupPlan group : run.groups()) {
            updates.put(group.group(), JobPlan.Updates.of(group.changes()));
            labelled.put(group.group(), labelled(group.changes()));
            if (group.failure() != null) {
                failures.put(group.group(), PlacementFailure.of(group.failure(), job, null));
            }
        }
        QueueStatus.Place place = run.queuePlace();
        return new JobPlan(
                current == null ? 0 : current.indexes().jobModifyIndex(),
                /* createdEvals= */ null,
                options.withDiff()
                        ? DiffWriter.ofPlan(current, job, labelled, rows.view().level())
                        : null,
                new JobPlan.Annotations(updates, preempted(run, options.namespaces())),
                failures.isEmpty() ? null : failures,
                place == null ? null : ApiQueue.Place.of(place),
                place == null ? null : waitsFor(run, job),
                options.explanation() == null ? null : options.explanation().unplaced(run),
                nextLaunch(job, options.nowMs()),
                options.warnings(),
                rows.view().index(),
                options.checkIndex());
    }

    private List<String> waitsFor(DryRun run, Job job) {
        return WaitReport.textsOfDryRun(
                job,
                run.groups().stream()
                        .map(GroupPlan::failure)
                        .filter(Objects::nonNull)
                        .toList(),
                rows.view());
    }

    private List<ApiAllocation.Stub> preempted(DryRun run, Predicate<String> namespaces) {
        return run.groups().stream()
                .flatMap(group -> group.placements().stream())
                .flatMap(placement -> placement.preempted().stream())
                .map(rows.view()::allocation)
                .filter(row -> row != null && namespaces.test(row.slot().job().namespace()))
                .map(new AllocationWriter(rows)::stub)
                .toList();
    }

    private static Map<String, Integer> labelled(SortedMap<Change, Integer> changes) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        changes.forEach((change, count) -> {
            String label = LABELS.get(change);
            if (label != null) {
                counts.put(label, count);
            }
        });
        return counts;
    }

    /** The first time of the job's timetable after {@code nowMs}; null if it has none. */
    public static @Nullable String nextLaunch(Job job, long nowMs) {
        Lineage.Periodic periodic = job.lineage().periodic();
        if (periodic == null || !periodic.enabled()) {
            return null;
        }
        OptionalLong next =
                Timetable.read(periodic.crons(), periodic.timeZone()).nextMs(nowMs);
        return next.isEmpty() ? null : Instant.ofEpochMilli(next.getAsLong()).toString();
    }
}
