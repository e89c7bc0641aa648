package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Usage;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.agrona.collections.IntArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and accounts while a {@link StartForecast} plays the queue: a copy of the {@link Calendar} in which
 * allocations can begin and end. It also counts the steps of the whole forecast.
 */
final class ForecastFleet {
    /** More allocations than a job has. */
    static final int MANY = 1 << 20;

    private final StateView view;
    private final QueueTurns turns;
    private final NodeAmounts[] free;
    private final List<List<Run>> runs = new ArrayList<>(); // by ordinal, then by end
    private final PriorityQueue<Run> timed = new PriorityQueue<>(Comparator.comparingLong(Run::endMs));
    private final Map<AccountId, ForecastAccount> accounts = new HashMap<>(); // look-up only
    /** The ordinals of the nodes in the order of their changes, which each shape follows at its own pace. */
    private final IntArrayList changes = new IntArrayList();

    private int lowestPriority = Integer.MAX_VALUE;
    private long stepCount;

    /**
     * {@code count} allocations of one job on one node that end together.
     *
     * @param held of a live allocation; the ports of an assumed one are in {@code amounts}
     * @param usage what they take from a quota; may be nothing if they have no quota
     */
    record Run(
            JobKey job,
            int ordinal,
            int count,
            long endMs,
            NodeAmounts amounts,
            Held held,
            Usage usage,
            NamedAmounts limits) {
        Run endingAt(long newEndMs) {
            return new Run(job, ordinal, count, newEndMs, amounts, held, usage, limits);
        }

        Run of(JobKey otherJob) {
            return new Run(otherJob, ordinal, count, endMs, amounts, held, usage, limits);
        }
    }

    /**
     * From {@code timeMs} on, when an allocation of {@code ended} is gone, {@code count} more fit on the node.
     *
     * @param followedCount how many runs that are only planned have ended by then
     */
    record Opening(
            int ordinal, int count, long timeMs, @Nullable JobKey ended, int followedCount) {
        /** Room that is there without any end. */
        Opening(int ordinal, int count, long timeMs) {
            this(ordinal, count, timeMs, null, 0);
        }

        Opening atMost(int countMax) {
            return count <= countMax ? this : new Opening(ordinal, countMax, timeMs, ended, followedCount);
        }
    }

    /**
     * Allocations that fit on the same nodes equally often.
     *
     * @param feasible is not changed
     * @param apartFrom the job of which they tolerate no allocation on their node; null = none
     */
    record Need(
            BitSet feasible,
            NodeAmounts amounts,
            int perNodeMax,
            @Nullable JobKey apartFrom) {}

    /** Where allocations with one need fit at present. */
    final class Shape {
        final Need need;
        private final int[] counts = new int[free.length];
        private final BitSet roomy = new BitSet();
        private long total;
        private int seenCount = -1; // of the changes

        private Shape(Need need) {
            this.need = need;
        }

        /** How many fit on all nodes together. */
        long total() {
            if (seenCount < 0) {
                for (int ordinal = need.feasible.nextSetBit(0);
                        ordinal >= 0;
                        ordinal = need.feasible.nextSetBit(ordinal + 1)) {
                    recount(ordinal);
                }
            } else {
                stepCount += changes.size() - seenCount;
                for (int i = seenCount; i < changes.size(); i++) {
                    if (need.feasible.get(changes.getInt(i))) {
                        recount(changes.getInt(i));
                    }
                }
            }
            seenCount = changes.size();
            return total;
        }

        private void recount(int ordinal) {
            int count = fittingCount(need, ordinal, free[ordinal], runs.get(ordinal));
            total += count - counts[ordinal];
            counts[ordinal] = count;
            roomy.set(ordinal, count > 0);
        }

        /** The nodes on which one fits; read-only. */
        BitSet roomy() {
            total();
            return roomy;
        }

        /** For a node of {@link #roomy}. */
        int countOn(int ordinal) {
            return counts[ordinal];
        }
    }

    /** Has no allocations until {@link #read}. */
    ForecastFleet(StateView view, QueueTurns turns) {
        this.view = view;
        this.turns = turns;
        free = new NodeAmounts[view.nodeCount()];
    }

