package dev.steppe.rebalance;

import dev.steppe.claim.NodeClaim;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.command.Command.ChangeMoves.Step;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.Disruption;
import dev.steppe.move.MoveBudget;
import dev.steppe.move.MoveRules;
import dev.steppe.move.StoredMove;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.move.Successor;
import dev.steppe.pipeline.JobGate;
import dev.steppe.rank.Scorer;
import dev.steppe.rebalance.OpenMoves.Participant;
import dev.steppe.rebalance.OpenMoves.TrackedMove;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the stored moves hold room, begin, are done and are given up ({@code engine/docs/internals/moves.md}).
 * Everything that the runner needs is in the state, so a new leader goes on. Time is log time. Owned by the leader
 * agent.
 *
 * <p>A move that cannot begin waits in the line of its cause: its job, the pace of its target, the room there, or the
 * accounts. A view resumes only the lines of the jobs and nodes that it has changed, each until a move has to stay in
 * it. For example, of 3,000 moves to one node three begin; when one is done, the runner looks at the fourth, which
 * begins, and at the fifth, which stays. A sweep of all moves notices what no row shows, such as the end of a
 * reservation.
 */
public final class MoveRunner {
    /** The number of failures in a row that halts the moves to a node. Fewer may well be the fault of their jobs. */
    static final int FAILURES_MAX = 3;
    /** Room is held for so long without progress: twice the default time in which a successor must be healthy. */
    static final long HOLD_MS = 600_000;

    private static final long SWEEP_MS = 5_000;
    /** A proposal that no view shows after this long is decided again. */
    private static final long REPEAT_MS = 1_000;
    /** Bounds the work of a duty cycle for new moves and the sweep, and the moves of one entry. */
    private static final int DUE_MAX = 1_024;
    /**
     * Bounds the same work by the number of allocations of the moves' jobs. The leader reads these allocations, and
     * apply reads them again for each move that begins.
     */
    private static final int READS_MAX = 1 << 17;
    /** Bounds the work for a change of one job or node; the sweep reaches the rest of its line. */
    private static final int RESUMED_MAX = 64;
    /** A smaller successor may fit where the first ones of a line do not. */
    private static final int ROOM_TRIALS_MAX = 8;

    private static final CodedReason NO_REASON = ReasonCode.NONE.reason();

    private final UntrackedMoveRunner untracked;
    private final TargetCheck targets;
    private final int readsMax;
    private final OpenMoves moves = new OpenMoves();
    private final DrainPlanner drains;
    private final NavigableSet<TrackedMove> due = OpenMoves.newSet();
    /**
     * The line of the moves that could start their successors first once other moves have released their part of an
     * account.
     */
    private final NavigableSet<TrackedMove> forAccounts = OpenMoves.newSet();

    /**
     * The moves whose proposed begin no view shows yet, but may still be committed. They are decided again before other
     * moves can take their places.
     */
    private final NavigableSet<TrackedMove> late = OpenMoves.newSet();

    private final Set<Participant> changed = new LinkedHashSet<>();
    /** The time of each move's proposed change that no view shows yet, the earliest first. */
    private final Map<TrackedMove, Long> proposedMs = new LinkedHashMap<>();

    private boolean isTracking;
    private boolean mayKeptRoomBeUsed;
    private long sweepMs;
    private long examinedCount;

    /**
     * A runner with the planners' checks and scorers; {@code reservations} gives the reservations of waiting jobs by
     * node id.
     */
    public MoveRunner(
            PluginChecks checks,
            List<Scorer> scorers,
            Function<String, List<NodeClaim.Reservation>> reservations,
            DrainSearch.Runner searches) {
        this(checks, scorers, reservations, searches, READS_MAX);
    }

    /** A runner with another bound than {@link #READS_MAX}. */
    MoveRunner(
            PluginChecks checks,
            List<Scorer> scorers,
            Function<String, List<NodeClaim.Reservation>> reservations,
            DrainSearch.Runner searches,
            int readsMax) {
        this.readsMax = readsMax;
        untracked = new UntrackedMoveRunner(checks);
        targets = new TargetCheck(checks, reservations);
        drains = new DrainPlanner(checks, scorers, moves, reservations, searches);
    }

