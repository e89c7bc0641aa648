package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.rollout.Deployment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one group with a count above 0 places, updates and migrates; see
 * {@code engine/docs/internals/reconciliation.md}, Steps. Used once.
 */
final class GroupReconciler {
    private static final int[] NO_NAMES = {};
    private static final int NO_HOLDER = -1;

    private final ReconcileInput reconcileInput;
    private final JobVersion job;
    private final TaskGroup group;
    private final DeploymentContext deploymentContext;
    private final ReconcileDraft reconcileDraft;
    private final AllocationColumns allocations;
    private final BitSet members;
    private final GroupAllocations groupAllocations;
    private final GroupUpdate update;
    private final DesiredUpdateCounts counts;
    private final BitSet destructive = new BitSet();
    private final BitSet inPlace = new BitSet();
    private final List<Item> items = new ArrayList<>();
    private int extraCount; // items that only the serving version's higher count requires

    private enum Cause {
        FRESH,
        LOST,
        RESCHEDULED,
        MIGRATED,
        CANARY
    }

    /** An allocation to place; {@code isServing}: with the serving version, even while canaries are being tried. */
    private record Item(int ordinal, @Nullable Allocation previous, Cause cause, boolean isServing) {
        Item(int ordinal, @Nullable Allocation previous, Cause cause) {
            this(ordinal, previous, cause, false);
        }
    }

    /** {@code members}: all allocations of the group. */
    GroupReconciler(
            ReconcileInput reconcileInput,
            JobVersion job,
            TaskGroup group,
            DeploymentContext deploymentContext,
            ReconcileDraft draft,
            BitSet members) {
        this.reconcileInput = reconcileInput;
        this.job = job;
        this.group = group;
        this.deploymentContext = deploymentContext;
        this.reconcileDraft = draft;
        allocations = reconcileInput.allocations();
        this.members = members;
        groupAllocations = new GroupAllocations(reconcileInput, job, group, deploymentContext, draft, members);
        counts = groupAllocations.counts;
        update = new GroupUpdate(reconcileInput, job, group, deploymentContext);
    }

    /** Adds the changes of the group to the draft; returns whether the group is complete and healthy. */
    boolean add() {
        groupAllocations.classify();
        compareVersions();
        if (update.isCanarying()) {
            removeCanaries(groupAllocations.untainted);
        }
        int missingCanaries = missingCanaries();
        int[] canaryNames = canaryNames(missingCanaries);
        boolean isReady = update.isRolling();
        collectItems();
        if (isReady && groupAllocations.lostWaits.begunCount() == 0) {
            if (mayRename()) {
                groupAllocations.misnamed(destructive).forEach(this::replace);
            }
            makeUpForGoal();
        }
        groupAllocations.lostWaits.renew();
        beginDeployment();
        List<ReconcileResult.Placement> places = new ArrayList<>();
        for (Item item : items) {
            if (isReady || isRepair(item)) {
                place(item, places);
            }
        }
        updateDestructively(isReady && !destructive.isEmpty() ? Math.max(0, limit() - placeableCount()) : 0);
        migrate(places);
        truncate(places);
        placeCanaries(canaryNames, places); // last, so that the serving version gets scarce capacity first
        reconcileDraft.places.addAll(places);
        inPlace.stream()
                .forEach(position -> reconcileDraft.updates.add(
                        new Plan.InPlace(allocations.record(position).id(), update.isCounted())));
        counts.inPlace = inPlace.cardinality();
        reconcileDraft.desiredUpdates.put(group.name(), counts.total());
        return missingCanaries == 0 && places.isEmpty() && isQuiet() && update.isHealthy();
    }

    /** A unique name is not worth the work of a batch allocation, or an update whose health nobody watches. */
    private boolean mayRename() {
        boolean isWatched = deploymentContext.active() != null
                || (job.spec().multiregion() == null && group.update().health() != HealthSource.MANUAL);
        return isWatched && !job.spec().type().runsToCompletion();
    }

