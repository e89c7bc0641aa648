package dev.steppe.rebalance;

import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.NodeClaim;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ChangeMoves;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.FailedSuccessors;
import dev.steppe.move.MoveBudget;
import dev.steppe.move.MoveRules;
import dev.steppe.move.StoredMove;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.rank.Scorer;
import dev.steppe.rebalance.OpenMoves.TrackedMove;
import dev.steppe.reconcile.DisruptionBudget;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds places for the services on draining nodes, and stores a move for each, which the {@link MoveRunner} carries out
 * ({@code engine/docs/internals/moves.md#drains}). It stops nothing. Time is log time. Owned by the runner.
 *
 * <p>An allocation gets its target only when its group can spare it, so the choice is seldom outdated. For example, of
 * five replicas with {@code max_parallel} 2, two get a move, and the third when one of these is over. What the planner
 * remembers only delays or steers further attempts, so a new leader does without it.
 */
final class DrainPlanner {
    /** An allocation without a place is tried again after this time, since no row shows all that may give it one. */
    private static final long POLL_MS = 5_000;
    /** A move that waits for its target for so long gets another one, if there is any. */
    private static final long STUCK_MS = 30_000;
    /** The pause after a move that has not succeeded doubles from a second up to this time. */
    private static final long RETRY_MAX_MS = 300_000;
    /** Bounds the searches for a node in one round, and the moves of one entry. */
    private static final int TRIALS_MAX = 256;
    /** Bounds the nodes that one round reads to explain why groups have no place. Later rounds explain the others. */
    private static final int EXPLAINED_NODES_MAX = 250_000;

    private final PluginChecks checks;
    private final List<Scorer> scorers;
    private final OpenMoves moves;
    private final Function<String, List<NodeClaim.Reservation>> reservations;
    private final DrainRoom room;
    private final Map<AllocationId, Attempts> attempts = new HashMap<>(); // its order has no effect

    /** The state of the attempts to move one allocation. */
    private static final class Attempts {
        private long notBeforeMs;
        private long endedPosition = -1;
        private long pauseMs = 500;
    }

    DrainPlanner(
            PluginChecks checks,
            List<Scorer> scorers,
            OpenMoves moves,
            Function<String, List<NodeClaim.Reservation>> reservations,
            DrainSearch.Runner searches) {
        this.checks = checks;
        this.scorers = scorers;
        this.moves = moves;
        this.reservations = reservations;
        room = new DrainRoom(checks, scorers, searches);
    }

    void clear() {
        attempts.clear();
        room.clear();
    }

    /** See {@link MoveRunner#onSearched}. */
    boolean onSearched(DrainSearch search, DrainSearch.Result result, long nowMs) {
        return room.onSearched(search, result, nowMs);
    }

    /** See {@link MoveRunner#drain}. */
    long plan(
            StateView view,
            SortedMap<JobKey, SortedSet<AllocationId>> leaving,
            long nowMs,
            Consumer<Command> proposals) {
        if (leaving.isEmpty()) {
            clear();
            return Long.MAX_VALUE;
        }
        Set<AllocationId> ids = new HashSet<>(); // look-up only
        leaving.values().forEach(ids::addAll);
        attempts.keySet().retainAll(ids);
        Round round = new Round(view, nowMs);
        leaving.forEach(round::visit);
        round.makeRoom();
        if (!round.queued.isEmpty()) {
            proposals.accept(new ChangeMoves(ChangeMoves.Step.DRAIN, round.queued));
        }
        if (!round.blocked.isEmpty()) {
            proposals.accept(new ChangeMoves(ChangeMoves.Step.BLOCK, round.blocked));
        }
        return round.nextMs;
    }

    /** The decisions on one view. */
    private final class Round {
        private final StateView view;
        private final long nowMs;
        private final List<ChangeMoves.Change> queued = new ArrayList<>();
        private final List<ChangeMoves.Change> blocked = new ArrayList<>();
        /** The allocations for which this round has found no node. */
        private final List<Allocation> placeless = new ArrayList<>();
        /** The allocations whose turn has come, and which have no target, also if they are not tried in this round. */
        private final Set<AllocationId> unserved = new LinkedHashSet<>();
        /** The targets of the successors that are still to be placed. */
        private final Set<String> promisedNodeIds = new HashSet<>(); // look-up only

        private final Set<AllocationId> stopped = new HashSet<>(); // look-up only
        /** Why no node takes the replicas of a group, by its job, version and name. */
        private final Map<List<Object>, CodedReason> explained = new HashMap<>(); // look-up only

        private @Nullable PlacementTrial trial;
        private int trialCount;
        private long nextMs;

        Round(StateView view, long nowMs) {
            this.view = view;
            this.nowMs = nowMs;
            nextMs = nowMs + POLL_MS;
            moves.open.stream().filter(this::isComing).forEach(tracked -> promisedNodeIds.add(tracked.target.id));
        }

        /** Whether the move is still to get its successor, and counts on the room for it. */
        private boolean isComing(TrackedMove tracked) {
            Allocation row = view.allocation(tracked.id);
            return tracked.isToArrive()
                    && (tracked.move().holdsRoom() || tracked.move().terms().isOfDrain())
                    && row != null
                    && view.node(tracked.target.id) != null
                    && MoveRules.obstacleOfBegun(view, row, tracked.move()) == null;
        }

        /**
         * Secures places for the job's leaving replicas, within its budget. Replicas that are down go first, then the
         * oldest.
         */
        void visit(JobKey key, SortedSet<AllocationId> ids) {
            JobVersion job = view.job(key);
            if (job == null) {
                return;
            }
            MoveBudget budget = new MoveBudget(view, job);
            Map<String, Integer> takenCounts = new HashMap<>(); // by group; look-up only
            List<Allocation> rows = ids.stream()
                    .map(id -> Objects.requireNonNull(view.allocation(id)))
                    .filter(row -> MoveRules.obstacle(view, row, true) == null && budget.refusalOfDrain(row) == null)
                    .sorted(Comparator.comparing(
                            row -> !DisruptionBudget.isDown(row.status(), view.allocationFields(row.id()))))
                    .toList();
            for (Allocation row : rows) {
                String group = row.slot().group();
                if (takenCounts.getOrDefault(group, 0) >= budget.turnCount(group)) {
                    continue;
                }
                if (securesPlace(row)) {
                    takenCounts.merge(group, 1, Integer::sum);
                } else {
                    unserved.add(row.id());
                }
            }
        }

        /** Returns whether the allocation has a waiting move, or gets one. */
        private boolean securesPlace(Allocation row) {
            StoredMove move = StoredMove.of(view, row.id());
            Attempts tried = attempts.computeIfAbsent(row.id(), _ -> new Attempts());
            boolean waits = move != null && move.phase() == Phase.WAITING;
            if (move != null && move.phase().isOver() && !isBlocked(move) && tried.endedPosition != move.position()) {
                noteEnd(move, tried);
            }
            if (nowMs < tried.notBeforeMs || trialCount == TRIALS_MAX) {
                nextMs = Math.min(nextMs, Math.max(tried.notBeforeMs, nowMs + 1));
                return waits;
            } else if (move != null && waits && move.reason().isNone()) {
                return true;
            }
            trialCount++;
            try {
                return choose(row, waits ? move : null, tried) || waits;
            } catch (InvariantBroken e) {
                throw e;
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
                trial = null; // A check or a scorer of the embedder threw.
                tried.notBeforeMs = nowMs + STUCK_MS;
                blocked.add(new ChangeMoves.Change(row.id(), ReasonCode.MOVE_PLANNING_THREW.with(e)));
                return waits;
            }
        }

        private void noteEnd(StoredMove move, Attempts tried) {
            tried.endedPosition = move.position();
            tried.pauseMs = Math.min(2 * tried.pauseMs, RETRY_MAX_MS);
            tried.notBeforeMs = nowMs + tried.pauseMs;
        }

        /**
         * Chooses a target, and returns whether the allocation gets a new move.
         *
         * @param waiting the allocation's move that waits for its target; null if there is none
         */
        private boolean choose(Allocation row, @Nullable StoredMove waiting, Attempts tried) {
            PlacementTrial own = trial();
            Work work = Work.of(row, view);
            boolean isStoppedHere = stopped.add(row.id());
            if (isStoppedHere) {
                own.stop(row);
            }
            IntPredicate isSound = node -> !isSuspect(node, row.slot().job());
            int node = own.choose(
                    work, isSound.and(each -> reservations.apply(idOf(each)).isEmpty()));
            if (node == PlacementTrial.NO_NODE && waiting == null) {
                node = own.choose(work, isSound);
                node = node == PlacementTrial.NO_NODE ? own.choose(work, each -> !refuses(each, row)) : node;
            }
            boolean isFound = node != PlacementTrial.NO_NODE
                    && (waiting == null || !waiting.toNodeId().equals(idOf(node)))
                    && own.place(work, node) != null;
            tried.notBeforeMs = nowMs + (isFound || waiting != null ? STUCK_MS : POLL_MS);
            if (isFound) {
                promisedNodeIds.add(idOf(node));
                queued.add(new ChangeMoves.Change(row.id(), idOf(node)));
                return true;
            } else if (waiting == null) {
                block(row, work, own);
            }
            if (isStoppedHere) {
                own.keep(row);
                stopped.remove(row.id());
            }
            return false;
        }

        /**
         * Whether a successor has failed on the node, and no later success there has excused the failure for this job.
         */
        private boolean isSuspect(int node, JobKey job) {
            return FailedSuccessors.on(view, idOf(node)).failures().stream()
                    .anyMatch(failure -> failure.kind() != FailedSuccessors.Kind.EXCUSED
                            || failure.job().equals(job));
        }

        private boolean refuses(int node, Allocation row) {
            return FailedSuccessors.on(view, idOf(node)).refuses(row.slot().job());
        }

        /** Stores why no node takes the allocation. While no search is due, an earlier reason is good enough. */
        private void block(Allocation row, Work work, PlacementTrial own) {
            placeless.add(row);
            StoredMove move = StoredMove.of(view, row.id());
            if (move != null && isBlocked(move) && !room.isSearchDue(nowMs)) {
                return;
            }
            List<Object> group = List.of(
                    row.slot().job(), work.version().version(), row.slot().group());
            if (!explained.containsKey(group) && (long) explained.size() * view.nodeCount() >= EXPLAINED_NODES_MAX) {
                return;
            }
            CodedReason reason = explained.computeIfAbsent(group, _ -> whyNoPlace(row, work, own));
            if (move == null || !isBlocked(move) || !move.hasReason(reason, view.level())) {
                blocked.add(new ChangeMoves.Change(row.id(), reason));
            }
        }

        /**
         * Why no node takes the allocation. The reason names the node that comes closest: a failing node, else a node
         * that lacks only room, else any node.
         */
        private CodedReason whyNoPlace(Allocation row, Work work, PlacementTrial own) {
            CodedReason closest = null;
            boolean lacksOnlyRoom = false;
            for (int node = 0; node < view.nodeCount(); node++) {
                if (!view.nodeAt(node).isReady()) {
                    continue;
                }
                CodedReason refusal = own.refusal(work, node);
                if (refusal == null && refuses(node, row)) {
                    return ReasonCode.NO_PLACE.with(ReasonCode.TARGET_FAILING.with(idOf(node)));
                } else if (refusal != null
                        && (closest == null || (!lacksOnlyRoom && own.violation(work, node) == null))) {
                    closest = ReasonCode.TARGET_REFUSES.with(idOf(node), refusal);
                    lacksOnlyRoom = own.violation(work, node) == null;
                }
            }
            if (closest == null) {
                return ReasonCode.NO_OTHER_NODE.reason();
            }
            return ReasonCode.NO_PLACE.with(lacksOnlyRoom ? withFailedMove(closest, work, own) : closest);
        }

        /** Adds the first failed move of another job whose allocations are in the way, if there is one. */
        private CodedReason withFailedMove(CodedReason lackOfRoom, Work work, PlacementTrial own) {
            for (String nodeId : FailedSuccessors.TABLE.keys(view)) {
                NodeRow node = view.node(nodeId);
                for (FailedSuccessors.Failure failure :
                        FailedSuccessors.on(view, nodeId).failures()) {
                    if (node != null && node.isReady() && isInTheWay(failure.job(), nodeId, work, own)) {
                        return ReasonCode.MOVES_HINDERED.with(
                                lackOfRoom, failure.job().id(), nodeId);
                    }
                }
            }
            return lackOfRoom;
        }

        /** Whether a node other than {@code targetId} would take the work without the allocations of {@code other}. */
        private boolean isInTheWay(JobKey other, String targetId, Work work, PlacementTrial own) {
            if (other.equals(work.version().key())) {
                return false;
            }
            List<Allocation> movable = view.allocationsOfJob(other).stream()
                    .filter(row -> !row.isTerminal() && !row.nodeId().equals(targetId) && !stopped.contains(row.id()))
                    .toList();
            movable.forEach(own::stop);
            boolean makesRoom = movable.stream()
                    .map(row -> view.node(row.nodeId()))
                    .anyMatch(node -> node != null && own.refusal(work, node.ordinal()) == null);
            movable.forEach(own::keep);
            return makesRoom;
        }

        /** Stores the moves that a search has found, or begins a search for the allocations without a node. */
        void makeRoom() {
            if (room.hasFound()) {
                for (ChangeMoves.Change move : foundMoves()) {
                    queued.add(move);
                    blocked.removeIf(change -> change.id().equals(move.id()));
                }
            } else if (!placeless.isEmpty() && room.isSearchDue(nowMs)) {
                room.search(view, placeless, this::isClaimed, nowMs);
            }
        }

        private List<ChangeMoves.Change> foundMoves() {
            try {
                return room.takeMoves(view, unserved, this::isClaimed);
            } catch (InvariantBroken e) {
                throw e;
            } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
                unserved.stream()
                        .limit(TRIALS_MAX)
                        .forEach(id -> blocked.add(new ChangeMoves.Change(id, ReasonCode.MOVE_PLANNING_THREW.with(e))));
                return List.of();
            }
        }

        private boolean isClaimed(int node) {
            return promisedNodeIds.contains(idOf(node))
                    || !reservations.apply(idOf(node)).isEmpty();
        }

        /** The view with the successors that stored moves are still to get. */
        private PlacementTrial trial() {
            if (trial != null) {
                return trial;
            }
            PlacementTrial own = new PlacementTrial(view, scorers, checks);
            stopped.clear();
            for (TrackedMove tracked : moves.open) {
                if (isComing(tracked)) {
                    Allocation row = Objects.requireNonNull(view.allocation(tracked.id));
                    NodeRow target = Objects.requireNonNull(view.node(tracked.target.id));
                    if (MoveRules.isDraining(view, row) && stopped.add(row.id())) {
                        own.stop(row);
                    }
                    own.place(Work.of(row, view), target.ordinal());
                }
            }
            trial = own;
            return own;
        }

        private String idOf(int node) {
            return view.nodeAt(node).node().id();
        }
    }

    /** Whether the stored move has no target, and only records the reason for that. */
    private static boolean isBlocked(StoredMove move) {
        return move.toNodeId().isEmpty();
    }
}
