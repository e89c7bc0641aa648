package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveStatus;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.MoveReport;
import dev.steppe.move.StoredMove;
import dev.steppe.move.StoredMove.Phase;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Checks moves against {@code engine/docs/operate/rebalancing.md#how-moves-are-made} (PL30 to PL33), without the
 * executor's code. What a move may do is taken from the committed request, and what it has done from the allocations.
 * Its stored row only tells when it begins and how it ends.
 */
final class MoveChecker {
    private static final int PER_TARGET_MAX = 3;
    private static final int FAILURES_MAX = 3;
    /** What the leader decides is applied within this time. */
    private static final long IN_FLIGHT_MS = 1_000;

    private final Findings findings;
    private final SortedMap<AllocationId, Request> requests = new TreeMap<>();
    private final SortedSet<AllocationId> underWay = new TreeSet<>();
    /** The successors that have taken free names, as their predecessors shared theirs with other allocations. */
    private final SortedSet<AllocationId> mayBeRenamed = new TreeSet<>();
    /** The stored moves that have failed since the last success on their target, without forced ones. */
    private final SortedSet<AllocationId> failed = new TreeSet<>();

    private long term;

    private record Request(String toNodeId, boolean allowsOutage, boolean isForced, boolean isOfDrain, long timeMs) {}

    MoveChecker(Findings findings) {
        this.findings = findings;
    }

    void check(AppliedEntry entry) {
        noteRequests(entry);
        noteRaces(entry);
        List<Allocation> rows = entry.after().journal().allocationRows();
        rows.stream()
                .filter(row -> entry.before().allocation(row.id()) == null)
                .forEach(row -> checkPlaced(entry, row));
        for (Allocation row : rows) {
            Allocation old = entry.before().allocation(row.id());
            if (old != null && !old.isTerminal() && isStoppedForMove(old, row)) {
                checkMoved(entry, old, row);
            } else if (old != null && !old.isTerminal() && row.status().cause() == StopCause.MOVE_GIVEN_UP) {
                checkGivenUp(entry.after(), row);
            }
        }
        Set<String> provenNodeIds = new HashSet<>(); // look-up only
        for (String key : entry.after().journal().keys()) {
            AllocationId id = StoredMove.TABLE.keyOf(key);
            if (id != null) {
                follow(entry, id, provenNodeIds);
            }
        }
        failed.removeIf(id -> provenNodeIds.contains(requestOf(id).toNodeId()));
        underWay.forEach(id -> checkPair(entry.after(), id));
    }

    /** An allocation that is told to leave before it has a successor is replaced like any other. */
    private static boolean isStoppedForMove(Allocation old, Allocation row) {
        StopCause cause = row.status().cause();
        return (cause == StopCause.MOVED || cause == StopCause.DRAINED)
                && !old.history().transition().migrate();
    }

    private Request requestOf(AllocationId id) {
        return Objects.requireNonNull(requests.get(id), "no entry has requested the move");
    }

    private void noteRequests(AppliedEntry entry) {
        if (entry.outcome() instanceof CommandOutcome.Refused) {
            return;
        }
        long nowMs = entry.after().logTimeMs();
        if (entry.command() instanceof Command.QueueMoves queue) {
            for (Command.ChangeMoves.Change move : queue.moves()) {
                requests.put(
                        move.id(),
                        new Request(move.toNodeId(), queue.outages().contains(move.id()), false, false, nowMs));
                failed.remove(move.id());
            }
            // A new request ends the earlier one. It deletes the rows of its moves, except those whose allocations were
            // collected, which the journal therefore does not show.
            failed.removeIf(id -> entry.after().allocation(id) == null);
            findings.metIf(queue.roomFor() != null, EngineMark.MOVES_MAKE_ROOM);
        } else if (entry.command() instanceof Command.ChangeMoves change
                && change.operation() == Command.ChangeMoves.Step.FORCE) {
            for (Command.ChangeMoves.Change move : change.changes()) {
                requests.put(move.id(), new Request(move.toNodeId(), true, true, false, nowMs));
                failed.remove(move.id());
            }
        } else if (entry.command() instanceof Command.ChangeMoves change) {
            change.changes().forEach(move -> noteRequestOfDrain(entry, move));
        }
    }

    /** Apply leaves out those whose allocations have ended or move. The job's own limit bounds what a drain stops. */
    private void noteRequestOfDrain(AppliedEntry entry, Command.ChangeMoves.Change move) {
        StoredMove stored = StoredMove.of(entry.after(), move.id());
        Allocation row = entry.after().allocation(move.id());
        if (stored != null && row != null && stored.requestIndex() == entry.index()) {
            boolean isDrained = JobBudget.isDrained(entry.after(), row);
            requests.put(
                    move.id(),
                    new Request(
                            move.toNodeId(),
                            isDrained,
                            false,
                            true,
                            entry.after().logTimeMs()));
            failed.remove(move.id());
            findings.metIf(move.toNodeId().isEmpty(), EngineMark.DRAIN_FOUND_NO_PLACE);
            findings.metIf(!isDrained, EngineMark.MOVED_FOR_DRAIN);
        }
    }

    private void noteRaces(AppliedEntry entry) {
        findings.metIf(entry.term() != term && !underWay.isEmpty(), EngineMark.ELECTED_DURING_MOVE);
        term = entry.term();
        for (AllocationId id : underWay) {
            Allocation row = entry.before().allocation(id);
            JobVersion old = row == null ? null : entry.before().job(row.slot().job());
            if (row == null || old == null) {
                continue;
            }
            JobVersion job = entry.after().job(old.key());
            if (job == null) {
                findings.met(EngineMark.PURGED_DURING_MOVE);
            } else if (job.version() != old.version() && !job.stopped()) {
                boolean isScaled = entry.command() instanceof Command.ScaleGroup;
                findings.met(isScaled ? EngineMark.SCALED_DURING_MOVE : EngineMark.UPDATED_DURING_MOVE);
            } else if (entry.command() instanceof Command.DrainNodes drain) {
                findings.metIf(drain.nodeIds().contains(row.nodeId()), EngineMark.SOURCE_DRAINED);
                findings.metIf(drain.nodeIds().contains(requestOf(id).toNodeId()), EngineMark.TARGET_DRAINED);
            }
        }
    }

    private static @Nullable Allocation successorOf(StateView view, Allocation row) {
        AllocationId next = row.history().next();
        return next == null ? null : view.allocation(next);
    }

    /** A new allocation beside a predecessor that moves is on the target. */
    private void checkPlaced(AppliedEntry entry, Allocation row) {
        AllocationId previousId = row.previous();
        if (previousId == null || !underWay.contains(previousId)) {
            return;
        }
        Allocation previous = entry.after().allocation(previousId);
        if (previous != null && sharesName(entry.before(), previous) && hasFreeName(entry.after(), row, previous)) {
            mayBeRenamed.add(row.id());
        }
        if (previous != null && !previous.isTerminal() && JobBudget.isConnected(entry.after(), previous)) {
            boolean isOnTarget = row.nodeId().equals(requestOf(previousId).toNodeId());
            findings.check(isOnTarget || row.origin().canary(), "PL30", "a successor is not on its target", row);
        }
    }

    private static boolean hasFreeName(StateView view, Allocation successor, Allocation previous) {
        JobVersion job = JobDemand.versionOf(successor, view);
        TaskGroup group =
                job == null ? null : job.spec().group(previous.slot().group()).orElse(null);
        return group != null
                && successor.slot().group().equals(group.name())
                && successor.slot().ordinal() < group.count()
                && !sharesName(view, successor);
    }

    private static boolean sharesName(StateView view, Allocation row) {
        return view.allocationsOfJob(row.slot().job()).stream()
                .anyMatch(other -> other.slot().equals(row.slot())
                        && holdsName(other)
                        && !other.id().equals(row.id()));
    }

    /**
     * A failed allocation keeps its name until it is stopped or replaced, as it may be rescheduled under that name. A
     * canary only shares a name.
     */
    private static boolean holdsName(Allocation row) {
        boolean awaitsReplacement = row.status().client() == Allocation.ClientStatus.FAILED
                && !row.isServerTerminal()
                && row.history().next() == null;
        return !row.origin().canary() && (awaitsReplacement || !row.isTerminal());
    }

    private void checkMoved(AppliedEntry entry, Allocation old, Allocation row) {
        Request request = underWay.contains(row.id()) ? requestOf(row.id()) : null;
        Allocation successor = successorOf(entry.after(), row);
        if (request == null
                || successor == null
                || !successor.nodeId().equals(request.toNodeId())
                || !(successor.slot().equals(row.slot()) || mayBeRenamed.contains(successor.id()))) {
            findings.check(false, "PL30", "stopped for a move without a successor on the target", row);
        } else if (successor.createIndex() == entry.index()) {
            checkStoppedFirst(entry, old, successor, request);
        } else {
            boolean mustLeave = row.history().transition().migrate();
            boolean hasEnded = row.status().client().isTerminal();
            boolean works = JobBudget.isHealthy(entry.after(), successor);
            findings.check(
                    works || ((mustLeave || hasEnded) && !successor.isTerminal()),
                    "PL30",
                    "stopped before its successor is healthy",
                    List.of(row, successor));
            findings.met(works ? EngineMark.MOVE_STARTED_FIRST : EngineMark.MOVE_CUT_SHORT);
        }
    }

    private void checkStoppedFirst(AppliedEntry entry, Allocation old, Allocation successor, Request request) {
        if (request.isForced()) {
            findings.met(EngineMark.MOVE_FORCED);
            return;
        }
        StoredMove move = Objects.requireNonNull(StoredMove.of(entry.before(), old.id()));
        findings.check(move.phase() == Phase.PLACING_INSTEAD, "PL30", "was to start its successor first", old);
        JobBudget budget =
                JobBudget.of(entry.before(), old.slot().job()).without(row -> isEvictedBefore(entry, row, successor));
        // Two replicas may share a name for a while, and each of them serves.
        boolean isOutage = budget.liveOf(Objects.requireNonNull(budget.groupOf(old))).stream()
                .noneMatch(other -> !other.id().equals(old.id()) && budget.serves(other));
        findings.check(!isOutage || request.allowsOutage(), "PL31", "nobody has allowed the outage of", old);
        findings.met(isOutage ? EngineMark.MOVE_WAS_OUTAGE : EngineMark.MOVE_STOPPED_FIRST);
    }

    /** The ids of an entry's allocations ascend with its plans. */
    private static boolean isEvictedBefore(AppliedEntry entry, Allocation row, Allocation placed) {
        Allocation after = entry.after().allocation(row.id());
        AllocationId preemptor = after == null ? null : after.history().preemptedBy();
        return preemptor != null && preemptor.compareTo(placed.id()) < 0;
    }

    /** A successor is given up only while its predecessor goes on, or has ended for a reason of its own. */
    private void checkGivenUp(StateView view, Allocation successor) {
        AllocationId previousId = successor.previous();
        Allocation previous = previousId == null ? null : view.allocation(previousId);
        findings.check(
                previous != null && previous.status().cause() != StopCause.MOVED,
                "PL30",
                "a move has stopped both its allocation and",
                successor);
    }

    private void checkPair(StateView view, AllocationId id) {
        Allocation row = view.allocation(id);
        Allocation successor = row == null || row.isTerminal() ? null : successorOf(view, row);
        if (row != null && successor != null && !successor.isTerminal()) {
            JobVersion job = JobDemand.versionOf(successor, view);
            TaskGroup group =
                    job == null ? null : job.spec().group(row.slot().group()).orElse(null);
            findings.check(
                    job != null && group != null && JobBudget.allowsTwoAtOnce(job.spec(), group),
                    "PL32",
                    "its job does not allow two at once",
                    List.of(row, successor));
            if (successor.createIndex() == view.index()) { // A later update in place starts no process.
                findings.check(
                        runsVersionForTwo(view, row),
                        "PL32",
                        "gets a successor, although its own version does not allow two at once",
                        List.of(row, successor));
            }
        }
    }

    /** The row of a move has changed. Adds its target to {@code provenNodeIds} if it is done. */
    private void follow(AppliedEntry entry, AllocationId id, Set<String> provenNodeIds) {
        StateView view = entry.after();
        StoredMove move = StoredMove.of(view, id);
        Allocation row = view.allocation(id);
        if (move == null || row == null) {
            underWay.remove(id);
            failed.remove(id);
            return;
        }
        StoredMove old = StoredMove.of(entry.before(), id);
        if (old != null && old.position() == move.position() && old.phase() == move.phase()) {
            return;
        }
        Request request = requestOf(id);
        if (move.phase().isUnderWay()) {
            if (underWay.add(id) && !request.isForced()) {
                checkBegun(view, row, move);
            }
            return;
        }
        if (underWay.remove(id)) {
            checkNoSurplus(view, row);
        }
        if (move.phase() == Phase.DONE) {
            checkDone(entry, row, request);
            provenNodeIds.add(request.toNodeId());
        } else if (move.phase() == Phase.FAILED && !request.isForced()) {
            failed.add(id);
            checkReplaced(view, row);
            findings.met(row.isTerminal() ? EngineMark.MOVE_FAILED_AFTER_STOP : EngineMark.MOVE_FAILED);
            findings.metIf(entry.command() instanceof Command.ChangeMoves, EngineMark.MOVE_TIMED_OUT);
        } else if (move.phase() == Phase.SKIPPED) {
            findings.metIf(move.reason().code() == ReasonCode.MOVE_CANCELED, EngineMark.MOVE_CANCELED);
            findings.metIf(move.reason().code() == ReasonCode.TARGET_HALTED, EngineMark.MOVES_HALTED);
        }
    }

    private void checkBegun(StateView view, Allocation row, StoredMove move) {
        if (view.job(row.slot().job()) == null) {
            return; // The purge has overtaken the leader's decision, and no plan will place the successor.
        }
        JobBudget budget = JobBudget.of(view, row.slot().job());
        TaskGroup group = budget.groupOf(row);
        checkPace(view, row, group);
        findings.met(EngineMark.MOVE_BEGUN);
        if (requestOf(row.id()).isOfDrain() || JobBudget.isDrained(view, row)) {
            findings.metIf(underWay.size() > 1, EngineMark.DRAINED_BESIDE_MOVE);
            return;
        }
        if (group != null
                && row.status().client() == ClientStatus.RUNNING
                && move.phase() == Phase.PLACING_INSTEAD
                && JobBudget.allowsTwoAtOnce(budget.job().spec(), group)
                && runsVersionForTwo(view, row)) {
            boolean hasRoom =
                    Outlook.present(new Census(view)).admits(budget.job().spec(), List.of(group));
            findings.check(!hasRoom, "PL30", "is to stop first, although both may run", row);
            findings.met(EngineMark.MOVE_LACKED_QUOTA);
        }
        // The leader may not have seen the newest failures, but then it has counted these moves as under way.
        long arrivingCount = countOn(move.toNodeId(), underWay);
        long failureCount = countOn(move.toNodeId(), failed);
        findings.check(
                arrivingCount <= PER_TARGET_MAX && arrivingCount + failureCount < PER_TARGET_MAX + FAILURES_MAX,
                "PL33",
                failureCount + " moves have failed and " + arrivingCount + " are under way to",
                move.toNodeId());
        findings.metIf(arrivingCount == PER_TARGET_MAX, EngineMark.TARGET_AT_ITS_PACE);
    }

    /** A process may rely on being the only one of its name until it is updated, whatever a newer version allows. */
    private boolean runsVersionForTwo(StateView view, Allocation row) {
        JobVersion own = JobDemand.versionOf(row, view);
        findings.check(own != null || isOfPurgedJob(view, row), "PL30", "runs a version that is not kept", row);
        return own != null
                && own.spec()
                        .group(row.slot().group())
                        .filter(group -> JobBudget.allowsTwoAtOnce(own.spec(), group))
                        .isPresent();
    }

    private static boolean isOfPurgedJob(StateView view, Allocation row) {
        JobVersion current = view.job(row.slot().job());
        return current == null
                || current.indexes().createIndex() != row.origin().jobCreateIndex();
    }

    /** A begin stops nothing, so the leader need not know of the newest failures. But it knows its own moves. */
    private void checkPace(StateView view, Allocation row, @Nullable TaskGroup group) {
        List<Allocation> moving = underWay.stream()
                .filter(id -> !requestOf(id).isForced())
                .map(view::allocation)
                .filter(other ->
                        other != null && other.slot().job().equals(row.slot().job()))
                .filter(other -> !other.isTerminal() || !isHealthyOrGone(view, successorOf(view, other)))
                .toList();
        boolean isOfDrain =
                requestOf(row.id()).isOfDrain() || JobBudget.isDrained(view, row) || hasDrainJustEnded(view, row);
        if (isOfDrain) {
            moving = NodeUsage.ofGroup(moving, row.slot().job(), row.slot().group());
        }
        boolean isOneGroup = moving.stream()
                .allMatch(other -> other.slot().group().equals(row.slot().group()));
        JobVersion job = Objects.requireNonNull(view.job(row.slot().job()));
        findings.check(
                group == null
                        || !row.origin().isOf(job)
                        || (isOneGroup
                                && moving.stream()
                                                .map(Allocation::slot)
                                                .distinct()
                                                .count()
                                        <= group.policies().migrate().maxParallel()),
                "PL31",
                "too many moves of a job are under way",
                moving);
    }

    /** The end of the drain has overtaken the leader's decision to begin a move that was requested before. */
    private boolean hasDrainJustEnded(StateView view, Allocation row) {
        Drains.Ended last =
                Objects.requireNonNull(view.node(row.nodeId())).drains().last();
        return last != null
                && last.endTimeMs() >= view.logTimeMs() - IN_FLIGHT_MS
                && last.endTimeMs() >= requestOf(row.id()).timeMs();
    }

    private static boolean isHealthyOrGone(StateView view, @Nullable Allocation row) {
        return row == null || row.isTerminal() || JobBudget.isHealthy(view, row);
    }

    private long countOn(String nodeId, Set<AllocationId> ids) {
        return ids.stream()
                .map(this::requestOf)
                .filter(request -> !request.isForced()
                        && !request.isOfDrain()
                        && request.toNodeId().equals(nodeId))
                .count();
    }

    /** A successor that has failed in the place of its predecessor does not depend on the job's reschedule policy. */
    private void checkReplaced(StateView view, Allocation row) {
        Allocation successor = successorOf(view, row);
        if (successor != null
                && !successor.isServerTerminal()
                && successor.status().client() == ClientStatus.FAILED) {
            findings.check(
                    successor.history().transition().forceReschedule(),
                    "PL30",
                    "a failed move leaves its group without",
                    successor);
        }
    }

    private void checkNoSurplus(StateView view, Allocation row) {
        if (row.isTerminal() || !JobBudget.isConnected(view, row)) {
            return;
        }
        for (Allocation other : view.allocationsOfJob(row.slot().job())) {
            boolean isSuccessor =
                    row.id().equals(other.previous()) && !other.origin().canary();
            findings.check(!isSuccessor || other.isTerminal(), "PL30", "outlasts its move", other);
        }
    }

    /** Nobody judges the health of work that runs to completion. */
    private void checkDone(AppliedEntry entry, Allocation row, Request request) {
        StateView view = entry.after();
        Allocation successor = successorOf(view, row);
        JobVersion job = view.job(row.slot().job());
        boolean isBatch = job != null && job.spec().type().runsToCompletion();
        boolean works = successor != null
                && successor.nodeId().equals(request.toNodeId())
                && (isBatch
                        ? successor.status().client() == ClientStatus.RUNNING || successor.hasSucceeded()
                        : JobBudget.isHealthy(view, successor) || hasMovedOnHealthy(entry, successor));
        findings.check(works && row.isServerTerminal(), "PL33", "is done without a healthy successor", row);
    }

    /** One entry may report the successors of two moves in a row as healthy, and so end both moves. */
    private static boolean hasMovedOnHealthy(AppliedEntry entry, Allocation successor) {
        Allocation old = entry.before().allocation(successor.id());
        StoredMove move = StoredMove.of(entry.after(), successor.id());
        return old != null
                && !old.isTerminal()
                && successor.status().client() == ClientStatus.RUNNING
                && successor.status().health() == Allocation.Health.HEALTHY
                && move != null
                && move.phase() == Phase.DONE;
    }

    /** What is wrong with the moves if the region is at rest; empty if nothing (PL34). */
    String unrest(StateView view) {
        List<Move> earlier = new ArrayList<>();
        for (Map.Entry<AllocationId, MoveStatus> shown : MoveReport.of(view).entrySet()) {
            MoveStatus status = shown.getValue();
            if (status.isOver()) {
                continue;
            }
            Allocation row = Objects.requireNonNull(view.allocation(shown.getKey()));
            if (status.state() != MoveStatus.State.WAITING) {
                return "a move does not end: " + status;
            } else if (countOn(status.move().toNodeId(), failed) >= FAILURES_MAX) {
                return "a move is not halted: " + status;
            } else if (!mustWait(view, row, earlier)) {
                return "a move does not begin: " + status;
            }
            earlier.add(status.move());
        }
        return "";
    }

    /** Whether the job, an earlier move that still waits, or a reservation is in the way of the move. */
    private boolean mustWait(StateView view, Allocation row, List<Move> earlier) {
        if (view.job(row.slot().job()) == null) {
            return false;
        }
        Request request = requestOf(row.id());
        JobBudget budget = JobBudget.of(view, row.slot().job());
        TaskGroup group = budget.groupOf(row);
        NodeRow target = view.node(request.toNodeId());
        if (group == null || !budget.objection(row).isEmpty()) {
            return true;
        }
        Job job = budget.job().spec();
        Outlook present = Outlook.present(new Census(view));
        boolean stopsFirst = !JobBudget.allowsTwoAtOnce(job, group) || !present.admits(job, List.of(group));
        if (stopsFirst && !request.allowsOutage() && group.count() > 1 && budget.servingCountBeside(row) == 0) {
            return true;
        }
        boolean fits = target != null && NodeUsage.fittingCount(present, target.ordinal(), job, group) > 0;
        boolean awaitsMove = earlier.stream()
                .anyMatch(move -> fits
                        ? move.toNodeId().equals(request.toNodeId())
                        : move.fromNodeId().equals(request.toNodeId())
                                || move.slot().job().equals(job.key()));
        List<Evaluation> open = new ArrayList<>();
        view.forEachOpenEvaluation(open::add);
        return awaitsMove || (!open.isEmpty() && !Reservations.configOf(view).equals(ReservationConfig.OFF));
    }
}
