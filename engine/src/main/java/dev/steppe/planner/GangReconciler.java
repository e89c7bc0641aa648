package dev.steppe.planner;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.placement.StopCause;
import dev.steppe.reconcile.Losses;
import dev.steppe.reconcile.ReconcileInput;
import dev.steppe.reconcile.ReconcileResult;
import dev.steppe.reconcile.ReconcileResult.Placement;
import dev.steppe.reconcile.Reconciler;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles a gang as one unit; see {@code engine/docs/jobs/all-at-once.md}, Losing a member. The reconciler decides
 * about each allocation by itself. This class holds its placements back while one member cannot be replaced, and
 * restarts a gang by showing it the other members as lost too. Used once.
 */
final class GangReconciler {
    private final JobVersion job;
    private final Evaluation evaluation;
    private final StateView view;
    private final Function<AllocationCursor, ReconcileInput> input;
    private final List<Allocation> rows;
    /** The newest allocation of each name, without canaries. */
    private final Map<Allocation.Slot, Allocation> holders = new HashMap<>(); // never iterated

    private GangReconciler(
            JobVersion job, Evaluation evaluation, StateView view, Function<AllocationCursor, ReconcileInput> input) {
        this.job = job;
        this.evaluation = evaluation;
        this.view = view;
        this.input = input;
        rows = view.allocationsOfJob(job.key());
        rows.stream().filter(row -> !row.origin().canary()).forEach(row -> holders.put(row.slot(), row));
    }

    /**
     * The changes for a service or batch job, gang or not.
     *
     * @param yields whether a gang has to start again as a whole, as it is in a deadlock with another
     * @param input what the reconciler needs if the job has these allocations
     */
    static ReconcileResult reconcile(
            @Nullable JobVersion job,
            Evaluation evaluation,
            StateView view,
            boolean yields,
            Function<AllocationCursor, ReconcileInput> input) {
        return job == null || job.stopped() || !job.spec().isGang()
                ? Reconciler.reconcile(input.apply(view.cursorOfJob(evaluation.job())))
                : new GangReconciler(job, evaluation, view, input).result(yields);
    }

    private ReconcileResult result(boolean yields) {
        if (MemberLoss.of(job.spec()) == MemberLoss.REPLACE && !yields) {
            Changes changes = new Changes(Reconciler.reconcile(input.apply(view.cursorOfJob(job.key()))));
            return changes.awaitsMember() && !changes.isUpdate() ? changes.withoutPlacements() : changes.wanted;
        }
        List<Allocation> live = rows.stream()
                .filter(row -> !row.isTerminal() && !row.origin().canary())
                .toList();
        Changes changes = changesWithout(List.of(), live.isEmpty());
        if (yields) {
            return changesWithout(
                            live.stream().filter(changes::isStoppedForRestart).toList(), true)
                    .wanted;
        }
        if (!live.isEmpty() && changes.losesMember(live.get(0))) {
            changes = changesWithout(
                    live.stream().filter(changes::isStoppedForRestart).toList(), true);
        }
        return changes.awaitsMember() || changes.leavesFailedMember()
                ? changes.withoutPlacements()
                : changes.withSharedAttempt();
    }

    /**
     * The changes if {@code stopping} are stopped. They and the members that were stopped before look lost, which the
     * reconciler replaces in every phase of a deployment.
     *
     * @param isDown whether no member runs afterwards
     */
    private Changes changesWithout(List<Allocation> stopping, boolean isDown) {
        Set<AllocationId> ids = stopping.stream().map(Allocation::id).collect(Collectors.toSet()); // look-up only
        List<Allocation> shown = rows.stream()
                .map(row -> ids.contains(row.id()) || awaitsRestart(row, isDown) ? asLost(row) : row)
                .toList();
        List<Allocation> disguised = rows.stream()
                .filter(row -> row.isShuttingDown() && awaitsRestart(row, isDown))
                .toList();
        ReconcileResult wanted = Reconciler.reconcile(
                input.apply(AllocationCursor.of(shown)), input.apply(AllocationCursor.of(disguised)));
        ApplyRule rule =
                MemberLoss.of(job.spec()) == MemberLoss.RESTART ? ApplyRule.GANGS_RESTART_WHOLE : ApplyRule.GANGS_YIELD;
        StopReason reason = view.follows(rule) ? StopReason.MEMBER_LOST : StopReason.NOT_NEEDED;
        List<Plan.Stop> stops = new ArrayList<>(wanted.stops());
        stopping.forEach(row -> stops.add(new Plan.Stop(row.id(), false, reason)));
        List<Placement> placements = wanted.placements().stream() // No other member may take the target of a move.
                .sorted(Comparator.comparing(placement -> !isPinned(placement)))
                .toList();
        if (isDown && !job.spec().type().runsToCompletion()) {
            failedSurplus(wanted).forEach(row -> stops.add(new Plan.Stop(row.id(), false, StopReason.NOT_NEEDED)));
            placements = placements.stream().map(this::stoppingFailedMember).toList();
        }
        return new Changes(with(wanted, placements, stops));
    }