    Shape shapeOf(Need need) {
        return new Shape(need);
    }

    /** Only accounts that are asked for before {@link #read} follow the allocations. */
    ForecastAccount account(AccountId id) {
        return accounts.computeIfAbsent(id, _ -> new ForecastAccount(id, id.limitIn(view)));
    }

    /** Copies every live allocation. */
    void read(Calendar calendar) {
        for (int ordinal = 0; ordinal < free.length; ordinal++) {
            NodeOutlook outlook = calendar.outlook(ordinal);
            free[ordinal] = outlook.free();
            List<Run> onNode = new ArrayList<>(outlook.endings().size());
            for (Ending live : outlook.endings()) {
                Usage usage = accounts.isEmpty() ? Usage.NONE : Usage.of(live.resources(), live.held());
                Held held = live.held();
                Run run = new Run(live.job(), ordinal, 1, live.endMs(), live.amounts(), held, usage, held.limits());
                onNode.add(run);
                charge(run, 1);
                schedule(run);
                lowestPriority = Math.min(lowestPriority, live.priority());
            }
            runs.add(onNode);
        }
    }

    /** Of the live allocations; {@link Integer#MAX_VALUE} if there are none. */
    int lowestPriority() {
        return lowestPriority;
    }

    NodeAmounts free(int ordinal) {
        return free[ordinal];
    }

    /** Takes what the run needs, until its end. */
    void start(Run run) {
        insert(run);
        change(run, 1);
        schedule(run);
    }

    /** Takes a start back. */
    void revoke(Run run) {
        stepCount += timed.size() / 16;
        timed.remove(run);
        remove(run);
    }

    private void insert(Run run) {
        List<Run> onNode = runs.get(run.ordinal);
        int position = onNode.size();
        while (position > 0 && onNode.get(position - 1).endMs > run.endMs) {
            position--;
        }
        onNode.add(position, run);
    }

    private void remove(Run run) {
        runs.get(run.ordinal).remove(run);
        change(run, -1);
    }

    private void schedule(Run run) {
        if (run.endMs < Ending.SOME_TIME) {
            timed.add(run);
        }
    }

    /** {@link Ending#NEVER} if no time limit is left. */
    long nextEndMs() {
        return timed.isEmpty() ? Ending.NEVER : timed.peek().endMs;
    }

    void endUntil(long nowMs) {
        while (nextEndMs() <= nowMs) {
            remove(timed.poll());
        }
    }

    private void change(Run run, int sign) {
        free[run.ordinal] = free[run.ordinal].minus(run.amounts.withoutPorts().times(sign));
        changes.addInt(run.ordinal);
        charge(run, sign);
        if (turns.hasShares()) {
            NodeAmounts all = run.amounts.withoutPorts().plus(NodeAmounts.ofLimits(run.limits));
            turns.assume(run.job.namespace(), view.nodeAt(run.ordinal).node().nodePool(), all.times(sign));
        }
        stepCount += 4;
    }

    private void charge(Run run, int sign) {
        if (accounts.isEmpty()) {
            return;
        }
        for (AccountId id : AccountId.of(run.job.namespace(), run.limits, view)) {
            ForecastAccount account = accounts.get(id);
            if (account != null) {
                account.add(run.job, id.partOf(run.usage, run.limits).times(sign), run.endMs);
            }
        }
    }

    /** The room on the feasible nodes if they were empty. */
    List<Opening> openingsWhenEmpty(Need need) {
        List<Opening> openings = new ArrayList<>();
        for (int ordinal = need.feasible.nextSetBit(0); ordinal >= 0; ordinal = need.feasible.nextSetBit(ordinal + 1)) {
            NodeAmounts capacity = NodeAmounts.capacityOf(view.nodeAt(ordinal).node());
            int count = fittingCount(need, ordinal, capacity, List.of());
            if (count > 0) {
                openings.add(new Opening(ordinal, count, 0));
            }
        }
        return openings;
    }

