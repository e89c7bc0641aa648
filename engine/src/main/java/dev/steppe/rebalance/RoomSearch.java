package dev.steppe.rebalance;

import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.keyvalue.BatchRun;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.planner.AccountTrial;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.rebalance.MoveDraft.Movable;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Makes room for the missing allocations of a job, each on the node that needs the fewest moves. Used once. */
final class RoomSearch {
    /** How many nodes that can be cleared are compared for one allocation. */
    private static final int OPTIONS_MAX = 16;

    private static final int NEVER = Integer.MAX_VALUE;

    private final MoveDraft draft;
    private final PlacementTrial trial;
    private final AccountTrial accounts;
    private final JobVersion job;
    private boolean lacksMoves;

    RoomSearch(MoveDraft draft, JobVersion job) {
        this.draft = draft;
        this.job = job;
        trial = draft.trial;
        draft.roomFor = job.key();
        accounts = new AccountTrial(job, draft.view);
    }

    MovePlan plan() {
        List<Allocation> placed = new ArrayList<>();
        int missingCount = 0;
        for (TaskGroup group : job.spec().groups()) {
            List<Work> missing = missingOf(group);
            missingCount += missing.size();
            for (Work work : missing) {
                Allocation row = accounts.admits(group) ? place(work) : null;
                if (row == null) {
                    break;
                }
                accounts.take(group);
                placed.add(row);
            }
        }
        boolean isReached = placed.size() == missingCount;
        if (!isReached && job.spec().allAtOnce()) {
            placed.forEach(trial::withdraw);
            placed.clear();
            draft.truncate(0);
        }
        return draft.plan(
                "room for " + placed.size() + " of the " + missingCount + " allocations that job " + job.key()
                        + " lacks"
                        + (accounts.lacking().isEmpty()
                                ? ""
                                : "; no move makes room in " + String.join(" or ", accounts.lacking())),
                isReached,
                !isReached && lacksMoves);
    }

    private List<Work> missingOf(TaskGroup group) {
        BitSet served = new BitSet();
        long firstOfRun = BatchRun.with(draft.view, job).firstVersionOf(group.name());
        for (AllocationCursor row = draft.view.cursorOfJob(job.key()); row.next(); ) {
            boolean isDone = job.spec().type().runsToCompletion()
                    && !row.isServerTerminal()
                    && row.origin().jobVersion() >= firstOfRun
                    && row.hasSucceeded();
            if (row.group().equals(group.name()) && (isDone || !row.isTerminal())) {
                served.set(row.ordinal());
            }
        }
        return IntStream.range(0, group.count())
                .filter(ordinal -> !served.get(ordinal))
                .mapToObj(ordinal -> new Work(job, group, ordinal))
                .toList();
    }

    private @Nullable Allocation place(Work work) {
        int node = trial.choose(work, any -> true);
        node = node == PlacementTrial.NO_NODE ? cheapestFor(work) : node;
        int countBefore = draft.count();
        Allocation placed =
                node == PlacementTrial.NO_NODE || clear(node, work, NEVER) == NEVER ? null : trial.place(work, node);
        draft.truncate(placed == null ? countBefore : draft.count());
        return placed;
    }

    private int cheapestFor(Work work) {
        StateView view = draft.view;
        GroupFeasibility feasibility = trial.feasibilityOf(work);
        NodeAmounts need = NodeAmounts.of(work.group());
        long[] nearestFirst = IntStream.range(0, view.nodeCount())
                .filter(node -> need.lackOn(node, view) >= 0 && feasibility.meetsRequirements(node))
                .mapToLong(
                        node -> Math.max(need.lackOn(node, view), millionthsShort(need, node)) << Integer.SIZE | node)
                .sorted()
                .toArray();
        int best = PlacementTrial.NO_NODE;
        int fewest = NEVER;
        for (int i = 0, optionCount = 0;
                i < nearestFirst.length && fewest > 1 && optionCount < OPTIONS_MAX && draft.spend(1);
                i++) {
            int countBefore = draft.count();
            int count = clear((int) nearestFirst[i], work, fewest);
            draft.truncate(countBefore);
            best = count < fewest ? (int) nearestFirst[i] : best;
            fewest = Math.min(fewest, count);
            optionCount += fewest == NEVER ? 0 : 1;
        }
        return best;
    }

    /** Unlike the view, the trial knows the moves so far. */
    private long millionthsShort(NodeAmounts need, int node) {
        return (long) (1_000_000 * Math.min(1, lackOn(node, need).dominantFraction(need.on(node, draft.view))));
    }

    /** Negative in the dimensions that have enough. */
    private NodeAmounts lackOn(int node, NodeAmounts need) {
        return need.on(node, draft.view).minus(trial.freeFor(need, node));
    }

    /**
     * Moves allocations away until the work fits; returns how many, or {@link #NEVER} unless fewer than
     * {@code countBelow} do.
     */
    private int clear(int node, Work work, int countBelow) {
        NodeAmounts lack = lackOn(node, NodeAmounts.of(work.group()));
        List<Movable> options = new ArrayList<>(draft.movableOn(node));
        options.removeIf(item -> item.row.slot().job().equals(job.key()));
        options.sort(Comparator.comparingDouble(item -> -Rebalancer.partOf(item.amounts, lack)));
        int countBefore = draft.count();
        while (true) {
            List<Movable> needed = needed(options, node, work);
            if (needed == null || needed.size() >= countBelow) {
                return NEVER;
            } else if (needed.size() > draft.movesLeft()) {
                lacksMoves = true;
                return NEVER;
            }
            Optional<Movable> stuck = needed.stream()
                    .filter(item -> !draft.moveAnywhere(item, any -> true, false))
                    .findFirst();
            if (stuck.isEmpty()) {
                return needed.size();
            }
            draft.truncate(countBefore);
            options.remove(stuck.get());
        }
    }

    /** The first options whose leaving makes the work fit, without any that may stay; null if all are not enough. */
    private @Nullable List<Movable> needed(List<Movable> options, int node, Work work) {
        List<Movable> gone = new ArrayList<>();
        while (gone.size() < options.size() && trial.refusal(work, node) != null) {
            gone.add(options.get(gone.size()));
            trial.stop(gone.get(gone.size() - 1).row);
        }
        boolean fits = trial.refusal(work, node) == null;
        for (int i = gone.size() - 2; fits && i >= 0; i--) {
            trial.keep(gone.get(i).row);
            if (trial.refusal(work, node) == null) {
                gone.remove(i);
            } else {
                trial.stop(gone.get(i).row);
            }
        }
        gone.forEach(item -> trial.keep(item.row));
        return draft.spend((long) MoveDraft.CHECK_STEPS * gone.size()) && fits ? gone : null;
    }
}
