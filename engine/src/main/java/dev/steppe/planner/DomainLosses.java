package dev.steppe.planner;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Plan;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Estimates what a gang would have to evict in a domain, by amounts alone and without a search. Used for one attempt.
 *
 * <p>The priority is the lowest at which all victims together free enough places. On each node these victims then go
 * one by one, the largest first, and each further place has the price of the victims that it took. The cheapest places
 * of the domain make the estimate. If one node frees 2 places with 1 victim and another 1 place with 3, a gang of 2
 * thus costs 1 victim.
 */
final class DomainLosses {
    /** Single allocations before gangs, and among them the largest, then the newest. */
    private static final Comparator<Victim> CHEAPEST = Comparator.comparingLong((Victim victim) -> victim.loss.count)
            .thenComparingLong(victim -> -victim.loss.amount)
            .thenComparingInt(victim -> victim.loss.lostWork);

    private final DomainRoom room;
    private final ProposedState proposal;
    private final StateView view;
    private final JobKey job;
    private final int priority;
    private final Map<JobKey, Integer> gangSizes = new HashMap<>(); // look-up only

    /**
     * Ordered like a {@link PreemptionLoss}, which does not tell large numbers of victims apart.
     *
     * @param lostWork see {@link PreemptionLoss#lostWorkClass}
     */
    record Loss(int priority, long count, long amount, int lostWork) implements Comparable<Loss> {
        static final Loss NONE = new Loss(0, 0, 0, 0);

        private static final Comparator<Loss> ORDER = Comparator.comparingInt(Loss::priority)
                .thenComparingLong(Loss::count)
                .thenComparingLong(Loss::amount)
                .thenComparingInt(Loss::lostWork);

        /** The exact loss of these evictions. */
        static Loss of(List<Plan.Eviction> evictions, StateView view) {
            Loss loss = NONE;
            for (Plan.Eviction eviction : evictions) {
                AllocationCursor victim = Objects.requireNonNull(view.cursorAt(eviction.id()));
                loss = loss.plus(of(victim, 1, view));
            }
            return loss;
        }

        /** The loss of {@code count} such allocations. */
        private static Loss of(AllocationCursor victim, int count, StateView view) {
            int lostWork = PreemptionLoss.lostWorkClass(victim.history().createTimeMs(), view.logTimeMs());
            return new Loss(PreemptionSearch.priorityOf(victim, view), count, count * amountOf(victim), lostWork);
        }

        private static long amountOf(AllocationCursor victim) {
            long thousandths = NodeAmounts.of(victim.resources(), victim.held()).deviceThousandths();
            return PreemptionLoss.amountOf(victim.resources(), thousandths);
        }

        private Loss plus(Loss other) {
            return new Loss(
                    Math.max(priority, other.priority),
                    count + other.count,
                    amount + other.amount,
                    Math.max(lostWork, other.lostWork));
        }

        @Override
        public int compareTo(Loss other) {
            return ORDER.compare(this, other);
        }
    }

    /** An allocation that may be evicted; {@code loss} includes the rest of its gang. */
    private record Victim(JobKey job, NodeAmounts amounts, Loss loss) {}

    /** A node with its free amounts and its possible victims, the cheapest first. */
    private record Site(int ordinal, NodeAmounts free, List<Victim> victims) {}

    /**
     * Evicting {@code victims} frees {@code placeCount} more places on one node; {@code price} is victims per place.
     */
    private record Step(int placeCount, List<Victim> victims, double price) {
        int lostWork() {
            return victims.stream()
                    .mapToInt(victim -> victim.loss.lostWork)
                    .max()
                    .orElse(0);
        }
    }

    DomainLosses(DomainRoom room, ProposedState proposal, JobKey job, int priority) {
        this.room = room;
        this.proposal = proposal;
        this.job = job;
        this.priority = priority;
        view = proposal.view();
    }

