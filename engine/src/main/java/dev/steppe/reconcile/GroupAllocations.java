package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.MarkKind;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.RescheduleSplit.Due;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The allocations of one group, sorted by what happens to them; see {@code engine/docs/internals/reconciliation.md}, Steps. Also
 * stops lost and surplus allocations. Used once.
 */
final class GroupAllocations {
    static final Comparator<Allocation> BY_ORDINAL =
            Comparator.comparingInt((Allocation one) -> one.slot().ordinal()).thenComparing(Allocation::id);

    final Map<AllocationId, Allocation> untainted;
    final Map<AllocationId, Allocation> migrating;
    final Map<AllocationId, Allocation> lost;
    final Map<AllocationId, Allocation> disconnecting;
    /** Rescheduled now. */
    final Map<AllocationId, Allocation> rescheduledNow;
    /** Rescheduled later; they keep their names until then. */
    final Map<AllocationId, Due> rescheduledLater;
    /** The canaries of the current deployment that exist. */
    final Map<AllocationId, Allocation> canaries;
    /** Positions of the follow-ups of stopped allocations. */
    final Map<AllocationId, Integer> followUps; // never iterated

    /** Allocations to stop after the promotion of the canaries, as the current version has a lower count. */
    final Set<AllocationId> leaving; // never iterated

    final DesiredUpdateCounts counts = new DesiredUpdateCounts();
    final AllocationSlots slots;
    /** Whether there are, or were, allocations of the current version. */
    boolean hasCurrent;
    /** Whether the client of a lost allocation may still run it, so that its replacement must wait. */
    boolean isWaiting;

    private final ReconcileInput reconcileInput;
    private final JobVersion job;
    private final TaskGroup group;
    private final DeploymentContext deploymentContext;
    private final ReconcileDraft reconcileDraft;
    private final List<Allocation> allocations;
    private final AllocationClassifier allocationClassifier;
    private final boolean isEmptyGroup; // the group has no allocations
    private final boolean isBatch;
    private final boolean isCanarying;
    private final Map<AllocationId, Allocation> all;
    private final Map<AllocationId, Allocation> reconnecting;
    private @Nullable ServingVersion serving; // created on demand
    private @Nullable SpecDifference difference; // created on demand

    /** {@code allocations}: all of the group. */
    GroupAllocations(
            ReconcileInput reconcileInput,
            JobVersion job,
            TaskGroup group,
            DeploymentContext deploymentContext,
            ReconcileDraft draft,
            List<Allocation> allocations) {
        this.reconcileInput = reconcileInput;
        this.job = job;
        this.group = group;
        this.deploymentContext = deploymentContext;
        this.reconcileDraft = draft;
        allocationClassifier = new AllocationClassifier(reconcileInput, group.name());
        isBatch = job.spec().type().runsToCompletion();
        Deployment.GroupState state = deploymentContext.groupState(group.name());
        isCanarying = state != null && state.canaries().isWaiting();
        slots = new AllocationSlots(group.count());
        this.allocations = allocations;
        isEmptyGroup = allocations.isEmpty();
        untainted = newMap();
        migrating = newMap();
        lost = newMap();
        disconnecting = newMap();
        rescheduledNow = newMap();
        rescheduledLater = newMap();
        canaries = newMap();
        followUps = newMap();
        leaving = isEmptyGroup ? Set.of() : new HashSet<>();
        all = newMap();
        reconnecting = newMap();
    }

    /** A map in the order of the allocations; groups without allocations share an immutable one. */
    private <V> Map<AllocationId, V> newMap() {
        return isEmptyGroup ? Map.of() : new LinkedHashMap<>();
    }

    /** Classifies all allocations of the group. */
    void classify() {
        if (isEmptyGroup) {
            return;
        }
        for (Allocation one : allocations) {
            if (isRelevant(one)) {
                all.put(one.id(), one);
            }
        }
        stopOldCanaries();
        findCanaries();
        for (Allocation one : all.values()) {
            hasCurrent |= isCurrent(one);
            sort(one);
        }
        Deployment active = deploymentContext.active();
        takeSplit(split(active, List.copyOf(untainted.values()), false), untainted);
        takeSplit(split(active, migrating.values(), false), null);
        if (!reconnecting.isEmpty()) {
            reconnect();
        }
        disconnect(active);
        scheduleEndOfLost();
        scheduleLater();
        takeNames();
        stopSurplus();
    }

