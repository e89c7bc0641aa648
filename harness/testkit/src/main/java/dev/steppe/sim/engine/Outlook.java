package dev.steppe.sim.engine;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The capacity of a view as a checker supposes it: some allocations have ended, and some amounts are held.
 *
 * @param closedNodeIds look-up only
 */
record Outlook(StateView view, Load nodes, Load quotas, Set<String> closedNodeIds) {
    /** What takes capacity: the allocations that {@code stay}, and the {@code holds}. */
    record Load(Predicate<Allocation> stay, List<Hold> holds) {
        static final Load PRESENT = new Load(row -> true, List.of());
    }

    /** Up to {@code count} allocations of a waiting job, wherever they fit in its {@code future}. */
    record Hold(Job job, TaskGroup group, int count, Outlook future) {
        long countOn(int ordinal) {
            return Math.min(count, NodeUsage.fittingCount(future, ordinal, job, group));
        }
    }

    static Outlook present(StateView view) {
        return new Outlook(view, Load.PRESENT, Load.PRESENT, Set.of());
    }

    /** Once all but these allocations have ended. */
    static Outlook with(StateView view, Predicate<Allocation> stay) {
        Load load = new Load(stay, List.of());
        return new Outlook(view, load, load, Set.of());
    }
}