    /** The estimate for the domain with these nodes; null if no evictions make enough room. */
    @Nullable
    Loss estimate(int[] nodes) {
        List<Site> sites = new ArrayList<>();
        SortedSet<Integer> priorities = new TreeSet<>(Set.of(0));
        for (int node : nodes) {
            if (room.demands().stream().anyMatch(demand -> demand.open().get(node))) {
                Site site = new Site(node, room.freeOn(node), victimsOn(node));
                site.victims.forEach(victim -> priorities.add(victim.loss.priority));
                sites.add(site);
            }
        }
        for (int highest : priorities) {
            Loss most = room.demands().size() == 1 ? Loss.NONE : estimateTotal(sites, highest);
            for (int i = 0; most != null && i < room.demands().size(); i++) {
                Loss loss = estimate(sites, room.demands().get(i), highest);
                most = loss == null || loss.compareTo(most) > 0 ? loss : most;
            }
            if (most != null) {
                return most;
            }
        }
        return null;
    }

    /** The estimate for the summed needs of several groups, as if the domain were one node. */
    private @Nullable Loss estimateTotal(List<Site> sites, int highest) {
        NodeAmounts free = sites.stream().map(Site::free).reduce(NodeAmounts.NONE, NodeAmounts::plus);
        List<Victim> victims = sites.stream()
                .flatMap(site -> site.victims.stream())
                .filter(victim -> victim.loss.priority <= highest)
                .sorted(CHEAPEST)
                .toList();
        int count = 0;
        while (!free.covers(room.total()) && count < victims.size()) {
            free = free.plus(victims.get(count++).amounts);
        }
        return free.covers(room.total()) ? lossOf(victims.subList(0, count)) : null;
    }

    /** The total loss of these victims, in which each gang counts once. */
    private static Loss lossOf(List<Victim> victims) {
        Set<JobKey> gangs = new HashSet<>(); // look-up only
        Loss loss = Loss.NONE;
        for (Victim victim : victims) {
            loss = victim.loss.count == 1 || gangs.add(victim.job) ? loss.plus(victim.loss) : loss;
        }
        return loss;
    }

    private List<Victim> victimsOn(int node) {
        List<Victim> victims = new ArrayList<>();
        for (AllocationCursor live = view.liveCursorOn(node); live.next(); ) {
            if (!live.job().equals(job)
                    && PreemptionSearch.isEvictable(live, priority, view)
                    && !proposal.isStopped(live.id())) {
                int size = PreemptionSearch.isEvictedWhole(live.job(), view) ? sizeOf(live.job()) : 1;
                Loss loss = Loss.of(live, size, view);
                victims.add(new Victim(live.job(), NodeAmounts.of(live.resources(), live.held()), loss));
            }
        }
        victims.sort(CHEAPEST);
        return victims;
    }

    private int sizeOf(JobKey gang) {
        return gangSizes.computeIfAbsent(gang, key -> view.countOfJob(key, row -> !row.isTerminal()));
    }

    /** The estimate for one demand with victims up to the priority {@code highest}; null if they free too little. */
    private @Nullable Loss estimate(List<Site> sites, MemberDemand demand, int highest) {
        List<Step> steps = new ArrayList<>();
        for (Site site : sites) {
            if (demand.open().get(site.ordinal)) {
                addSteps(site, demand, highest, steps);
            }
        }
        steps.sort(Comparator.comparingDouble(Step::price).thenComparingInt(Step::lostWork));
        List<Victim> victims = new ArrayList<>();
        long lackingCount = demand.count();
        for (int i = 0; i < steps.size() && lackingCount > 0; i++) {
            lackingCount -= steps.get(i).placeCount;
            victims.addAll(steps.get(i).victims);
        }
        return lackingCount > 0 ? null : lossOf(victims);
    }

    private void addSteps(Site site, MemberDemand demand, int highest, List<Step> steps) {
        NodeAmounts free = site.free;
        int placeCount = room.placesOn(site.ordinal, free, demand);
        steps.add(new Step(placeCount, List.of(), 0));
        List<Victim> gone = new ArrayList<>();
        for (Victim victim : site.victims) {
            if (victim.loss.priority > highest) {
                continue;
            }
            gone.add(victim);
            free = free.plus(victim.amounts);
            int gain = room.placesOn(site.ordinal, free, demand) - placeCount;
            if (gain > 0) {
                double count = gone.stream().mapToLong(each -> each.loss.count).sum();
                steps.add(new Step(gain, gone, count / gain));
                placeCount += gain;
                gone = new ArrayList<>();
            }
        }
    }
}
