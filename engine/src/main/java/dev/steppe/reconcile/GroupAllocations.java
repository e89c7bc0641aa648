package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.MarkKind;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.AllocationClassifier.Category;
import dev.steppe.reconcile.RescheduleSplit.Due;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The allocations of one group, sorted by what happens to them; see {@code engine/docs/internals/reconciliation.md},
 * Steps. Also stops lost and surplus allocations. Used once.
 *
 * <p>A group above its count stops, in this order and highest index first:
 *
 * <ol>
 *   <li>outdated allocations whose canary was promoted;
 *   <li>migrating allocations, which must move anyway;
 *   <li>failed allocations, and others that are due for rescheduling;
 *   <li>second holders of a name;
 *   <li>all others.
 * </ol>
 *
 * <p>A serving replica is passed over if the group cannot spare it, and then one that does not serve stops instead.
 *
 * <p>{@code unknown} allocations count only under the first rule, so that no successor takes a promoted canary's name.
 * An {@code unknown} allocation beyond the count is not updated, and one that has a replacement does not count at all.
 */
final class GroupAllocations extends GroupStep {
    static final Comparator<Allocation> BY_ORDINAL = Comparator.comparingInt(
                    (Allocation allocation) -> allocation.slot().ordinal())
            .thenComparing(Allocation::id);

    /** The positions of the untainted allocations among those of the job. */
    final BitSet untainted = new BitSet();

    final Map<AllocationId, Allocation> migrating = new LinkedHashMap<>();
    final Map<AllocationId, Allocation> lost = new LinkedHashMap<>();
    final Map<AllocationId, Allocation> disconnecting = new LinkedHashMap<>();
    final Map<AllocationId, Allocation> rescheduledNow;
    /** The allocations that are rescheduled later; they keep their names until then. */
    final Map<AllocationId, Due> rescheduledLater;
    /** The canaries of the current deployment that exist. */
    final Map<AllocationId, Allocation> canaries = new LinkedHashMap<>();
    /** Positions of the follow-ups of stopped allocations. */
    final Map<AllocationId, Integer> followUps = new LinkedHashMap<>(); // never iterated

    /** The names that ended allocations of a batch job keep; these have no positions. */
    final BitSet endedNames;

    final AllocationSlots slots;
    final AllocationClassifier classifier;
    final SpecDifference difference;
    final LostWaits lostWaits;
    final Replacements replacements;
    /**
     * Whether there are allocations of the current version. Stopped ones count too, since a stop must not change the
     * answer.
     */
    boolean hasCurrent;

    private final BitSet members;
    private final List<Allocation> givenUp = new ArrayList<>();
    private final RescheduleSplit split;
    private final boolean isBatch;
    private final boolean isCanarying;
    private final Map<AllocationId, Allocation> reconnecting = new LinkedHashMap<>();
    private final Set<AllocationId> leaving = new HashSet<>(); // never iterated
    private @Nullable ServingVersion serving; // created on demand

    /** Creates the step for {@code members}, the positions of all allocations of the group. */
    GroupAllocations(GroupStep whole, BitSet members) {
        super(whole);
        classifier = new AllocationClassifier(input, group.name());
        lostWaits = new LostWaits(this, classifier);
        replacements = new Replacements(this, members);
        isBatch = job.spec().type().runsToCompletion();
        difference = new SpecDifference(this);
        split = new RescheduleSplit(this, classifier);
        rescheduledNow = split.rescheduledNow;
        rescheduledLater = split.rescheduledLater;
        Deployment.GroupState state = context.groupState(group.name());
        isCanarying = state != null && state.canaries().isWaiting();
        EndedAllocations.Group ended = allocations.ended.of(group.name());
        endedNames = ended.names;
        count(Change.IGNORE, ended.allocationCount);
        count(Change.LOST_TOO_OFTEN, ended.givenUpCount);
        slots = new AllocationSlots(group.count(), endedNames);
        this.members = members;
    }

