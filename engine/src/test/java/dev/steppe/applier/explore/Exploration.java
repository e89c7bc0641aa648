package dev.steppe.applier.explore;

import dev.steppe.applier.explore.World.Draft;
import dev.steppe.applier.explore.World.Slot;
import dev.steppe.command.Command;
import dev.steppe.planner.EvaluationRun.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Depth-first search through everything that can happen after a {@link Scene}: in each {@link World} every possible
 * step is taken; in addition, at every point of every path, a lease expires, the term changes, and events from outside
 * happen: each once on a path, and as many of them as the scene allows.
 *
 * <p>No order is missed, for these reasons. <b>Merging</b>: two paths that lead to equal worlds are continued once.
 * Worlds are equal if their components are, field by field ({@link StateFields}; rows of the log by their state hash),
 * and so are all messages in flight; the future depends on nothing else. <b>Symmetry</b>: planners are identical, so
 * worlds that differ only in which planner does what are equal. <b>Joined steps</b>: a change that only one component
 * can observe is no step of its own. A planner reads a view and plans in one step, as a plan depends on that view alone
 * and may wait for any time before it is offered. It gets its response together with the applier, as that only changes
 * its next step, which may wait too. Its plan waits in no mailbox: it may as well be offered later. An evaluation whose
 * lease expired can be leased again at once, as no planner has to take it. Planners are idle when a term begins: their
 * server drops their messages of an old term. Entries of an old term that the new one finds in its log come first in
 * it, as they are refused whatever precedes them.
 *
 * <p>The search is narrower than production in two ways: the broker gets each view at once, and each view has one
 * entry.
 *
 * <p>A world that is reached again from itself would be a region that is busy for ever, and is an error: so every path
 * ends, and at its end everything runs that should, or does not fit.
 */
final class Exploration {
    private static final double OPEN = -1;

    private final Scene scene;
    private final Steps steps = new Steps();
    private final Map<World, Double> wayCounts = new HashMap<>();
    private final ArrayDeque<String> trail = new ArrayDeque<>();

    /**
     * The result of a search.
     *
     * @param wayCount paths from the beginning to an end; as exact as a double
     * @param marks rare events, and how many steps caused them
     * @param machines how many states the components had
     */
    record Finding(int worldCount, double wayCount, Map<Mark, Long> marks, String machines) {}

    /** A step; returns false if it is not possible. */
    private record Move(String name, Predicate<Draft> step) {}

    private Exploration(Scene scene) {
        this.scene = scene;
    }

    /** Explores every path; a broken rule is an {@link AssertionError} that names the steps that led to it. */
    static Finding of(Scene scene) {
        Exploration search = new Exploration(scene);
        try {
            double wayCount = search.follow(search.begin());
            return new Finding(search.wayCounts.size(), wayCount, search.steps.marks(), search.steps.toString());
        } catch (AssertionError | RuntimeException broken) {
            throw new AssertionError(broken.getMessage() + "\nafter " + String.join(", ", search.trail), broken);
        }
    }

    private World begin() {
        World world = steps.begin(scene.plannerCount(), scene.settled());
        for (World next = world; next != null; next = after(world, work(world))) {
            world = next;
        }
        Draft draft = new Draft(world);
        scene.requested().forEach(command -> steps.arrive(draft, command));
        steps.marks().clear();
        return draft.done();
    }

    /** The world after the first possible move; null if none is possible. */
    private static @Nullable World after(World world, List<Move> moves) {
        for (Move move : moves) {
            Draft draft = new Draft(world);
            if (move.step().test(draft)) {
                return draft.done();
            }
        }
        return null;
    }

    /** Number of paths from here to an end. */
    private double follow(World world) {
        Double known = wayCounts.putIfAbsent(world, OPEN);
        if (known != null) {
            PlacementRules.check(known != OPEN, "PL5 it goes round for ever", world);
            return known;
        }
        double wayCount = follow(world, work(world));
        if (wayCount == 0) {
            PlacementRules.checkRest(steps.view(world));
            wayCount = follow(world, List.of(new Move("time passes", steps::pass)));
        }
        wayCount = Math.max(1, wayCount + follow(world, trouble(world)));
        wayCounts.put(world, wayCount);
        return wayCount;
    }

    private double follow(World world, List<Move> moves) {
        double wayCount = 0;
        for (Move move : moves) {
            trail.addLast(move.name());
            Draft draft = new Draft(world);
            wayCount += move.step().test(draft) ? follow(draft.done()) : 0;
            trail.removeLast();
        }
        return wayCount;
    }

    /** The possible steps of planners, applier and log. */
    private List<Move> work(World world) {
        List<Move> moves = new ArrayList<>();
        for (Slot slot : new LinkedHashSet<>(world.slots())) {
            if (slot.isIdle()) {
                moves.add(new Move("take", steps::take));
            } else if (slot.step() != 0) {
                moves.add(next(slot));
            }
        }
        moves.add(new Move("write", steps::write));
        if (!world.queue().isEmpty()) {
            moves.add(new Move("commit", steps::commit));
        }
        if (!world.unheard().isEmpty()) {
            moves.add(new Move("hear", steps::hear));
        }
        return moves;
    }

    private Move next(Slot slot) {
        Step step = steps.step(slot);
        if (step instanceof Step.Submit) {
            return new Move("offer " + slot.lease(), draft -> steps.offer(draft, slot));
        }
        return step instanceof Step.Conclude end
                ? new Move("conclude " + slot.lease(), draft -> steps.conclude(draft, slot, end))
                : new Move("plan " + slot.lease(), draft -> steps.plan(draft, slot));
    }

    /** The possible disturbances. */
    private List<Move> trouble(World world) {
        List<Move> moves = new ArrayList<>();
        int troubleCount = world.happenedCount() + (world.isLeaseLost() ? 1 : 0) + (world.isTermChanged() ? 1 : 0);
        if (troubleCount == scene.troublesMax()) {
            return moves;
        }
        if (!world.isLeaseLost()) {
            world.leases()
                    .forEach(lease -> moves.add(new Move("run out " + lease, draft -> steps.runOut(draft, lease))));
        }
        if (world.happenedCount() < scene.happenings().size()) {
            Command command = scene.happenings().get(world.happenedCount());
            moves.add(new Move("happen", draft -> steps.happen(draft, command)));
        }
        for (int i = 0; i <= world.queue().size() && !world.isTermChanged(); i++) {
            int keptCount = i;
            moves.add(new Move("new term, kept " + i, draft -> steps.changeTerm(draft, keptCount, false)));
            if (i < world.queue().size()) {
                moves.add(new Move("new term, in time " + i, draft -> steps.changeTerm(draft, keptCount, true)));
            }
        }
        return moves;
    }
}
