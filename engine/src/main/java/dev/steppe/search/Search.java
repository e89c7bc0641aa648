package dev.steppe.search;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Seeks the best arrangement of the items of a {@link Problem} on its nodes. Used by one thread.
 *
 * <p><b>Goal.</b> The fewest <em>faults</em>, such as an item without a node or on a node that it must leave, and among
 * those arrangements the lowest cost. If moves are ordered, each must fit at its turn. This contains vector bin
 * packing, so the search is heuristic and proves no optimum. It counts steps instead of time, so its result depends
 * only on the problem, the seed and the effort.
 *
 * <p><b>Method.</b> All phases change one {@link Arrangement}, which is valid between any two steps and has a
 * {@link MoveOrder}. A plan therefore never has to be cut afterwards for lack of an order.
 *
 * <ol>
 *   <li>{@link FaultRepair} places the items that are wanted or misplaced. Where none fits, an {@link EjectionPool}
 *       displaces other items, and places these in turn.
 *   <li>{@link NodeClosing} empties whole nodes in the same way, if nodes have prices. Single moves cannot foresee that
 *       gain.
 *   <li>{@link Annealing} lowers the cost by shifts, swaps and short chains.
 *   <li>Each move that gains nothing is taken back, and all are if together they miss the threshold.
 * </ol>
 *
 * <p><b>Example.</b> Nodes A, B and C hold 10 each. A is leaving, and has an item of 6. B has items of 4 and 3, and C
 * has one of 7, so the 6 fits nowhere. The repair puts it on B, and ejects the 3, the lightest victim that makes room.
 * The 3 fits on C. In that order B would hold 13 for a while, so the moves get the reverse order: first 3 from B to C,
 * then 6 from A to B. Annealing finds nothing cheaper, and neither move can be taken back.
 *
 * <p><b>Constants.</b> A <em>step</em> takes about as long as a look at one item, and a unit of effort buys a million.
 * If annealing follows, the first two phases get up to two thirds of them, plus what their successes earn back;
 * annealing gets the rest. The other constants of this class fit that budget to the size of the problem, so that ten
 * items do not take as long as ten thousand. None follows from theory, here or in the phases: each trades time against
 * the quality of the result, never against its validity. Judge a change by the comparisons in
 * {@code benchmarks/README.md}.
 */
public final class Search {
    private static final long STEPS_PER_EFFORT = 1_000_000;
    /** Limits the ejection phases of a small problem: steps for each unit of effort and each pair of items. */
    private static final long EJECTION_STEPS_PER_PAIR = 100;
    /** Limits the annealing of a small problem: steps for each unit of effort and each pair of an item and a node. */
    private static final long ANNEALING_STEPS_PER_PAIR = 40;
    /** With fewer steps, the last descent and the probes of a tiny problem would miss a plain shift. */
    private static final long ANNEALING_STEPS_MIN = 20_000;
    /** Caps that minimum for the tiniest problems: steps for each pair of an item and a node. */
    private static final long ENOUGH_STEPS_PER_PAIR = 1_000;
    /** A step of annealing reads memory at random, and counts as this many steps of an ejection. */
    private static final int ANNEALING_STEP_COST = 3;
    /** Annealing runs up to 8 rounds, if each still gets this many steps for each pair of an item and a node. */
    private static final long ROUND_STEPS_PER_PAIR = 100;
    /** A problem with more such pairs gains more from one slow round than from several. */
    private static final int REPEATED_PAIRS_MAX = 2_000;
    /** If fewer than one in 20 items may move, many choices are about as good, and annealing is cut short. */
    private static final int FEW_MOVES_DIVISOR = 20;
    /** The steps of that short annealing, for each unit of effort and each allowed move or ten nodes. */
    private static final long STEPS_PER_FEW_MOVE = 50;
    /** The most items for which {@link #wander} is tried. Among more, a random walk finds nothing. */
    private static final int WANDERING_ITEMS_MAX = 32;

    private static final long WALK_STEPS_PER_ITEM = 1_000;
    /** The last descent, and each probe of {@link #shortage}, gets one in 20 steps. */
    private static final int DESCENT_DIVISOR = 20;

    private final Problem problem;
    private final Arrangement current;
    private final Layout layout;
    private final Candidates candidates;
    private final LocalMoves localMoves;
    private final Annealing annealing;
    private final EjectionPool pool;
    private final boolean hasPrices;
    private final double startCost;
    private final long startFaults;
    private long ejectionSteps;
    private long descentSteps;