    /** Classifies all allocations of the group. */
    void classify() {
        BitSet relevant = new BitSet();
        for (int position = members.nextSetBit(0); position >= 0; position = members.nextSetBit(position + 1)) {
            hasCurrent = hasCurrent || allocations.origin(position).isOf(job);
            sortOut(position, relevant);
        }
        List<JobMoves.Pair> pairs = input.moves().pairs();
        for (int i = 0; i < pairs.size(); i++) {
            int position = allocations.positionOf(pairs.get(i).successor());
            if (position >= 0) {
                relevant.clear(position); // Its predecessor counts for both.
            }
        }
        for (Deployment other : context.others()) {
            sortCanaries(other, true, relevant);
        }
        Deployment current = context.current();
        if (current != null) {
            sortCanaries(current, context.isFailed(), relevant);
        }
        for (int position = relevant.nextSetBit(0); position >= 0; position = relevant.nextSetBit(position + 1)) {
            untainted.set(position, classifier.isSteady(position) || sort(allocations.record(position)));
        }
        if (!reconnecting.isEmpty()) {
            reconnect();
        }
        JobMoves.Next next = input.moves().next();
        if (next != null && !next.startsFirst() && stays(next.allocation()) && replacements.takeForMove(next)) {
            untainted.clear(allocations.positionOf(next.allocation().id()));
            migrating.put(next.allocation().id(), next.allocation());
        }
        disconnect();
        followUps.putAll(lostWaits.begin(lost.values()));
        takeNames();
        stopSurplus();
        scheduleLater();
        leaveUnknownSurplus();
    }

    /** Whether the allocation is of this group, and nothing has happened to it in this pass. */
    boolean stays(Allocation allocation) {
        int position = allocations.positionOf(allocation.id());
        return position >= 0
                && untainted.get(position)
                && !allocations.isTerminal(position)
                && allocations.status(position).client() != ClientStatus.UNKNOWN
                && !disconnecting.containsKey(allocation.id());
    }

    /** The version that serves while canaries are being tried. */
    ServingVersion serving() {
        serving = serving == null ? new ServingVersion(this, members) : serving;
        return serving;
    }

    /**
     * Adds the allocation to {@code relevant}, unless it is stopped or has to be. A stopped allocation counts only if a
     * drain has stopped it for good, or it is overdue or lost too often.
     */
    private void sortOut(int position, BitSet relevant) {
        boolean isBeyondCount =
                allocations.ended.isBeyondCount(group, allocations.ordinal(position), allocations.origin(position));
        if (allocations.isServerTerminal(position)) {
            boolean isDrained = isBatch && !isBeyondCount && EndedAllocations.isDrained(job, allocations.row(position));
            boolean keepsName = isDrained
                    || (allocations.status(position).overdue()
                            && allocations.origin(position).isOf(job));
            untainted.set(position, keepsName);
            if (allocations.ordinal(position) < group.count() && Losses.isGivenUp(job, allocations.row(position))) {
                givenUp.add(allocations.record(position));
            } else if (!EndedAllocations.isOfPurgedJob(job, allocations.origin(position))) {
                count(Change.IGNORE, isBatch && !keepsName ? 1 : 0);
            }
        } else if (isBeyondCount || isUnstartable(position)) {
            stop(allocations.record(position), StopReason.NOT_NEEDED);
        } else {
            relevant.set(position);
        }
    }

    private boolean isUnstartable(int position) {
        return input.isUnstartable(allocations.status(position), allocations.origin(position))
                && classifier.of(allocations.record(position)) == Category.UNTAINTED;
    }

    /**
     * Stops the canaries of a deployment that was given up before its promotion, and notes those of the current one.
     * Lost and migrating canaries are stopped, and replaced by new canaries, unless they were promoted.
     */
    private void sortCanaries(Deployment deployment, boolean isGivenUp, BitSet relevant) {
        for (Deployment.GroupState state : deployment.groups()) {
            for (AllocationId id : state.canaries().placed()) {
                int position = allocations.positionOf(id);
                if (position < 0 || !relevant.get(position)) {
                    continue;
                }
                if (isGivenUp && !state.canaries().promoted()) {
                    relevant.clear(position);
                    stop(allocations.record(position), StopReason.CANARY);
                } else if (deployment.equals(context.current())) {
                    sortCanary(position, relevant);
                }
            }
        }
    }

