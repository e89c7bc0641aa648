package dev.steppe.fsm;

import dev.steppe.apply.ApplyTx;
import dev.steppe.base.Invariant;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.EntryEffect;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.AllocationEdit;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The context of one log entry: its position, the transaction that it writes, and the ids that it assigns. Owned by the
 * apply agent, for one command.
 */
final class EntryTx implements ApplyTx {
    private final StateTx state;
    private final long index;
    private final long term;
    private final long logTimeMs;
    private final ToLongFunction<Job> specHash;
    private int evaluationCount;
    private int deploymentCount;
    private int spentCount;
    private boolean isSnapshotRequested;
    private List<JobKey> withdrawn = List.of();
    private Set<AllocationId> releases = Set.of();
    private @Nullable SortedSet<JobKey> notedMoves; // null while there are none

    /** @param specHash see {@link JobCommands} */
    EntryTx(StateTx state, EntryPosition at, ToLongFunction<Job> specHash) {
        this.specHash = specHash;
        this.state = state;
        index = at.index();
        term = at.term();
        logTimeMs = at.logTimeMs();
    }

    @Override
    public void noteWithdrawal(JobKey job) {
        withdrawn = withdrawn.isEmpty() ? new ArrayList<>() : withdrawn;
        withdrawn.add(job);
    }

    @Override
    public List<JobKey> withdrawn() {
        return withdrawn;
    }

    /** Notes that the entry may concern a move of the job; see {@link #takeNotedMoves}. */
    void noteMoves(JobKey job) {
        if (state.hasMoves()) {
            notedMoves = notedMoves == null ? new TreeSet<>() : notedMoves;
            notedMoves.add(job);
        }
    }

    @Override
    public List<JobKey> takeNotedMoves() {
        List<JobKey> jobs = notedMoves == null ? List.of() : List.copyOf(notedMoves);
        notedMoves = null;
        return jobs;
    }

    /** Notes that the allocation no longer uses its volumes. */
    void noteRelease(AllocationId id) {
        releases = releases.isEmpty() ? new HashSet<>() : releases;
        releases.add(id);
    }

    /** The allocations of {@link #noteRelease} since the last call. Look-up only. */
    Set<AllocationId> takeReleases() {
        Set<AllocationId> taken = releases;
        releases = Set.of();
        return taken;
    }

    /** The subject and trigger of a new evaluation; the job may no longer exist. */
    record EvaluationRequest(JobKey job, JobType type, int priority, Evaluation.Trigger trigger, String nodeId) {
        /** A request for the current version of {@code job}. */
        static EvaluationRequest of(JobVersion job, Evaluation.Trigger trigger) {
            return new EvaluationRequest(
                    job.key(), job.spec().type(), job.spec().priority(), trigger, "");
        }

        /** The successor of {@code earlier}, with its priority unless the job was edited since. */
        static EvaluationRequest after(Evaluation earlier, Evaluation.Trigger trigger, StateTx state) {
            JobVersion job = state.follows(ApplyRule.SUCCESSORS_FOLLOW_EDITS) ? state.job(earlier.job()) : null;
            return job != null && earlier.createIndex() < job.indexes().jobModifyIndex()
                    ? of(job, trigger)
                    : new EvaluationRequest(earlier.job(), earlier.type(), earlier.priority(), trigger, "");
        }

        /** A copy with the priority that a request has named. */
        EvaluationRequest withPriority(int newPriority) {
            return new EvaluationRequest(job, type, newPriority, trigger, nodeId);
        }

        /** A copy for one node; empty = none. */
        EvaluationRequest on(String newNodeId) {
            return new EvaluationRequest(job, type, priority, trigger, newNodeId);
        }
    }

    @Override
    public StateTx state() {
        return state;
    }

    /**
     * Makes each server take a snapshot once this entry is committed. The request is not part of the state, so it needs
     * no level.
     */
    void requestSnapshot() {
        isSnapshotRequested = true;
    }

    boolean isSnapshotRequested() {
        return isSnapshotRequested;
    }

