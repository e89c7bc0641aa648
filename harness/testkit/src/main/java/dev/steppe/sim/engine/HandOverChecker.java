package dev.steppe.sim.engine;

import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.Heir;
import dev.steppe.command.NodeReport;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.pipeline.JobGate;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks the allocations that an entry places in the room of its own ends, and the names of arrays.
 *
 * <ul>
 *   <li>W18: No name of an array is placed twice, or beyond its count. A skipped name violates W1 or W7.
 *   <li>W19: A hand-over uses only the room that its entry frees.
 *   <li>W20: A hand-over passes no job of a higher priority that could use its room, and has waited since before the
 *       call was sent to the leader.
 * </ul>
 *
 * <p>Drains, limits and reservations bind a hand-over like any placement (PL7, PL24, PL21).
 */
final class HandOverChecker {
    private final EngineWorld world;
    private final Findings findings;
    private final PipelineChecker marks;
    private final BacklogChecker backlogs;
    /** For each report of a worker, the last committed entry when it was first sent. Look-up only. */
    private final Map<NodeReport, Long> sentIndexes = new HashMap<>();

    HandOverChecker(EngineWorld world, PipelineChecker marks, BacklogChecker backlogs) {
        this.world = world;
        this.marks = marks;
        this.backlogs = backlogs;
        findings = world.findings();
    }

    void watch() {
        world.listenToRequests(this::sent);
        world.reference().listen((entry, bytes) -> check(entry));
    }

    private void sent(GatewayMessage.Ask request) {
        if (request instanceof GatewayMessage.Propose propose
                && propose.command() instanceof Command.SyncSession sync) {
            sentIndexes.putIfAbsent(sync.reported(), world.view().index());
        }
    }

    private void check(AppliedEntry entry) {
        List<Allocation> placed = entry.after().journal().allocationRows().stream()
                .filter(row -> entry.before().allocation(row.id()) == null)
                .toList();
        placed.forEach(row -> checkName(entry.after(), row));
        if (entry.command() instanceof Command.CommitPlans commit) {
            commit.plans().forEach(numbered -> markRenumbered(numbered.plan(), placed));
        } else if (entry.command() instanceof Command.SyncSession sync) {
            int namedCount = sync.fields().get(DecisionFields.HEIRS).stream()
                    .mapToInt(Heir::count)
                    .sum();
            marks.metIf(placed.size() < namedCount, PipelineMark.HEIR_REFUSED);
            if (!placed.isEmpty()) {
                checkHandOver(entry, sync.reported(), placed);
            }
        }
    }

    private void checkName(StateView view, Allocation row) {
        JobVersion job = JobDemand.versionOf(row, view);
        findings.check(
                job != null && row.slot().ordinal() < job.spec().totalCount(), "W18", "is beyond the count", row);
        for (Allocation other : view.allocationsOfJob(row.slot().job())) {
            boolean holdsName = other.slot().equals(row.slot())
                    && other.id().compareTo(row.id()) < 0
                    && job != null
                    && other.origin().isOf(job)
                    && !other.isServerTerminal()
                    && other.history().next() == null;
            findings.check(!holdsName, "W18", row.id() + " takes the name of", other);
        }
    }

    private void markRenumbered(Plan plan, List<Allocation> placed) {
        boolean hasOtherName = placed.stream()
                .filter(row -> row.slot().job().equals(plan.job()))
                .anyMatch(row -> plan.places().stream()
                        .noneMatch(place -> place.ordinal() == row.slot().ordinal()));
        marks.metIf(hasOtherName, PipelineMark.PLAN_RENUMBERED_AFTER_HAND_OVER);
    }

