package dev.steppe.multiregion;

import dev.steppe.base.Invariant;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.model.rollout.VerbOutcome;
import dev.steppe.region.spi.RegionView;
import dev.steppe.region.spi.RolloutEvent.Answered;
import dev.steppe.region.spi.RolloutEvent.Looked;
import dev.steppe.region.spi.RolloutIntent;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Drives one rollout on behalf of one region: a pass reads every region and takes the step that {@link RolloutRules}
 * returns. Level-triggered: a pass starts whenever something may have changed, one at a time, and again after every
 * unexpected response. Owned by the watcher.
 */
final class RolloutEvaluator implements IntentOutbox.ResponseHandler {
    /**
     * After this many passes in a row that responses have started, the next waits for the tick. A region that keeps
     * refusing a step thus causes no busy loop.
     */
    private static final int IMMEDIATE_PASSES_MAX = 16;

    /** How many ticks a superseded region waits for a newer version that it has not seen yet. */
    private static final int SUCCESSOR_TICKS = 2;

    private final WatcherSettings settings;
    private final IntentOutbox intentOutbox;
    private final RolloutMembership rollout;
    private final JobKey job;
    private final StallDetector stall;
    private final RolloutMemory memory;
    private final SeenRollouts seen;
    private final ArrayDeque<String> toStart = new ArrayDeque<>();

    private Consumer<RolloutEvaluator> passListener = evaluator -> {};
    private Deployment own;
    private int unansweredCount;
    private int immediatePassCount;
    private boolean isDirty;
    private boolean isDone;
    private long nextPassMs;
    private long barrierSinceMs = Long.MAX_VALUE;
    private long abandonMs = Long.MAX_VALUE;
    private long version;

    /**
     * Creates the evaluator of one rollout.
     *
     * @param seen receives the result of every look
     * @param inheritsSubmission whether an earlier leader of this region coordinated the submission
     */
    RolloutEvaluator(
            WatcherSettings settings,
            IntentOutbox outbox,
            Deployment own,
            RolloutMembership rollout,
            SeenRollouts seen,
            boolean inheritsSubmission) {
        this.seen = seen;
        memory = new RolloutMemory(inheritsSubmission);
        this.settings = settings;
        this.intentOutbox = outbox;
        this.own = own;
        this.rollout = rollout;
        job = own.job();
        version = own.version().jobVersion();
        stall = new StallDetector(settings, rollout);
    }

    /** {@code listener} is called before {@link #isDone} or {@link #nextDeadlineMs} may change. */
    void reportPassesTo(Consumer<RolloutEvaluator> listener) {
        passListener = listener;
    }

    String id() {
        return rollout.rolloutId();
    }

    JobKey job() {
        return job;
    }

    /** The deployment of the own region, unless it has ended or is superseded; otherwise null. */
    @Nullable
    Deployment underWay() {
        return own.status().isTerminal() || memory.isSuperseded() ? null : own;
    }

    /** The part of the own region, also if it is superseded; null if it has ended. */
    @Nullable
    RolloutMembership open() {
        return own.status().isTerminal() ? null : rollout;
    }

    /** Whether nothing is left to do; it then gets no further events. */
    boolean isDone() {
        return isDone;
    }

    long nextDeadlineMs() {
        return nextPassMs;
    }

    /** The current deployment of the own region; starts a pass if it has changed. */
    void changed(Deployment deployment, long nowMs) {
        boolean hasMoved = own.status() != deployment.status() || !own.groups().equals(deployment.groups());
        own = deployment;
        if (hasMoved) {
            wake(nowMs);
        }
    }

    /**
     * Learns from another rollout of the job. A rollout that was staged later and has begun anywhere supersedes this
     * rollout.
     */
    void learnFrom(RolloutEvaluator other) {
        boolean isSuperseded = other.own.id() > own.id() && other.memory.hasBegun();
        if (isSuperseded && (!memory.isSuperseded() || other.isDone)) {
            memory.setSuperseded();
            passListener.accept(this);
            nextPassMs = 0;
        }
    }

    /** Something may have changed: starts a pass, or another one after the current pass. */
    void wake(long nowMs) {
        immediatePassCount = 0;
        begin(nowMs);
    }

    private void begin(long nowMs) {
        passListener.accept(this);
        if (unansweredCount > 0) {
            isDirty = true;
            nextPassMs = nowMs + settings.tickMs();
            return;
        }
        isDirty = false;
        nextPassMs = nowMs + settings.tickMs();
        unansweredCount++;
        intentOutbox.request(this, id -> new RolloutIntent.Look(id, job, rollout.rolloutId(), rollout.regions()));
    }