    /**
     * By time, when room comes free; a node stops at {@code wantedCount}.
     *
     * @param planned by ordinal; these runs count from now until their ends
     * @param staying the namespace whose live runs do not end; null = none
     */
    List<Opening> openings(
            Need need, Map<Integer, List<Run>> planned, @Nullable String staying, int wantedCount, long nowMs) {
        List<Opening> openings = new ArrayList<>();
        for (int ordinal = need.feasible.nextSetBit(0); ordinal >= 0; ordinal = need.feasible.nextSetBit(ordinal + 1)) {
            List<Run> ahead = planned.getOrDefault(ordinal, List.of());
            List<Run> onNode = ahead.isEmpty() && staying == null ? runs.get(ordinal) : merged(ordinal, ahead, staying);
            NodeAmounts room = free[ordinal];
            for (Run run : ahead) {
                room = room.minus(run.amounts.withoutPorts());
            }
            int count = 0;
            int followedCount = 0;
            for (int ended = 0; ended <= onNode.size() && count < Math.min(wantedCount, need.perNodeMax); ended++) {
                Run last = ended == 0 ? null : onNode.get(ended - 1);
                if (last != null && last.endMs == Ending.NEVER) {
                    break;
                } else if (last != null) {
                    room = room.plus(last.amounts.withoutPorts());
                    followedCount += ahead.contains(last) ? 1 : 0;
                }
                int moreCount = fittingCount(need, ordinal, room, onNode.subList(ended, onNode.size())) - count;
                if (moreCount > 0) {
                    openings.add(
                            last == null
                                    ? new Opening(ordinal, moreCount, nowMs)
                                    : new Opening(ordinal, moreCount, last.endMs, last.job, followedCount));
                    count += moreCount;
                }
            }
        }
        openings.sort(Comparator.comparingLong(Opening::timeMs));
        return openings;
    }

    private List<Run> merged(int ordinal, List<Run> planned, @Nullable String staying) {
        List<Run> all = new ArrayList<>(runs.get(ordinal));
        all.replaceAll(run -> run.job.namespace().equals(staying) ? run.endingAt(Ending.NEVER) : run);
        all.addAll(planned);
        all.sort(Comparator.comparingLong(Run::endMs));
        stepCount += all.size() / 2;
        return all;
    }

    /**
     * What is sure to be free when a job that holds {@code held} starts. At an unknown start, only as much has ended as
     * must. Rivals may take back what they free.
     */
    NodeAmounts freeAt(int ordinal, long startMs, NodeAmounts held, Predicate<String> isRival) {
        NodeAmounts room = free[ordinal];
        for (Run run : runs.get(ordinal)) {
            if (run.endMs > startMs || (startMs >= Ending.SOME_TIME && room.covers(held))) {
                break;
            }
            room = isRival.test(run.job.namespace()) ? room : room.plus(run.amounts.withoutPorts());
            stepCount++;
        }
        return room;
    }

    /** What one allocation needs of this node. */
    NodeAmounts amountsOn(Need need, int ordinal) {
        return need.amounts.on(ordinal, view);
    }

    private int fittingCount(Need need, int ordinal, NodeAmounts room, List<Run> beside) {
        stepCount++;
        int count = room.fittingCount(amountsOn(need, ordinal), need.perNodeMax);
        if (count == 0) {
            return 0;
        }
        int allocationsMax = view.nodeAt(ordinal).node().equipment().allocationsMax();
        List<Integer> ports = need.amounts.staticPorts();
        if (allocationsMax == 0 && ports.isEmpty() && need.apartFrom == null) {
            return count;
        }
        int leftCount = allocationsMax == 0 ? Integer.MAX_VALUE : allocationsMax;
        stepCount += beside.size();
        for (Run run : beside) {
            if (run.job.equals(need.apartFrom)
                    || ports.stream()
                            .anyMatch(port -> run.held.hasPort(port)
                                    || run.amounts.staticPorts().contains(port))) {
                return 0;
            }
            leftCount -= run.count;
        }
        return Math.max(0, Math.min(count, leftCount));
    }

    void countSteps(long count) {
        stepCount += count;
    }

    /** A step is about one look at a node or a job. */
    long stepCount() {
        return stepCount;
    }
}