    /** The limit that has kept the search from a better result. */
    public enum Shortage {
        NONE,
        MOVES,
        EFFORT
    }

    /** Begins with each item at its start. */
    public Search(Problem problem, long seed) {
        this.problem = problem;
        current = new Arrangement(problem, seed);
        layout = current.layout;
        candidates = new Candidates(current);
        localMoves = new LocalMoves(current, candidates);
        annealing = new Annealing(current, candidates, localMoves);
        pool = new EjectionPool(current, candidates);
        hasPrices = Arrays.stream(problem.prices).anyMatch(price -> price > 0);
        startCost = current.cost();
        startFaults = current.faults();
    }

    /** Searches for up to about {@code effort} million steps. */
    public void improve(int effort) {
        long itemCount = layout.variables.length;
        if (itemCount == 0 || problem.nodeCount == 0 || effort == 0) {
            return;
        }
        long end = layout.stepCount + effort * STEPS_PER_EFFORT;
        current.surcharge = problem.threshold / 2;
        ejectionSteps = effort * Math.min(STEPS_PER_EFFORT, EJECTION_STEPS_PER_PAIR * itemCount * itemCount);
        boolean anneals = problem.seeksGains || problem.roles[layout.variables[0]] == Problem.Role.MOVABLE;
        long ejectionEnd =
                layout.stepCount + Math.min(ejectionSteps, effort * STEPS_PER_EFFORT * (anneals ? 2 : 3) / 3);
        boolean mayWander = problem.isOrdered && itemCount <= WANDERING_ITEMS_MAX;
        if (new FaultRepair(current, pool).run(mayWander ? (layout.stepCount + ejectionEnd) / 2 : ejectionEnd)
                && mayWander) {
            wander(layout.stepCount + ejectionSteps);
        }
        if (hasPrices) {
            new NodeClosing(current, pool).run(ejectionEnd);
        }
        anneal(effort, Math.max(end - layout.stepCount, effort * STEPS_PER_EFFORT / DESCENT_DIVISOR));
        prune();
        applyThreshold();
    }

    /**
     * Repairs faults by random walks from the start, whose every step is a valid plan. Ejections choose turns as they
     * go, and may miss the only order in which a tight problem can be solved; such walks find it.
     */
    private void wander(long endStep) {
        while (layout.stepCount < endStep && Arrays.stream(layout.variables).anyMatch(current::isAtFault)) {
            for (int item : layout.variables) {
                current.move(item, problem.homes[item]);
            }
            current.commit();
            candidates.findUrgent();
            annealing.wander(WALK_STEPS_PER_ITEM * layout.variables.length);
        }
    }

    private void anneal(int effort, long stepsLeft) {
        candidates.findUrgent();
        boolean isOpenEnded = problem.seeksGains || current.hasRulesToRepair();
        long itemCount = Math.min(layout.variables.length, isOpenEnded ? Long.MAX_VALUE : 4L * candidates.focusCount());
        long pairCount = itemCount * (isOpenEnded ? problem.nodeCount : Math.min(problem.nodeCount, 100));
        long least = isOpenEnded ? Math.min(ANNEALING_STEPS_MIN, ENOUGH_STEPS_PER_PAIR * pairCount) : 0;
        long allowed = effort * Math.min(STEPS_PER_EFFORT, ANNEALING_STEPS_PER_PAIR * pairCount);
        long stepCount = Math.min(stepsLeft, Math.max(allowed, least)) / ANNEALING_STEP_COST;
        if (problem.movesMax < itemCount / FEW_MOVES_DIVISOR) {
            long needed = STEPS_PER_FEW_MOVE * (problem.movesMax + 100L + problem.nodeCount / 10);
            stepCount = Math.min(stepCount, effort * needed);
        }
        descentSteps = stepCount / DESCENT_DIVISOR;
        if (stepCount > 0) {
            long roundCount = pairCount > REPEATED_PAIRS_MAX ? 1 : stepCount / (ROUND_STEPS_PER_PAIR * pairCount);
            annealing.run(stepCount - descentSteps, (int) Math.max(1, Math.min(roundCount, 8)));
            prune();
            annealing.descend(descentSteps);
        }
    }

    /**
     * Drops the moves if together they miss the whole threshold, of which the search has charged only half for each
     * move. A search of the result finds only moves that miss it, so planning again moves nothing.
     */
    private void applyThreshold() {
        current.surcharge = problem.threshold;
        if (!layout.moved.isEmpty() && !beatsStart()) {
            prune();
            annealing.descend(descentSteps);
            prune();
            if (!beatsStart()) {
                keepOnly(new int[0]);
            }
        }
    }