    @Override
    public void looked(Looked looked, long nowMs) {
        passListener.accept(this);
        unansweredCount--;
        RolloutStatus status = memory.complete(RolloutStatus.of(own, rollout, looked));
        version = Math.min(version, status.version());
        memory.observe(status);
        if (isNewest(status, looked)) {
            seen.add(job, looked, nowMs);
        }
        stall.observe(status, nowMs);
        execute(RolloutRules.next(status, memory), status, nowMs);
        if (unansweredCount == 0 && isDirty && !isDone) {
            begin(nowMs);
        }
    }

    /** Whether no later version is in sight. Operators must not be shown a superseded rollout, which may last long. */
    private boolean isNewest(RolloutStatus status, Looked looked) {
        for (Looked.Seen region : looked.seen()) {
            RegionView view = region.view();
            Deployment part = view == null ? null : view.deployment();
            if (view != null
                    && part != null
                    && view.stagedVersion() > part.version().jobVersion()) {
                return false;
            }
        }
        return !memory.isSuperseded() && status.ending() == StatusReason.NONE;
    }

    private void execute(RolloutStep step, RolloutStatus status, long nowMs) {
        if (!(step instanceof RolloutStep.Prepare)) {
            barrierSinceMs = Long.MAX_VALUE;
        }
        switch (step) {
            case RolloutStep.Await _
            when status.hasUnrecordedFailure() -> move(rollout.region(), RolloutVerb.COMPLETE, StatusReason.PEER);
            case RolloutStep.Await _ -> awaitProgress(status, nowMs);
            case RolloutStep.Done _ -> isDone = true;
            case RolloutStep.Cancel cancel -> {
                // The version may have started since the look. It must then keep its deployment, which UNSTAGE spares.
                boolean isPending = status.self().is(DeploymentStatus.PENDING);
                move(rollout.region(), isPending ? RolloutVerb.UNSTAGE : RolloutVerb.CANCEL, cancel.reason());
            }
            case RolloutStep.Keep _ -> keep(status, nowMs);
            case RolloutStep.Abandon _ -> new SuccessorProbe(status).read("");
            case RolloutStep.FailSelf _ -> move(rollout.region(), RolloutVerb.FAIL, StatusReason.PEER);
            case RolloutStep.FailOthers failure -> {
                memory.setFailedOthers();
                failure.regions().forEach(region -> move(region, RolloutVerb.FAIL, StatusReason.PEER));
            }
            case RolloutStep.Start start -> {
                refreshStall(status, nowMs);
                toStart.clear();
                toStart.addAll(start.regions());
                startNext();
            }
            case RolloutStep.Withdraw withdraw ->
                withdraw.regions().forEach(region -> move(region, RolloutVerb.UNSTAGE, StatusReason.ABORTED));
            case RolloutStep.Drop drop ->
                drop.regions().forEach(region -> move(region, RolloutVerb.DROP, StatusReason.NONE));
            case RolloutStep.Prepare _ -> prepare(status, nowMs);
            case RolloutStep.Release release ->
                release.regions().forEach(region -> move(region, RolloutVerb.UNBLOCK, StatusReason.NONE));
            case null, default -> move(rollout.region(), RolloutVerb.COMMIT, StatusReason.NONE);
        }
    }

    private void keep(RolloutStatus status, long nowMs) {
        abandonMs = nowMs;
        recordSupersession(status);
    }

    /**
     * Records in the own log that this rollout is superseded, since the regions that show the newer rollout may not
     * answer the next leader. Returns whether a write is needed.
     */
    private boolean recordSupersession(RolloutStatus status) {
        boolean isNeeded = status.canRecordObservations() && !status.self().knowsOfSuccessor();
        if (isNeeded) {
            move(rollout.region(), RolloutVerb.COMPLETE, StatusReason.SUPERSEDED);
        }
        return isNeeded;
    }

    /** Checks the stall time while there is nothing to do but wait. */
    private void awaitProgress(RolloutStatus status, long nowMs) {
        Deployment self = status.self().deployment();
        if (refreshStall(status, nowMs)
                || !status.failsStalled(status.self())
                || self == null
                || self.membership() == null) {
            return;
        }
        if (stall.isStalled(self.membership().stallByMs(), nowMs)) {
            move(rollout.region(), RolloutVerb.FAIL, StatusReason.STALL);
        }
    }

    private boolean refreshStall(RolloutStatus status, long nowMs) {
        if (!status.failsStalled(status.self()) || !stall.pollRefresh(nowMs)) {
            return false;
        }
        intentOutbox.send(new RolloutIntent.RefreshStall(intentOutbox.nextRequestId(), rollout.rolloutId(), job));
        return true;
    }