    /** Missing allocations that wait for their quota must not stall the update, which may be what makes room. */
    private int placeableCount() {
        int freshCount =
                (int) items.stream().filter(item -> item.cause() == Cause.FRESH).count();
        return items.size() - freshCount + reconcileInput.nodes().admittedByQuota(job, group, freshCount);
    }

    private void removeCanaries(BitSet positions) {
        positions.andNot(AllocationColumns.where(positions, groupAllocations::isCanary));
    }

    /**
     * Sorts allocations into in-place and destructive updates. A version that was given up in a rollout updates nothing
     * more.
     */
    private void compareVersions() {
        BitSet untainted = groupAllocations.untainted;
        for (int position = untainted.nextSetBit(0); position >= 0; position = untainted.nextSetBit(position + 1)) {
            // An unknown allocation with a running replacement is not updated: it will be stopped when it reconnects.
            boolean isLeft = deploymentContext.isHalted()
                    || groupAllocations.isDoubled(position)
                    || groupAllocations.isLeaving(position);
            switch (isLeft
                    ? SpecDifference.Verdict.NONE
                    : groupAllocations.difference().of(position)) {
                case NONE -> counts.ignore++;
                case IN_PLACE -> inPlace.set(position);
                case DESTRUCTIVE -> destructive.set(position);
            }
        }
    }

    /** Has an allocation updated destructively, although its version does not require that. */
    private void replace(Allocation allocation) {
        int position = allocations.positionOf(allocation.id());
        counts.ignore -= inPlace.get(position) ? 0 : 1;
        inPlace.clear(position);
        destructive.set(position);
    }