    /** The version that serves while canaries are being tried. */
    ServingVersion serving() {
        ServingVersion known = serving;
        if (known == null) {
            known = new ServingVersion(reconcileInput, job, group, deploymentContext, allocations);
            serving = known;
        }
        return known;
    }

    /** Compares allocations of the group with the current version. */
    SpecDifference difference() {
        SpecDifference known = difference;
        if (known == null) {
            known = new SpecDifference(reconcileInput, job, group);
            difference = known;
        }
        return known;
    }

    boolean isCurrent(Allocation one) {
        return one.origin().jobVersion() == job.version() && isSameIncarnation(one);
    }

    private boolean isSameIncarnation(Allocation one) {
        return one.origin().jobCreateIndex() == job.indexes().createIndex();
    }

    /**
     * Filters out stopped allocations. For batch jobs, those that ended under another version stay only if they
     * succeeded, so that they are not run again.
     */
    private boolean isRelevant(Allocation one) {
        if (!isBatch) {
            return !one.isServerTerminal();
        }
        if (one.isServerTerminal() && one.history().transition().reschedule()) {
            return false;
        }
        boolean isOver = one.isTerminal() && !isCurrent(one);
        boolean hasSucceeded = isSameIncarnation(one) && one.status().client() == ClientStatus.COMPLETE;
        if (isOver && !hasSucceeded) {
            counts.ignore++;
            return false;
        }
        return true;
    }

    /** Stops the canaries of a failed version, and those of a version that was replaced before it was promoted. */
    private void stopOldCanaries() {
        deploymentContext.others().forEach(this::stopCanaries);
        Deployment current = deploymentContext.current();
        if (current != null && deploymentContext.isFailed()) {
            stopCanaries(current);
        }
    }

    private void stopCanaries(Deployment givenUp) {
        for (Deployment.GroupState state : givenUp.groups()) {
            for (AllocationId id : state.canaries().placed()) {
                Allocation one = state.canaries().promoted() ? null : all.remove(id);
                if (one != null) {
                    reconcileDraft.stop(one, StopReason.CANARY, 0);
                    counts.stop++;
                }
            }
        }
    }

    /**
     * Finds the canaries of the current deployment. Lost and migrating canaries are stopped, and replaced by new
     * canaries.
     */
    private void findCanaries() {
        Deployment current = deploymentContext.current();
        if (current == null) {
            return;
        }
        for (Deployment.GroupState state : current.groups()) {
            for (AllocationId id : state.canaries().placed()) {
                Allocation one = all.get(id);
                AllocationClassifier.Category category =
                        one == null ? AllocationClassifier.Category.IGNORED : allocationClassifier.of(one);
                if (one != null && category == AllocationClassifier.Category.UNTAINTED) {
                    canaries.put(id, one);
                } else if (one != null
                        && (category == AllocationClassifier.Category.MIGRATING
                                || category == AllocationClassifier.Category.LOST)) {
                    reconcileDraft.stop(
                            one,
                            category == AllocationClassifier.Category.LOST ? StopReason.LOST : StopReason.MIGRATING,
                            0);
                    all.remove(id);
                }
            }
        }
    }

    private void sort(Allocation one) {
        switch (allocationClassifier.of(one)) {
            case UNTAINTED -> untainted.put(one.id(), one);
            case MIGRATING -> migrating.put(one.id(), one);
            case LOST, EXPIRING -> lost.put(one.id(), one);
            case DISCONNECTING -> disconnecting.put(one.id(), one);
            case RECONNECTING -> reconnecting.put(one.id(), one);
            case IGNORED -> counts.ignore++;
        }
    }

    private RescheduleSplit split(
            @Nullable Deployment active, Collection<Allocation> allocations, boolean isDisconnecting) {
        return new RescheduleSplit(allocationClassifier, isBatch, reconcileInput.nowMs(), active)
                .add(allocations, isDisconnecting);
    }

    /** @param staying its contents are replaced with the allocations that stay; null = ignore them */
    private void takeSplit(RescheduleSplit split, @Nullable Map<AllocationId, Allocation> staying) {
        if (staying != null) {
            staying.clear();
            staying.putAll(split.untainted);
        }
        rescheduledNow.putAll(split.rescheduledNow);
        split.rescheduledLater.forEach(
                due -> rescheduledLater.put(due.allocation().id(), due));
    }