    private void sortCanary(int position, BitSet relevant) {
        Allocation canary = allocations.record(position);
        Category category = classifier.of(canary);
        boolean isLost = category == Category.LOST;
        if (category == Category.UNTAINTED) {
            canaries.put(canary.id(), canary);
        } else if (canary.origin().canary() && (isLost || category == Category.MIGRATING)) {
            draft.stop(canary, isLost ? StopReason.LOST : StopReason.MIGRATING, 0);
            relevant.clear(position);
        }
    }

    /** Returns whether the allocation is untainted and stays. */
    private boolean sort(Allocation allocation) {
        switch (classifier.of(allocation)) {
            case UNTAINTED -> {
                return split.add(allocation, false);
            }
            case MIGRATING -> migrate(allocation);
            case LOST, EXPIRING -> lost.put(allocation.id(), allocation);
            case DISCONNECTING -> disconnecting.put(allocation.id(), allocation);
            case RECONNECTING -> reconnecting.put(allocation.id(), allocation);
        }
        return false;
    }

    private void migrate(Allocation allocation) {
        if (isReplaced(allocation)) {
            stop(allocation, StopReason.NOT_NEEDED);
        } else {
            migrating.put(allocation.id(), allocation);
            split.add(allocation, false);
        }
    }

    /**
     * Whether the allocation was replaced while its node was disconnected, so that it holds no name and gets no second
     * replacement. An allocation that has reconnected still names the replacement that was stopped then.
     */
    private static boolean isReplaced(Allocation allocation) {
        return allocation.history().next() != null && !DisconnectTimeouts.hasReconnected(allocation);
    }

    private void reconnect() {
        Reconnection response = new Reconnection(this, classifier).add(reconnecting.values());
        response.stopped.forEach((id, reason) -> stop(allocations.record(allocations.positionOf(id)), reason));
        Deployment.GroupState state = context.groupState(group.name());
        response.reconnected.forEach((id, allocation) -> {
            untainted.set(allocations.positionOf(id));
            if (state != null && state.canaries().placed().contains(id)) {
                canaries.put(id, allocation);
            }
            if (allocation.status().client() == ClientStatus.RUNNING) {
                draft.marks.add(new Plan.Mark(id, MarkKind.RECONNECTED, 0));
                count(Change.RECONNECT, 1);
            }
        });
    }

    /**
     * Reschedules allocations on disconnected nodes if their policy says so, and schedules a follow-up for the end of
     * the disconnect timeout.
     */
    private void disconnect() {
        List<Due> dues = new ArrayList<>();
        for (Allocation allocation : disconnecting.values()) {
            untainted.set(
                    allocations.positionOf(allocation.id()), !isReplaced(allocation) && split.add(allocation, true));
            long lostAfterMs = classifier.policiesOf(allocation).disconnect().lostAfterMs();
            dues.add(new Due(allocation, input.nowMs() + lostAfterMs));
        }
        Map<AllocationId, Integer> positions = draft.scheduleFollowUps(dues, Trigger.MAX_DISCONNECT_TIMEOUT);
        for (AllocationId id : disconnecting.keySet()) {
            draft.marks.add(new Plan.Mark(id, MarkKind.DISCONNECTED, positions.getOrDefault(id, 0)));
        }
        count(Change.DISCONNECT, disconnecting.size());
    }

    /** Schedules follow-ups for the allocations that are rescheduled later. */
    private void scheduleLater() {
        Map<AllocationId, Integer> positions =
                draft.scheduleFollowUps(List.copyOf(rescheduledLater.values()), Trigger.ALLOC_RESCHEDULE);
        for (AllocationId id : rescheduledLater.keySet()) {
            int position = positions.getOrDefault(id, 0);
            if (migrating.containsKey(id)) {
                followUps.put(id, position);
            } else {
                draft.marks.add(new Plan.Mark(id, MarkKind.FOLLOW_UP, position));
            }
        }
        count(Change.RESCHEDULE_NOW, rescheduledNow.size());
        count(Change.RESCHEDULE_LATER, rescheduledLater.size());
    }

