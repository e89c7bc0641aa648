package dev.steppe.rebalance;

import dev.steppe.base.InvariantBroken;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.NodeClaim.Reservation;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.move.FailedSuccessors;
import dev.steppe.move.StoredMove;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.rebalance.OpenMoves.TrackedMove;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Whether the target of a move takes its successor, now or after other moves. Owned by {@link MoveRunner}. */
final class TargetCheck {
    private final PluginChecks checks;
    private final Function<String, List<Reservation>> reservations;
    private @Nullable PlacementTrial trial;

    /** Why the target does not take the successor, and whether that may change. */
    record Objection(CodedReason reason, boolean isTransient) {}

    TargetCheck(PluginChecks checks, Function<String, List<Reservation>> reservations) {
        this.checks = checks;
        this.reservations = reservations;
    }

    /** Lets go of the last view. */
    void clear() {
        trial = null;
    }

    /** Why a move that holds no room yet must not take any: it would delay a waiting job. Null if it may take room. */
    @Nullable
    CodedReason delayedJob(TrackedMove tracked, StateView view) {
        List<Reservation> all = reservations.apply(tracked.target.id);
        NodeRow target = view.node(tracked.target.id);
        if (all.isEmpty() || target == null) {
            return null;
        }
        List<Reservation> binding =
                all.stream().filter(each -> !makesRoomFor(tracked, each, view)).toList();
        NodeAmounts free = NodeAmounts.freeOn(target.ordinal(), view).minus(tracked.target.promised);
        NodeAmounts spare = NodeClaim.spare(free, binding, any -> true, Long.MAX_VALUE);
        return spare.covers(tracked.amounts)
                ? null
                : ReasonCode.TARGET_RESERVED.with(
                        tracked.target.id, binding.get(0).precedence().job().id());
    }

    /**
     * Whether the request makes room for the job, or for one that is at least as important; or whether the moves leave
     * on the source what the job has reserved on the target.
     */
    private boolean makesRoomFor(TrackedMove tracked, Reservation reservation, StateView view) {
        JobKey key = reservation.precedence().job();
        JobKey roomFor = ownerOf(tracked);
        JobVersion job = view.job(key);
        NodeRow source = view.node(tracked.source.id);
        if (roomFor != null) {
            JobVersion owner = view.job(roomFor);
            return key.equals(roomFor)
                    || (owner != null
                            && owner.spec().priority()
                                    >= reservation.precedence().position().priority());
        } else if (job == null || source == null) {
            return false;
        }
        return source.isReady()
                && reservations.apply(tracked.source.id).stream()
                        .allMatch(other -> other.precedence().job().equals(key))
                && NodeAmounts.freeOn(source.ordinal(), view)
                        .plus(tracked.source.relief)
                        .covers(reservation.amounts())
                && job.spec().groups().stream()
                        .map(group -> new PlacementTrial.Work(job, group, 0))
                        .allMatch(work -> tried(view, own -> own.violation(work, source.ordinal())) == null);
    }

    /** The job for which the move makes room, which for a drain is the move's own job; null if there is none. */
    private static @Nullable JobKey ownerOf(TrackedMove tracked) {
        return tracked.move().terms().isOfDrain()
                ? tracked.job.key
                : tracked.move().terms().roomFor();
    }

    /** Why the target does not take the successor of {@code row} now; null if it does. */
    @Nullable
    Objection objection(TrackedMove tracked, Allocation row, StateView view) {
        NodeRow target = view.node(tracked.target.id);
        CodedReason refusal = refusal(tracked, row, view);
        if (target == null || !target.isReady()) {
            return new Objection(Objects.requireNonNull(refusal), false);
        } else if (FailedSuccessors.on(view, tracked.target.id).refuses(tracked.job.key)) {
            return new Objection(ReasonCode.TARGET_FAILING.with(tracked.target.id), false);
        } else if (refusal == null) {
            return leavesRoomForEarlierMoves(tracked, target, view)
                    ? null
                    : new Objection(ReasonCode.TARGET_NEEDED_EARLIER.with(tracked.target.id), true);
        }
        PlacementTrial.Work work = PlacementTrial.Work.of(row, view);
        if (hasPrecursor(tracked, tracked.target, other -> other.source.equals(tracked.target))) {
            return new Objection(ReasonCode.TARGET_NOT_LEFT.with(tracked.target.id), true);
        } else if (PlacementConstraints.isAboutSiblings(work.version().spec(), work.group())
                && hasPrecursor(tracked, tracked.job, any -> true)) {
            return new Objection(ReasonCode.SIBLING_MOVES_FIRST.reason(), true);
        }
        CodedReason awaited = awaitedBatchWork(tracked, row, view);
        if (awaited != null) {
            return new Objection(awaited, true);
        }
        boolean mayFreeParts = view.shuttingDownOn(target.ordinal()).stream()
                .anyMatch(other -> other.held().hasParts());
        return mayFreeParts
                ? new Objection(ReasonCode.TARGET_SHUTTING_DOWN.with(tracked.target.id), true)
                : new Objection(refusal, false);
    }

