package dev.steppe.queue;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.time.Timeline;
import dev.steppe.planner.NodeClaim;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the nodes that one waiter reserves: those on which it can start soonest as their allocations end, and among
 * equals those that lack least. Used once.
 *
 * <p>Demands only estimate what a planner wants to place. If it declines nodes that have room for them already, the
 * estimate is wrong, and the waiter would hold these nodes for good.
 */
final class NodeChoice {
    /** When a batch allocation without a time limit ends. */
    private static final long SOME_TIME = Long.MAX_VALUE - 1;
    /** When the allocation of a service or a system job ends. */
    private static final long WHEN_STOPPED = Long.MAX_VALUE;
    /** This many nodes more than a demand has allocations are examined in detail. */
    private static final int SPARE_NODES = 64;

    private static final long MILLIONTHS = 1_000_000;

    private final Waiter waiter;
    private final StateView view;
    private final ClaimTable claims;
    private final DemandReader reader;
    private final QuotaHeadroom quotas;
    private final long nowMs;
    private final SortedMap<Integer, Option> options = new TreeMap<>();
    private boolean isUnplaceable = true;

    /** One node, with the allocations that the waiter would place there. */
    private final class Option {
        private final int ordinal;
        private final TreeMap<Long, List<Allocation>> byEndMs = new TreeMap<>();
        private final List<Demand.Needs> assigned = new ArrayList<>();

        Option(int ordinal) {
            this.ordinal = ordinal;
            byEndMs.put(nowMs, new ArrayList<>(view.shuttingDownOn(ordinal)));
            for (Allocation live : view.liveAllocationsOn(ordinal)) {
                byEndMs.computeIfAbsent(endMs(live), unused -> new ArrayList<>())
                        .add(live);
            }
        }

        /** The room at {@code atMs}, beside the assigned allocations; null if not even those fit. */
        @Nullable
        NodeRoom roomAt(long atMs, List<Demand.Needs> placed) {
            List<Allocation> gone = new ArrayList<>();
            byEndMs.headMap(atMs, true).values().forEach(gone::addAll);
            return roomWithout(gone, placed);
        }

        private @Nullable NodeRoom roomWithout(List<Allocation> gone, List<Demand.Needs> placed) {
            NodeRoom room = new NodeRoom(view, ordinal, gone);
            for (Demand.Needs needs : placed) {
                if (!room.fits(needs)) {
                    return null;
                }
                room.take(needs);
            }
            return room;
        }

        /** Whether a planner has declined the node, although all of {@code placed} fit on it as it is. */
        boolean isDeclined(List<Demand.Needs> placed) {
            return !claims.isNewTo(waiter, ordinal)
                    && claims.grantsOn(ordinal).isEmpty()
                    && roomWithout(List.of(), placed) != null;
        }

        /** When all of {@code placed} fit; -1 = never. */
        long startMs(List<Demand.Needs> placed) {
            for (long atMs : byEndMs.keySet()) {
                if (roomAt(atMs, placed) != null) {
                    return atMs;
                }
            }
            return -1;
        }
    }

    private record Rated(Option option, long startMs) {}

    NodeChoice(
            Waiter waiter, StateView view, ClaimTable claims, DemandReader reader, QuotaHeadroom quotas, long nowMs) {
        this.quotas = quotas;
        this.waiter = waiter;
        this.view = view;
        this.claims = claims;
        this.reader = reader;
        this.nowMs = nowMs;
    }