    private boolean beatsStart() {
        return current.faults() < startFaults
                || (current.faults() == startFaults && current.cost() < startCost - current.tolerance());
    }

    /** Sends each item home whose move gains nothing, if need be in exchange for a visitor there. */
    private void prune() {
        for (boolean hasPruned = true; hasPruned; ) {
            hasPruned = false;
            for (int item : layout.moved.toArray()) {
                hasPruned |= layout.moved.contains(item) && sendsHome(item);
            }
        }
        current.save();
    }

    private boolean sendsHome(int item) {
        int home = problem.homes[item];
        localMoves.begin();
        current.move(item, home);
        if (localMoves.conclude(current.tolerance())) {
            return true;
        }
        for (int other : Arrays.copyOf(layout.contents[home], layout.counts[home])) {
            if (problem.homes[other] != home && localMoves.swap(item, other, current.tolerance())) {
                return true;
            }
        }
        return false;
    }

    /** The node of the item, or {@link Problem#NO_NODE}. */
    public int nodeOf(int item) {
        return layout.nodeOf[item];
    }

    /** The items that leave their homes or get a node, in a valid order; by number as far as that is free. */
    public int[] changes() {
        int[] changed = IntStream.range(0, problem.itemCount)
                .filter(item -> layout.nodeOf[item] != problem.homes[item])
                .toArray();
        for (int i = 0; problem.isOrdered && i < changed.length; i++) {
            if (problem.roles[changed[i]] == Problem.Role.MOVABLE) {
                tryLast(changed[i]);
            }
        }
        current.save();
        return Arrays.stream(changed)
                .boxed()
                .sorted(Comparator.comparingLong(item -> current.order.turns[item]))
                .mapToInt(item -> item)
                .toArray();
    }

    private void tryLast(int item) {
        current.move(item, layout.nodeOf[item]);
        current.order.makeLast(item);
        if (current.isInOrder()) {
            current.commit();
        } else {
            current.rollBack(0);
        }
    }

    /** Forbids the item to go to its present node again. */
    public void forbid(int item) {
        layout.forbid(item, layout.nodeOf[item]);
    }

    /** Takes back all changes but these, which are valid in this order, and then those that no longer gain. */
    public void keepOnly(int[] accepted) {
        IndexSet kept = new IndexSet(problem.itemCount);
        for (int item : accepted) {
            kept.add(item);
            if (problem.isVariable(item)) {
                current.move(item, layout.nodeOf[item]);
                current.order.makeLast(item);
                current.commit();
            }
        }
        for (int item : layout.variables) {
            if (!kept.contains(item) && layout.nodeOf[item] != problem.homes[item]) {
                current.move(item, problem.homes[item]);
                current.commit();
            }
        }
        prune();
        if (!layout.moved.isEmpty() && !beatsStart()) {
            keepOnly(new int[0]);
        }
    }

    /**
     * Whether more moves or more effort would help, found by a short search without the limit of moves. Changes
     * nothing.
     */
    public Shortage shortage() {
        current.movesMax = Integer.MAX_VALUE;
        long end = layout.stepCount + ejectionSteps / DESCENT_DIVISOR;
        boolean lacksMoves = pool.hasLackedMoves
                && (new FaultRepair(current, pool).probe(end)
                        || (hasPrices && new NodeClosing(current, pool).probe(end)));
        Shortage shortage = lacksMoves ? Shortage.MOVES : pool.hasLackedSteps ? Shortage.EFFORT : Shortage.NONE;
        if (!lacksMoves && problem.seeksGains && descentSteps > 0) {
            annealing.probe(descentSteps);
            // A search that has converged still finds tiny gains, which are no reason to advise more effort.
            double negligibleGain = Math.max(current.tolerance(), (startCost - current.cost()) / 1_000);
            if (layout.moved.size() > problem.movesMax && current.beatsSaved(current.tolerance())) {
                shortage = Shortage.MOVES;
            } else if (current.beatsSaved(negligibleGain + problem.threshold)) {
                shortage = Shortage.EFFORT;
            }
            current.revert();
        }
        current.movesMax = problem.movesMax;
        return shortage;
    }

    /** Whether the item lacks a node, is misplaced, or shares the blame for another fault. */
    public boolean isAtFault(int item) {
        return problem.roles[item] != Problem.Role.RETIRING && current.isAtFault(item);
    }

    /** The items that would be better on another node, and what holds each back; of a large problem only a part. */
    public List<Hindrance> hindrances() {
        return new Diagnosis(current, candidates).run();
    }
}