    @Override
    public long specHash(Job spec) {
        return specHash.applyAsLong(spec);
    }

    @Override
    public long index() {
        return index;
    }

    /** Term of the entry. */
    long term() {
        return term;
    }

    @Override
    public long nowMs() {
        return logTimeMs;
    }

    /** Log time {@code durationMs} after this entry; {@link Long#MAX_VALUE} on overflow. */
    long afterMs(long durationMs) {
        long sum = logTimeMs + durationMs;
        return sum < logTimeMs ? Long.MAX_VALUE : sum;
    }

    @Override
    public int evaluationsLeft() {
        return IDS_MAX - evaluationCount;
    }

    @Override
    public int stepsLeft() {
        return state.follows(ApplyRule.ENTRIES_ARE_BOUNDED) ? STEPS_MAX - spentCount : Integer.MAX_VALUE;
    }

    @Override
    public void spend(int stepCount) {
        spentCount += stepCount;
    }

    /** A measure of what the entry has cost: its steps and its evaluations. */
    int workCount() {
        return spentCount + evaluationCount;
    }

    @Override
    public long createEvaluation(JobVersion job, Evaluation.Trigger trigger, long waitUntilMs, long deploymentId) {
        return job.spec().lineage().isParent() && !job.stopped()
                ? 0
                : createEvaluation(EvaluationRequest.of(job, trigger), waitUntilMs, deploymentId);
    }

    /** Creates a pending evaluation and returns its id. */
    long createEvaluation(EvaluationRequest request, long waitUntilMs, long deploymentId) {
        return put(request, Evaluation.Status.PENDING, waitUntilMs, deploymentId)
                .id();
    }

    /** Creates a blocked evaluation, which waits for capacity that became free after {@code snapshotIndex}. */
    void block(EvaluationRequest request, Blockage blockage, long snapshotIndex, List<GroupFailure> failures) {
        Evaluation created = put(request, Evaluation.Status.BLOCKED, 0, 0);
        state.putEvaluation(created.withStatus(Evaluation.Status.BLOCKED, snapshotIndex, failures, index)
                .withBlockage(blockage, request.nodeId()));
    }

    private Evaluation put(EvaluationRequest request, Evaluation.Status status, long waitUntilMs, long deploymentId) {
        Evaluation row = new Evaluation(
                nextEvaluationId(),
                request.job(),
                request.priority(),
                request.trigger(),
                status,
                waitUntilMs,
                deploymentId,
                0,
                List.of(),
                index,
                index,
                request.type(),
                request.nodeId(),
                Blockage.NONE);
        state.putEvaluation(row);
        noteMoves(request.job());
        return row;
    }

    @Override
    public JobVersion putStopped(JobVersion job) {
        JobVersion stopped = JobRows.stopped(job, index);
        state.putJob(stopped);
        return stopped;
    }

    @Override
    public void request(AllocationId id, History.Transition transition) {
        AllocationRows.request(this, AllocationRows.named(this, id), transition);
    }

    @Override
    public void putHistory(AllocationId id, History history) {
        AllocationRows.putHistory(this, AllocationRows.named(this, id), history);
    }

    @Override
    public void stopMoved(AllocationId id, boolean isGivenUp, boolean isLost) {
        AllocationEdit edit = AllocationRows.named(this, id);
        DeploymentDeltas deltas = new DeploymentDeltas();
        deltas.health(edit, Allocation.Health.UNKNOWN);
        if (isGivenUp) {
            AllocationRows.giveUp(this, edit, isLost);
        } else {
            Plan.StopReason reason = isLost ? Plan.StopReason.LOST : Plan.StopReason.MIGRATING;
            AllocationRows.stop(this, edit, new Plan.Stop(id, isLost, reason), 0);
        }
        deltas.flush(this);
    }

    /** An id for a new evaluation. */
    long nextEvaluationId() {
        return nextId(evaluationCount++);
    }

