package dev.steppe.fsm;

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
import dev.steppe.state.StateReads;
import dev.steppe.worker.WorkerSessions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides in apply whether a row may be collected, at levels 0 to 4. Logs of these levels are replayed, so these
 * answers never change. The policy of every leader, which explains the rules, is
 * {@code leader.retention.CollectionPolicy}. Created for one state and used by one thread.
 */
final class OldCollectionPolicy implements CollectionChecks {
    private static final long SILENCE_MAX_MS = 86_400_000;

    private final StateReads state;
    private final Cutoffs cutoffs;
    private final long nowMs;
    private final Map<JobKey, OldJobSummary> summaries = new HashMap<>(); // look-up only, never iterated
    private final Map<JobKey, BatchRun> runs = new HashMap<>(); // look-up only, never iterated
    private @Nullable Set<AllocationId> claiming;

    private @Nullable Set<JobKey> awaited; // look-up only, never iterated

    OldCollectionPolicy(StateReads state, Cutoffs cutoffs, long nowMs) {
        this.state = state;
        this.cutoffs = cutoffs;
        this.nowMs = nowMs;
    }

    @Override
    public boolean isCollectable(Allocation row) {
        JobVersion job = state.job(row.slot().job());
        boolean runsToCompletion = job != null && job.spec().type().runsToCompletion();
        long cutoffIndex = runsToCompletion ? cutoffs.batchIndex() : cutoffs.evaluationIndex();
        if (!row.isTerminal()
                || row.modifyIndex() > cutoffIndex
                || isStillRun(state, row.status(), row.isShuttingDown(), row.nodeId())
                || MovesUnderWay.of(state, row.id()) != null) {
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
        boolean isCounted = state.follows(ApplyRule.COUNTED_FAILURES_STAY) && isCountedFailure(row);
        if (!isDone || isCounted || Losses.isGivenUp(job, row) || awaitsReplacement(row) || hasLeftData(row)) {
            return false;
        }
        OldJobSummary summary = summaryOf(job.key());
        return !summary.isLastHolder(row) && (runsToCompletion || !summary.isLastOfVersion(row));
    }

    private boolean isCountedFailure(Allocation row) {
        JobVersion job = state.job(row.slot().job());
        return job != null
                && !job.stopped()
                && job.spec().type() == JobType.SERVICE
                && row.status().client() == ClientStatus.FAILED
                && !row.isServerTerminal()
                && row.history().next() == null;
    }

    private boolean hasUnsettledSuccessor(Allocation row) {
        AllocationId nextId = row.history().next();
        if (nextId == null || !row.status().cause().movesWork() || !state.follows(ApplyRule.MOVES_SECURE_SUCCESSORS)) {
            return false;
        }
        Allocation next = state.allocation(nextId);
        return next != null && !next.isTerminal() && next.status().health() != Allocation.Health.HEALTHY;
    }

    private static boolean awaitsReplacement(Allocation row) {
        History history = row.history();
        boolean isMarked = !row.isServerTerminal() && !history.transition().equals(History.Transition.NONE);
        return history.next() == null && (isMarked || history.tracker().last() == History.Last.FOUND_NO_NODE);
    }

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

    static boolean isStillRun(StateReads state, Allocation.Status status, boolean isShuttingDown, String nodeId) {
        ClientStatus client = status.client();
        boolean isRunning = client == ClientStatus.RUNNING || client == ClientStatus.UNKNOWN;
        boolean isHolding = isShuttingDown && state.follows(ApplyRule.HELD_UNTIL_ENDED);
        return (isRunning || isHolding) && state.node(nodeId) != null;
    }

    @Override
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

    @Override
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

    private boolean isLatestRequest(Evaluation row, JobVersion job) {
        return job.spec().type() == JobType.SYSTEM
                && !job.stopped()
                && row.trigger() == Evaluation.Trigger.JOB_REGISTER
                && row.createIndex() > job.indexes().jobModifyIndex()
                && state.follows(ApplyRule.REQUESTS_OF_SYSTEM_JOBS_STAY)
                && state.evaluationsOfJob(row.job()).stream()
                        .noneMatch(other -> other.trigger() == row.trigger() && other.id() > row.id());
    }

    @Override
    public boolean isCollectable(Deployment row) {
        if (!row.status().isTerminal() || row.modifyIndex() > cutoffs.deploymentIndex()) {
            return false;
        }
        return !summaryOf(row.job()).isUsed(row)
                && !isNeededByOtherRegions(row)
                && (state.job(row.job()) == null || !isLatest(row));
    }

    private boolean isNeededByOtherRegions(Deployment row) {
        return row.membership() != null
                && state.deploymentsOfJob(row.job()).stream()
                        .noneMatch(other -> other.id() > row.id()
                                && other.membership() != null
                                && other.status() == DeploymentStatus.SUCCESSFUL);
    }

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

    @Override
    public boolean isCollectable(JobVersion current) {
        JobKey key = current.key();
        boolean isParent = current.spec().lineage().isParent();
        boolean endsByItself = current.spec().type().runsToCompletion() && !isParent;
        return current.indexes().jobModifyIndex() <= cutoffs.jobIndex()
                && (current.stopped() || endsByItself)
                && !state.isUnderWay(key) // Saves most passes from building the summary.
                && state.staged(key) == null
                && !isAwaited(current)
                && state.jobVersions(key).stream().allMatch(row -> row.tag().isEmpty())
                && summaryOf(key).isOver()
                && summaryOf(key).lastIndex() <= cutoffs.jobIndex();
    }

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

    @Override
    public boolean isCollectable(NodeRow row) {
        return row.status() == NodeStatus.DOWN
                && row.modifyIndex() <= cutoffs.nodeIndex()
                && state.liveCountOn(row.ordinal()) == 0
                && state.volumes().stream().noneMatch(volume -> NodeCommands.isOn(volume, row));
    }

    private OldJobSummary summaryOf(JobKey key) {
        return summaries.computeIfAbsent(key, _ -> new OldJobSummary(state, key));
    }
}