    /**
     * Replaces failed allocations if the deployment can reach its goal in no other way. The goal may include an
     * allocation that has failed since, and is neither rescheduled nor updated in place.
     */
    private void makeUpForGoal() {
        Deployment active = deploymentContext.active();
        Deployment.GroupState state = update.state;
        if (active == null || state == null || state.isComplete() || !isQuiet()) {
            return;
        }
        int lackingCount = state.desiredTotal();
        List<Allocation> failed = new ArrayList<>();
        BitSet untainted = groupAllocations.untainted;
        for (int position = untainted.nextSetBit(0); position >= 0; position = untainted.nextSetBit(position + 1)) {
            if (allocations.origin(position).deploymentId() == active.id()) {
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
        Set<AllocationId> there = new HashSet<>(groupAllocations.canaries.keySet());
        groupAllocations.rescheduledNow.values().stream()
                .filter(allocation -> allocation.origin().canary())
                .forEach(allocation -> there.add(allocation.id()));
        if (there.size() >= wanted) {
            return 0;
        }
        update.awaitCanaries(wanted);
        if (update.state != null) {
            // A deployment for a staged version was created when it was unknown whether canaries would be needed.
            update.adjust(update.state.desiredTotal(), reconcileDraft);
        }
        return wanted - there.size();
    }

    private int limit() {
        for (Allocation allocation : groupAllocations.migrating.values()) {
            if (allocation.status().health() == Health.UNKNOWN) { // Its replacement takes over its turn.
                update.note(allocation.origin(), Health.UNKNOWN);
            }
        }
        BitSet untainted = groupAllocations.untainted;
        for (int position = untainted.nextSetBit(0); position >= 0; position = untainted.nextSetBit(position + 1)) {
            update.note(
                    allocations.origin(position), allocations.status(position).health());
        }
        return update.limit();
    }

    /** Collects what to place: replacements for failed and lost allocations, then allocations for free names. */
    private void collectItems() {
        BitSet held =
                groupAllocations.untaintedAnd(List.of(groupAllocations.migrating, groupAllocations.rescheduledNow));
        if (update.isCanarying()) {
            removeCanaries(held);
        }
        int heldCount = held.cardinality();
        List<Allocation> lost = new ArrayList<>();
        for (Allocation allocation : sorted(groupAllocations.lost)) {
            if (groupAllocations.lostWaits.hasBegun(allocation)) {
                continue; // The allocation keeps its name and its share of the count until its follow-up.
            }
            if (allocation.history().next() == null && heldCount < countMax(allocation)) {
                heldCount++;
                lost.add(allocation);
            } else if (allocation.history().next() == null) {
                // The second holder of another name may move there.
                groupAllocations.slots.release(allocation.slot().ordinal());
            }
        }
        for (Allocation allocation : sorted(groupAllocations.rescheduledNow)) {
            items.add(new Item(nameOf(allocation), allocation, Cause.RESCHEDULED));
        }
        for (Allocation allocation : lost) {
            items.add(new Item(nameOf(allocation), allocation, Cause.LOST));
        }
        extraCount = Math.max(0, heldCount - Math.max(held.cardinality(), group.count()));
        addMissing(heldCount + groupAllocations.lostWaits.begunCount());
    }

    /**
     * The maximum number of allocations before one more is placed to replace {@code previous}, or as a new one if that
     * is null.
     */
    private int countMax(@Nullable Allocation previous) {
        return update.isCanarying()
                ? groupAllocations.serving().countMax(groupAllocations.serving().versionFor(previous))
                : group.count();
    }

    /**
     * Adds items until the current and the serving version reach their counts. The name of an allocation that was lost
     * earlier and not replaced then is replaced now, unless it was a canary.
     */
    private void addMissing(int heldCount) {
        boolean isBeside = update.isCanarying()
                && !deploymentContext.isHalted()
                && groupAllocations.serving().hasVersionFor(null);
        int servingCount = isBeside ? Math.min(groupAllocations.serving().count(), countMax(null)) : 0;
        int wantedCount = Math.max(group.count(), servingCount);
        if (heldCount >= wantedCount) {
            return;
        }
        Int2IntHashMap lastHolders = lastHolders();
        for (int count = heldCount; count < wantedCount; count++) {
            boolean isExtra = count >= group.count();
            int ordinal = isExtra ? groupAllocations.slots.nextBeyond(servingCount) : groupAllocations.slots.next();
            int position = lastHolders.get(ordinal);
            Allocation last = position == NO_HOLDER ? null : allocations.record(position);
            boolean isLost = last != null && isLeftLost(last);
            if (last != null && isLost && groupAllocations.lostWaits.continues(last)) {
                continue;
            }
            boolean isReplaced =
                    last != null && last.history().next() == null && (isLost || reconcileDraft.isStopped(last.id()));
            Allocation previous = isReplaced ? last : null;
            boolean isServing =
                    count < servingCount && groupAllocations.serving().hasVersionFor(previous);
            if (isServing || !isExtra) {
                items.add(new Item(ordinal, previous, isLost ? Cause.LOST : Cause.FRESH, isServing));
                extraCount += isExtra ? 1 : 0;
            }
        }
    }

    private static boolean isLeftLost(Allocation allocation) {
        return allocation.isServerTerminal()
                && allocation.status().client() == ClientStatus.LOST
                && !allocation.status().description().equals(StopReason.NOT_NEEDED.text())
                && !allocation.origin().canary();
    }

    /**
     * The position of the last allocation of each name, without those that an item replaces already, perhaps under
     * another name.
     */
    private Int2IntHashMap lastHolders() {
        Int2IntHashMap last = new Int2IntHashMap(NO_HOLDER); // never iterated
        for (int position = members.nextSetBit(0); position >= 0; position = members.nextSetBit(position + 1)) {
            last.put(allocations.ordinal(position), position);
        }
        for (Item item : items) {
            Allocation previous = item.previous();
            if (previous != null && last.get(previous.slot().ordinal()) == allocations.positionOf(previous.id())) {
                last.remove(previous.slot().ordinal());
            }
        }
        return last;
    }

    private int nameOf(Allocation allocation) {
        int ordinal = allocation.slot().ordinal();
        return update.isCanarying() && groupAllocations.isCanary(allocation)
                ? ordinal
                : groupAllocations.slots.forReplacement(ordinal);
    }

    private static List<Allocation> sorted(Map<AllocationId, Allocation> allocations) {
        List<Allocation> sorted = new ArrayList<>(allocations.values());
        sorted.sort(GroupAllocations.BY_ORDINAL);
        return sorted;
    }

    /** Adds the group's goal if it needs a new deployment. */
    private void beginDeployment() {
        int desiredTotal = destructive.cardinality() + inPlace.cardinality() + items.size() - extraCount;
        boolean isUpdating = !destructive.isEmpty() || !inPlace.isEmpty();
        if (update.mayBegin() && desiredTotal != 0 && (isUpdating || !groupAllocations.hasCurrent)) {
            update.begin(desiredTotal, reconcileDraft);
        }
    }

    /** The names of new canaries; must be chosen before those of other new allocations. */
    private int[] canaryNames(int missingCount) {
        if (missingCount == 0) {
            return NO_NAMES;
        }
        BitSet replaced = new BitSet();
        destructive.stream().map(allocations::ordinal).forEach(replaced::set);
        BitSet lost = new BitSet(); // lost ones are replaced beside the canaries, and updated later
        groupAllocations
                .lost
                .values()
                .forEach(allocation -> lost.set(allocation.slot().ordinal()));
        int[] ordinals = new int[update.isHeld() ? 0 : missingCount];
        Arrays.setAll(ordinals, unused -> groupAllocations.slots.nextForCanary(replaced, lost));
        return ordinals;
    }

    private void placeCanaries(int[] ordinals, List<ReconcileResult.Placement> places) {
        for (int ordinal : ordinals) {
            places.add(wanted(new Item(ordinal, null, Cause.CANARY), null));
        }
        counts.canary = ordinals.length;
    }

    /**
     * Whether the item is placed even if the version is paused, failed, or waits for its canaries: replacements of lost
     * allocations, and of failed ones unless their own deployment failed.
     */
    private boolean isRepair(Item item) {
        Allocation previous = item.previous();
        Deployment current = deploymentContext.current();
        if (previous == null || item.cause() != Cause.RESCHEDULED) {
            return item.cause() == Cause.LOST || item.isServing();
        }
        return !deploymentContext.isFailed()
                || current == null
                || previous.origin().deploymentId() != current.id();
    }

    private void place(Item item, List<ReconcileResult.Placement> places) {
        Allocation previous = item.previous();
        Plan.Stop stop = null;
        if (previous != null && item.cause() == Cause.RESCHEDULED && isStoppedOnReplacement(previous)) {
            stop = new Plan.Stop(previous.id(), false, StopReason.RESCHEDULED);
            counts.stop++;
        }
        places.add(wanted(item, stop));
        counts.place++;
    }

    /**
     * Whether it is stopped once its replacement is placed; disconnected and migrating allocations are handled
     * elsewhere.
     */
    private boolean isStoppedOnReplacement(Allocation allocation) {
        return !groupAllocations.disconnecting.containsKey(allocation.id())
                && !groupAllocations.migrating.containsKey(allocation.id())
                && allocation.status().client() != ClientStatus.UNKNOWN;
    }

    /**
     * Updates allocations destructively, the lowest names first, but those on ineligible nodes last: no capacity is
     * freed for their replacements, which may find no node and must not block the others.
     */
    private void updateDestructively(int allowedCount) {
        int count = Math.min(Math.min(allowedCount, group.count()), destructive.cardinality());
        for (int position : count == 0 ? List.<Integer>of() : firstOf(allocations.byOrdinal(destructive), count)) {
            AllocationId id = allocations.id(position);
            int ordinal = groupAllocations.slots.forReplacement(allocations.ordinal(position));
            boolean isCurrent = groupAllocations.isCurrent(allocations.origin(position));
            Plan.Stop stop = new Plan.Stop(id, false, isCurrent ? StopReason.NOT_NEEDED : StopReason.UPDATED);
            reconcileDraft.destructive.add(new ReconcileResult.Placement(
                    group.name(), ordinal, job, update.isCounted(), id, stop, false, false, ""));
        }
        counts.destructive = count;
        counts.ignore += destructive.cardinality() - count;
    }

    private List<Integer> firstOf(int[] sorted, int count) {
        List<Integer> first = new ArrayList<>(count);
        List<Integer> last = new ArrayList<>();
        for (int i = 0; i < sorted.length && first.size() < count; i++) {
            NodeRow node = reconcileInput.nodes().node(allocations.nodeId(sorted[i]));
            (node != null && node.isReady() ? first : last).add(sorted[i]);
        }
        first.addAll(last.subList(0, Math.max(0, count - first.size())));
        return first;
    }

    /** Stops migrating allocations, and replaces them unless they should only be stopped. */
    private void migrate(List<ReconcileResult.Placement> places) {
        for (Allocation allocation : sorted(groupAllocations.migrating)) {
            reconcileDraft.stop(
                    allocation, StopReason.MIGRATING, groupAllocations.followUps.getOrDefault(allocation.id(), 0));
            boolean isOnlyStopped = job.spec().type().runsToCompletion()
                    && (allocation.history().transition().reschedule()
                            || allocation.history().transition().migrateDisablePlacement());
            if (!isOnlyStopped) {
                places.add(wanted(new Item(nameOf(allocation), allocation, Cause.MIGRATED), null));
            }
        }
        counts.migrate = groupAllocations.migrating.size();
    }

    /**
     * Removes placements beyond the maximum count, not counting canaries. Placements that replace an allocation are
     * removed last.
     */
    private void truncate(List<ReconcileResult.Placement> places) {
        int surplus = -countMax(null);
        for (ReconcileResult.Placement placement : places) {
            surplus += placement.canary() ? 0 : 1;
        }
        if (surplus > 0) {
            surplus = removeLast(places, surplus, placement -> placement.previous() == null);
            surplus = removeLast(places, surplus, placement -> placement.stop() != null);
            removeLast(places, surplus, placement -> true);
        }
    }

    /**
     * Removes up to {@code surplus} placements of a kind, the last first; returns the remaining surplus. The
     * allocations that they would have stopped are surplus too, and are stopped.
     */
    private int removeLast(
            List<ReconcileResult.Placement> places, int surplus, Predicate<ReconcileResult.Placement> kind) {
        int left = surplus;
        for (int i = places.size() - 1; i >= 0 && left > 0; i--) {
            ReconcileResult.Placement placement = places.get(i);
            if (!placement.canary() && kind.test(placement)) {
                places.remove(i);
                left--;
                AllocationId replaced = placement.previous();
                counts.place -= replaced != null && groupAllocations.migrating.containsKey(replaced) ? 0 : 1;
                Plan.Stop stop = placement.stop();
                Allocation previous = stop == null ? null : groupAllocations.rescheduledNow.get(stop.id());
                if (previous != null) {
                    reconcileDraft.stop(previous, StopReason.RESCHEDULED, 0);
                }
            }
        }
        return left;
    }

    private ReconcileResult.Placement wanted(Item item, Plan.@Nullable Stop stop) {
        Allocation previous = item.previous();
        boolean isCanary = item.cause() == Cause.CANARY
                || (update.isCanarying()
                        && previous != null
                        && item.cause() != Cause.LOST
                        && groupAllocations.isCanary(previous));
        boolean isBeside = update.isCanarying() && !isCanary && !deploymentContext.isHalted();
        JobVersion version = isBeside ? groupAllocations.serving().versionFor(previous) : update.version();
        return new ReconcileResult.Placement(
                group.name(),
                item.ordinal(),
                version,
                update.isCounted() && version.version() == job.version(),
                previous == null ? null : previous.id(),
                stop,
                isCanary && update.isCounted(),
                item.cause() == Cause.RESCHEDULED,
                "");
    }

    /** Whether nothing is left to update, to migrate or to place, apart from canaries. */
    private boolean isQuiet() {
        return destructive.isEmpty()
                && inPlace.isEmpty()
                && groupAllocations.migrating.isEmpty()
                && groupAllocations.rescheduledNow.isEmpty()
                && groupAllocations.rescheduledLater.isEmpty()
                && items.isEmpty()
                && groupAllocations.lostWaits.begunCount() == 0;
    }
}