    /** Reads the stored moves anew, when this server has become the leader or has missed views. */
    public void start(StateView view) {
        stop();
        isTracking = view.follows(ApplyRule.MOVES_SECURE_SUCCESSORS);
        if (!isTracking) {
            untracked.start(view);
            return;
        }
        StoredMove.TABLE.keys(view).forEach(id -> read(id, view));
        // Such a move may wait for a reservation, which the queue has yet to plan again.
        due.removeIf(tracked ->
                !tracked.move().holdsRoom() && !tracked.move().reason().isNone());
    }

    /** Forgets everything. */
    public void stop() {
        untracked.stop();
        drains.clear();
        moves.clear();
        due.clear();
        forAccounts.clear();
        changed.clear();
        proposedMs.clear();
        targets.clear();
        sweepMs = 0;
    }

    /** Follows the view that comes directly after the last one. */
    public void published(StateView view) {
        if (isTracking != view.follows(ApplyRule.MOVES_SECURE_SUCCESSORS)) {
            start(view);
            return;
        } else if (!isTracking) {
            untracked.published(view);
            return;
        }
        List<String> keys = view.journal().keys();
        for (int i = 0; i < keys.size(); i++) {
            AllocationId id = StoredMove.TABLE.keyOf(keys.get(i));
            JobKey gated = moves.isEmpty() ? null : JobGate.TABLE.keyOf(keys.get(i));
            if (id != null) {
                read(id, view);
            } else if (gated != null) {
                onJob(gated);
            }
        }
        if (!moves.isEmpty()) {
            follow(view);
        }
    }

    private void read(AllocationId id, StateView view) {
        TrackedMove known = moves.tracked(id);
        Phase before = known == null ? null : known.move().phase();
        if (known != null && isAhead(known, view)) {
            return;
        }
        TrackedMove tracked = moves.read(id, view);
        if (known != null) {
            proposedMs.remove(known);
            if (!known.equals(tracked)) {
                due.remove(known);
                onProgress(known);
            }
        }
        if (tracked != null && (!tracked.equals(known) || tracked.move().phase() != before)) {
            due.add(tracked);
            onProgress(tracked);
        }
        // The job that the move makes room for may have started elsewhere meanwhile.
        mayKeptRoomBeUsed |= tracked != null && moves.keeping.contains(tracked);
    }

    /**
     * Whether the runner's copy of the move is ahead of the view, whose change dates from before the proposal that
     * begins or skips the move. Apply also begins a request that has replaced the move meanwhile, if it has the same
     * target.
     */
    private boolean isAhead(TrackedMove tracked, StateView view) {
        StoredMove stored = proposedMs.containsKey(tracked) ? StoredMove.of(view, tracked.id) : null;
        if (stored == null || stored.phase() != Phase.WAITING || tracked.move().phase() == Phase.WAITING) {
            return false;
        }
        return stored.position() == tracked.position
                || (tracked.move().phase().isPlacing()
                        && stored.toNodeId().equals(tracked.move().toNodeId()));
    }

    private void onProgress(TrackedMove tracked) {
        for (Participant participant : tracked.participants()) {
            participant.progressMs = -1;
            changed.add(participant);
        }
    }

    private void follow(StateView view) {
        Journal journal = view.journal();
        for (AllocationCursor row = journal.allocationCursor(); row.next(); ) {
            onNode(row.nodeId());
            TrackedMove tracked = onJob(row.job()) && row.isTerminal() ? moves.tracked(row.id()) : null;
            if (tracked != null) {
                due.add(tracked);
            }
        }
        journal.jobs().forEach(this::onJob);
        journal.forEachNode(ordinal -> onNode(view.nodeAt(ordinal).node().id()));
        for (long evalId : journal.evaluations()) {
            Evaluation evaluation = view.evaluation(evalId);
            if (evaluation != null) {
                onJob(evaluation.job());
            }
        }
    }