    private void reconnect() {
        Map<AllocationId, Allocation> everything = new LinkedHashMap<>();
        allocations.forEach(one -> everything.put(one.id(), one));
        Reconnection answer = new Reconnection(everything, job, allocationClassifier).add(reconnecting.values());
        answer.stopped.forEach((id, reason) -> {
            Allocation one = everything.get(id);
            if (one != null) {
                reconcileDraft.stop(one, reason, 0);
                counts.stop++;
            }
            for (Map<AllocationId, ?> set :
                    List.of(untainted, migrating, lost, disconnecting, rescheduledNow, rescheduledLater, canaries)) {
                set.remove(id);
            }
        });
        answer.reconnected.forEach((id, one) -> {
            untainted.put(id, one);
            if (one.status().client() == ClientStatus.RUNNING) {
                reconcileDraft.marks.add(new Plan.Mark(id, MarkKind.RECONNECTED, 0));
                counts.reconnect++;
            }
        });
    }

    /**
     * Reschedules allocations on disconnected nodes if their policy says so, and schedules a follow-up for the end of
     * the disconnect timeout.
     */
    private void disconnect(@Nullable Deployment active) {
        if (disconnecting.isEmpty()) {
            return;
        }
        RescheduleSplit split = split(active, disconnecting.values(), true);
        takeSplit(split, null);
        untainted.putAll(split.untainted);
        List<Due> dues = new ArrayList<>();
        for (Allocation one : disconnecting.values()) {
            dues.add(new Due(
                    one,
                    reconcileInput.nowMs()
                            + allocationClassifier.policiesOf(one).disconnect().lostAfterMs()));
        }
        Map<AllocationId, Integer> positions = reconcileDraft.scheduleFollowUps(dues, Trigger.MAX_DISCONNECT_TIMEOUT);
        for (AllocationId id : disconnecting.keySet()) {
            reconcileDraft.marks.add(new Plan.Mark(id, MarkKind.DISCONNECTED, positions.getOrDefault(id, 0)));
        }
        counts.disconnect = disconnecting.size();
    }

    /** Schedules follow-ups for lost allocations that their clients may still run. */
    private void scheduleEndOfLost() {
        List<Due> dues = new ArrayList<>();
        for (Allocation one : lost.values()) {
            long endedByMs = endedByMs(one);
            if (endedByMs > reconcileInput.nowMs()) {
                dues.add(new Due(one, endedByMs));
            }
        }
        isWaiting = !dues.isEmpty();
        followUps.putAll(reconcileDraft.scheduleFollowUps(dues, Trigger.ALLOC_FAILURE));
    }

    private long endedByMs(Allocation one) {
        return DisconnectTimeouts.endedByMs(
                one, allocationClassifier.groupOf(one).orElse(group), reconcileInput.nowMs());
    }

    /** Whether it was lost earlier and its client may still run it; a follow-up comes when that has certainly ended. */
    boolean mayStillRun(Allocation one) {
        return one.history().followUpEvalId() != 0
                && !allocationClassifier.isFollowUpOf(one)
                && endedByMs(one) > reconcileInput.nowMs();
    }

    /** Schedules follow-ups for the allocations that are rescheduled later. */
    private void scheduleLater() {
        Map<AllocationId, Integer> positions =
                reconcileDraft.scheduleFollowUps(List.copyOf(rescheduledLater.values()), Trigger.ALLOC_RESCHEDULE);
        for (AllocationId id : rescheduledLater.keySet()) {
            int position = positions.getOrDefault(id, 0);
            if (migrating.containsKey(id)) {
                followUps.put(id, position);
            } else {
                reconcileDraft.marks.add(new Plan.Mark(id, MarkKind.FOLLOW_UP, position));
            }
        }
        counts.rescheduleNow = rescheduledNow.size();
        counts.rescheduleLater = rescheduledLater.size();
    }

    /** Registers the names that are in use. */
    private void takeNames() {
        Map<AllocationId, Allocation> holders = new LinkedHashMap<>(untainted);
        holders.putAll(migrating);
        holders.putAll(rescheduledNow);
        holders.putAll(lost);
        for (Allocation one : holders.values()) {
            if (isCanarying && isCanary(one)) {
                slots.takeForCanary(one.slot().ordinal());
            } else {
                slots.take(one.slot().ordinal());
            }
        }
    }

    boolean isCanary(Allocation one) {
        return canaries.containsKey(one.id()) || one.origin().canary();
    }

