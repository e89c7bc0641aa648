package dev.steppe.rank.preempt;

import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.PreemptionLoss;
import dev.steppe.rank.preempt.Preemption.Neighbours;
import dev.steppe.state.proposal.ProposedState;
import java.util.Comparator;
import java.util.List;

/**
 * What may be preempted, but only whole: one allocation, or all live allocations of a gang.
 *
 * @param priority the highest priority of the members
 * @param amount the resources that the members hold, by {@link PreemptionLoss#amountOf}
 * @param crowding by how many its eviction would exceed the number of allocations that its group may lose at once
 *     ({@code migrate.max_parallel}); 0 for a gang
 * @param sinceMs when the oldest member was placed
 */
record Victim(List<Allocation> members, int priority, long amount, int crowding, long sinceMs) {
    /** The order in which allocations are preempted. The newest allocation loses the least work. */
    static final Comparator<Victim> LEAST_IMPORTANT = Comparator.comparingInt(Victim::priority)
            .thenComparingLong(victim -> -victim.sinceMs)
            .thenComparing(Victim::id);

    /** The smallest loss first, among victims of one priority. */
    static final Comparator<Victim> SMALLEST = Comparator.comparingLong(Victim::cost)
            .thenComparingInt(Victim::crowding)
            .thenComparing(LEAST_IMPORTANT);

    /** One more member outweighs any amount. */
    private static final long MEMBER = 1L << 44;

    private static final int WHOLE = 1_000;

    /** The allocation by itself, even if it belongs to a gang. */
    static Victim of(Allocation allocation, Neighbours neighbours) {
        int most = neighbours.migrateMaxParallel(allocation);
        int crowding = most == 0 ? 0 : Math.max(0, neighbours.evictedCount(allocation) + 1 - most);
        return new Victim(
                List.of(allocation),
                neighbours.priority(allocation),
                amountOf(allocation),
                crowding,
                placedMs(allocation));
    }

    /** A gang with these members, of which there is at least one. */
    static Victim ofGang(List<Allocation> members, Neighbours neighbours) {
        return new Victim(
                members,
                members.stream().mapToInt(neighbours::priority).max().orElseThrow(),
                members.stream().mapToLong(Victim::amountOf).sum(),
                0,
                members.stream().mapToLong(Victim::placedMs).min().orElseThrow());
    }

    /**
     * When the allocation was placed; the latest possible time if its plan is in flight, as it has done no work yet.
     */
    private static long placedMs(Allocation allocation) {
        return ProposedState.isProvisional(allocation.id())
                ? Long.MAX_VALUE
                : allocation.history().createTimeMs();
    }

    private static long amountOf(Allocation allocation) {
        return amountOf(allocation.resources(), allocation.held());
    }

    static long amountOf(Resources resources, Held held) {
        long thousandths = 0;
        for (Held.Device device : held.devices()) {
            thousandths +=
                    (long) device.instances().size() * (device.thousandths() == 0 ? WHOLE : device.thousandths());
        }
        return PreemptionLoss.amountOf(resources, thousandths);
    }

    /** The number of members, then their amount, as one number that can be summed. */
    long cost() {
        return members.size() * MEMBER + amount;
    }

    /** The id of the first member. */
    AllocationId id() {
        return members.get(0).id();
    }
}