    /** Notes a change of the job, and returns whether the job has moves. */
    private boolean onJob(JobKey key) {
        mayKeptRoomBeUsed |= !moves.keeping.isEmpty()
                && key.equals(moves.keeping.last().move().terms().roomFor());
        Participant job = moves.job(key);
        if (job != null) {
            changed.add(job);
        }
        return job != null;
    }

    private void onNode(String nodeId) {
        Participant node = moves.node(nodeId);
        if (node != null) {
            changed.add(node);
        }
    }

    /** Proposes what is due in the newest committed view; returns the amount of work. */
    public int doWork(StateView view, long nowMs, Consumer<Command> proposals) {
        if (!isTracking) {
            untracked.doWork(view, nowMs, proposals);
            return 0;
        } else if (moves.isEmpty() && proposedMs.isEmpty() && changed.isEmpty()) {
            targets.clear();
            return 0;
        }
        repeat(view, nowMs);
        boolean isSweep = sweepMs != 0 && nowMs >= sweepMs;
        if (isSweep) {
            due.addAll(moves.open);
        }
        sweepMs = isSweep || sweepMs == 0 ? nowMs + SWEEP_MS : sweepMs;
        boolean hasWork = isSweep || mayKeptRoomBeUsed || !due.isEmpty() || !changed.isEmpty();
        if (hasWork) {
            new Round(view, nowMs).run(isSweep).forEach((step, all) -> {
                for (int from = 0; from < all.size(); from += DUE_MAX) {
                    proposals.accept(new ChangeMoves(
                            step, List.copyOf(all.subList(from, Math.min(all.size(), from + DUE_MAX)))));
                }
            });
        }
        return hasWork ? 1 : 0;
    }

    /**
     * Proposes moves for the allocations of services on draining nodes, on the view that the runner has followed last.
     * Returns the log time at which to call again, even if neither these jobs nor a move have changed.
     */
    public long drain(
            StateView view,
            SortedMap<JobKey, SortedSet<AllocationId>> leaving,
            long nowMs,
            Consumer<Command> proposals) {
        return drains.plan(view, leaving, nowMs, proposals);
    }

    /**
     * Keeps the result of a search for the next call of {@link #drain}, and returns whether that has moves to propose.
     * Ignores a search from before the last {@link #start} or {@link #stop}.
     */
    public boolean onSearched(DrainSearch search, DrainSearch.Result result, long nowMs) {
        return drains.onSearched(search, result, nowMs);
    }

    /** How often a move was looked at; a measure of the work. */
    long examinedCount() {
        return examinedCount;
    }

    static boolean isBeingPlanned(JobKey job, StateView view, long nowMs) {
        return view.evaluationsOfJob(job).stream().anyMatch(row -> row.isDueAt(Math.max(nowMs, view.logTimeMs())));
    }

    private void repeat(StateView view, long nowMs) {
        while (!proposedMs.isEmpty()) {
            Map.Entry<TrackedMove, Long> first =
                    proposedMs.entrySet().iterator().next();
            if (nowMs < first.getValue() + REPEAT_MS) {
                return;
            }
            TrackedMove lost = first.getKey();
            proposedMs.remove(lost);
            boolean wasUnderWay = lost.move().phase().isUnderWay();
            TrackedMove tracked = moves.read(lost.id, view);
            changed.addAll(List.of(lost.job, lost.target));
            if (tracked != null) {
                (wasUnderWay ? late : due).add(tracked);
            }
        }
    }

    /** The decisions on one view. */
    private final class Round {
        private final StateView view;
        private final long nowMs;
        private final Map<JobKey, MoveBudget> budgets = new HashMap<>(); // look-up only
        private final SortedMap<Step, List<ChangeMoves.Change>> changes = new TreeMap<>();
        private long readCount;

        Round(StateView view, long nowMs) {
            this.view = view;
            this.nowMs = nowMs;
        }

