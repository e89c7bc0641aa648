package dev.steppe.rank.preempt;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.rank.Victims;
import dev.steppe.rank.score.VictimTerm;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the allocations to preempt on one node with the least loss: the lowest possible highest priority, then the
 * fewest allocations, then those that hold the least, then the newest. A gang counts with its members on all nodes.
 * Used once.
 *
 * <p>The highest priority is exact: removing more allocations never reduces the free capacity, so the least important
 * ones are added until the request fits. Number and amount are exact if the search ends within {@link #STEPS_MAX}
 * steps, which is the rule where one or two victims suffice. Beyond that there may be more or larger victims than
 * necessary, but never one that is not needed.
 */
final class NodePreemption {
    private static final int STEPS_MAX = 2_000;
    private static final int STEPS_OF_PARTS = 20; // checking ports, cores and devices costs as much as this many steps

    private final Node node;
    private final List<Allocation> live;
    private final List<Allocation> shuttingDown;
    private final GroupNeed need;
    private final List<Victim> candidates;
    private final long[] lacking;
    /** Whether ports, cores or devices have to be freed. If not, no choice of victims needs that costly check. */
    private final boolean lacksParts;

    private Victim[] options = {}; // the smallest first
    private long[][] freed = {};
    private long[][] freedAtMost = {}; // the most that an option, or any later option, frees
    private int[] picked = {};
    private int[] best = {};
    private long costBelow; // other victims must cost less than this to be better
    private int stepCount;

    /**
     * The {@code candidates} among {@code live} may be preempted, and are ordered by {@link Victim#LEAST_IMPORTANT}.
     */
    NodePreemption(
            Node node, List<Allocation> live, List<Allocation> shuttingDown, GroupNeed need, List<Victim> candidates) {
        this.node = node;
        this.live = live;
        this.shuttingDown = shuttingDown;
        this.need = need;
        this.candidates = candidates;
        lacking = need.lackingOn(node, live);
        lacksParts = !need.hasParts(node, live, shuttingDown);
    }

    /**
     * How many of the least important candidates must be removed to make the request fit; 0 if preemption does not help
     * or is not needed.
     */
    private int leastImportantCount() {
        long[] left = lacking.clone();
        int fewest = 0;
        while (!GroupNeed.isCovered(left)) {
            if (fewest == candidates.size()) {
                return 0;
            }
            add(freedBy(candidates.get(fewest)), -1, left);
            fewest++;
        }
        if (!lacksParts || hasParts(candidates.subList(0, fewest))) {
            return fewest;
        }
        int most = candidates.size();
        if (!hasParts(candidates)) {
            return 0;
        }
        while (most - fewest > 1) {
            int middle = (fewest + most) >>> 1;
            if (hasParts(candidates.subList(0, middle))) {
                most = middle;
            } else {
                fewest = middle;
            }
        }
        return most;
    }

    /** The members of a candidate that are on this node. */
    private List<Allocation> onNode(Victim victim) {
        List<Allocation> members = victim.members();
        if (members.size() == 1) {
            return members;
        }
        JobKey gang = members.get(0).slot().job();
        return live.stream().filter(member -> member.slot().job().equals(gang)).toList();
    }

    private long[] freedBy(Victim victim) {
        long[] sum = new long[need.measureCount()];
        onNode(victim).forEach(member -> add(need.freedBy(member), 1, sum));
        return sum;
    }

    private boolean hasParts(List<Victim> gone) {
        if (gone.isEmpty()) {
            return !lacksParts;
        }
        Set<AllocationId> ids = new HashSet<>(); // never iterated
        gone.forEach(victim -> onNode(victim).forEach(member -> ids.add(member.id())));
        List<Allocation> staying = live.stream()
                .filter(allocation -> !ids.contains(allocation.id()))
                .toList();
        return need.hasParts(node, staying, shuttingDown);
    }

    /** The allocations to preempt; null if preemption does not help or is not needed. */
    @Nullable
    Victims victims() {
        int enough = leastImportantCount();
        if (enough == 0) {
            return null;
        }
        int highest = candidates.get(enough - 1).priority();
        readOptions(highest);
        findFirstSolution();
        for (int count = 1;
                count <= options.length && count * options[0].cost() < costBelow && stepCount < STEPS_MAX;
                count++) {
            if (couldCover(lacking, 0, count)) {
                pick(count, 0, 0, 0, lacking.clone());
            }
        }
        List<Victim> victims = new ArrayList<>(best.length);
        for (int option : best) {
            victims.add(options[option]);
        }
        victims.sort(Victim.LEAST_IMPORTANT);
        List<Allocation> here = new ArrayList<>();
        List<List<Allocation>> gangs = new ArrayList<>();
        int count = 0;
        long prioritySum = 0;
        for (Victim victim : victims) {
            here.addAll(onNode(victim));
            if (victim.members().size() > 1) {
                gangs.add(victim.members());
            }
            count += victim.members().size();
            prioritySum += (long) victim.members().size() * victim.priority();
        }
        int term = VictimTerm.of(victims.get(victims.size() - 1).priority(), prioritySum);
        long amount = victims.stream().mapToLong(Victim::amount).sum();
        long sinceMs = victims.stream().mapToLong(Victim::sinceMs).min().orElseThrow();
        return new Victims(here, gangs, term, PreemptionLoss.of(highest, count, amount), sinceMs);
    }

    private void readOptions(int highest) {
        options = candidates.stream()
                .filter(victim -> victim.priority() <= highest && helps(victim))
                .sorted(Victim.SMALLEST)
                .toArray(Victim[]::new);
        freed = new long[options.length][];
        freedAtMost = new long[options.length + 1][need.measureCount()];
        picked = new int[options.length];
        for (int i = options.length - 1; i >= 0; i--) {
            freed[i] = freedBy(options[i]);
            for (int k = 0; k < need.measureCount(); k++) {
                freedAtMost[i][k] = Math.max(freed[i][k], freedAtMost[i + 1][k]);
            }
        }
    }

    private boolean helps(Victim victim) {
        if (lacksParts
                && onNode(victim).stream().anyMatch(member -> !member.held().isNone())) {
            return true;
        }
        long[] itsOwn = freedBy(victim);
        for (int i = 0; i < itsOwn.length; i++) {
            if (lacking[i] > 0 && itsOwn[i] > 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Finds a first solution: spares candidates one by one as long as the request still fits, the largest gangs first,
     * then the smallest allocations, and among equal allocations the oldest.
     */
    private void findFirstSolution() {
        List<Integer> going = new ArrayList<>();
        long[] left = lacking.clone();
        for (int i = 0; i < options.length; i++) {
            going.add(i);
            add(freed[i], -1, left);
        }
        List<Integer> order = new ArrayList<>(going);
        order.sort(Comparator.comparingInt((Integer i) -> -options[i].members().size())
                .thenComparingLong(i -> options[i].cost())
                .thenComparingLong(i -> options[i].sinceMs()));
        for (int i : order) {
            going.remove(/* element */ (Integer) i);
            add(freed[i], 1, left);
            if (!GroupNeed.isCovered(left) || !hasPartsWithout(going)) {
                going.add(i);
                add(freed[i], -1, left);
            }
        }
        best = going.stream().mapToInt(Integer::intValue).toArray();
        costBelow = Arrays.stream(best).mapToLong(i -> options[i].cost()).sum() + 1; // equals may be less crowded
    }

    private boolean hasPartsWithout(List<Integer> gone) {
        return !lacksParts || hasParts(gone.stream().map(i -> options[i]).toList());
    }

    /**
     * Searches for {@code count} victims that cost less than the best ones so far.
     *
     * @param from the first option that may be picked
     * @param taken number of options picked so far
     * @param cost the cost of the picked options
     * @param left what is still lacking without them
     */
    private void pick(int count, int from, int taken, long cost, long[] left) {
        if (taken == count) {
            stepCount += lacksParts ? STEPS_OF_PARTS : 0;
            int[] found = Arrays.copyOf(picked, count);
            if (hasPartsWithout(Arrays.stream(found).boxed().toList())) {
                best = found;
                costBelow = cost;
            }
            return;
        }
        int wanted = count - taken;
        for (int i = from; i <= options.length - wanted && stepCount < STEPS_MAX; i++) {
            stepCount++;
            if (cost + wanted * options[i].cost() >= costBelow) {
                return; // later options cost no less
            }
            add(freed[i], -1, left);
            if (couldCover(left, i + 1, wanted - 1)) {
                picked[taken] = i;
                pick(count, i + 1, taken + 1, cost + options[i].cost(), left);
            }
            add(freed[i], 1, left);
        }
    }

    /** Whether {@code count} options from {@code from} on could free what is left, by each measure alone. */
    private boolean couldCover(long[] left, int from, int count) {
        for (int i = 0; i < left.length; i++) {
            if (left[i] > count * freedAtMost[from][i]) {
                return false;
            }
        }
        return true;
    }

    private static void add(long[] amounts, int sign, long[] to) {
        for (int i = 0; i < to.length; i++) {
            to[i] += sign * amounts[i];
        }
    }
}
