package dev.steppe.queue;

import dev.steppe.claim.QueueOrder;
import dev.steppe.claim.QueuePosition;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.planner.GatedJob;
import dev.steppe.planner.KeptTimeLimits;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A waiting job as any server reads it from a view. Owned by a {@link QueueReport}. */
final class QueueEntry {
    final Job job;
    /** Its blocked evaluation; null for a job that is only planned. */
    final @Nullable Evaluation blocked;

    private final StateView view;
    private final QueuePosition byAge;
    private final QueuePosition bySize;
    private final long byAgeFromMs;
    private @Nullable List<WaitingGroup> groups; // null until they are needed

    /** {@code count} allocations of the group wait. */
    record WaitingGroup(TaskGroup group, int count) {}

    /**
     * @param waiting the evaluation from which its age counts; null if it begins to wait now
     * @param isPlanned whether {@code job} is not stored
     */
    QueueEntry(Job job, @Nullable Evaluation waiting, boolean isPlanned, QueueOrder order, StateView view) {
        this.job = job;
        this.view = view;
        blocked = isPlanned ? null : waiting;
        Blockage.Since since =
                waiting == null ? Blockage.Since.UNKNOWN : waiting.blockage().since();
        long sinceMs = since.evalId() == 0 ? view.logTimeMs() : since.logTimeMs();
        long firstEvalId = waiting == null
                ? Long.MAX_VALUE
                : QueuePosition.of(waiting, view).firstEvalId();
        byAge = new QueuePosition(
                blocked == null
                        ? job.priority()
                        : QueuePosition.of(blocked, view).priority(),
                firstEvalId);
        bySize = order.positionOf(byAge, job, 0);
        byAgeFromMs =
                blocked != null && RoomHoldTracker.resumes(blocked, view) ? sinceMs : sinceMs + order.smallFirstMs();
    }

    /** The newest blocked evaluation of the job; an older one is about to be canceled. */
    static @Nullable Evaluation blockedOf(JobKey job, StateView view) {
        return view.evaluationsOfJob(job).stream()
                .filter(row -> row.status() == Evaluation.Status.BLOCKED)
                .max(Comparator.comparingLong(Evaluation::id))
                .orElse(null);
    }

    JobKey key() {
        return job.key();
    }

    String pool() {
        return job.nodePool().isEmpty() ? Job.DEFAULT_POOL : job.nodePool();
    }

    /** Whether it is held or awaits other jobs, and competes for nothing. */
    boolean isGated() {
        return blocked != null && GatedJob.isWaitOf(blocked);
    }

    QueuePosition positionAt(long nowMs) {
        return nowMs < byAgeFromMs ? bySize : byAge;
    }

    /** The groups that have waiting allocations, in the order of the job. */
    List<WaitingGroup> groups() {
        if (groups == null) {
            Map<String, Integer> counts = waitingCounts();
            groups = job.groups().stream()
                    .map(group -> new WaitingGroup(group, counts.getOrDefault(group.name(), 0)))
                    .filter(group -> group.count() > 0)
                    .toList();
        }
        return groups;
    }

    private Map<String, Integer> waitingCounts() {
        Map<String, Integer> counts = new TreeMap<>();
        if (blocked == null) {
            job.groups().forEach(group -> counts.put(group.name(), group.count()));
            return counts;
        }
        for (GroupFailure failure : blocked.failures()) {
            if (!KeptTimeLimits.isOnlyReasonOf(failure)) {
                counts.merge(
                        failure.group(), Math.max(1, Shortfall.waitingCount(view, blocked, failure)), Integer::sum);
            }
        }
        if (!counts.isEmpty() && job.isGang()) {
            // The evaluation does not count the allocations that found a node, and were dropped with the others.
            JobVersion version = Objects.requireNonNull(view.job(key()));
            Shortfall all = Shortfall.recover(blocked, version, view, PluginChecks.installed());
            all.groups().forEach(each -> counts.merge(each.group().name(), each.count(), Math::max));
        }
        return counts;
    }
}