        SortedMap<Step, List<ChangeMoves.Change>> run(boolean isSweep) {
            late.forEach(this::examine);
            late.clear();
            List<Participant> participants = List.copyOf(changed);
            changed.clear();
            participants.forEach(participant ->
                    participant.progressMs = participant.progressMs < 0 ? nowMs : participant.progressMs);
            participants.forEach(this::resume);
            if (!participants.isEmpty()) {
                resume(forAccounts, 1);
            }
            for (int count = 0; count < DUE_MAX && readCount < readsMax && !due.isEmpty(); count++) {
                examine(due.first());
            }
            if (isSweep
                    || (mayKeptRoomBeUsed
                            && !moves.keeping.isEmpty()
                            && keepsNeedlessRoom(moves.keeping.last(), new HashMap<>()))) {
                releaseKeptRoom();
            }
            mayKeptRoomBeUsed = false;
            return changes;
        }

        private void resume(Participant participant) {
            if (participant instanceof OpenMoves.OfJob job) {
                List.copyOf(job.underWay).forEach(this::examine);
                JobVersion version = job.forTurn.isEmpty() ? null : view.job(job.key);
                // The first of the line may wait for the very allocation that a later move replaces.
                for (AllocationId id : version == null
                        ? Set.<AllocationId>of()
                        : budgetOf(version).notServing()) {
                    TrackedMove tracked = moves.tracked(id);
                    if (tracked != null && tracked.move().phase() == Phase.WAITING && job.underWay.isEmpty()) {
                        due.add(tracked);
                    }
                }
            }
            resume(participant.forRoom, ROOM_TRIALS_MAX);
            resume(participant.forTurn, 1);
        }

        /** Examines the first moves of the line, until {@code stayingMax} of them have had to stay in it. */
        private void resume(NavigableSet<TrackedMove> line, int stayingMax) {
            TrackedMove tracked = line.isEmpty() ? null : line.first();
            for (int count = 0, stayingCount = 0;
                    tracked != null && count < RESUMED_MAX && stayingCount < stayingMax;
                    count++) {
                examine(tracked);
                stayingCount += line.contains(tracked) ? 1 : 0;
                count -= tracked.move().phase().isOver() ? 1 : 0; // A move ends only once, so that is not counted.
                tracked = line.higher(tracked);
            }
        }

        private void examine(TrackedMove tracked) {
            examinedCount++;
            due.remove(tracked);
            Phase phase = tracked.move().phase();
            Allocation row = view.allocation(tracked.id);
            if (phase.isOver() || (phase != Phase.WAITING && proposedMs.containsKey(tracked))) {
                return;
            } else if (row == null || (row.isTerminal() && tracked.isToArrive())) {
                skip(tracked, ReasonCode.ALLOCATION_ENDED.reason());
            } else if (phase == Phase.WAITING) {
                examineWaiting(tracked, row);
            } else if (phase.isPlacing()) {
                examinePlacing(tracked, row);
            } else {
                examineSuccessor(tracked, row);
            }
        }

        private void examineWaiting(TrackedMove tracked, Allocation row) {
            JobVersion job = view.job(tracked.job.key);
            CodedReason obstacle = MoveRules.obstacle(view, row, true);
            // An update may leave the allocation in place.
            boolean awaitsUpdate = job != null
                    && !job.stopped()
                    && !row.origin().isOf(job)
                    && (view.activeDeployment(job) != null || isBeingPlanned(job.key()));
            if (job == null || (obstacle != null && !awaitsUpdate)) {
                skip(tracked, Objects.requireNonNull(obstacle));
                return;
            } else if (tracked.move().terms().isOfDrain() && !isNeededByDrain(tracked, row)) {
                skip(tracked, ReasonCode.DRAIN_NEEDS_NO_MOVE.reason());
                return;
            } else if (!tracked.move().terms().isOfDrain() && tracked.target.failureCount() >= FAILURES_MAX) {
                skip(tracked, ReasonCode.TARGET_HALTED.with(tracked.target.id, FAILURES_MAX));
                return;
            }
            CodedReason delayed = tracked.move().holdsRoom() ? null : targets.delayedJob(tracked, view);
            if (delayed != null) {
                waitFor(tracked, delayed, false, List.of(tracked.target.forRoom));
            } else if (tracked.job.underWay.stream().anyMatch(TrackedMove::isToArrive)
                    || budgetOf(job).refusalOf(row, tracked.move()) != null) {
                // The move holds no room while its job is blocked, since the job may need that very room.
                waitFor(tracked, NO_REASON, view.blockedEvaluationOf(job.key()) == null, List.of(tracked.job.forTurn));
            } else if (!tracked.move().terms().isOfDrain()
                    && tracked.target.arrivingCount >= StoredMove.PER_TARGET_MAX) {
                waitFor(tracked, NO_REASON, true, List.of(tracked.target.forTurn));
            } else {
                beginIfSafe(tracked, row, job);
            }
        }