    /** The batch work after whose end the target takes the successor; null if there is none. */
    private @Nullable CodedReason awaitedBatchWork(TrackedMove tracked, Allocation row, StateView view) {
        EndingWork work =
                EndingWork.on(view, tracked.target.id, Objects.requireNonNullElse(ownerOf(tracked), tracked.job.key));
        if (fitsWithout(work.limited(), tracked, row, view)) {
            return ReasonCode.TARGET_AWAITS_LIMITED_WORK.with(tracked.target.id);
        }
        return fitsWithout(work.all(), tracked, row, view)
                ? ReasonCode.TARGET_AWAITS_UNLIMITED_WORK.with(tracked.target.id)
                : null;
    }

    private boolean fitsWithout(List<Allocation> ending, TrackedMove tracked, Allocation row, StateView view) {
        return !ending.isEmpty()
                && tried(view, own -> {
                            ending.forEach(own::stop);
                            return MoveRequests.refusal(own, view, row, tracked.target.id);
                        })
                        == null;
    }

    /** Why the planner would not place the successor on the target; null if it would. */
    @Nullable
    CodedReason refusal(TrackedMove tracked, Allocation row, StateView view) {
        return tried(view, own -> MoveRequests.refusal(own, view, row, tracked.target.id));
    }

    /**
     * Whether the move can wait for another move of the participant that {@code isOfUse} accepts. Only moves that are
     * earlier or under way count, so that no two wait for each other.
     */
    private static boolean hasPrecursor(
            TrackedMove tracked, OpenMoves.Participant participant, Predicate<TrackedMove> isOfUse) {
        return Stream.concat(participant.underWay.stream(), participant.open.headSet(tracked).stream())
                .anyMatch(other -> other.isToLeave() && isOfUse.test(other));
    }

    /** Whether the earlier moves to the target that hold room still fit, each after the departures before it. */
    private static boolean leavesRoomForEarlierMoves(TrackedMove tracked, NodeRow target, StateView view) {
        NodeAmounts sum = tracked.amounts;
        for (TrackedMove other : tracked.target.underWay) {
            boolean isArriving = other.target.equals(tracked.target) && other.isToArrive();
            sum = isArriving ? sum.plus(other.amounts) : sum;
        }
        NodeAmounts peak = sum;
        for (TrackedMove other : tracked.target.open.headSet(tracked)) {
            if (other.source.equals(tracked.target)) {
                sum = other.isToLeave() ? sum.minus(other.amounts) : sum;
            } else if (other.move().phase() == StoredMove.Phase.WAITING
                    && other.move().holdsRoom()) {
                sum = sum.plus(other.amounts);
                peak = peak.max(sum);
            }
        }
        return tracked.amounts.covers(peak)
                || NodeAmounts.freeOn(target.ordinal(), view).covers(peak);
    }

    private @Nullable CodedReason tried(StateView view, Function<PlacementTrial, @Nullable CodedReason> question) {
        try {
            PlacementTrial own = trial == null ? new PlacementTrial(view, List.of(), checks) : trial;
            trial = own;
            own.reset(view);
            return question.apply(own);
        } catch (InvariantBroken e) {
            throw e;
        } catch (RuntimeException | LinkageError | AssertionError | StackOverflowError e) {
            trial = null;
            return ReasonCode.MOVE_PLANNING_THREW.with(e); // A check of the embedder threw.
        }
    }
}