    /** The allocations that are untainted, migrate, or are rescheduled now. The caller owns the set. */
    BitSet holders() {
        BitSet union = new BitSet(untainted.length());
        union.or(untainted);
        if (!migrating.isEmpty() || !rescheduledNow.isEmpty()) {
            migrating.keySet().forEach(id -> union.set(allocations.positionOf(id)));
            rescheduledNow.keySet().forEach(id -> union.set(allocations.positionOf(id)));
        }
        return union;
    }

    /** Registers the names that are in use. */
    private void takeNames() {
        BitSet holders = holders();
        for (Allocation allocation : lost.values()) {
            // An allocation that was replaced while its node was disconnected passes its name on to nobody.
            if (allocation.history().next() == null) {
                holders.set(allocations.positionOf(allocation.id()));
            }
        }
        for (int position = holders.nextSetBit(0); position >= 0; position = holders.nextSetBit(position + 1)) {
            if (isUnknownAndReplaced(position)) {
                continue;
            }
            if (isCanarying && isCanary(position)) {
                slots.takeForCanary(allocations.ordinal(position));
            } else {
                slots.take(allocations.ordinal(position));
            }
        }
        // A predecessor that has reconnected may run under the name again.
        for (Allocation last : givenUp) {
            if (!slots.isTaken(last.slot().ordinal())) {
                slots.take(last.slot().ordinal());
                untainted.set(allocations.positionOf(last.id()));
                count(Change.LOST_TOO_OFTEN, 1);
            }
        }
        if (!slots.hasShared()) {
            return;
        }
        // Finished work is no surplus beside its drained replacement: a stop would have the next version repeat it.
        for (Allocation done : allocations.records(AllocationColumns.where(
                untainted, position -> isDoneBesideReplacement(position) || hasLostToOriginal(position)))) {
            untainted.clear(allocations.positionOf(done.id()));
            slots.release(done.slot().ordinal());
        }
    }

    /**
     * Whether the allocation is a replacement that has lost to its reconnected original. Below level 4, a late mark can
     * make such a replacement look drained.
     */
    private boolean hasLostToOriginal(int position) {
        return allocations.status(position).cause() == StopCause.RECONNECTED
                && slots.isShared(allocations.ordinal(position));
    }

    private boolean isDoneBesideReplacement(int position) {
        return allocations.status(position).client() == ClientStatus.COMPLETE
                && slots.isShared(allocations.ordinal(position))
                && allocations.record(position).history().next() != null;
    }

    /** Whether the allocation is unknown, and its replacement has taken over its name. */
    boolean isUnknownAndReplaced(int position) {
        return allocations.status(position).client() == ClientStatus.UNKNOWN
                && isReplaced(allocations.record(position));
    }

    boolean isCanary(Allocation allocation) {
        return canaries.containsKey(allocation.id()) || allocation.origin().canary();
    }

    boolean isCanary(int position) {
        return allocations.origin(position).canary()
                || (!canaries.isEmpty() && canaries.containsKey(allocations.id(position)));
    }

    /** Whether the allocation is beyond the count, and is stopped later: after the promotion, or when it reconnects. */
    boolean isLeaving(int position) {
        return !leaving.isEmpty() && leaving.contains(allocations.id(position));
    }

    /** Stops lost allocations, then those beyond the group's count, the least useful first. */
    private void stopSurplus() {
        for (Allocation allocation : lost.values()) {
            draft.stop(allocation, StopReason.LOST, followUps.getOrDefault(allocation.id(), 0));
            count(Change.STOP, 1);
        }
        if (untainted.cardinality() + migrating.size() + rescheduledNow.size() > openCount()) {
            stopBeyondCount(allocations.records(AllocationColumns.where(
                    holders(),
                    position -> untainted.get(position) ? isWorking(position) : !(isCanarying && isCanary(position)))));
        }
    }