        /** Whether the allocation is to leave a draining node, or a node to which a move for a drain is still to go. */
        private boolean isNeededByDrain(TrackedMove tracked, Allocation row) {
            return MoveRules.isDraining(view, row)
                    || tracked.source.open.stream()
                            .anyMatch(other -> other.move().terms().isOfDrain()
                                    && other.target.equals(tracked.source)
                                    && other.isToArrive());
        }

        private void beginIfSafe(TrackedMove tracked, Allocation row, JobVersion job) {
            boolean startsFirst = Disruption.startsFirst(view, row);
            boolean isOutage = !startsFirst
                    && !MoveRules.allowsOutage(view, row, tracked.move())
                    && !budgetOf(job).hasServingSibling(row);
            if (!startsFirst && Disruption.allowsTwoAtOnce(view, row) && mayAccountsGrow(row)) {
                waitFor(tracked, ReasonCode.ACCOUNT_USED_BY_MOVES.reason(), true, List.of(forAccounts));
            } else if (isOutage && Disruption.isOutage(view, row)) {
                skip(tracked, ReasonCode.OUTAGE_NOT_ALLOWED.reason());
            } else if (isOutage) {
                waitFor(tracked, ReasonCode.NO_HEALTHY_SIBLING.reason(), true, List.of(tracked.job.forTurn));
            } else {
                TargetCheck.Objection objection = targets.objection(tracked, row, view);
                if (objection == null) {
                    Phase phase = startsFirst ? Phase.PLACING_BESIDE : Phase.PLACING_INSTEAD;
                    Step step = startsFirst || !decides() ? Step.BEGIN : Step.BEGIN_INSTEAD;
                    propose(step, tracked, NO_REASON, tracked.move().in(phase).holdingRoom(true));
                } else if (objection.isTransient()) {
                    waitFor(tracked, objection.reason(), true, List.of(tracked.target.forRoom, tracked.job.forRoom));
                } else {
                    skip(tracked, objection.reason());
                }
            }
        }

        /**
         * Whether the quota or a limit may have more room soon, because another move uses a part of it: through a
         * successor beside its predecessor, or through an allocation that is shutting down.
         */
        private boolean mayAccountsGrow(Allocation row) {
            String quota = view.quotaOf(row.slot().job().namespace());
            for (TrackedMove other : moves.underWay) {
                Allocation moving = view.allocation(other.id);
                boolean isPair =
                        other.move().phase() == Phase.PAIRED || other.move().phase() == Phase.PLACING_BESIDE;
                if (isPair
                        && moving != null
                        && (row.held().limits().overlaps(moving.held().limits())
                                || (quota != null && quota.equals(view.quotaOf(other.job.key.namespace()))))) {
                    return true;
                }
            }
            NamedAmounts limits = row.held().limits();
            return !limits.isEmpty()
                    && IntStream.range(0, view.nodeCount())
                            .mapToObj(view::shuttingDownOn)
                            .flatMap(List::stream)
                            .anyMatch(ending -> limits.overlaps(ending.held().limits())
                                    && !ending.status().overdue());
        }

        /**
         * Examines a move whose successor is still to be placed. A planner that cannot place the successor concludes
         * the evaluation as if there were no move.
         */
        private void examinePlacing(TrackedMove tracked, Allocation row) {
            CodedReason obstacle = MoveRules.obstacleOfBegun(view, row, tracked.move());
            boolean isForced = tracked.move().terms().isForced();
            if (isForced && obstacle != null) {
                skip(tracked, obstacle);
                return;
            } else if (!isForced && (obstacle != null || !mayGoOn(tracked, row))) {
                propose(Step.WAIT, tracked, NO_REASON, tracked.move());
                return;
            } else if (isBeingPlanned(tracked.job.key)) {
                return;
            } else if (!isForced && hasJobChangedSinceBegin(tracked)) {
                propose(Step.WAIT, tracked, NO_REASON, tracked.move());
                return;
            }
            CodedReason reason = targets.refusal(tracked, row, view);
            reason = reason == null ? targets.delayedJob(tracked, view) : reason;
            skip(tracked, reason == null ? ReasonCode.TARGET_PROMISED.with(tracked.target.id) : reason);
        }

