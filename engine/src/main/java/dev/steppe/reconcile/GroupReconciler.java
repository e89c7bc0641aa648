package dev.steppe.reconcile;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.placement.StopCause;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one group with a count above 0 places, updates and migrates; see
 * {@code engine/docs/internals/reconciliation.md#steps}. Used once.
 *
 * <p>Up to the group's count, the reconciler places due replacements for failed allocations, then replacements for lost
 * allocations, then new allocations. A replacement that found no node remains a replacement in later passes, also that
 * of a migrating or {@code unknown} allocation. A canary is the predecessor only of a canary. A lost allocation that
 * its client may still run keeps its name and its share of the count, and delays no other placement. If its follow-up
 * ran early or was deleted, the next evaluation schedules another. A name that was {@linkplain Losses lost too often}
 * keeps its share until a retry.
 *
 * <p>While a deployment is paused, has failed or awaits promotion, only lost, migrating and failed allocations are
 * replaced, and the current version gets no new allocations. The failed allocations of a failed deployment are replaced
 * only by force.
 *
 * <p>A failed allocation is not updated in place. It is replaced in a rolling update, if the deployment cannot
 * otherwise reach its goal, or if the current version would reschedule it and its own does not.
 *
 * <p>A task {@linkplain AwaitedHandlers whose handler may run} is only stopped. A later pass places its next run.
 */
final class GroupReconciler extends GroupStep {
    private final BitSet positions;
    private final GroupAllocations members;
    private final GroupUpdate update;
    private final boolean awaitsHandler;
    private final BitSet destructive = new BitSet();
    private final BitSet inPlace = new BitSet();
    private final List<PendingPlacement> pendingPlacements = new ArrayList<>();
    private final List<Placement> places = new ArrayList<>();
    private int extraCount; // placements that only the serving version's higher count requires
    private int waitingCount; // lost allocations that are replaced once their clients must have stopped them

    private enum Cause {
        FRESH,
        /** Its predecessor was lost, or has migrated in an earlier plan. */
        LOST,
        RESCHEDULED,
        MIGRATED,
        CANARY
    }

    /**
     * Allocations to place under {@code count} names from {@code ordinal} on; {@code isServing}: with the serving
     * version, even while canaries are being tried.
     */
    private record PendingPlacement(
            int ordinal, int count, @Nullable Allocation previous, Cause cause, boolean isServing) {
        PendingPlacement(int ordinal, @Nullable Allocation previous, Cause cause) {
            this(ordinal, 1, previous, cause, false);
        }
    }

    /** Creates the reconciler for {@code positions}, the positions of all allocations of the group. */
    GroupReconciler(
            ReconcileInput input, TaskGroup group, DeploymentContext context, ReconcileDraft draft, BitSet positions) {
        super(input, group, context, draft);
        this.positions = positions;
        members = new GroupAllocations(this, positions);
        update = new GroupUpdate(this);
        awaitsHandler = AwaitedHandlers.mayRun(input, job);
    }

    /** Adds the changes of the group to the draft; returns whether the group is complete and healthy. */
    boolean add() {
        members.classify();
        compareVersions();
        int comparedCount = members.untainted.cardinality();
        int missingCanaries = missingCanaries();
        int[] canaryNames = canaryNames(missingCanaries);
        boolean isReady = update.isRolling();
        if (!awaitsHandler) {
            collectPendingPlacements();
        }
        if (isReady) {
            replaceRevived();
            replaceFailed();
            if (mayRename()) {
                members.misnamed(destructive).forEach(this::replace);
            }
            makeUpForGoal();
        }
        members.lostWaits.renew();
        beginDeployment();
        for (PendingPlacement pending : pendingPlacements) {
            if (isReady || isRepair(pending)) {
                place(pending);
            } else if (pending.ordinal() < update.haltedCount()) {
                int count = Math.min(pending.count(), update.haltedCount() - pending.ordinal());
                place(new PendingPlacement(pending.ordinal(), count, pending.previous(), pending.cause(), false));
            }
        }
        updateDestructively(isReady && !destructive.isEmpty() ? Math.max(0, limit() - placeableCount()) : 0);
        migrate();
        placeCanaries(canaryNames); // last, so that the serving version gets scarce capacity first
        draft.places.addAll(places);
        placeBeside();
        for (int position = inPlace.nextSetBit(0); position >= 0; position = inPlace.nextSetBit(position + 1)) {
            draft.updates.add(new Plan.InPlace(allocations.record(position).id(), update.isCounted()));
        }
        count(Change.IN_PLACE_UPDATE, inPlace.cardinality());
        count(Change.IGNORE, comparedCount - inPlace.cardinality());
        return missingCanaries == 0 && places.isEmpty() && isQuiet() && update.isHealthy();
    }

    /**
     * Whether an allocation may be replaced only because another has the same name. Not if that would discard the work
     * of a batch allocation, or if nobody would watch the health of the replacement.
     */
    private boolean mayRename() {
        boolean isWatched = context.active() != null
                || (job.spec().multiregion() == null && group.update().health() != HealthSource.MANUAL);
        return isWatched && !runsToCompletion();
    }

    /**
     * The number of allocations to place, without new allocations that wait for their quota. These must not stall the
     * update, which may be what makes room.
     */
    private int placeableCount() {
        int freshCount = countOf(pending -> pending.cause() == Cause.FRESH);
        int admittedCount = freshCount == 0 ? 0 : input.nodes().admittedByQuota(job, group, freshCount);
        return countOf(pending -> pending.cause() != Cause.FRESH) + admittedCount;
    }

    private int countOf(Predicate<PendingPlacement> kind) {
        int count = 0;
        for (PendingPlacement pending : pendingPlacements) {
            count += kind.test(pending) ? pending.count() : 0;
        }
        return count;
    }

    private void removeTriedCanaries(BitSet positions) {
        if (update.isCanarying()) {
            positions.andNot(AllocationColumns.where(positions, members::isCanary));
        }
    }

    /**
     * Sorts allocations into in-place and destructive updates. A version that was given up in a rollout updates nothing
     * more.
     */
    private void compareVersions() {
        BitSet untainted = members.untainted;
        for (int position = untainted.nextSetBit(0); position >= 0; position = untainted.nextSetBit(position + 1)) {
            // An unknown allocation with a running replacement is not updated: it will be stopped when it reconnects.
            boolean isLeft =
                    context.isHalted() || members.isUnknownAndReplaced(position) || members.isLeaving(position);
            switch (isLeft ? SpecDifference.Verdict.NONE : members.difference.of(position)) {
                case NONE -> {}
                case IN_PLACE -> inPlace.set(position);
                case DESTRUCTIVE -> destructive.set(position);
            }
        }
    }

    /** Has an allocation updated destructively, although its version does not require that. */
    private void replace(Allocation allocation) {
        int position = allocations.positionOf(allocation.id());
        inPlace.clear(position);
        destructive.set(position);
    }

    /** Replaces the failed allocations that their own version does not reschedule, but the current one would. */
    private void replaceRevived() {
        BitSet outdated = AllocationColumns.where(
                members.untainted,
                position -> allocations.status(position).client() == ClientStatus.FAILED
                        && !allocations.origin(position).isOf(job)
                        && !destructive.get(position));
        for (Allocation failed : allocations.records(outdated)) {
            if (isLastAttempt(members.classifier.policiesOf(failed), failed)
                    && !isLastAttempt(group.policies(), failed)) {
                replace(failed);
            }
        }
    }

    private boolean isLastAttempt(GroupPolicies policies, Allocation failed) {
        return Rescheduling.isLastAttempt(
                policies.reschedule(), failed, job.spec().type(), input.rules());
    }

    /**
     * Adds unhealthy allocations to a rolling update. A failed allocation that no version change replaces would
     * otherwise use up the budget of the update for good.
     */
    private void replaceFailed() {
        if (!destructive.isEmpty() && DisruptionBudget.limitOfUpdate(job.spec(), group) != DisruptionBudget.UNLIMITED) {
            destructive.or(AllocationColumns.where(
                    members.untainted,
                    position -> allocations.status(position).health() == Health.UNHEALTHY
                            && !allocations.isServerTerminal(position)
                            && !inPlace.get(position)
                            && !context.isMember(allocations.origin(position))
                            && !awaitsRescheduling(position)));
        }
    }

    /**
     * Whether the failed allocation is left to rescheduling. Where no deployment can end the update, a version that
     * crashes would otherwise be placed again without a delay.
     */
    private boolean awaitsRescheduling(int position) {
        return context.isReturning()
                && allocations.origin(position).isOf(job)
                && allocations.status(position).client() == ClientStatus.FAILED;
    }

    /**
     * Replaces failed allocations if the deployment can reach its goal in no other way. The goal may include an
     * allocation that has failed since, and is neither rescheduled nor updated in place.
     */
    private void makeUpForGoal() {
        Deployment.GroupState state = update.state;
        if (context.active() == null || state == null || state.isComplete() || !isQuiet()) {
            return;
        }
        int lackingCount = state.desiredTotal() - waitingCount;
        List<Allocation> failed = new ArrayList<>();
        BitSet untainted = members.untainted;
        for (int position = untainted.nextSetBit(0); position >= 0; position = untainted.nextSetBit(position + 1)) {
            if (context.isMember(allocations.origin(position))) {
                lackingCount--;
            } else if (allocations.status(position).client() == ClientStatus.FAILED) {
                failed.add(allocations.record(position));
            }
        }
        failed.subList(0, Math.min(failed.size(), Math.max(0, lackingCount))).forEach(this::replace);
    }

    /** The number of canaries to place. */
    private int missingCanaries() {
        int wanted = group.update().canary();
        if (!update.wantsCanaries(!destructive.isEmpty())) {
            return 0;
        }
        Set<AllocationId> existing = new HashSet<>(members.canaries.keySet());
        for (Allocation allocation : members.rescheduledNow.values()) {
            if (allocation.origin().canary()) {
                existing.add(allocation.id());
            }
        }
        if (existing.size() >= wanted) {
            return 0;
        }
        update.awaitCanaries(wanted);
        if (update.state != null) {
            // A deployment for a staged version was created when it was unknown whether canaries would be needed.
            update.adjust(update.state.desiredTotal());
        }
        return wanted - existing.size();
    }

    /** How many more allocations may await their health. */
    private int limit() {
        for (Allocation allocation : members.migrating.values()) {
            if (allocation.status().health() != Health.HEALTHY) { // Its replacement takes over its turn.
                update.note(allocation.origin(), Health.UNKNOWN);
            }
        }
        BitSet untainted = members.untainted;
        for (int position = untainted.nextSetBit(0); position >= 0; position = untainted.nextSetBit(position + 1)) {
            update.note(
                    allocations.origin(position), allocations.status(position).health());
        }
        for (JobMoves.Pair pair : input.moves().pairs()) { // A drain's successor may belong to the deployment.
            int position = allocations.positionOf(pair.successor());
            if (position >= 0 && pair.group().equals(group.name())) {
                update.note(
                        allocations.origin(position),
                        allocations.status(position).health());
            }
        }
        return update.limit();
    }

    /** Collects what to place: replacements for failed and lost allocations, then allocations for free names. */
    private void collectPendingPlacements() {
        BitSet kept = members.holders();
        removeTriedCanaries(kept);
        kept.andNot(AllocationColumns.where(kept, members::isUnknownAndReplaced));
        int keptCount = kept.cardinality() + members.endedNames.cardinality();
        int filledCount = keptCount;
        List<Allocation> lost = new ArrayList<>();
        for (Allocation allocation : sorted(members.lost)) {
            boolean waits = members.lostWaits.hasBegun(allocation);
            boolean isGivenUp = isGivenUpIfLost(allocation);
            if (isGivenUp && allocation.slot().ordinal() < group.count()) {
                filledCount++;
                count(Change.LOST_TOO_OFTEN, 1);
            } else if (allocation.history().next() == null
                    && !waits
                    && !isGivenUp
                    && filledCount < countMax(allocation)) {
                filledCount++;
                lost.add(allocation);
            } else if (allocation.history().next() == null) {
                // The second holder of another name may move there.
                members.slots.release(allocation.slot().ordinal());
            }
        }
        sorted(members.rescheduledNow)
                .forEach(row -> pendingPlacements.add(new PendingPlacement(nameOf(row), row, Cause.RESCHEDULED)));
        lost.forEach(row -> pendingPlacements.add(new PendingPlacement(nameOf(row), row, Cause.LOST)));
        extraCount = Math.max(0, filledCount - Math.max(keptCount, group.count()));
        addMissing(filledCount);
    }

    /**
     * The maximum number of allocations before one more is placed to replace {@code previous}, or as a new one if that
     * is null.
     */
    private int countMax(@Nullable Allocation previous) {
        return update.isCanarying()
                ? members.serving().countMax(members.serving().versionFor(previous))
                : group.count();
    }

    /**
     * Adds placements until the current and the serving version reach their counts. Consecutive names without a
     * predecessor share a pending placement, so the cost does not depend on how many are missing.
     */
    private void addMissing(int filledCount) {
        boolean isBeside =
                update.isCanarying() && !context.isHalted() && members.serving().hasVersionFor(null);
        int servingCount = isBeside ? Math.min(members.serving().count(), countMax(null)) : 0;
        int wantedCount = Math.max(group.count(), servingCount);
        if (filledCount >= wantedCount) {
            return;
        }
        NavigableMap<Integer, Allocation> predecessors = predecessors();
        for (Allocation predecessor : predecessors.values()) {
            if (members.lostWaits.holdsName(predecessor)) {
                members.slots.take(predecessor.slot().ordinal());
                waitingCount++;
            }
        }
        boolean areRepairsFirst = (update.isPausedOrFailed() || waitingCount > 0) && !update.isCanarying();
        int repairCount = areRepairsFirst ? wantedCount - filledCount : 0;
        for (int count = filledCount + waitingCount + addRepairs(predecessors, repairCount);
                count < wantedCount;
                count++) {
            boolean isExtra = count >= group.count();
            int ordinal = isExtra ? members.slots.nextBeyond(servingCount) : members.slots.next();
            Allocation previous = predecessors.remove(ordinal);
            boolean isLost = previous != null && isLeftUnreplaced(previous);
            boolean isServing = count < servingCount && members.serving().hasVersionFor(previous);
            int furtherCount = 0;
            if (previous == null && !isExtra) {
                int alikeCount = (isServing ? Math.min(servingCount, group.count()) : group.count()) - count;
                int end = Objects.requireNonNullElse(predecessors.higherKey(ordinal), Integer.MAX_VALUE);
                furtherCount = members.slots.takeAfter(ordinal, Math.min(end, ordinal + alikeCount));
            }
            if (isServing || !isExtra) {
                pendingPlacements.add(new PendingPlacement(
                        ordinal, 1 + furtherCount, previous, isLost ? Cause.LOST : Cause.FRESH, isServing));
                extraCount += isExtra ? 1 : 0;
            }
            count += furtherCount;
        }
    }

    /**
     * Adds the replacements that earlier plans left open, and returns how many. Their part of the count must go neither
     * to lower free names, which a paused or failed version does not fill, nor to lost allocations that are still
     * awaited.
     */
    private int addRepairs(Map<Integer, Allocation> predecessors, int countMax) {
        List<Allocation> lost = predecessors.values().stream()
                .filter(each -> isLeftUnreplaced(each)
                        && !members.slots.isTaken(each.slot().ordinal()))
                .filter(each ->
                        each.slot().ordinal() < group.count() || each.origin().isOf(job))
                .limit(Math.max(0, countMax))
                .toList();
        for (Allocation previous : lost) {
            int ordinal = members.slots.take(previous.slot().ordinal());
            pendingPlacements.add(new PendingPlacement(ordinal, predecessors.remove(ordinal), Cause.LOST));
        }
        return lost.size();
    }

    /**
     * Whether an earlier plan stopped the allocation as lost or migrating; a node that is lost afterwards changes
     * nothing. While the version is paused or has failed, an allocation that failed on a disconnected node counts too.
     */
    private boolean isLeftUnreplaced(Allocation allocation) {
        Allocation.Status status = allocation.status();
        return (allocation.isServerTerminal()
                        && (status.endedAs(Allocation.Outcome.LOST)
                                || status.cause().movesWork()))
                || (update.isPausedOrFailed() && hasFailedWhileAway(allocation) && !isOfFailedDeployment(allocation));
    }

    /**
     * Whether the allocation failed on a disconnected node. A {@link Reconnection} only stops such an allocation, and a
     * paused or failed version fills no free name.
     */
    private boolean hasFailedWhileAway(Allocation allocation) {
        return allocation.status().client() == ClientStatus.FAILED
                && DisconnectTimeouts.hasToReconnect(allocation)
                && (allocation.status().cause() == StopCause.RESCHEDULED || draft.isStopped(allocation.id()));
    }

    /**
     * Whether the allocation belongs to the current, failed deployment. False in a halted version, whose allocations
     * are replaced in the stable version.
     */
    private boolean isOfFailedDeployment(Allocation allocation) {
        Deployment current = context.current();
        return context.isFailed()
                && !context.isHalted()
                && current != null
                && allocation.origin().deploymentId() == current.id();
    }

    /**
     * The last holder of each free name, if that holder awaits a replacement which is not pending. Canaries are left
     * out: they only shared the name, and their version is not the version to place.
     */
    private NavigableMap<Integer, Allocation> predecessors() {
        Int2IntHashMap last = new Int2IntHashMap(-1); // its order has no effect
        for (int position = positions.nextSetBit(0); position >= 0; position = positions.nextSetBit(position + 1)) {
            if (!members.slots.isTaken(allocations.ordinal(position))
                    && !allocations.origin(position).canary()
                    && allocations.status(position).cause() != StopCause.MOVE_GIVEN_UP) {
                last.put(allocations.ordinal(position), position);
            }
        }
        NavigableMap<Integer, Allocation> predecessors = new TreeMap<>();
        last.forEachInt((ordinal, position) -> {
            Allocation holder = allocations.record(position);
            boolean awaitsReplacement = isLeftUnreplaced(holder)
                    || draft.isStopped(holder.id())
                    || (holder.origin().isOf(job) && EndedAllocations.isEvictedTask(job, holder.status()));
            if (holder.history().next() == null && awaitsReplacement) {
                predecessors.put(ordinal, holder);
            }
        });
        for (PendingPlacement pending : pendingPlacements) {
            Allocation previous = Objects.requireNonNull(pending.previous());
            predecessors.remove(previous.slot().ordinal(), previous);
        }
        return predecessors;
    }

    private int nameOf(Allocation allocation) {
        int ordinal = allocation.slot().ordinal();
        return update.isCanarying() && members.isCanary(allocation) ? ordinal : members.slots.forReplacement(ordinal);
    }

    private static List<Allocation> sorted(Map<AllocationId, Allocation> allocations) {
        return allocations.isEmpty()
                ? List.of()
                : allocations.values().stream()
                        .sorted(GroupAllocations.BY_ORDINAL)
                        .toList();
    }

    /** Adds the group's goal if it needs a new deployment. */
    private void beginDeployment() {
        int desiredTotal = destructive.cardinality() + inPlace.cardinality() + countOf(pending -> true) - extraCount;
        boolean isUpdating = !destructive.isEmpty() || !inPlace.isEmpty();
        if (update.needsDeployment(isUpdating, desiredTotal != 0, members.hasCurrent)) {
            update.begin(desiredTotal);
        }
    }

    /** The names of new canaries; must be chosen before those of other new allocations. */
    private int[] canaryNames(int missingCount) {
        if (missingCount == 0 || update.isPausedOrFailed()) {
            return new int[0];
        }
        BitSet replaced = new BitSet();
        for (int position = destructive.nextSetBit(0); position >= 0; position = destructive.nextSetBit(position + 1)) {
            replaced.set(allocations.ordinal(position));
        }
        BitSet lost = new BitSet(); // lost ones are replaced beside the canaries, and updated later
        members.lost.values().forEach(allocation -> lost.set(allocation.slot().ordinal()));
        int[] ordinals = new int[missingCount];
        Arrays.setAll(ordinals, _ -> members.slots.nextForCanary(replaced, lost));
        return ordinals;
    }

    private void placeCanaries(int[] ordinals) {
        for (int ordinal : ordinals) {
            places.add(wanted(new PendingPlacement(ordinal, null, Cause.CANARY), null));
        }
        count(Change.CANARY, ordinals.length);
    }

    /**
     * Whether the placement is made even if the version is paused, failed, or waits for its canaries: replacements of
     * lost allocations, and of failed ones unless their own deployment failed and nobody has forced it.
     */
    private boolean isRepair(PendingPlacement pending) {
        Allocation previous = pending.previous();
        if (previous == null || pending.cause() != Cause.RESCHEDULED) {
            return pending.cause() == Cause.LOST || pending.isServing();
        }
        return !isOfFailedDeployment(previous)
                || previous.history().transition().forceReschedule();
    }

    private void place(PendingPlacement pending) {
        Allocation previous = pending.previous();
        Plan.Stop stop = null;
        if (previous != null && pending.cause() == Cause.RESCHEDULED && isStoppedOnReplacement(previous)) {
            stop = new Plan.Stop(previous.id(), false, StopReason.RESCHEDULED);
            count(Change.STOP, 1);
        }
        places.add(wanted(pending, stop));
        count(Change.PLACE, pending.count());
    }

    /**
     * Whether the allocation is stopped once its replacement is placed; disconnected and migrating allocations are
     * handled elsewhere.
     */
    private boolean isStoppedOnReplacement(Allocation allocation) {
        return !members.disconnecting.containsKey(allocation.id())
                && !members.migrating.containsKey(allocation.id())
                && allocation.status().client() != ClientStatus.UNKNOWN;
    }

    private void updateDestructively(int allowedCount) {
        List<Integer> taken = allowedCount == 0
                ? List.of()
                : members.replacements.takeForUpdate(destructive, Math.min(allowedCount, group.count()));
        for (int position : taken) {
            AllocationId id = allocations.id(position);
            int ordinal = members.slots.forReplacement(allocations.ordinal(position));
            boolean isCurrent = allocations.origin(position).isOf(job);
            Plan.Stop stop = new Plan.Stop(id, false, isCurrent ? StopReason.NOT_NEEDED : StopReason.UPDATED);
            if (awaitsHandler) {
                draft.stop(allocations.record(position), stop.reason(), 0);
            } else {
                draft.destructive.add(
                        new Placement(group.name(), ordinal, job, update.isCounted(), id, stop, false, false, "", 1));
            }
        }
        count(Change.DESTRUCTIVE_UPDATE, taken.size());
        count(Change.IGNORE, -taken.size());
    }

    /** Stops migrating allocations, and replaces them unless they are rescheduled, or a drain only stops them. */
    private void migrate() {
        for (Allocation allocation : sorted(members.migrating)) {
            draft.stop(allocation, StopReason.MIGRATING, members.followUps.getOrDefault(allocation.id(), 0));
            boolean isRescheduled = members.rescheduledNow.containsKey(allocation.id())
                    || members.rescheduledLater.containsKey(allocation.id());
            boolean isDrained = runsToCompletion()
                    && allocation.origin().isOf(job)
                    && allocation.history().next() == null // as in AllocationCursor.isLeftStopped
                    && allocation.history().transition().migrateDisablePlacement()
                    && !allocation.history().transition().reschedule();
            if (!isRescheduled && !isDrained && !awaitsHandler) {
                places.add(wanted(new PendingPlacement(nameOf(allocation), allocation, Cause.MIGRATED), null));
            }
        }
        count(Change.MIGRATE, members.migrating.size());
    }

    /** Places the successor of a move that starts first. It comes last, as its predecessor frees nothing for others. */
    private void placeBeside() {
        JobMoves.Next next = input.moves().next();
        if (next != null && next.startsFirst() && members.stays(next.allocation())) {
            Allocation allocation = next.allocation();
            draft.beside = wanted(new PendingPlacement(allocation.slot().ordinal(), allocation, Cause.MIGRATED), null);
            count(Change.MIGRATE, 1);
        }
    }

    private Placement wanted(PendingPlacement pending, Plan.@Nullable Stop stop) {
        Allocation previous = pending.previous();
        JobMoves.Next next = input.moves().next();
        boolean isMoved = next != null
                && pending.cause() == Cause.MIGRATED
                && next.allocation().equals(previous);
        boolean isCanary = pending.cause() == Cause.CANARY
                || (update.isCanarying()
                        && previous != null
                        && pending.cause() != Cause.LOST
                        && members.isCanary(previous));
        boolean isBeside = update.isCanarying() && !isCanary && !context.isHalted();
        JobVersion version = isBeside ? members.serving().versionFor(previous) : update.version();
        if (previous != null
                && (isMoved ? !isDownAndGivenUp(previous) : !isBeside && keepsVersionWhenForcedOut(previous, pending))
                && input.rules().test(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            // A move is no update: it must not put an untried or failed version in the place of one that serves.
            version = Objects.requireNonNullElse(input.versionOf(previous.origin()), version);
        }
        return new Placement(
                group.name(),
                pending.ordinal(),
                version,
                update.isCounted() && version.version() == job.version(),
                previous == null ? null : previous.id(),
                stop,
                isCanary && update.isCounted(),
                pending.cause() == Cause.RESCHEDULED,
                next != null && isMoved ? next.toNodeId() : "",
                pending.count());
    }

    /**
     * Whether the allocation had to leave its node without a move, as at the deadline of a drain, while the current
     * version is paused or has failed. A job of several regions keeps only its stable version in this way.
     */
    private boolean keepsVersionWhenForcedOut(Allocation previous, PendingPlacement pending) {
        JobVersion own = input.versionOf(previous.origin());
        Deployment current = context.current();
        return current != null
                && (current.status() == DeploymentStatus.PAUSED || context.isFailed())
                && !context.isHalted()
                && !previous.origin().canary()
                && isDrainedOut(previous, pending)
                && own != null
                && (job.spec().multiregion() == null || own.equals(input.stable()));
    }

    /**
     * Whether a drain or a move forced the allocation out. An operator's stop of one allocation is no drain: it
     * requests the current version.
     */
    private boolean isDrainedOut(Allocation previous, PendingPlacement pending) {
        StopCause cause = previous.status().cause();
        NodeRow node = input.nodes().node(previous.nodeId());
        return pending.cause() == Cause.MIGRATED
                ? node != null && node.wasDrainedSince(previous.history().createTimeMs())
                : pending.cause() == Cause.LOST && (cause == StopCause.DRAINED || cause == StopCause.MOVED);
    }

    /**
     * Whether the replica is down, and runs a version that its region has left or given up. A region does not spread
     * such a version, so the replica is replaced like an ended allocation.
     */
    private boolean isDownAndGivenUp(Allocation allocation) {
        return (context.isHalted()
                        || (job.spec().multiregion() != null
                                && !allocation.origin().isOf(job)))
                && DisruptionBudget.isDown(allocation.status(), input.nodes().allocationFields(allocation.id()));
    }

    /** Whether nothing is left to update, to migrate or to place, apart from canaries. */
    private boolean isQuiet() {
        return destructive.isEmpty()
                && inPlace.isEmpty()
                && members.migrating.isEmpty()
                && input.moves().pairs().isEmpty()
                && members.rescheduledNow.isEmpty()
                && members.rescheduledLater.isEmpty()
                && pendingPlacements.isEmpty();
    }
}