    /** Stops lost allocations, then those beyond the group's count, the least useful first. */
    private void stopSurplus() {
        for (Allocation one : lost.values()) {
            reconcileDraft.stop(one, StopReason.LOST, followUps.getOrDefault(one.id(), 0));
            counts.stop++;
        }
        List<Allocation> working = new ArrayList<>();
        for (Allocation one : untainted.values()) {
            boolean isApart = isCanarying && isCanary(one);
            if (!isApart && one.status().client() != ClientStatus.UNKNOWN) {
                working.add(one);
            }
        }
        if (!isCanarying && !canaries.isEmpty()) {
            stopReplacedByCanaries(working);
        }
        int surplus = working.size() + migrating.size() - group.count();
        if (surplus <= 0) {
            return;
        }
        working.removeIf(Allocation::isServerTerminal);
        int stayingCount =
                triesCanaries() ? Math.min(surplus, Math.max(0, serving().count() - group.count())) : 0;
        surplus -= stayingCount;
        surplus = stopHighest(new ArrayList<>(migrating.values()), surplus);
        List<Allocation> failed = new ArrayList<>(working);
        failed.removeIf(one -> one.status().client() != ClientStatus.FAILED);
        surplus = stopHighest(failed, surplus);
        working.removeIf(one -> one.status().client() == ClientStatus.FAILED);
        stopHighest(working, surplus);
        working.removeIf(one -> !untainted.containsKey(one.id()));
        keepUntilPromotion(working, stayingCount);
    }

    /**
     * Keeps the {@code count} highest names of {@code working} until the canaries are promoted; stops them now if they
     * were the only reason for canaries.
     */
    private void keepUntilPromotion(List<Allocation> working, int count) {
        working.sort(BY_ORDINAL.reversed());
        List<Allocation> kept = new ArrayList<>(working.subList(0, Math.min(count, working.size())));
        kept.forEach(one -> leaving.add(one.id()));
        if (!kept.isEmpty() && !triesCanaries()) {
            leaving.clear();
            stopHighest(kept, kept.size());
        }
    }

    /**
     * Whether canaries of the current version are being tried, or will be because some allocation needs a destructive
     * update.
     */
    private boolean triesCanaries() {
        Deployment.GroupState state = deploymentContext.groupState(group.name());
        boolean mayTry = group.update().canary() > 0
                && !group.update().isNone()
                && (state == null || !state.canaries().promoted());
        return isCanarying
                || (mayTry
                        && !deploymentContext.isHalted()
                        && untainted.values().stream()
                                .filter(one -> !leaving.contains(one.id()))
                                .anyMatch(one -> difference().of(one) == SpecDifference.Verdict.DESTRUCTIVE));
    }

    /**
     * Stops old allocations whose canaries were promoted, as far as the group has too many. Allocations that are
     * rescheduled now count as well: otherwise a successor would get the name of a canary, and be stopped at once.
     */
    private void stopReplacedByCanaries(List<Allocation> working) {
        List<Allocation> namesakes = new ArrayList<>(working);
        for (Allocation one : rescheduledNow.values()) {
            if (!migrating.containsKey(one.id()) && !disconnecting.containsKey(one.id())) {
                namesakes.add(one);
            }
        }
        int surplus = namesakes.size() + migrating.size() - group.count();
        BitSet promoted = new BitSet();
        canaries.values().forEach(one -> promoted.set(one.slot().ordinal()));
        namesakes.removeIf(one -> one.isServerTerminal()
                || canaries.containsKey(one.id())
                || !promoted.get(one.slot().ordinal()));
        stopHighest(namesakes, Math.max(0, surplus));
        working.removeIf(one -> !untainted.containsKey(one.id()));
    }

    /** Stops up to {@code surplus} candidates, the highest names first; returns the remaining surplus. */
    private int stopHighest(List<Allocation> candidates, int surplus) {
        candidates.sort(BY_ORDINAL.reversed());
        int count = Math.min(surplus, candidates.size());
        for (Allocation one : candidates.subList(0, count)) {
            reconcileDraft.stop(one, StopReason.NOT_NEEDED, followUps.getOrDefault(one.id(), 0));
            counts.stop++;
            untainted.remove(one.id());
            migrating.remove(one.id());
            canaries.remove(one.id());
            counts.rescheduleNow -= rescheduledNow.remove(one.id()) == null ? 0 : 1;
            slots.release(one.slot().ordinal());
        }
        return surplus - count;
    }
}