    private static boolean isPinned(@Nullable Placement placement) {
        return placement != null && !placement.onlyNodeId().isEmpty();
    }

    /** A failed member that looked lost is stopped when it is replaced, as in any update of a service. */
    private Placement stoppingFailedMember(Placement placement) {
        Allocation previous = placement.previous() == null ? null : view.allocation(placement.previous());
        return previous != null && hasFailed(previous) && awaitsRestart(previous, true)
                ? placement.with(new Plan.Stop(previous.id(), false, StopReason.UPDATED), placement.rescheduled())
                : placement;
    }

    /** The failed members that looked lost and get no replacement, as the count is lower now. */
    private List<Allocation> failedSurplus(ReconcileResult wanted) {
        Set<AllocationId> replaced = wanted.placements().stream() // look-up only
                .map(Placement::previous)
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        return rows.stream()
                .filter(row -> hasFailed(row) && awaitsRestart(row, true) && !replaced.contains(row.id()))
                .toList();
    }

    /**
     * Whether the ended member is to be replaced by a restart of the gang. A failure before the current version does
     * not keep the gang down, since no update could replace that member alone.
     */
    private boolean awaitsRestart(Allocation row, boolean isDown) {
        boolean isOutdated = !row.origin().isOf(job)
                && row.createIndex() < job.indexes().jobModifyIndex()
                && job.spec().group(row.slot().group()).isPresent();
        // An eviction may have stopped a member before its drain did, and the reconciler leaves drained work undone.
        boolean isDrained = row.isServerTerminal()
                && row.origin().isOf(job)
                && row.history().transition().migrateDisablePlacement()
                && !row.status().endedAs(Allocation.Outcome.LOST)
                && !row.status().endedAs(Allocation.Outcome.TIMED_OUT);
        return row.history().next() == null
                && (wasStoppedForRestart(row) || isDrained || (isDown && isOutdated && hasFailed(row)));
    }

    private static boolean wasStoppedForRestart(Allocation row) {
        return row.status().cause() == StopCause.MEMBER_LOST;
    }

    private static boolean hasFailed(Allocation row) {
        return row.status().client() == ClientStatus.FAILED && !row.isServerTerminal();
    }

    private static boolean isBeyondCount(Allocation row, JobVersion version) {
        Allocation.Slot slot = row.slot();
        return slot.ordinal()
                >= version.spec().group(slot.group()).map(TaskGroup::count).orElse(0);
    }

    private static boolean hangs(Allocation row) {
        return row.status().overdue() && row.status().cause() == StopCause.HUNG;
    }

    private static Allocation asLost(Allocation row) {
        Allocation.Status lost = Allocation.Status.of(
                DesiredStatus.STOP, ClientStatus.LOST, row.status().health(), StopCause.NODE_LOST);
        return row.toBuilder().status(lost).history(History.NONE).build();
    }

    private static ReconcileResult with(ReconcileResult wanted, List<Placement> placements, List<Plan.Stop> stops) {
        return new ReconcileResult(
                placements,
                stops,
                wanted.updates(),
                wanted.marks(),
                wanted.followUps(),
                wanted.deployment(),
                wanted.active(),
                wanted.desiredUpdates());
    }