        /** Whether the job can still spare the allocation, and no other move has taken the rest of an account. */
        private boolean mayGoOn(TrackedMove tracked, Allocation row) {
            MoveBudget budget = budgetOf(Objects.requireNonNull(view.job(tracked.job.key)));
            return budget.refusalOf(row, tracked.move()) == null
                    && (tracked.move().phase() == Phase.PLACING_BESIDE
                            ? Disruption.startsFirst(view, row)
                            : mayStopFirst(tracked, row, budget));
        }

        private boolean mayStopFirst(TrackedMove tracked, Allocation row, MoveBudget budget) {
            return !MoveRules.hasLostItsDrain(view, row, tracked.move())
                    && (MoveRules.allowsOutage(view, row, tracked.move()) || budget.hasServingSibling(row));
        }

        /**
         * Whether a live allocation of the job has changed since the move began. If so, the planner may have counted a
         * replica as lacking that serves by now.
         */
        private boolean hasJobChangedSinceBegin(TrackedMove tracked) {
            long beginIndex = Objects.requireNonNull(StoredMove.TABLE.stored(view, tracked.id))
                    .modifyIndex();
            return view.cursorOfJob(tracked.job.key).hasLive(row -> row.modifyIndex() > beginIndex);
        }

        /**
         * Whether the leader decides when a move ends. Below level 5, apply ends a move by itself, unless the move is
         * late.
         */
        private boolean decides() {
            return view.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET);
        }

        private void examineSuccessor(TrackedMove tracked, Allocation row) {
            Allocation successor = Successor.of(view, row);
            if (successor == null || !decides()) {
                failIfLate(tracked, row, successor);
                return;
            }
            JobVersion job = view.job(tracked.job.key);
            boolean isPair = tracked.move().phase() == Phase.PAIRED;
            CodedReason fault = Successor.faultOf(view, successor);
            if (isPair
                    && fault == null
                    && job != null
                    && !successor.origin().isOf(job)
                    && !MoveRules.isDraining(view, row)) {
                propose(
                        Step.WITHDRAW,
                        tracked,
                        NO_REASON,
                        tracked.move()); // The update may leave the allocation in place.
            } else if (isPair && fault == null && MoveRules.isDraining(view, successor)) {
                propose(Step.WITHDRAW, tracked, ReasonCode.SUCCESSOR_LEAVING.with(successor.nodeId()), tracked.move());
            } else if (Successor.isHealthy(view, successor)) {
                propose(Step.FINISH, tracked, NO_REASON, tracked.move());
            } else if (Successor.isStopped(successor) && successor.status().client() != ClientStatus.FAILED) {
                propose(Step.WITHDRAW, tracked, Successor.stopOf(successor), tracked.move());
            } else if (fault != null) {
                propose(Step.FAIL, tracked, fault, tracked.move());
            } else {
                failIfLate(tracked, row, successor);
            }
        }

        private void failIfLate(TrackedMove tracked, Allocation row, @Nullable Allocation successor) {
            JobVersion job = view.job(tracked.job.key);
            TaskGroup group =
                    job == null ? null : job.spec().group(row.slot().group()).orElse(null);
            long allowedMs = group == null
                    ? 0
                    : group.policies().migrate().healthRules(group.update()).healthyDeadlineMs();
            if (successor == null || nowMs - successor.history().createTimeMs() >= allowedMs) {
                CodedReason reason =
                        (successor == null ? ReasonCode.SUCCESSOR_LOST : ReasonCode.SUCCESSOR_LATE).reason();
                propose(Step.FAIL, tracked, reason, tracked.move());
            }
        }