    /**
     * The expected start on each chosen node, by ordinal, as in {@link NodeClaim.Reservation}. An all-at-once job gets
     * nodes for all its allocations, or none.
     *
     * @param waitsForServices whether nodes count on which a service would have to be stopped
     */
    SortedMap<Integer, Long> choose(boolean waitsForServices) {
        long horizonMs = waitsForServices ? WHEN_STOPPED : SOME_TIME;
        if (waitsOnlyInOlderVersion()) {
            isUnplaceable = false;
            return new TreeMap<>();
        }
        boolean isAllAtOnce = waiter.demands.get(0).isAllAtOnce();
        for (Demand demand : waiter.demands) {
            Demand.Needs needs = demand.needs;
            int count = quotas.admittedCount(demand);
            if (needs != null && needs.isCurrent() && (count == 0 || !assign(needs, count, horizonMs)) && isAllAtOnce) {
                isUnplaceable |= slotsInEmptyFleet(needs) < count;
                return new TreeMap<>();
            }
        }
        options.values().removeIf(option -> option.assigned.isEmpty());
        if (isAllAtOnce && options.values().stream().allMatch(option -> option.isDeclined(option.assigned))) {
            return new TreeMap<>();
        }
        SortedMap<Integer, Long> startsMs = new TreeMap<>();
        for (Option option : options.values()) {
            startsMs.put(option.ordinal, option.startMs(isAllAtOnce ? option.assigned : option.assigned.subList(0, 1)));
        }
        long lastStartMs = startsMs.values().stream().reduce(0L, Math::max);
        startsMs.replaceAll((ordinal, startMs) -> promised(ordinal, isAllAtOnce ? lastStartMs : startMs));
        return startsMs;
    }

    /**
     * Whether the feasible nodes, even if empty, could take no allocation that the quota of the waiter admits, or not
     * all those of an all-at-once job.
     */
    boolean isUnplaceable() {
        return isUnplaceable;
    }

