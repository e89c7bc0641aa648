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
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.agrona.collections.Int2IntHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one group with a count above 0 places, updates and migrates; see
 * {@code engine/docs/internals/reconciliation.md}, Steps. Used once.
 */
final class GroupReconciler {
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
    private record Item(int ordinal, int count, @Nullable Allocation previous, Cause cause, boolean isServing) {
        Item(int ordinal, @Nullable Allocation previous, Cause cause) {
            this(ordinal, 1, previous, cause, false);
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
        if (isReady) {
            replaceRevived();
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
        int freshCount = countOf(item -> item.cause() == Cause.FRESH);
        return countOf(item -> item.cause() != Cause.FRESH)
                + reconcileInput.nodes().admittedByQuota(job, group, freshCount);
    }

    private int countOf(Predicate<Item> kind) {
        return items.stream().filter(kind).mapToInt(Item::count).sum();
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
            switch (isLeft ? SpecDifference.Verdict.NONE : groupAllocations.difference.of(position)) {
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

    /** Replaces the failed allocations that their own version does not reschedule, but the current one would. */
    private void replaceRevived() {
        BitSet outdated = AllocationColumns.where(
                groupAllocations.untainted,
                position -> allocations.status(position).client() == ClientStatus.FAILED
                        && !allocations.origin(position).isOf(job)
                        && !destructive.get(position));
        for (Allocation failed : allocations.records(outdated)) {
            if (Rescheduling.isLastAttempt(
                            groupAllocations
                                    .allocationClassifier
                                    .policiesOf(failed)
                                    .reschedule(),
                            failed)
                    && !Rescheduling.isLastAttempt(group.policies().reschedule(), failed)) {
                replace(failed);
            }
        }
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
        held.andNot(AllocationColumns.where(held, groupAllocations::isDoubled));
        int keptCount = held.cardinality() + groupAllocations.endedNames.cardinality();
        int heldCount = keptCount;
        List<Allocation> lost = new ArrayList<>();
        for (Allocation allocation : sorted(groupAllocations.lost)) {
            boolean waits = groupAllocations.lostWaits.hasBegun(allocation);
            if (allocation.history().next() == null && !waits && heldCount < countMax(allocation)) {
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
        extraCount = Math.max(0, heldCount - Math.max(keptCount, group.count()));
        addMissing(heldCount);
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
     * Adds items until the current and the serving version reach their counts. Consecutive names without a predecessor
     * share an item, so the cost does not depend on how many are missing.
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
        NavigableMap<Integer, Allocation> predecessors = predecessors();
        int waitingCount = 0;
        for (Allocation predecessor : predecessors.values()) {
            if (groupAllocations.lostWaits.holdsName(predecessor)) {
                groupAllocations.slots.take(predecessor.slot().ordinal());
                waitingCount++;
            }
        }
        for (int count = heldCount + waitingCount; count < wantedCount; count++) {
            boolean isExtra = count >= group.count();
            int ordinal = isExtra ? groupAllocations.slots.nextBeyond(servingCount) : groupAllocations.slots.next();
            Allocation previous = predecessors.remove(ordinal);
            boolean isLost = previous != null && isLeftUnreplaced(previous);
            boolean isServing =
                    count < servingCount && groupAllocations.serving().hasVersionFor(previous);
            int furtherCount = 0;
            if (previous == null && !isExtra) {
                int alikeCount = (isServing ? Math.min(servingCount, group.count()) : group.count()) - count;
                int end = Objects.requireNonNullElse(predecessors.higherKey(ordinal), Integer.MAX_VALUE);
                furtherCount = groupAllocations.slots.takeAfter(ordinal, Math.min(end, ordinal + alikeCount));
            }
            if (isServing || !isExtra) {
                items.add(new Item(ordinal, 1 + furtherCount, previous, isLost ? Cause.LOST : Cause.FRESH, isServing));
                extraCount += isExtra ? 1 : 0;
            }
            count += furtherCount;
        }
    }

    /** Whether an earlier plan stopped it as lost or migrating, and wanted a replacement. */
    private static boolean isLeftUnreplaced(Allocation allocation) {
        String reason = allocation.status().description();
        return allocation.isServerTerminal()
                && (allocation.status().client() == ClientStatus.LOST
                        ? !reason.equals(StopReason.NOT_NEEDED.text())
                        : reason.equals(StopReason.MIGRATING.text()));
    }

    /**
     * By free name, its last holder if that awaits a replacement which no item provides. A canary only shared the name,
     * and its version is not the one to place.
     */
    private NavigableMap<Integer, Allocation> predecessors() {
        Int2IntHashMap last = new Int2IntHashMap(-1); // its order has no effect
        for (int position = members.nextSetBit(0); position >= 0; position = members.nextSetBit(position + 1)) {
            if (!groupAllocations.slots.isHeld(allocations.ordinal(position))
                    && !allocations.origin(position).canary()) {
                last.put(allocations.ordinal(position), position);
            }
        }
        NavigableMap<Integer, Allocation> predecessors = new TreeMap<>();
        last.forEachInt((ordinal, position) -> {
            Allocation holder = allocations.record(position);
            if (holder.history().next() == null
                    && (isLeftUnreplaced(holder) || reconcileDraft.isStopped(holder.id()))) {
                predecessors.put(ordinal, holder);
            }
        });
        for (Item item : items) {
            Allocation previous = Objects.requireNonNull(item.previous());
            predecessors.remove(previous.slot().ordinal(), previous);
        }
        return predecessors;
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
        int desiredTotal = destructive.cardinality() + inPlace.cardinality() + countOf(item -> true) - extraCount;
        boolean isUpdating = !destructive.isEmpty() || !inPlace.isEmpty();
        if (update.needsDeployment(isUpdating, desiredTotal != 0, groupAllocations.hasCurrent)) {
            update.begin(desiredTotal, reconcileDraft);
        }
    }

    /** The names of new canaries; must be chosen before those of other new allocations. */
    private int[] canaryNames(int missingCount) {
        if (missingCount == 0 || update.isHeld()) {
            return new int[0];
        }
        BitSet replaced = new BitSet();
        destructive.stream().map(allocations::ordinal).forEach(replaced::set);
        BitSet lost = new BitSet(); // lost ones are replaced beside the canaries, and updated later
        groupAllocations
                .lost
                .values()
                .forEach(allocation -> lost.set(allocation.slot().ordinal()));
        int[] ordinals = new int[missingCount];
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
        counts.place += item.count();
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
            boolean isCurrent = allocations.origin(position).isOf(job);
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

    /** Stops migrating allocations, and replaces them unless they are rescheduled, or a drain only stops them. */
    private void migrate(List<ReconcileResult.Placement> places) {
        for (Allocation allocation : sorted(groupAllocations.migrating)) {
            reconcileDraft.stop(
                    allocation, StopReason.MIGRATING, groupAllocations.followUps.getOrDefault(allocation.id(), 0));
            boolean isRescheduled = groupAllocations.rescheduledNow.containsKey(allocation.id())
                    || groupAllocations.rescheduledLater.containsKey(allocation.id());
            boolean isDrained = job.spec().type().runsToCompletion()
                    && allocation.origin().isOf(job)
                    && allocation.history().transition().migrateDisablePlacement()
                    && !allocation.history().transition().reschedule();
            if (!isRescheduled && !isDrained) {
                places.add(wanted(new Item(nameOf(allocation), allocation, Cause.MIGRATED), null));
            }
        }
        counts.migrate = groupAllocations.migrating.size();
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
                "",
                item.count());
    }

    /** Whether nothing is left to update, to migrate or to place, apart from canaries. */
    private boolean isQuiet() {
        return destructive.isEmpty()
                && inPlace.isEmpty()
                && groupAllocations.migrating.isEmpty()
                && groupAllocations.rescheduledNow.isEmpty()
                && groupAllocations.rescheduledLater.isEmpty()
                && items.isEmpty();
    }
}