        private boolean isBeingPlanned(JobKey job) {
            return MoveRunner.isBeingPlanned(job, view, nowMs);
        }

        private MoveBudget budgetOf(JobVersion job) {
            return budgets.computeIfAbsent(job.key(), key -> {
                readCount += view.allocationCountOf(key);
                return new MoveBudget(view, job);
            });
        }

        /**
         * Puts the move into these lines, or skips it if it has stalled; {@code reason} is none if every server can
         * derive it.
         */
        private void waitFor(
                TrackedMove tracked, CodedReason reason, boolean wantsRoom, List<NavigableSet<TrackedMove>> lines) {
            if (tracked.hasStalled(reason, nowMs)) {
                skip(tracked, ReasonCode.MOVE_STALLED.with(reason.isNone() ? refusalOfBudget(tracked) : reason));
                return;
            }
            tracked.waitIn(lines);
            boolean holdsRoom =
                    wantsRoom && (EndingWork.isAwaitedFor(reason) || !(isIdle(tracked.job) && isIdle(tracked.target)));
            if (holdsRoom != tracked.move().holdsRoom()) {
                propose(
                        holdsRoom ? Step.HOLD : Step.RELEASE,
                        tracked,
                        NO_REASON,
                        tracked.move().holdingRoom(holdsRoom));
            }
            if (!tracked.move().hasReason(reason, view.level())) {
                propose(Step.WAIT, tracked, reason, tracked.move().in(Phase.WAITING, reason));
            }
        }

        /** What a move waits for that has no stored reason, while no move of its job or its target is under way. */
        private CodedReason refusalOfBudget(TrackedMove tracked) {
            return Objects.requireNonNull(budgetOf(Objects.requireNonNull(view.job(tracked.job.key)))
                    .refusalOf(Objects.requireNonNull(view.allocation(tracked.id)), tracked.move()));
        }

        private boolean isIdle(Participant participant) {
            return participant.underWay.isEmpty()
                    && participant.progressMs >= 0
                    && nowMs - participant.progressMs >= HOLD_MS;
        }

        /** Gives back the room that was made for a job, once the job runs, is stopped, or has not come in time. */
        private void releaseKeptRoom() {
            Map<JobKey, Boolean> served = new HashMap<>(); // look-up only
            for (TrackedMove tracked : List.copyOf(moves.keeping)) {
                if (keepsNeedlessRoom(tracked, served)) {
                    propose(Step.RELEASE, tracked, NO_REASON, tracked.move().holdingRoom(false));
                }
            }
        }

        /** Whether no job needs the room that the move keeps; {@code served} caches the verdict on each job. */
        private boolean keepsNeedlessRoom(TrackedMove tracked, Map<JobKey, Boolean> served) {
            JobKey roomFor = tracked.move().terms().roomFor();
            return roomFor == null
                    || (isIdle(tracked.source) && !EndingWork.delays(roomFor, tracked.source.id, view))
                    || served.computeIfAbsent(
                            roomFor,
                            job -> KeptRoomWatcher.isServed(job, tracked.move().requestIndex(), view, nowMs));
        }

        private void skip(TrackedMove tracked, CodedReason reason) {
            propose(Step.SKIP, tracked, reason, tracked.move().in(Phase.SKIPPED, reason));
        }

        /**
         * Proposes a step of the move. Later decisions count on {@code proposed} until a view shows the row. A move
         * that is under way keeps its place until then, since apply may find that it has gone on.
         */
        private void propose(Step step, TrackedMove tracked, CodedReason reason, StoredMove proposed) {
            StoredMove expected = tracked.move().phase().isUnderWay() ? tracked.move() : proposed;
            if (expected.phase() != tracked.move().phase()) {
                onProgress(tracked);
            }
            moves.change(tracked, expected);
            proposedMs.remove(tracked);
            proposedMs.put(tracked, nowMs);
            changes.computeIfAbsent(step, _ -> new ArrayList<>())
                    .add(
                            step.hasTargets()
                                    ? new ChangeMoves.Change(tracked.id, tracked.target.id)
                                    : new ChangeMoves.Change(tracked.id, reason));
        }
    }
}
