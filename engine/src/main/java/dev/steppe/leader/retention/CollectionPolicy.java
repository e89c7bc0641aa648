package dev.steppe.leader.retention;

import dev.steppe.command.Command;
import dev.steppe.feasible.StartOrder;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.volume.Volume;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.reconcile.Losses;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.EvaluationView;
import dev.steppe.state.StateReads;
import dev.steppe.worker.WorkerSessions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides for the leader whether a row may be collected. From level 5 on apply follows the choice, so a change here
 * needs no apply level; below, apply also keeps what its own, fixed policy keeps. Created for one state and used by one
 * thread. Collecting rows that it approved does not change its other answers.
 *
 * <p>Follows {@code engine/docs/operate/garbage-collection.md#what-may-go}, and keeps more rows where a planner would
 * decide differently without them. While a job is not stopped, it keeps the last allocation of each name, allocations
 * whose data a volume holds, the canaries of an unfinished deployment, and the rows that show whether a version was
 * placed and deployed. The number of these rows is bounded by the size of the job, not by time.
 *
 * <p>It also keeps failed allocations that await a replacement, or still count for a service because they have no
 * attempts left; and a batch job's allocations of the current version and the successful ones of its run, which would
 * otherwise be repeated.
 */
public final class CollectionPolicy {
    /** How long the end of an allocation is waited for after the kill timeout of its tasks. */
    private static final long SILENCE_MAX_MS = 86_400_000;

    private final StateReads state;
    private final Cutoffs cutoffs;
    private final long nowMs;
    private final Map<JobKey, JobSummary> summaries = new HashMap<>(); // look-up only, never iterated
    private final Map<JobKey, BatchRun> runs = new HashMap<>(); // look-up only, never iterated
    /** Allocations that have claimed a host volume; null until first needed. Look-up only, never iterated. */
    private @Nullable Set<AllocationId> claiming;

    private @Nullable Set<JobKey> awaited; // null until first needed; look-up only, never iterated

    /** Rules for {@code state} at log time {@code nowMs}. */
    public CollectionPolicy(StateReads state, Cutoffs cutoffs, long nowMs) {
        this.state = state;
        this.cutoffs = cutoffs;
        this.nowMs = nowMs;
    }

    /** The command that collects those of the {@code named} rows which are collectable in {@code view}. */
    public static Command.Collect decided(Command.Collect named, StateReads view, long viewIndex, long nowMs) {
        CollectionPolicy policy = new CollectionPolicy(view, named.cutoffs(), nowMs);
        return new Command.Collect(
                        named.cutoffs(),
                        chosen(named.jobs(), view::job, policy::isCollectable),
                        chosen(named.allocations(), view::allocation, policy::isCollectable),
                        chosen(named.evaluations(), view::evaluation, policy::isCollectable),
                        chosen(named.deployments(), view::deployment, policy::isCollectable),
                        chosen(named.nodes(), view::node, policy::isCollectable))
                .decidedAt(viewIndex, chosen(named.allocations(), view::allocation, policy::hasEndedInSilence));
    }

    private static <I, T> List<I> chosen(List<I> ids, Function<I, @Nullable T> rowOf, Predicate<T> isChosen) {
        List<I> chosen = new ArrayList<>();
        for (I id : ids) {
            T row = rowOf.apply(id);
            if (row != null && isChosen.test(row)) {
                chosen.add(id);
            }
        }
        return chosen;
    }

    /**
     * A cheap first test: false if the allocation is neither {@linkplain #isCollectable(Allocation) collectable} nor
     * has ended in silence.
     */
    boolean mayBeDue(AllocationCursor row) {
        return row.isShuttingDown()
                || (row.isTerminal() && row.modifyIndex() <= Math.max(cutoffs.batchIndex(), cutoffs.evaluationIndex()));
    }

    /**
     * A cheap first test: false if the evaluation is not {@linkplain #isCollectable(Evaluation) collectable}, which
     * holds for most evaluations of a pass.
     */
    boolean mayBeDue(EvaluationView row) {
        return row.status().isTerminal()
                && row.modifyIndex() <= Math.max(cutoffs.batchIndex(), cutoffs.evaluationIndex());
    }

    /** Whether an allocation may be collected. The first call for a job may read all of its rows. */
    public boolean isCollectable(Allocation row) {
        return isCollectable(row, state.job(row.slot().job()));
    }

    /** Whether the allocation may be collected as soon as its job is. */
    boolean goesWithItsJob(Allocation row) {
        return isCollectable(row, null);
    }

    /**
     * Whether the evaluation may be collected as soon as its job is, provided that all allocations of the job are
     * collected too.
     */
    boolean goesWithItsJob(EvaluationView row) {
        return row.status().isTerminal() && row.modifyIndex() <= cutoffs.evaluationIndex();
    }

    private boolean isCollectable(Allocation row, @Nullable JobVersion job) {
        boolean runsToCompletion = job != null && job.spec().type().runsToCompletion();
        long cutoffIndex = runsToCompletion ? cutoffs.batchIndex() : cutoffs.evaluationIndex();
        if (!row.isTerminal()
                || row.modifyIndex() > cutoffIndex
                || isStillRun(state, row.status(), row.isShuttingDown(), row.nodeId())
                || MovesUnderWay.of(state, row.id()) != null
                || awaitsFollowUp(row)) {
            return false;
        }
        if (job == null) {
            return true;
        }
        if (job.stopped()) {
            return !runsToCompletion || summaryOf(job.key()).isOver();
        }
        TaskGroup group = job.spec().group(row.slot().group()).orElse(null);
        if (group == null) {
            // A run outlasts the removal of a group. Outside a recorded run, a planner still has to stop the row.
            return row.isServerTerminal()
                    || isOfEarlierRun(row, job)
                    || (state.follows(ApplyRule.ONLY_CHANGED_WORK_REPEATS)
                            && runOf(job).isRecorded());
        }
        boolean isDone = runsToCompletion
                ? isObsolete(row, job)
                : isNeverRescheduled(row, group) && !isCountedCanary(row, job) && !hasUnsettledSuccessor(row);
        if (!isDone
                || isCountedFailure(row)
                || Losses.isGivenUp(job, row)
                || awaitsReplacement(row)
                || hasLeftData(row)) {
            return false;
        }
        JobSummary summary = summaryOf(job.key());
        return !summary.isLastHolder(row) && (runsToCompletion || !summary.isLastOfVersion(row));
    }

    /**
     * Whether the allocation has failed and still counts for the group of a service, which would be one short without
     * it.
     */
    private boolean isCountedFailure(Allocation row) {
        JobVersion job = state.job(row.slot().job());
        return job != null
                && !job.stopped()
                && job.spec().type() == JobType.SERVICE
                && row.status().client() == ClientStatus.FAILED
                && !row.isServerTerminal()
                && row.history().next() == null;
    }

    /**
     * Whether the allocation's replacement waits for an open follow-up, for example because its client may still run
     * it.
     */
    private boolean awaitsFollowUp(Allocation row) {
        History history = row.history();
        Evaluation followUp = history.next() != null || history.followUpEvalId() == 0
                ? null
                : state.evaluation(history.followUpEvalId());
        return followUp != null && !followUp.status().isTerminal();
    }

    /**
     * Whether the allocation has left by a drain or a move, and its successor is live but not healthy. Only this row
     * shows that the successor counts against the job's budget for disruption.
     */
    private boolean hasUnsettledSuccessor(Allocation row) {
        AllocationId nextId = row.history().next();
        if (nextId == null || !row.status().cause().movesWork() || !state.follows(ApplyRule.MOVES_SECURE_SUCCESSORS)) {
            return false;
        }
        Allocation next = state.allocation(nextId);
        return next != null && !next.isTerminal() && next.status().health() != Allocation.Health.HEALTHY;
    }

    /**
     * Whether the allocation still has to be replaced: no node was found for its replacement, or an operator or drain
     * requested a replacement.
     */
    private static boolean awaitsReplacement(Allocation row) {
        History history = row.history();
        boolean isMarked = !row.isServerTerminal() && !history.transition().equals(History.Transition.NONE);
        return history.next() == null && (isMarked || history.tracker().last() == History.Last.FOUND_NO_NODE);
    }

    /**
     * Whether its data in a host volume are reserved for a replacement
     * ({@code engine/docs/reference/feasibility.md#host-volumes}).
     */
    private boolean hasLeftData(Allocation row) {
        Set<AllocationId> known = claiming;
        if (known == null) {
            known = state.volumes().stream()
                    .filter(volume -> volume.kind() == Volume.Kind.HOST)
                    .flatMap(volume -> volume.claims().stream())
                    .map(Volume.Claim::allocation)
                    .collect(Collectors.toSet());
            claiming = known;
        }
        return known.contains(row.id());
    }

    /** Whether a batch job no longer needs the row. The successful allocations of its run must not run again. */
    private boolean isObsolete(Allocation row, JobVersion job) {
        return row.origin().jobCreateIndex() != job.indexes().createIndex()
                || (!row.origin().isOf(job)
                        && (row.status().client() != ClientStatus.COMPLETE || isOfEarlierRun(row, job)));
    }

    private boolean isOfEarlierRun(Allocation row, JobVersion job) {
        return row.origin().jobVersion() < runOf(job).firstVersionOf(row.slot().group());
    }

    private BatchRun runOf(JobVersion job) {
        return runs.computeIfAbsent(job.key(), _ -> BatchRun.of(state, job));
    }

    /**
     * Whether a service will not reschedule the allocation: it did not fail, was already replaced, or has no attempts
     * left.
     */
    private boolean isNeverRescheduled(Allocation row, TaskGroup group) {
        History history = row.history();
        if (row.isServerTerminal() || row.status().client() != ClientStatus.FAILED || history.next() != null) {
            return true;
        }
        Reschedule policy = group.policies().reschedule();
        List<History.Attempt> attempts = history.tracker().attempts();
        if (!policy.isEnabled()) {
            return true;
        }
        return !policy.unlimited()
                && !attempts.isEmpty()
                && nowMs - attempts.get(attempts.size() - 1).atMs() > policy.intervalMs();
    }

    /**
     * Whether the allocation still counts as a canary of the current version although it has ended
     * ({@code engine/docs/jobs/deployments.md#canaries}).
     */
    private boolean isCountedCanary(Allocation row, JobVersion job) {
        Deployment deployment = state.deployment(row.origin().deploymentId());
        Deployment.Version current = new Deployment.Version(job.indexes().createIndex(), job.version());
        return deployment != null
                && !row.isServerTerminal()
                && deployment.status() != DeploymentStatus.SUCCESSFUL
                && deployment.version().equals(current)
                && deployment.groups().stream()
                        .anyMatch(state -> state.canaries().placed().contains(row.id()));
    }

    /** Whether a client may still be running an allocation, and can still report how it ended. */
    static boolean isStillRun(StateReads state, Allocation.Status status, boolean isShuttingDown, String nodeId) {
        ClientStatus client = status.client();
        boolean isRunning = client == ClientStatus.RUNNING || client == ClientStatus.UNKNOWN;
        boolean isHolding = isShuttingDown && state.follows(ApplyRule.HELD_UNTIL_ENDED);
        return (isRunning || isHolding) && state.node(nodeId) != null;
    }

    /**
     * Whether an allocation that is shutting down counts as complete without a report, so that it holds its ports,
     * cores, devices and volumes no longer: its tasks were killed long ago, and its client has not reported their end
     * ({@code engine/docs/reference/feasibility.md#allocations-that-are-shutting-down}).
     */
    public boolean hasEndedInSilence(Allocation row) {
        NodeRow node = row.isShuttingDown() ? state.node(row.nodeId()) : null;
        if (node == null || node.status() != NodeStatus.READY || !state.follows(ApplyRule.HELD_UNTIL_ENDED)) {
            return false;
        }
        if (WorkerSessions.openIndex(state, row.nodeId()) > 0) {
            return false; // Its worker would have reported the end with any call, so the task still runs.
        }
        boolean isUrgent = !row.held().isNone()
                && (row.held().limits().isEmpty() || !row.isReported())
                && row.history().tasks().equals(History.Tasks.UNHEARD);
        return StartOrder.overdueMs(row, state, nowMs) > (isUrgent ? StartOrder.UNHEARD_WAIT_MS : SILENCE_MAX_MS);
    }

    /**
     * Whether an evaluation may be collected: it is terminal, and no allocation remains that was placed while it was
     * open.
     */
    public boolean isCollectable(Evaluation row) {
        if (!row.status().isTerminal()
                || row.modifyIndex() > Math.max(cutoffs.batchIndex(), cutoffs.evaluationIndex())) {
            return false; // Most rows of a pass end here, without a read of their job.
        }
        JobVersion job = state.job(row.job());
        boolean runsToCompletion = job != null && job.spec().type().runsToCompletion();
        return row.modifyIndex() <= (runsToCompletion ? cutoffs.batchIndex() : cutoffs.evaluationIndex())
                && !state.isPlacedBetween(row.job(), row.createIndex(), row.modifyIndex())
                && (job == null || !isLatestRequest(row, job));
    }

    /**
     * Whether the evaluation records that an operator asked a system job to replace what has crashed or was stopped.
     */
    private boolean isLatestRequest(Evaluation row, JobVersion job) {
        return job.spec().type() == JobType.SYSTEM
                && !job.stopped()
                && row.trigger() == Evaluation.Trigger.JOB_REGISTER
                && row.createIndex() > job.indexes().jobModifyIndex()
                && state.follows(ApplyRule.REQUESTS_OF_SYSTEM_JOBS_STAY)
                && state.evaluationsOfJob(row.job()).stream()
                        .noneMatch(other -> other.trigger() == row.trigger() && other.id() > row.id());
    }

    /** Whether a deployment may be collected: it is terminal, and no decision about the existing job depends on it. */
    public boolean isCollectable(Deployment row) {
        if (!row.status().isTerminal() || row.modifyIndex() > cutoffs.deploymentIndex()) {
            return false;
        }
        return !summaryOf(row.job()).isUsed(row)
                && !isNeededByOtherRegions(row)
                && (state.job(row.job()) == null || !isLatest(row));
    }

    /**
     * Whether other regions may still request the outcome of its rollout
     * ({@code engine/docs/jobs/rollouts.md#operator-actions}). There is no time limit, and this region does not know
     * when the last one has finished. A later successful rollout proves that this one has ended in all regions. So a
     * purged job leaves one such row, plus those of later failed rollouts.
     */
    private boolean isNeededByOtherRegions(Deployment row) {
        return row.membership() != null
                && state.deploymentsOfJob(row.job()).stream()
                        .noneMatch(other -> other.id() > row.id()
                                && other.membership() != null
                                && other.status() == DeploymentStatus.SUCCESSFUL);
    }

    /** Whether it is the latest deployment of its job or of a stored version. */
    private boolean isLatest(Deployment row) {
        boolean isLatest = true;
        boolean isLatestOfVersion = true;
        for (Deployment other : state.deploymentsOfJob(row.job())) {
            if (other.id() > row.id() && other.status() != DeploymentStatus.PENDING) {
                isLatest = false;
                isLatestOfVersion &= !other.version().equals(row.version());
            }
        }
        Deployment.Version version = row.version();
        boolean isKept = state.jobVersion(row.job(), version.jobCreateIndex(), version.jobVersion()) != null;
        return isLatest || (isLatestOfVersion && isKept);
    }

    /**
     * Whether a job may be collected with all of its versions, of which {@code current} is the current one. Its other
     * rows are judged separately: a job that no longer exists is not run again, whichever of its rows remain.
     */
    public boolean isCollectable(JobVersion current) {
        JobKey key = current.key();
        boolean isParent = current.spec().lineage().isParent();
        boolean endsByItself = current.spec().type().runsToCompletion() && !isParent;
        return current.indexes().jobModifyIndex() <= cutoffs.jobIndex()
                && (current.stopped() || endsByItself)
                && state.isIdleSince(key, cutoffs.jobIndex())
                && JobSummary.hasEndedEverywhere(state, key)
                && !isAwaited(current)
                && !hasTag(key);
    }

    private boolean hasTag(JobKey key) {
        for (JobVersion version : state.jobVersions(key)) {
            if (!version.tag().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    /** Whether other jobs still await this job. Once collected, it would count as failed for them. */
    private boolean isAwaited(JobVersion job) {
        if (state.follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            return state.hasGates()
                    && !DependencyRows.of(state, job.key(), DependencyRows.Role.AWAITED_BY, 1)
                            .isEmpty()
                    && !JobGate.isDecisive(ProgressReader.outcomeOf(state, job));
        }
        awaited = awaited == null ? JobGate.awaitedIn(state) : awaited;
        return awaited.contains(job.key());
    }

    /** Whether a node may be collected: it is down, without live allocations, and has no registered volume. */
    public boolean isCollectable(NodeRow row) {
        return row.status() == NodeStatus.DOWN
                && row.modifyIndex() <= cutoffs.nodeIndex()
                && state.liveCountOn(row.ordinal()) == 0
                && state.volumes().stream().noneMatch(volume -> isOn(volume, row));
    }

    private static boolean isOn(Volume volume, NodeRow row) {
        return volume.kind() == Volume.Kind.HOST
                && volume.where().equals(row.node().id());
    }

    private JobSummary summaryOf(JobKey key) {
        return summaries.computeIfAbsent(key, _ -> new JobSummary(state, key));
    }
}