    /** The last region in the list passes the barrier first; the others wait for the grace period. */
    private void prepare(RolloutStatus status, long nowMs) {
        if (barrierSinceMs == Long.MAX_VALUE) {
            barrierSinceMs = nowMs;
        }
        long passableMs = barrierSinceMs + settings.barrierGraceMs();
        if (status.isStrict() || status.isSelfLast() || nowMs >= passableMs) {
            move(rollout.region(), RolloutVerb.PREPARE, StatusReason.NONE);
        } else {
            nextPassMs = Math.min(nextPassMs, passableMs);
        }
    }

    /**
     * Decides whether a superseded region fails. It does not fail while a newer rollout that has deferred or dropped it
     * is under way. It fails at once if the newer version was staged here. Otherwise the newer version may still
     * arrive: regions are not read at the same instant, and a region that was cut off gets the version after its
     * return.
     */
    private final class SuccessorProbe implements IntentOutbox.ResponseHandler {
        private final RolloutStatus status;
        private boolean readsStarted;

        SuccessorProbe(RolloutStatus status) {
            this.status = status;
        }

        /** Reads the newest rollout of each region, as the pass has read only the superseded one. */
        void read(String rolloutId) {
            unansweredCount++;
            intentOutbox.request(this, id -> new RolloutIntent.Look(id, job, rolloutId, rollout.regions()));
        }

        @Override
        public void looked(Looked looked, long nowMs) {
            passListener.accept(RolloutEvaluator.this);
            unansweredCount--;
            boolean isAbandoned = RolloutRules.hasSuccessorEndedUnstarted(rollout, looked);
            boolean goesOn = !isAbandoned && RolloutRules.goesOnWithout(rollout, looked);
            if (!isAbandoned && !goesOn && !readsStarted && RolloutRules.hidesEarlierRollout(looked)) {
                readsStarted = true;
                read(RolloutIntent.Look.NEWEST_STARTED);
                return;
            }
            // Regions that do not answer are no sign that the newer rollout has ended.
            boolean isUnknown = !readsStarted && status.ending() == StatusReason.NONE && !showsOtherRollout(looked);
            abandonMs = goesOn || isUnknown
                    ? Long.MAX_VALUE
                    : Math.min(abandonMs, nowMs + SUCCESSOR_TICKS * settings.tickMs());
            if (goesOn && recordSupersession(status)) {
                return; // Its response begins the next pass.
            }
            if (nowMs >= abandonMs && !hasStagedVersion(looked)) {
                move(rollout.region(), RolloutVerb.FAIL, StatusReason.SUPERSEDED);
            } else if (isDirty) {
                begin(nowMs);
            } else {
                nextPassMs = Math.min(nextPassMs, abandonMs);
            }
        }

        private boolean showsOtherRollout(Looked looked) {
            return looked.seen().stream()
                    .map(region -> region.view() == null ? null : region.view().deployment())
                    .map(part -> part == null ? null : part.membership())
                    .anyMatch(other -> other != null && !other.rolloutId().equals(rollout.rolloutId()));
        }

        /** Whether a version is staged in this region. It may have arrived since the pass has read the region. */
        private boolean hasStagedVersion(Looked looked) {
            return looked.seen().stream()
                    .filter(region -> region.region().equals(rollout.region()))
                    .map(Looked.Seen::view)
                    .anyMatch(view -> view != null && view.stagedVersion() >= 0);
        }

        @Override
        public void answered(Answered response, long nowMs) {
            throw Invariant.broken(
                    "a read of the regions received the response to a command, from region", response.region());
        }
    }

    private void startNext() {
        String region = toStart.poll();
        if (region != null) {
            move(region, RolloutVerb.RUN, StatusReason.NONE);
        }
    }

    private void move(String region, RolloutVerb verb, StatusReason reason) {
        unansweredCount++;
        intentOutbox.request(
                this, id -> new RolloutIntent.Move(id, region, verb, rollout.rolloutId(), job, version, reason));
    }

    @Override
    public void answered(Answered response, long nowMs) {
        unansweredCount--;
        if (rollout.formerRegions().contains(response.region()) && response.outcome() != VerbOutcome.UNKNOWN) {
            memory.setDropped(response.region());
        }
        if (response.outcome() == VerbOutcome.APPLIED && !toStart.isEmpty()) {
            startNext();
            return;
        }
        toStart.clear();
        if (unansweredCount > 0) {
            return;
        }
        // After an unknown outcome the next tick looks again; after any other answer the status has changed, so look at
        // once.
        if (isDirty || (response.outcome() != VerbOutcome.UNKNOWN && immediatePassCount++ < IMMEDIATE_PASSES_MAX)) {
            begin(nowMs);
        }
    }
}
