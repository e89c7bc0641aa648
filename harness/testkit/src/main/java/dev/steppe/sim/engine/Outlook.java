package dev.steppe.sim.engine;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * The capacity of a view as a checker supposes it: some allocations have ended, and some amounts are held.
 *
 * @param accounts the load of quotas and limits
 * @param closedCount so many nodes are lost to reservations, and nobody knows which
 * @param isOpen by ordinal; nothing fits on the other nodes
 * @param kept by ordinal, an item for each allocation whose room a move or a retry keeps free
 */
record Outlook(
        Census census,
        Load nodes,
        Load accounts,
        int closedCount,
        IntPredicate isOpen,
        IntFunction<List<TaskGroup>> kept) {
    Outlook(Census census, Load nodes, Load accounts, int closedCount) {
        this(census, nodes, accounts, closedCount, ordinal -> true, ordinal -> List.of());
    }

    /** What takes capacity: the allocations that {@code stay}, and the {@code holds}. */
    record Load(Predicate<Allocation> stay, List<Hold> holds) {
        static final Load PRESENT = new Load(row -> true, List.of());
    }

    /**
     * Up to {@code count} allocations of a waiting job. Up to {@code onNodesCount} of them also hold a node, wherever
     * they fit in the job's {@code future}.
     */
    record Hold(Job job, TaskGroup group, int count, int onNodesCount, Outlook future) {
        long countOn(int ordinal) {
            return onNodesCount == 0 ? 0 : Math.min(onNodesCount, NodeUsage.fittingCount(future, ordinal, job, group));
        }

        Hold within(BitSet domain) {
            return new Hold(job, group, count, onNodesCount, future.within(domain));
        }
    }

    static Outlook present(Census census) {
        return new Outlook(census, Load.PRESENT, Load.PRESENT, 0);
    }

    /** Once all but these allocations have ended. */
    static Outlook with(Census census, Predicate<Allocation> stay) {
        Load load = new Load(stay, List.of());
        return new Outlook(census, load, load, 0);
    }

    /** The same for a gang that is kept on these nodes. */
    Outlook within(BitSet domain) {
        return new Outlook(census, nodes, accounts, closedCount, isOpen.and(domain::get), kept);
    }

    Outlook keeping(IntFunction<List<TaskGroup>> newKept) {
        return new Outlook(census, nodes, accounts, closedCount, isOpen, newKept);
    }

    /** Whether the quota and the limits allow the job one more allocation for each item of the list. */
    boolean admits(Job job, List<TaskGroup> allocations) {
        return census.accounts().hasRoom(this, job.key().namespace(), allocations);
    }
}