    /** A result of the reconciler, by allocation. No map or set is iterated. */
    private final class Changes {
        private final ReconcileResult wanted;
        private final Map<AllocationId, Plan.Stop> stops = new HashMap<>();
        private final Map<AllocationId, Placement> replacements = new HashMap<>();
        private final Set<Allocation.Slot> placedNames = new HashSet<>();
        private final Set<AllocationId> delayed = new HashSet<>();
        private final Set<AllocationId> disconnecting = new HashSet<>();

        Changes(ReconcileResult wanted) {
            this.wanted = wanted;
            wanted.stops().forEach(stop -> stops.put(stop.id(), stop));
            for (Plan.Mark mark : wanted.marks()) {
                if (mark.kind() == Plan.MarkKind.FOLLOW_UP) {
                    delayed.add(mark.id());
                } else if (mark.kind() == Plan.MarkKind.DISCONNECTED) {
                    disconnecting.add(mark.id());
                }
            }
            for (Placement placement : wanted.placements()) {
                if (placement.previous() != null) {
                    replacements.put(placement.previous(), placement);
                }
                for (int i = 0; !placement.canary() && i < placement.count(); i++) {
                    placedNames.add(new Allocation.Slot(job.key(), placement.group(), placement.ordinal() + i));
                }
            }
        }

        /** Whether the row is the newest allocation of its name, and has no successor now or after these changes. */
        private boolean isUnreplaced(Allocation row) {
            return row.equals(holders.get(row.slot()))
                    && row.history().next() == null
                    && !replacements.containsKey(row.id())
                    && !placedNames.contains(row.slot());
        }

        /** Whether a member has failed or was lost too often, and is not replaced now or ever. */
        boolean leavesFailedMember() {
            return rows.stream().anyMatch(this::isLeftFailed);
        }

        private boolean isLeftFailed(Allocation row) {
            boolean isGivenUp = isGivenUp(row);
            if (!(isGivenUp || (hasFailed(row) && !stops.containsKey(row.id()))) || !isUnreplaced(row)) {
                return false;
            }
            // The reconciler stops a surplus, but only ignores what has ended beyond the count of a batch job.
            return !isBeyondCount(row, job) || !(isGivenUp || job.spec().type().runsToCompletion());
        }

        /** Whether the member hangs or has been lost too often, counting a loss in these changes. */
        private boolean isGivenUp(Allocation row) {
            if (row.isTerminal()) {
                return Losses.isGivenUp(job, row) || (hangs(row) && row.origin().isOf(job));
            }
            Plan.Stop stop = stops.get(row.id());
            return stop != null
                    && stop.lost()
                    && view.follows(ApplyRule.LOSSES_ARE_BOUNDED)
                    && Losses.isGivenUpIfLost(job, row);
        }

        /** Whether a follow-up will replace a member: after its reschedule delay, or once its client has stopped it. */
        boolean awaitsMember() {
            for (Allocation row : rows) {
                Plan.Stop stop = stops.get(row.id());
                boolean isAwaited = stop != null
                        ? stop.lost() && stop.followUp() != 0 && isUnreplaced(row)
                        : (delayed.contains(row.id()) || hasOpenFollowUp(row))
                                && (isLeftFailed(row)
                                        || (row.status().client() == ClientStatus.LOST && isUnreplaced(row)));
                if (isAwaited
                        || (row.status().overdue()
                                && !hangs(row)
                                && row.origin().isOf(job))) {
                    return true;
                }
            }
            return false;
        }

        private boolean hasOpenFollowUp(Allocation row) {
            long followUpId = row.history().followUpEvalId();
            Evaluation followUp = followUpId == 0 || followUpId == evaluation.id() ? null : view.evaluation(followUpId);
            return followUp != null
                    && !followUp.status().isTerminal()
                    && followUp.trigger() != Evaluation.Trigger.MAX_DISCONNECT_TIMEOUT;
        }

        /** Whether a new version is being rolled out, which a member of the old version must not delay. */
        boolean isUpdate() {
            return !wanted.updates().isEmpty()
                    || !wanted.deployment().create().isEmpty()
                    || wanted.placements().stream()
                            .anyMatch(placement ->
                                    placement.canary() || (placement.stop() != null && !placement.rescheduled()));
        }

