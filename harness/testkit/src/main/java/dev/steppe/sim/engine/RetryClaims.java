package dev.steppe.sim.engine;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.StopCause;
import dev.steppe.sim.engine.Outlook.Hold;
import dev.steppe.sim.engine.Outlook.Load;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The most that jobs may keep for their retries in one view ({@code engine/docs/jobs/queue.md#retries}), without the
 * queue's code.
 */
final class RetryClaims {
    private static final long HOLD_MS = 600_000;
    private static final int ARRAY_MIN = 256;

    private final StateView view;
    private final List<Kept> kept = new ArrayList<>();

    /** The room of one allocation. */
    private record Kept(JobVersion job, TaskGroup group, String nodeId, long untilMs) {}

    RetryClaims(StateView view) {
        this.view = view;
        Set<JobKey> open = new LinkedHashSet<>();
        view.forEachOpenEvaluation(row -> open.add(row.job()));
        view.forEachShuttingDown(rows -> {
            while (rows.next()) {
                open.add(rows.job());
            }
        });
        open.forEach(this::read);
    }

    private void read(JobKey key) {
        JobVersion job = view.job(key);
        List<Allocation> gaps =
                brokenOff(key, view).filter(row -> row.history().next() == null).toList();
        if (job == null || gaps.isEmpty()) {
            return;
        }
        List<Evaluation> open = new JobDemand(view, key).openEvaluations();
        boolean isEnding = gaps.stream().anyMatch(row -> row.status().overdue());
        for (Allocation row : gaps) {
            long untilMs = row.history().modifyTimeMs() + HOLD_MS;
            if ((job.spec().isGang() || !row.status().endedAs(Outcome.LOST))
                    && open.stream().noneMatch(other -> hasWaitedBefore(other, row, job))
                    && (isEnding || open.stream().anyMatch(other -> other.waitUntilMs() < untilMs))) {
                kept.add(new Kept(job, groupOf(row, job), row.nodeId(), untilMs));
            }
        }
    }

    /** The allocations of the current version that have ended early, and that their job may replace or has replaced. */
    private static Stream<Allocation> brokenOff(JobKey key, StateView view) {
        JobVersion job = view.job(key);
        if (job == null || job.stopped()) {
            return Stream.of();
        }
        Job spec = job.spec();
        boolean isLargeArray = spec.type() == JobType.BATCH && !spec.isGang() && spec.totalCount() >= ARRAY_MIN;
        if (spec.type().isOnEveryNode() || spec.hasHandler() || isLargeArray) {
            return Stream.of();
        }
        return view.allocationsOfJob(key).stream()
                .filter(row -> row.origin().isOf(job) && mayBeReplaced(row, groupOf(row, job)));
    }

    private static TaskGroup groupOf(Allocation row, JobVersion job) {
        return job.spec().group(row.slot().group()).orElseThrow();
    }

    private static boolean mayBeReplaced(Allocation row, TaskGroup group) {
        Allocation.Status status = row.status();
        if (status.cause() == StopCause.MEMBER_LOST) {
            return true;
        } else if (status.endedAs(Outcome.LOST)) {
            return group.maxLosses() == 0 || row.history().tracker().lossCount() < group.maxLosses();
        }
        Reschedule policy = group.policies().reschedule();
        boolean isTimedOut = status.endedAs(Outcome.TIMED_OUT);
        long attemptCount = row.history().tracker().attempts().stream()
                .filter(attempt -> isTimedOut || row.history().modifyTimeMs() - attempt.atMs() < policy.intervalMs())
                .count();
        return (isTimedOut || status.client() == Allocation.ClientStatus.FAILED)
                && status.cause() != StopCause.HUNG
                && (policy.unlimited() || attemptCount < policy.attempts());
    }

    private static boolean hasWaitedBefore(Evaluation open, Allocation row, JobVersion job) {
        long sinceId = open.blockage().since().evalId();
        return !job.spec().isGang() && sinceId != 0 && Evaluation.indexOf(sinceId) < row.createIndex();
    }

    /** Whether the batch job has waited for a replacement at some time of this evaluation. */
    static boolean mayResume(Evaluation blocked, StateView view) {
        return awaited(blocked, view)
                .anyMatch(row -> row.history().next() == null || row.modifyIndex() > blocked.createIndex());
    }

    /** Whether it has done so all the time. */
    static boolean resumes(Evaluation blocked, StateView view) {
        return awaited(blocked, view)
                .anyMatch(row -> row.history().next() == null
                        && row.modifyIndex() <= blocked.createIndex()
                        && (!row.isServerTerminal() || row.status().client() != Allocation.ClientStatus.FAILED));
    }

    private static Stream<Allocation> awaited(Evaluation blocked, StateView view) {
        return blocked.type() != JobType.BATCH
                ? Stream.of()
                : brokenOff(blocked.job(), view)
                        .filter(row -> !hasWaitedBefore(blocked, row, Objects.requireNonNull(view.job(blocked.job()))));
    }

    /** Whether the allocation has no time limit, and its gang may wait for the replacement of another member. */
    static boolean mayBeStalled(Allocation row, StateView view) {
        JobVersion job = view.job(row.slot().job());
        Evaluation blocked = job != null && job.spec().isGang() ? view.blockedEvaluationOf(job.key()) : null;
        return blocked != null && JobDemand.timeLimitMs(row, view) == 0 && mayResume(blocked, view);
    }

    private List<Kept> against(JobKey key, long nowMs) {
        JobVersion job = view.job(key);
        return job == null || job.spec().type().isOnEveryNode()
                ? List.of()
                : kept.stream()
                        .filter(hold -> nowMs < hold.untilMs && !hold.job.key().equals(key) && !isAhead(job, hold.job))
                        .toList();
    }

    private boolean isAhead(JobVersion job, JobVersion holder) {
        if (job.spec().priority() != holder.spec().priority()) {
            return job.spec().priority() > holder.spec().priority();
        }
        boolean goesByAge =
                JobOrder.policyOf(view).smallFirstMs() == 0 || job.spec().type() != JobType.BATCH;
        return goesByAge && job.indexes().jobModifyIndex() < holder.indexes().createIndex();
    }

    /** Whether a retry may keep any room of the node from the job. */
    boolean mayKeepRoom(String nodeId, JobKey job, long nowMs) {
        return against(job, nowMs).stream().anyMatch(hold -> hold.nodeId.equals(nodeId));
    }

    /** What retries may keep from the job of the quota of its namespace, and of the limits. */
    Tally keptOf(Accounts accounts, JobKey job, long nowMs) {
        Tally sum = new Tally();
        for (Kept hold : against(job, nowMs)) {
            boolean isSameQuota =
                    accounts.shareQuota(job.namespace(), hold.job.key().namespace());
            sum.add(accounts.needOf(List.of(hold.group)), 1, name -> isSameQuota || Tally.isLimit(name));
        }
        return sum;
    }

    /** The outlook of a waiting job beside the holds. */
    Outlook restrict(Outlook outlook, JobKey job, long nowMs) {
        List<Kept> holds = against(job, nowMs);
        if (holds.isEmpty()) {
            return outlook;
        }
        List<Hold> ofAccounts = new ArrayList<>(outlook.accounts().holds());
        holds.forEach(hold -> ofAccounts.add(new Hold(hold.job.spec(), hold.group, 1, 0, outlook)));
        Load accounts = new Load(outlook.accounts().stay(), ofAccounts);
        return new Outlook(
                outlook.census(), outlook.nodes(), accounts, outlook.closedCount(), outlook.isOpen(), ordinal -> {
                    String nodeId = view.nodeAt(ordinal).node().id();
                    return Stream.concat(
                                    outlook.kept().apply(ordinal).stream(),
                                    holds.stream()
                                            .filter(hold -> hold.nodeId.equals(nodeId))
                                            .map(Kept::group))
                            .toList();
                });
    }
}
