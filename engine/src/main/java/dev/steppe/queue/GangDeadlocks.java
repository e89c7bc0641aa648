package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Usage;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.verify.PlanVerifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ObjLongConsumer;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the gang that has to stop its members because gangs wait for each other
 * ({@code engine/docs/jobs/all-at-once.md#gangs-that-wait-for-each-other}). Owned by {@link CapacityMatcher}.
 *
 * <p>This is the detection of deadlocks by reduction. Suppose that all batch work ends, except the members of the gangs
 * that have {@linkplain Waiter#lacksMember lacked a member} for {@link #WAIT_MS}. A gang that fits then will end too,
 * and gives its room back. The remaining gangs are stuck. They are removed one by one from the end of the queue, until
 * a gang ahead fits. The gang that was removed last yields.
 *
 * <p>For example, gangs A, B and C have two members on a node each, and each loses a node for good. None can replace
 * its member. A fits without C, so C yields. A runs and ends, and then B and C do.
 *
 * <p>A time limit would end the deadlock too, but only by failing members that were idle until then. So a member counts
 * as ending only if its limit is at most {@link #WAIT_MS} away. Reservations then count on no other member either, or a
 * job ahead could hold the room of the replacement while it waits for these members.
 *
 * <p>A service gang never yields, since its remaining members may still serve. It therefore counts as ahead of the
 * batch gangs of its priority, and gives no room back.
 *
 * <p>The check counts amounts, requirements and accounts. A gang that waits for anything else counts as fitting.
 */
final class GangDeadlocks {
    static final long WAIT_MS = PlanVerifier.GANG_YIELDS_AFTER_MS;

    /** A check may read every live allocation, so it is not repeated for each view. */
    private static final long CHECK_EVERY_MS = 60_000;

    private static final Comparator<Waiter> ORDER = Comparator.<Waiter>comparingInt(gang -> -gang.position.priority())
            .thenComparing(GangDeadlocks::isBatch)
            .thenComparing(Waiter.ORDER);

    private final QueueParts parts;
    private final ObjLongConsumer<JobKey> stall;
    private final Map<JobKey, Waiter> stalled = new LinkedHashMap<>();
    private @Nullable JobKey yielding;
    /** The log time at which a further gang has waited for long enough, or a change is looked at. */
    private long nextCheckMs = Long.MAX_VALUE;

    private long checkedMs;

    /** {@code stall} receives each batch gang that has waited for long, and the last end that counts as soon. */
    GangDeadlocks(QueueParts parts, ObjLongConsumer<JobKey> stall) {
        this.stall = stall;
        this.parts = parts;
    }

    /** The stalled gang is new, or its planner has answered. */
    void add(Waiter gang) {
        remove(gang);
        stalled.put(gang.job, gang);
        onChange();
    }

    void remove(Waiter gang) {
        stalled.remove(gang.job);
        yielding = gang.job.equals(yielding) ? null : yielding;
    }

    /** Nodes or allocations may have changed. */
    void onChange() {
        nextCheckMs = stalled.isEmpty() ? Long.MAX_VALUE : Math.min(nextCheckMs, checkedMs + CHECK_EVERY_MS);
    }

    long nextCheckMs() {
        return nextCheckMs;
    }

    /** The gang whose planner is to stop its members; null if there is none. */
    @Nullable
    JobKey yielding() {
        return yielding;
    }

    /** Returns the gang that yields from now on, which has to be woken; else null. */
    @Nullable
    Waiter check(long nowMs) {
        if (nowMs < nextCheckMs) {
            return null;
        }
        checkedMs = nowMs;
        nextCheckMs = Long.MAX_VALUE;
        List<Waiter> due = new ArrayList<>();
        for (Waiter gang : stalled.values()) {
            long dueMs = gang.row.blockage().since().logTimeMs() + WAIT_MS;
            if (dueMs > nowMs) {
                nextCheckMs = Math.min(nextCheckMs, dueMs);
                continue;
            }
            if (isBatch(gang)) {
                stall.accept(gang.job, nowMs + WAIT_MS);
            }
            if (gang.demands.get(0).needs != null && (!gang.replaces() || replacesAll(gang))) {
                due.add(gang);
            }
        }
        due.sort(ORDER);
        boolean mayYield = due.size() > 1 && due.stream().anyMatch(GangDeadlocks::isBatch);
        Waiter found = mayYield ? new Reduction(due, nowMs + WAIT_MS).find() : null;
        yielding = found == null ? null : found.job;
        return found;
    }

    private static boolean isBatch(@Nullable Waiter gang) {
        return gang != null && gang.row.type() == JobType.BATCH;
    }

    /** Whether the gang waits with an update that replaces all its members, and so may use their room. */
    private boolean replacesAll(Waiter gang) {
        JobVersion job = parts.view().job(gang.job);
        return job != null && gang.allocationCount() == job.spec().totalCount();
    }

    /** What the members of a gang use, unless they soon reach their time limit. The order of the maps has no effect. */
    private record Members(Int2ObjectHashMap<NodeAmounts> ofNodes, Map<AccountId, Usage> ofAccounts) {
        Usage partOf(AccountId account) {
            return ofAccounts.getOrDefault(account, Usage.NONE);
        }
    }

    /** One check. Used once. */
    private final class Reduction {
        private final StateView view = parts.view();
        private final List<Waiter> stuck;
        /** The members of a stuck gang count as ending only if their time limit is at most this log time. */
        private final long soonMs;
        /** The members of the stuck gangs, by job. Its order has no effect. */
        private final Map<JobKey, Members> members = new HashMap<>();
        /** By ordinal, what is free once all has ended but services and stuck gangs; null until it is read. */
        private final @Nullable NodeAmounts[] rooms = new NodeAmounts[view.nodeCount()];

        Reduction(List<Waiter> inOrder, long soonMs) {
            this.soonMs = soonMs;
            stuck = inOrder;
            inOrder.forEach(gang -> members.put(gang.job, membersOf(gang.job)));
            members.values().removeIf(ofGang -> ofGang.ofNodes.isEmpty());
            stuck.removeIf(gang -> !members.containsKey(gang.job));
        }

        private Members membersOf(JobKey gang) {
            Members found = new Members(new Int2ObjectHashMap<>(), new HashMap<>());
            for (AllocationCursor live = view.cursorOfJob(gang); live.nextLive(live.position() + 1); ) {
                NodeRow node = view.node(live.nodeId());
                Ending ending = Ending.of(live, view);
                if (node != null && ending.endMs() > soonMs) {
                    found.ofNodes.merge(node.ordinal(), ending.amounts(), NodeAmounts::plus);
                    for (AccountId account :
                            AccountId.of(gang.namespace(), live.held().limits(), view)) {
                        found.ofAccounts.merge(account, ending.partOf(account), Usage::plus);
                    }
                }
            }
            return found;
        }

        @Nullable
        Waiter find() {
            for (int countBefore = Integer.MAX_VALUE; stuck.size() < countBefore; ) {
                countBefore = stuck.size();
                for (Waiter gang : List.copyOf(stuck)) {
                    if (fits(gang)) {
                        stuck.remove(gang);
                        end(gang);
                    }
                }
            }
            // Once a gang is taken away, only the gangs ahead of it may profit.
            for (int last = stuck.size() - 1; last > 0; last--) {
                Waiter gang = stuck.get(last);
                end(gang);
                if (isBatch(gang) && stuck.subList(0, last).stream().anyMatch(this::fits)) {
                    return gang;
                }
            }
            return null;
        }

        private void end(Waiter gang) {
            if (isBatch(gang)) {
                Members ended = Objects.requireNonNull(members.remove(gang.job));
                ended.ofNodes.keySet().forEach(ordinal -> rooms[ordinal] = null);
            }
        }

        private NodeAmounts roomOn(int ordinal) {
            NodeAmounts room = rooms[ordinal];
            if (room == null) {
                room = NodeAmounts.freeOn(ordinal, view);
                for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
                    Ending ending = Ending.of(live, view);
                    long lastEndMs = members.containsKey(ending.job()) ? soonMs : Ending.SOME_TIME;
                    room = ending.endMs() <= lastEndMs ? room.plus(ending.amounts()) : room;
                }
                rooms[ordinal] = room;
            }
            return room;
        }

        private boolean fits(Waiter gang) {
            Members replaced = gang.replaces() ? members.get(gang.job) : null;
            for (Account account : gang.accounts) {
                Usage lasting = parts.calendar()
                        .outlook(account.id)
                        .lasting(ending -> members.containsKey(ending.job()) || isBatch(stalled.get(ending.job())));
                for (Members ofGang : members.values()) {
                    lasting = lasting.plus(ofGang.partOf(account.id));
                }
                lasting = replaced == null ? lasting : lasting.minus(replaced.partOf(account.id));
                if (!account.budgetBeside(lasting).fits(gang.partOf(account.id))) {
                    return false;
                }
            }
            Int2ObjectHashMap<NodeAmounts> left = new Int2ObjectHashMap<>(); // look-up only
            if (replaced != null) {
                replaced.ofNodes.forEach(
                        (ordinal, own) -> left.put(ordinal, roomOn(ordinal).plus(own)));
            }
            return gang.demands.stream().allMatch(demand -> place(demand, left));
        }

        /** Whether all allocations of the demand find room; {@code left} has the nodes whose room the gang changes. */
        private boolean place(Demand demand, Int2ObjectHashMap<NodeAmounts> left) {
            Demand.Needs needs = Objects.requireNonNull(demand.needs);
            Waiter gang = demand.waiter;
            Domains domains = gang.topology.isRequired() ? parts.reader().domainsOf(gang, view) : null;
            int home = domains == null ? Domains.NONE : DemandReader.homeOf(gang, domains, view);
            GroupFeasibility feasibility = parts.reader().feasibility(needs, view);
            int missingCount = demand.count;
            for (int ordinal = 0; ordinal < view.nodeCount() && missingCount > 0; ordinal++) {
                if (!view.nodeAt(ordinal).isReady()
                        || (domains != null && domains.ofNode(ordinal) != home)
                        || !feasibility.meetsRequirements(ordinal)
                        || (needs.isOnePerNode() && feasibility.reason(ordinal) != null)) {
                    continue;
                }
                NodeAmounts room = left.containsKey(ordinal) ? left.get(ordinal) : roomOn(ordinal);
                NodeAmounts need = needs.amounts().on(ordinal, view);
                int count = room.fittingCount(need, needs.isOnePerNode() ? 1 : missingCount);
                if (count > 0) {
                    left.put(ordinal, room.minus(need.times(count)));
                    missingCount -= count;
                }
            }
            return missingCount == 0;
        }
    }
}