    /**
     * Whether its canaries are placed or given up, and not promoted. The job would never use nodes that suit the
     * current version then, and would hold them for good.
     */
    private boolean waitsOnlyInOlderVersion() {
        JobVersion job = Objects.requireNonNull(waiter.version);
        Deployment.Version current = new Deployment.Version(job.indexes().createIndex(), job.version());
        for (Deployment deployment : view.deploymentsOfJob(waiter.job)) {
            for (Deployment.GroupState group : deployment.groups()) {
                Deployment.Canaries canaries = group.canaries();
                boolean needsNoMore =
                        deployment.status().isTerminal() || canaries.placed().size() >= canaries.desiredCount();
                if (deployment.version().equals(current) && canaries.isWaiting() && needsNoMore) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns whether all allocations found a node. */
    private boolean assign(Demand.Needs needs, int count, long horizonMs) {
        List<Rated> rated = new ArrayList<>();
        for (int ordinal : nearest(needs, (long) count + SPARE_NODES)) {
            Option option = options.computeIfAbsent(ordinal, Option::new);
            long startMs = option.startMs(List.of(needs));
            // An all-at-once job also declines a good node, as long as it lacks others.
            if (startMs >= 0
                    && startMs <= horizonMs
                    && (needs.job().allAtOnce() || !option.isDeclined(List.of(needs)))) {
                rated.add(new Rated(option, startMs));
            }
        }
        rated.sort(Comparator.comparingLong(Rated::startMs)); // stable: the nearest first among equals
        int leftCount = count;
        for (int i = 0; i < rated.size() && leftCount > 0; i++) {
            Option option = rated.get(i).option();
            // Only the allocations that must end for the first one are waited for, if there are nodes enough.
            boolean areNodesScarce = rated.size() - i < leftCount;
            NodeRoom room =
                    option.roomAt(areNodesScarce ? horizonMs : rated.get(i).startMs(), option.assigned);
            if (!option.assigned.isEmpty() && (room == null || !room.fits(needs))) {
                room = option.roomAt(horizonMs, option.assigned);
            }
            for (int n = needs.isOnePerNode() ? 1 : leftCount; n > 0 && room != null && room.fits(needs); n--) {
                room.take(needs);
                option.assigned.add(needs);
                leftCount--;
            }
        }
        return leftCount == 0;
    }

    /** The feasible nodes that are large enough and not held by a job ahead: its own, then those that lack least. */
    private List<Integer> nearest(Demand.Needs needs, long limit) {
        GroupFeasibility feasibility = reader.feasibility(needs, view);
        Resources amounts = needs.resources().shares();
        long[] keys = new long[view.nodeCount()];
        int keyCount = 0;
        for (int ordinal = 0; ordinal < keys.length; ordinal++) {
            long lack = lack(ordinal, amounts);
            if (lack < 0 || !feasibility.meetsRequirements(ordinal)) {
                continue;
            }
            isUnplaceable = false;
            ClaimTable.Hold hold = claims.holdOn(ordinal);
            boolean isOwn = hold != null && hold.holder().equals(waiter);
            if (hold == null || isOwn || Waiter.ORDER.compare(waiter, hold.holder()) < 0) {
                keys[keyCount++] = (isOwn ? 0 : lack + 1) << Integer.SIZE | ordinal;
            }
        }
        Arrays.sort(keys, 0, keyCount);
        return Arrays.stream(keys, 0, keyCount)
                .mapToObj(key -> (int) key)
                .filter(ordinal -> feasibility.reason(ordinal) == null)
                .limit(limit)
                .toList();
    }

    /** An upper bound: only CPU and memory count. */
    private long slotsInEmptyFleet(Demand.Needs needs) {
        GroupFeasibility feasibility = reader.feasibility(needs, view);
        Resources amounts = needs.resources().shares();
        long slotCount = 0;
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            if (lack(ordinal, amounts) >= 0 && feasibility.meetsRequirements(ordinal)) {
                NodeColumns.Page page = view.nodes().page(ordinal >>> NodeColumns.PAGE_SHIFT);
                int row = ordinal & (NodeColumns.PAGE_ROWS - 1);
                slotCount += Math.min(
                        NodeOffering.slots(page.capacityCpuMhz()[row], amounts.cpuMhz()),
                        NodeOffering.slots(page.capacityMemoryMb()[row], amounts.memoryMb()));
            }
        }
        return slotCount;
    }

    /** The largest part of an amount that is not free, in millionths; -1 if the node is not ready or too small. */
    private long lack(int ordinal, Resources amounts) {
        NodeColumns.Page page = view.nodes().page(ordinal >>> NodeColumns.PAGE_SHIFT);
        int row = ordinal & (NodeColumns.PAGE_ROWS - 1);
        if (page.eligible()[row] == 0
                || page.capacityCpuMhz()[row] < amounts.cpuMhz()
                || page.capacityMemoryMb()[row] < amounts.memoryMb()
                || page.capacityDiskMb()[row] < amounts.diskMb()) {
            return -1;
        }
        return Math.max(
                Math.max(
                        lack(amounts.cpuMhz(), page.freeCpuMhz(row)), lack(amounts.memoryMb(), page.freeMemoryMb(row))),
                lack(amounts.diskMb(), page.freeDiskMb(row)));
    }

    private static long lack(int amount, int free) {
        return amount <= Math.max(0, free) ? 0 : MILLIONTHS * (amount - Math.max(0, free)) / amount;
    }

    /** A start that is still ahead never moves back, so that backfill cannot delay the waiter again and again. */
    private long promised(int ordinal, long startMs) {
        if (startMs >= SOME_TIME) {
            return NodeClaim.Reservation.UNKNOWN;
        }
        ClaimTable.Hold hold = claims.holdOn(ordinal);
        long beforeMs = hold != null && hold.holder().equals(waiter)
                ? hold.reservation().startMs()
                : 0;
        return beforeMs > nowMs ? Math.min(beforeMs, startMs) : startMs;
    }

    /** The time limit of an allocation counts from its placement here; its client begins a little later. */
    private long endMs(Allocation live) {
        Allocation.Origin origin = live.origin();
        JobVersion own = view.jobVersion(live.slot().job(), origin.jobCreateIndex(), origin.jobVersion());
        // A job that was purged and submitted again may keep the allocation for as long as its update is held up.
        JobVersion version = own == null ? view.job(live.slot().job()) : own;
        TaskGroup group = version == null
                ? null
                : version.spec().group(live.slot().group()).orElse(null);
        if (version == null || group == null) {
            return nowMs; // A planner is about to stop it.
        }
        if (!version.spec().type().runsToCompletion()) {
            return WHEN_STOPPED;
        }
        long runMs = group.policies().maxRunDurationMs();
        Timeline timeline = view.timeline();
        if (runMs == 0 || timeline.markCount() == 0) {
            return SOME_TIME;
        }
        long ageMs = timeline.wallMs(nowMs, view.index()) - timeline.writtenMs(live.createIndex());
        return nowMs + Math.max(0, runMs - Math.max(0, ageMs));
    }
}
