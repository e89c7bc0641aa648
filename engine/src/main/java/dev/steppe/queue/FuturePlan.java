package dev.steppe.queue;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.planner.FutureView;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.queue.NodeOutlook.Horizon;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What one waiter reserves: its planner's own plan against a view in which the allocations in its way have ended. The
 * planner is shown the nodes where the waiter can start soonest, and among equals those that lack least. Used once.
 */
final class FuturePlan {
    /** This many nodes more than a demand has allocations are examined in detail. */
    private static final int SPARE_NODES = 64;

    private final Horizon horizon;
    private final Waiter waiter;
    private final StateView view;
    private final Sources sources;
    private final Map<Integer, NodeOutlook> outlooks = new HashMap<>(); // look-up only
    private boolean isBehindOthers;

    /** The parts of the queue that reservations read and write. */
    record Sources(
            ClaimTable claims,
            QuotaHeadroom quotas,
            DemandReader reader,
            @Nullable Shares shares) {}

    /** One planned allocation; {@code freed}: what the service allocation that it replaces has of a quota. */
    record Slot(int ordinal, String group, NodeAmounts amounts, Usage usage, Usage freed) {}

    FuturePlan(Horizon horizon, Sources sources) {
        this.horizon = horizon;
        this.sources = sources;
        waiter = horizon.waiter();
        view = horizon.view();
    }

    /** At most {@code countMax} allocations, those on the best nodes first. */
    List<Slot> slots(int countMax) {
        QuotaBudget quota = futureQuota();
        if (quota == null) {
            return onNodes(countMax);
        }
        int fittingCount = waiter.demands.stream()
                .mapToInt(demand ->
                        waiter.replaces() ? demand.count : quota.fittingCount(demand.leastUsage(), demand.count))
                .sum();
        if (fittingCount < (waiter.isAllAtOnce() ? countMax : 1)) {
            return List.of();
        }
        List<Slot> admitted = new ArrayList<>();
        for (Slot slot : onNodes(Math.min(countMax, fittingCount))) {
            if (quota.shortageWithout(slot.freed(), slot.usage()) == null) {
                quota.take(slot.usage().minus(slot.freed()));
                admitted.add(slot);
            } else if (waiter.isAllAtOnce()) {
                return List.of();
            }
        }
        return admitted;
    }

    private List<Slot> onNodes(int countMax) {
        Map<Integer, NodeAmounts> best = new LinkedHashMap<>(); // what should come free on each node
        Set<Integer> others = new LinkedHashSet<>();
        for (Demand demand : waiter.demands) {
            deal(Objects.requireNonNull(demand.needs), Math.min(countMax, demand.count), best, others);
        }
        if (best.isEmpty()) {
            return List.of();
        }
        // As few allocations as possible are waited for. Only the planner knows whether the job's rules allow that.
        List<Plan.Place> places = plan(best);
        if (places.size() < countMax) {
            best.replaceAll((ordinal, need) -> NodeAmounts.ALL);
            places = plan(best);
        }
        if (places.size() < countMax && !best.keySet().containsAll(others)) {
            others.forEach(ordinal -> best.put(ordinal, NodeAmounts.ALL));
            places = plan(best);
        }
        Map<Integer, List<Slot>> byNode =
                places.stream().flatMap(this::slotOf).collect(Collectors.groupingBy(Slot::ordinal)); // look-up only
        return best.keySet().stream()
                .flatMap(ordinal -> byNode.getOrDefault(ordinal, List.of()).stream())
                .limit(countMax)
                .toList();
    }

    /** Whether reservations of jobs ahead have narrowed the choice. */
    boolean isBehindOthers() {
        return isBehindOthers;
    }

    private NodeOutlook outlook(int ordinal) {
        return outlooks.computeIfAbsent(ordinal, unused -> new NodeOutlook(ordinal, horizon));
    }

    private List<Plan.Place> plan(Map<Integer, NodeAmounts> needs) {
        List<Allocation> ended = new ArrayList<>();
        Map<Integer, NodeAmounts> claimed = new HashMap<>(); // look-up only
        needs.forEach((ordinal, need) -> {
            NodeAmounts reserved = sources.claims().reservedBefore(waiter, ordinal);
            outlook(ordinal).endedFor(need.plus(reserved)).forEach(id -> ended.add(view.allocation(id)));
            ended.addAll(view.shuttingDownOn(ordinal));
            claimed.put(ordinal, reserved);
        });
        ended.removeIf(this::endsByReplacement);
        return sources.reader().placesIn(new FutureView(ended, claimed), waiter, view);
    }

    /** The waiter's own service or system job makes room only for the placements that stop it, not for a canary. */
    private boolean endsByReplacement(Allocation allocation) {
        return !allocation.isTerminal() && isOwnService(allocation.slot().job());
    }