    /** The part of the count that is left for the allocations with positions. */
    private int openCount() {
        return group.count() - endedNames.cardinality();
    }

    /** Whether an untainted allocation counts towards the surplus. */
    private boolean isWorking(int position) {
        return !(isCanarying && isCanary(position))
                && allocations.status(position).client() != ClientStatus.UNKNOWN;
    }

    /** The unknown allocations that have no replacement. The caller owns the list. */
    private List<Allocation> awaited() {
        List<Allocation> awaited = allocations.records(AllocationColumns.where(
                untainted, position -> allocations.status(position).client() == ClientStatus.UNKNOWN));
        awaited.removeIf(allocation -> allocation.history().next() != null);
        return awaited;
    }

    private void stopBeyondCount(List<Allocation> holders) {
        holders.removeIf(holder -> Losses.isGivenUp(job, holder)); // They displace no running allocation.
        if (!isCanarying && !canaries.isEmpty()) {
            stopReplacedByCanaries(holders);
        }
        int surplus = holders.size() - openCount();
        if (surplus <= 0) {
            return;
        }
        holders.removeIf(Allocation::isServerTerminal);
        int stayingCount =
                triesCanaries() ? Math.min(surplus, Math.max(0, serving().count() - group.count())) : 0;
        surplus = stopHighest(holders, allocation -> migrating.containsKey(allocation.id()), surplus - stayingCount);
        surplus = stopHighest(holders, this::isFailing, surplus);
        surplus = stopHighest(holders, new HashSet<>(namesakes(holders))::contains, surplus);
        surplus = stopHighest(holders, this::isReportedDown, surplus);
        stopHighest(holders, allocation -> true, surplus);
        keepUntilPromotion(holders, stayingCount);
    }

    private boolean isFailing(Allocation allocation) {
        return allocation.status().client() == ClientStatus.FAILED || rescheduledNow.containsKey(allocation.id());
    }

    /** Whether the allocation is a replica of a service that is unhealthy, or has a failing check. */
    private boolean isReportedDown(Allocation allocation) {
        return DisruptionBudget.protects(job.spec())
                && input.rules().test(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)
                && (allocation.status().health() == Allocation.Health.UNHEALTHY
                        || input.nodes().allocationFields(allocation.id()).get(AllocationFields.FAILING));
    }

    /**
     * The allocations that run under the name of another and are not among the {@code replaced}, as many as there are
     * free names; none while a lost allocation may still run under such a name. Without a free name the group has a
     * surplus or an unknown allocation, and is evaluated again.
     */
    List<Allocation> misnamed(BitSet replaced) {
        int freeCount = slots.hasShared() ? slots.freeCount() : 0;
        if (freeCount == 0) {
            return List.of();
        }
        List<Allocation> running = allocations.records(AllocationColumns.where(
                untainted,
                position -> slots.isShared(allocations.ordinal(position))
                        && isWorking(position)
                        && !replaced.get(position)));
        running.removeIf(allocation -> allocation.isTerminal() || disconnecting.containsKey(allocation.id()));
        List<Allocation> misnamed = namesakes(running);
        boolean mustWait = !misnamed.isEmpty()
                && members.stream()
                        .anyMatch(position ->
                                !untainted.get(position) && lostWaits.holdsName(allocations.record(position)));
        return misnamed.subList(0, mustWait ? 0 : Math.min(freeCount, misnamed.size()));
    }

    /** All but one holder of each name. The oldest holder that needs no destructive update keeps the name. */
    private List<Allocation> namesakes(List<Allocation> working) {
        List<Allocation> sorted = new ArrayList<>(working);
        sorted.removeIf(allocation -> !slots.isShared(allocation.slot().ordinal()));
        sorted.sort(Comparator.comparing(
                (Allocation allocation) -> difference.of(allocation) == SpecDifference.Verdict.DESTRUCTIVE));
        BitSet kept = (BitSet) endedNames.clone();
        List<Allocation> namesakes = new ArrayList<>();
        for (Allocation allocation : sorted) {
            if (kept.get(allocation.slot().ordinal())) {
                namesakes.add(allocation);
            }
            kept.set(allocation.slot().ordinal());
        }
        return namesakes;
    }