    private void checkHandOver(AppliedEntry entry, NodeReport report, List<Allocation> placed) {
        StateView view = entry.after();
        List<Allocation> ended = view.journal().allocationRows().stream()
                .filter(row -> row.isTerminal() && row.nodeId().equals(report.nodeId()))
                .map(row -> entry.before().allocation(row.id()))
                .filter(old -> old != null && !old.isTerminal())
                .toList();
        boolean isWithinRoom = covers(sumOf(ended), sumOf(placed))
                && placed.stream().allMatch(row -> row.nodeId().equals(report.nodeId()));
        findings.check(isWithinRoom, "W19", "take room that their entry has not freed", placed);
        Long sentIndex = sentIndexes.get(report);
        findings.check(sentIndex != null, "W19", "are placed for a report that nobody has sent", placed);
        List<StateView> views =
                sentIndex == null ? List.of() : world.reference().viewsSince(sentIndex);
        for (Allocation row : placed) {
            Job heir = specOf(row, view);
            marks.metIf(heir.hasHandler(), PipelineMark.HANDED_TO_TASK);
            marks.metIf(!heir.hasHandler() && heir.totalCount() == 1, PipelineMark.HANDED_TO_SINGLE_JOB);
            marks.metIf(heir.totalCount() > 1, PipelineMark.HANDED_TO_ARRAY);
            marks.metIf(!row.held().limits().isEmpty(), PipelineMark.HANDED_WITH_LIMIT);
            marks.metIf(!QueueSettings.WEIGHTS.keys(view).isEmpty(), PipelineMark.HANDED_WITH_SHARES);
            marks.metIf(!views.isEmpty(), PipelineMark.HAND_OVER_JUDGED);
            Resources room = sumOf(placed.stream()
                    .filter(other -> specOf(other, view).priority() <= heir.priority())
                    .toList());
            view.forEachJob(job -> {
                if (job.spec().priority() > heir.priority() && !views.isEmpty() && couldUse(job, row, room, views)) {
                    findings.violate("W20", job.key() + " is passed by " + Descriptions.describe(row));
                }
            });
        }
    }

    /** Whether the job fits into {@code room} on the node of {@code row}, and waits in all the views. */
    private boolean couldUse(JobVersion job, Allocation row, Resources room, List<StateView> views) {
        StateView first = views.get(0);
        StateView last = views.get(views.size() - 1);
        TaskGroup group = job.spec().groups().get(0);
        Task task = group.tasks().get(0);
        if (!covers(room, new Resources(task.cpuMhz(), task.memoryMb(), group.diskMb()))
                || !NodeUsage.admits(
                        Objects.requireNonNull(last.node(row.nodeId())).node(), job.spec(), group)
                || !views.stream().allMatch(view -> dueCount(job, view, first.logTimeMs()) > 0)
                || !views.stream().allMatch(view -> hasLicences(job, view))) {
            return false;
        }
        if (job.spec().holdsTasks()) {
            return backlogs.waitingIn(first).keySet().stream()
                    .anyMatch(key -> job.key().equals(backlogs.backlogOf(key)));
        }
        return dueCount(job, first, first.logTimeMs())
                > last.allocationsOfJob(job.key()).stream()
                        .filter(other -> other.createIndex() > first.index())
                        .count();
    }

    private static long dueCount(JobVersion job, StateView view, long nowMs) {
        JobVersion stored = view.job(job.key());
        boolean mayRun = stored != null
                && stored.indexes().jobModifyIndex() == job.indexes().jobModifyIndex()
                && !stored.stopped()
                && !JobGate.of(view, job.key()).isClosed();
        return mayRun
                ? new JobDemand(view, job.key()).dueCount(job.spec().groups().get(0), nowMs)
                : 0;
    }

    /** Whether the job needs no licence, or finds enough that no other job waits for. */
    private static boolean hasLicences(JobVersion job, StateView view) {
        if (!needsLicences(job)) {
            return true;
        }
        List<JobVersion> rivals = new ArrayList<>();
        view.forEachOpenEvaluation(row -> {
            JobVersion other = view.job(row.job());
            if (other != null && !other.key().equals(job.key()) && needsLicences(other)) {
                rivals.add(other);
            }
        });
        return rivals.isEmpty()
                && Outlook.present(new Census(view))
                        .admits(job.spec(), job.spec().groups());
    }

    private static boolean needsLicences(JobVersion job) {
        return !job.spec().groups().get(0).limits().isEmpty();
    }

    private static Job specOf(Allocation row, StateView view) {
        return Objects.requireNonNull(JobDemand.versionOf(row, view)).spec();
    }

    private static Resources sumOf(List<Allocation> rows) {
        return new Resources(
                rows.stream().mapToInt(row -> row.resources().cpuMhz()).sum(),
                rows.stream().mapToInt(row -> row.resources().memoryMb()).sum(),
                rows.stream().mapToInt(row -> row.resources().diskMb()).sum());
    }

    private static boolean covers(Resources room, Resources need) {
        return need.cpuMhz() <= room.cpuMhz() && need.memoryMb() <= room.memoryMb() && need.diskMb() <= room.diskMb();
    }
}
