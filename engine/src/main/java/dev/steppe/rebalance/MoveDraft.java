package dev.steppe.rebalance;

import dev.steppe.fsm.MoveCommands;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.planner.NodeAmounts;
import dev.steppe.planner.PlacementTrial;
import dev.steppe.planner.PlacementTrial.Work;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The moves so far, each checked by the planner against the state after those before it. Used for one rebalancing. */
final class MoveDraft {
    /** A step is about as long as a look at one node; the planner's check of a node takes this many. */
    static final int CHECK_STEPS = 50;

    private static final long STEPS_AT_FIRST = 50_000_000;
    private static final long STEPS_PER_MOVE = 50_000;

    final StateView view;
    final PlacementTrial trial;
    private final int movesMax;
    private final Map<Integer, List<Movable>> byNode = new HashMap<>(); // look-up only
    private final List<Movable> moved = new ArrayList<>();
    private long stepCount;

    @Nullable
    JobKey roomFor;

    /** An allocation that may move, once. */
    static final class Movable {
        final Allocation row;
        final Work work;
        final NodeAmounts amounts;
        final int from;
        private @Nullable Allocation successor;

        private Movable(Allocation row, Work work, int from) {
            this.row = row;
            this.work = work;
            this.from = from;
            amounts = NodeAmounts.of(row.resources(), row.held());
        }
    }

    MoveDraft(StateView view, PlacementTrial trial, int movesMax) {
        this.view = view;
        this.trial = trial;
        this.movesMax = movesMax;
    }

    /** The allocations that may still leave the node, the oldest first. */
    List<Movable> movableOn(int node) {
        return byNode.computeIfAbsent(node, this::read).stream()
                .filter(each -> each.successor == null)
                .toList();
    }

    private List<Movable> read(int node) {
        return view.liveAllocationsOn(node).stream()
                .map(row -> movable(row, node))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Null if the allocation must stay: a move would lose its work or its data, or restart or scatter its gang. */
    @Nullable
    Movable movable(Allocation row, int node) {
        if (view.nodeAt(node).status() != NodeStatus.READY || MoveCommands.obstacle(view, row, true) != null) {
            return null;
        }
        Work work = Work.of(row, view);
        GroupNeeds needs = work.group().needs();
        Topology topology = Topology.of(work.version().spec()); // The trial knows only one that is required.
        boolean isBound = MemberLoss.of(work.version().spec()) == MemberLoss.RESTART
                || (!topology.isNone() && !topology.isRequired())
                || (needs.stickyDisk() && !needs.migrateDisk())
                || needs.volumes().stream()
                        .anyMatch(volume -> volume.kind() == VolumeAsk.Kind.HOST && !volume.readOnly());
        return isBound ? null : new Movable(row, work, node);
    }

    /** Moves the allocation if the node takes it, and suits its affinities and spreads no worse than its own. */
    boolean move(Movable item, int to) {
        return firstThatTakes(item, IntStream.of(to)) == to && moveTo(item, () -> to);
    }

    /**
     * The first of the nodes to which {@link #move} would move it, or {@link PlacementTrial#NO_NODE}. Changes nothing.
     */
    int firstThatTakes(Movable item, IntStream nodes) {
        trial.stop(item.row);
        IntPredicate suits = suiting(item);
        int first = nodes.filter(node -> trial.hasRoom(node, item.work.group().resources()))
                .filter(node -> spend(CHECK_STEPS) && suits.test(node) && trial.refusal(item.work, node) == null)
                .findFirst()
                .orElse(PlacementTrial.NO_NODE);
        trial.keep(item.row);
        return first;
    }

    private IntPredicate suiting(Movable item) {
        if (!item.work.hasPreferences()) {
            return node -> true;
        }
        long before = trial.preference(item.work, item.from);
        return node -> trial.preference(item.work, node) >= before;
    }

    /** Moves it to the planner's choice among the other nodes that {@code isOption} accepts; false if there is none. */
    boolean moveAnywhere(Movable item, IntPredicate isOption, boolean keepsPreferences) {
        return moveTo(item, () -> {
            IntPredicate suits = keepsPreferences ? suiting(item) : node -> true;
            return trial.choose(item.work, node -> node != item.from && isOption.test(node) && suits.test(node));
        });
    }

    private boolean moveTo(Movable item, IntSupplier target) {
        if (movesLeft() == 0 || !spend(CHECK_STEPS)) {
            return false;
        }
        trial.stop(item.row);
        int to = target.getAsInt();
        item.successor = to == PlacementTrial.NO_NODE ? null : trial.place(item.work, to);
        if (item.successor == null) {
            trial.keep(item.row);
            return false;
        }
        moved.add(item);
        return true;
    }

    /** The node to which the allocation was moved. */
    int targetOf(Movable item) {
        return Objects.requireNonNull(
                        view.node(Objects.requireNonNull(item.successor).nodeId()))
                .ordinal();
    }

    /** Takes back all but the first {@code count} moves. */
    void truncate(int count) {
        while (moved.size() > count) {
            Movable item = moved.remove(moved.size() - 1);
            trial.withdraw(Objects.requireNonNull(item.successor));
            trial.keep(item.row);
            item.successor = null;
        }
    }

    int count() {
        return moved.size();
    }

    int movesLeft() {
        return movesMax - moved.size();
    }

    /** Counts steps of the search, which bound its time where few moves are valid; false once they are used up. */
    boolean spend(long steps) {
        stepCount += steps;
        return stepCount + trial.visitedCount() < STEPS_AT_FIRST + STEPS_PER_MOVE * moved.size();
    }

    /** {@code lacksMoves}: more moves than are allowed would achieve more. */
    MovePlan plan(String result, boolean isReached, boolean lacksMoves) {
        List<Move> moves = moved.stream()
                .map(item -> new Move(
                        item.row.slot(),
                        item.row.nodeId(),
                        Objects.requireNonNull(item.successor).nodeId()))
                .toList();
        String end = lacksMoves ? "; allow more moves to go on" : spend(0) ? "" : "; the search was cut short";
        return new MovePlan(moves, isReached && end.isEmpty(), result + end, List.of(), roomFor, List.of());
    }
}