    /**
     * Marks the unknown allocations beyond the count as leaving. Updating them would set a goal that the deployment can
     * never reach.
     */
    private void leaveUnknownSurplus() {
        if (untainted.cardinality() + migrating.size() <= openCount()) {
            return;
        }
        int knownCount = AllocationColumns.where(untainted, this::isWorking).cardinality();
        int roomCount = openCount() - migrating.size() - knownCount;
        for (Allocation surplus : awaited().stream()
                .sorted(BY_ORDINAL)
                .skip(Math.max(0, roomCount))
                .toList()) {
            leaving.add(surplus.id());
        }
    }

    /**
     * Keeps the {@code count} highest names of {@code holders} until the canaries are promoted; stops them now if they
     * were the only reason for canaries.
     */
    private void keepUntilPromotion(List<Allocation> holders, int count) {
        for (Allocation surplus :
                holders.stream().sorted(BY_ORDINAL.reversed()).limit(count).toList()) {
            leaving.add(surplus.id());
        }
        if (count > 0 && !triesCanaries()) {
            leaving.clear();
            stopHighest(holders, allocation -> true, count);
        }
    }

    /**
     * Whether canaries of the current version are being tried, or will be because some allocation needs a destructive
     * update. The group has a surplus, so that unknown allocations are not updated.
     */
    private boolean triesCanaries() {
        return isCanarying
                || (context.allowsCanaries(group)
                        && !context.isHalted()
                        && untainted.stream()
                                .filter(position -> isWorking(position) && !isLeaving(position))
                                .anyMatch(position -> difference.of(position) == SpecDifference.Verdict.DESTRUCTIVE));
    }

    /**
     * Stops old allocations whose canaries were promoted, as far as the group has too many. Unknown allocations that
     * keep their names count as well, or the old allocation would be updated under its canary's name.
     */
    private void stopReplacedByCanaries(List<Allocation> holders) {
        BitSet promoted = new BitSet();
        canaries.values().forEach(allocation -> promoted.set(allocation.slot().ordinal()));
        Predicate<Allocation> isReplaced = allocation -> !canaries.containsKey(allocation.id())
                && promoted.get(allocation.slot().ordinal());
        int surplus = stopHighest(
                holders, isReplaced, Math.max(0, holders.size() + awaited().size() - group.count()));
        // Old allocations that the budget spares stop later, and no other allocation stops in their place.
        List<Allocation> needed =
                holders.stream().filter(isReplaced).limit(surplus).toList();
        needed.forEach(allocation -> leaving.add(allocation.id()));
        holders.removeAll(needed);
    }

    /**
     * Stops and removes up to {@code surplus} holders of a kind, the highest names first; returns the remaining
     * surplus.
     */
    private int stopHighest(List<Allocation> holders, Predicate<Allocation> kind, int surplus) {
        int stoppedCount = 0;
        for (Allocation allocation :
                holders.stream().filter(kind).sorted(BY_ORDINAL.reversed()).toList()) {
            if (stoppedCount < surplus && replacements.takeAsSurplus(allocation)) {
                stop(allocation, StopReason.NOT_NEEDED);
                slots.release(allocation.slot().ordinal());
                stoppedCount++;
            }
        }
        holders.removeIf(allocation -> draft.isStopped(allocation.id()));
        return surplus - stoppedCount;
    }

    private void stop(Allocation allocation, StopReason reason) {
        int position = allocations.positionOf(allocation.id());
        classifier.stop(position, reason, draft);
        count(Change.STOP, 1);
        untainted.clear(position);
        for (Map<AllocationId, ?> set :
                List.of(migrating, lost, disconnecting, rescheduledNow, rescheduledLater, canaries)) {
            set.remove(allocation.id());
        }
    }
}