    private boolean isOwnService(JobKey job) {
        return job.equals(waiter.job) && !waiter.row.type().runsToCompletion();
    }

    /** Nothing if the job has changed since its shortfall was recorded: another evaluation is on its way. */
    private Stream<Slot> slotOf(Plan.Place place) {
        NodeRow node = Objects.requireNonNull(view.node(place.nodeId()));
        Allocation old = waiter.replaces() && place.previous() != null ? view.allocation(place.previous()) : null;
        return waiter.demands.stream()
                .map(demand -> Objects.requireNonNull(demand.needs))
                .filter(needs -> needs.version().version() == place.jobVersion()
                        && needs.group().name().equals(place.group()))
                .map(needs -> new Slot(
                        node.ordinal(),
                        place.group(),
                        needs.amounts().on(node.ordinal(), view),
                        needs.usage().on(node.node()),
                        old != null && endsByReplacement(old) ? Usage.of(old) : Usage.NONE));
    }

    /** What the jobs ahead leave of the waiter's quota once enough allocations have ended; null if it has none. */
    private @Nullable QuotaBudget futureQuota() {
        QuotaBudget budget = sources.quotas().leftFor(waiter);
        if (budget == null) {
            return null;
        }
        isBehindOthers |= !sources.quotas().reservedBefore(waiter).equals(Usage.NONE);
        Usage need = waiter.usage();
        String quota = budget.quota();
        Predicate<JobKey> mayEnd = job -> !isOwnService(job) && quota.equals(view.quotaOf(job.namespace()));
        for (int ordinal = 0; ordinal < view.nodeCount() && budget.shortage(need) != null; ordinal++) {
            budget = budget.after(outlook(ordinal).endingUsage(mayEnd).times(-1));
        }
        return budget;
    }

    /**
     * Deals {@code count} allocations out to the nodes; {@code others} gets all nodes that could take one. With room
     * for more, the planner would choose anew at each review, and later jobs would fill what the waiter gives up.
     */
    private void deal(Demand.Needs needs, int count, Map<Integer, NodeAmounts> best, Set<Integer> others) {
        List<Integer> nodes = new ArrayList<>(nearest(needs, (long) count + SPARE_NODES));
        Map<Integer, Long> startsMs = new HashMap<>(); // look-up only
        for (int round = 1, leftCount = count; leftCount > 0 && !nodes.isEmpty(); round++, leftCount -= nodes.size()) {
            for (int ordinal : nodes) {
                NodeAmounts ahead = sources.claims().reservedBefore(waiter, ordinal);
                NodeAmounts need = needs.amounts().on(ordinal, view).times(round);
                startsMs.put(ordinal, outlook(ordinal).startMs(need.plus(ahead)));
            }
            nodes.removeIf(ordinal -> Objects.equals(startsMs.get(ordinal), NodeOutlook.NEVER));
            List<Integer> soonest = new ArrayList<>(nodes);
            soonest.sort(Comparator.comparing(startsMs::get)); // stable: the nearest first among equals
            others.addAll(soonest);
            for (int ordinal : soonest.subList(0, Math.min(leftCount, soonest.size()))) {
                best.merge(ordinal, needs.amounts().on(ordinal, view), NodeAmounts::plus);
            }
        }
    }

    /** The feasible nodes that are large enough beside the jobs ahead: its own, then those that lack least. */
    private List<Integer> nearest(Demand.Needs needs, long limit) {
        GroupFeasibility feasibility = sources.reader().feasibility(needs, view);
        BitSet open = sources.reader().openNodes(needs, feasibility, view);
        TreeSet<Long> keys = new TreeSet<>();
        long keyLimit = Long.MAX_VALUE;
        for (int ordinal = open.nextSetBit(0); ordinal >= 0; ordinal = open.nextSetBit(ordinal + 1)) {
            long lack = needs.amounts().lackOn(ordinal, view);
            if (lack < 0 || !feasibility.meetsRequirements(ordinal)) {
                continue;
            }
            if (!sources.claims().reservationsOn(ordinal).isEmpty()) {
                NodeAmounts reserved = sources.claims().reservedBefore(waiter, ordinal);
                isBehindOthers |= !reserved.equals(NodeAmounts.NONE);
                lack = needs.amounts().plus(reserved).lackOn(ordinal, view);
            }
            long key = (waiter.heldNodes.contains(ordinal) ? 0 : lack + 1) << Integer.SIZE | ordinal;
            if (lack >= 0 && key < keyLimit && feasibility.reason(ordinal) == null) {
                keys.add(key);
                keyLimit = keys.size() > limit ? keys.pollLast() : keyLimit;
            }
        }
        return keys.stream().map(Long::intValue).toList();
    }
}