    /** An id for a new deployment. */
    long nextDeploymentId() {
        return nextId(deploymentCount++);
    }

    /** Highest version of the job, current or staged; -1 if there is none. */
    long highestVersion(JobKey key) {
        return highestVersion(state, key);
    }

    private static long highestVersion(StateReads state, JobKey key) {
        JobVersion current = state.job(key);
        StagedSpec staged = state.staged(key);
        return Math.max(current == null ? -1 : current.version(), staged == null ? -1 : staged.version());
    }

    /** The number of the next version, see {@link #nextVersion(StateReads, JobKey)}. */
    long nextVersion(JobKey key) {
        return nextVersion(state, key);
    }

    /**
     * The number of the next version: above all stored versions, and above every staged version that never ran, because
     * its deployment is still stored and would be confused with that of the new version. Starts again after a purge.
     */
    static long nextVersion(StateReads state, JobKey key) {
        JobVersion current = state.job(key);
        long createIndex = current == null ? 0 : current.indexes().createIndex();
        long highest = highestVersion(state, key);
        for (Deployment deployment : state.deploymentsOfJob(key)) {
            Deployment.Version version = deployment.version();
            if (version.jobCreateIndex() == 0 || version.jobCreateIndex() == createIndex) {
                highest = Math.max(highest, version.jobVersion());
            }
        }
        return highest + 1;
    }

    /**
     * The check index of submissions: log index of the last write of the specification, current or staged; 0 if there
     * is none.
     */
    static long checkIndex(StateReads state, JobKey key) {
        JobVersion current = state.job(key);
        StagedSpec staged = state.staged(key);
        return Math.max(
                current == null ? 0 : current.indexes().jobModifyIndex(), staged == null ? 0 : staged.stagedIndex());
    }

    /** The pending deployment of the staged version, or null. */
    @Nullable
    Deployment pendingOf(StagedSpec staged) {
        return state.deployment(staged.deploymentId());
    }

    @Override
    public CommandOutcome refused(RefusalCode code, Object... arguments) {
        return refused(Refusal.of(code, arguments));
    }

    @Override
    public CommandOutcome refused(Refusal refusal) {
        return new CommandOutcome.Refused(index, refusal);
    }

    @Override
    public CommandOutcome done() {
        return new CommandOutcome.Done(
                index, evaluationCount == 0 ? EntryEffect.NONE : effect(EntryEffect.Subject.NONE));
    }

    @Override
    public CommandOutcome doneForJob(JobKey job) {
        return new CommandOutcome.Done(index, effect(EntryEffect.Subject.ofJob(state.job(job))));
    }

    /** A successful outcome with the indexes that the deployment has now. */
    CommandOutcome doneForDeployment(Deployment before) {
        return new CommandOutcome.Done(index, effectOn(state.deployment(before.id())));
    }

    /** An outcome with the rows that these keys have now. */
    CommandOutcome doneForKeys(List<String> keys, boolean isConflict) {
        List<KeyValue> rows =
                keys.stream().map(state::keyValue).filter(Objects::nonNull).toList();
        return new CommandOutcome.Done(
                index, new EntryEffect(firstEvalId(), evaluationCount, EntryEffect.Subject.NONE, rows, isConflict));
    }

    /** The effect of an entry after which the deployment is {@code after}. */
    EntryEffect effectOn(@Nullable Deployment after) {
        return effect(
                after == null
                        ? EntryEffect.Subject.NONE
                        : EntryEffect.Subject.ofDeployment(after, state.job(after.job()), index));
    }

    private EntryEffect effect(EntryEffect.Subject subject) {
        return new EntryEffect(firstEvalId(), evaluationCount, subject, List.of(), false);
    }

    private long firstEvalId() {
        return evaluationCount == 0 ? 0 : Evaluation.idAt(index, 0);
    }

    private long nextId(int place) {
        if (place >= IDS_MAX) {
            throw Invariant.broken("an entry assigned more ids than one entry may: index, ids", index, place);
        }
        return Evaluation.idAt(index, place);
    }
}