        /** Whether the gang has lost a member since {@code oldest}, its oldest live member, was placed. */
        boolean losesMember(Allocation oldest) {
            for (Allocation row : rows) {
                if (!row.origin().canary() && (row.isTerminal() ? hasLeftGap(row, oldest) : isLeaving(row))) {
                    return true;
                }
            }
            return false;
        }

        private boolean isLeaving(Allocation live) {
            Plan.Stop stop = stops.get(live.id());
            Placement replacement = replacements.get(live.id());
            return stop == null
                    ? replacement != null && replacement.rescheduled()
                    : stop.reason() == StopReason.MIGRATING
                            || (stop.lost() && live.history().next() == null);
        }

        /**
         * Whether the ended member is missing from the running gang. A name that a plan has stopped is missing only if
         * the count has grown since.
         */
        private boolean hasLeftGap(Allocation ended, Allocation oldest) {
            Placement replacement = replacements.get(ended.id());
            if (replacement != null && replacement.stop() != null) {
                return replacement.rescheduled();
            }
            // An abandoned member, which its worker no longer has, was not stopped by a plan either.
            boolean isUnplanned = ended.status().desired() != DesiredStatus.STOP
                    || ended.status().cause() == StopCause.ABANDONED;
            return isLeftFailed(ended)
                    || (isUnplanned
                            && ended.modifyIndex() > oldest.createIndex()
                            && ended.equals(holders.get(ended.slot()))
                            && placedNames.contains(ended.slot())
                            && !wasPlacedWithout(oldest, ended));
        }

        /**
         * Whether the gang has started again since {@code ended} was placed, in a version without that name. The row's
         * last change does not show this, as a client may report the end of an evicted member at any time.
         */
        private boolean wasPlacedWithout(Allocation oldest, Allocation ended) {
            Allocation.Origin origin = oldest.origin();
            JobVersion version = view.jobVersion(job.key(), origin.jobCreateIndex(), origin.jobVersion());
            return version != null && oldest.createIndex() > ended.createIndex() && isBeyondCount(ended, version);
        }

        /**
         * Whether the restart has to add a stop for the live member. Lost and moving members have stops of their own. A
         * disconnected member that must not be replaced is left alone.
         */
        boolean isStoppedForRestart(Allocation live) {
            Plan.Stop stop = stops.get(live.id());
            boolean isAway = live.status().client() == ClientStatus.UNKNOWN || disconnecting.contains(live.id());
            return stop == null
                    ? !isAway
                            || replacements.containsKey(live.id())
                            || live.history().next() != null
                    : !stop.lost() && !isPinned(replacements.get(live.id()));
        }

        /** The changes that do not depend on placements. */
        ReconcileResult withoutPlacements() {
            return wanted.placements().isEmpty()
                    ? wanted
                    : new ReconcileResult(
                            List.of(),
                            wanted.stops(),
                            List.of(),
                            wanted.marks(),
                            wanted.followUps(),
                            new Plan.DeploymentChange(
                                    List.of(), wanted.deployment().cancelId(), false),
                            wanted.active(),
                            wanted.desiredUpdates());
        }

        /**
         * The changes, with a restart after a failure counted as a reschedule attempt of every member. The limit of
         * attempts then holds whichever member fails next.
         */
        ReconcileResult withSharedAttempt() {
            if (wanted.placements().stream().noneMatch(placement -> placement.rescheduled() && !placement.canary())) {
                return wanted;
            }
            return with(
                    wanted, wanted.placements().stream().map(this::asAttempt).toList(), wanted.stops());
        }

        private Placement asAttempt(Placement placement) {
            AllocationId id = placement.previous();
            Allocation previous = id == null ? null : view.allocation(id);
            Plan.Stop stop = id == null ? null : stops.get(id);
            boolean isRestarted = (stop != null && stop.reason() == StopReason.MEMBER_LOST)
                    || (previous != null && wasStoppedForRestart(previous));
            return isRestarted ? placement.with(placement.stop(), true) : placement;
        }
    }
}
