package dev.steppe.queue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.Usage;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.planner.TimeExtensions;
import dev.steppe.rank.preempt.PreemptionSearch;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * What stays in use of nodes and accounts when every time limit has passed: the services, and the batch work without a
 * limit. It only counts amounts, so a planner may find less room, but never more. Owned by {@link NoStartReasons}.
 *
 * <p>Example: a node of 8 cores runs a service of 2, a job of 3 without a time limit, and a job of 3 with one. A need
 * of 3 cores has no reason to wait for good. A need of 6 waits for the job without a limit, a need of 8 for the
 * service, and a need of 9 fits no node.
 */
final class LastingUse {
    /** Enough to look at 10,000 nodes for 100 different needs. */
    private static final long STEPS_MAX = 1_000_000;

    private static final int REQUIREMENT_SETS_MAX = 1_024;
    private static final ExpectedStart SERVICES = ExpectedStart.unknown(ReasonCode.SERVICES_IN_THE_WAY.reason());

    private final StateView view;
    private final FeasibilityMemo memo;
    private final @Nullable OnNode[] nodes; // by ordinal; null until it is read
    private final Map<Need, Optional<ExpectedStart>> reasons = new HashMap<>(); // look-up only
    private @Nullable Map<AccountId, OnAccount> accounts; // look-up only; null until they are read
    private int lowestPriority = Integer.MAX_VALUE; // on the nodes that were read
    private long stepCount;

    /** {@code count} allocations; none tolerates an allocation of {@code apartFrom} on its node. */
    private record Need(
            FeasibilityMemo.Requirements requirements,
            NodeAmounts amounts,
            int count,
            boolean isOnePerNode,
            @Nullable JobKey apartFrom,
            String domainAttribute) {}

    /** What a node has when it is empty, beside its services, and beside all its lasting allocations. */
    private record OnNode(NodeAmounts empty, NodeAmounts besideServices, NodeAmounts besideAll) {}

    private static final class OnAccount {
        private Usage ofServices = Usage.NONE;
        private Usage ofAll = Usage.NONE;
        private @Nullable JobKey untimed;
    }

    /** How many allocations fit into one domain, in each of the three cases of {@link OnNode}. */
    private static final class Room {
        private long emptyCount;
        private long besideServicesCount;
        private long besideAllCount;
        /** A node on which work without a time limit is in the way. */
        private int untimedOrdinal;
    }

    LastingUse(StateView view, PluginChecks checks) {
        this.view = view;
        memo = new FeasibilityMemo(REQUIREMENT_SETS_MAX, checks);
        nodes = new OnNode[view.nodeCount()];
    }

    /** Whether it looks at no further nodes, and so finds no reason for a new need. */
    boolean isExhausted() {
        return stepCount > STEPS_MAX;
    }

    /** Why the nodes will never have room for so many allocations of the group at once; null if they may. */
    @Nullable
    ExpectedStart ofNodes(Job job, TaskGroup group, int count) {
        Need need = needOf(job, group, count);
        return isExhausted() && !reasons.containsKey(need)
                ? null
                : reasons.computeIfAbsent(need, _ -> Optional.ofNullable(search(need, memo.of(job, group, view))))
                        .orElse(null);
    }

    private Need needOf(Job job, TaskGroup group, int count) {
        boolean isDistinct = PlacementConstraints.keepHostsDistinct(job.constraints())
                || PlacementConstraints.keepHostsDistinct(group.constraints());
        boolean isApart = isDistinct && job.groups().size() == 1 && view.allocationCountOf(job.key()) > 0;
        Topology topology = Domains.topologyOf(job, view);
        return new Need(
                memo.requirements(job, group),
                NodeAmounts.of(group),
                count,
                isDistinct,
                isApart ? job.key() : null,
                topology.isRequired() ? topology.attribute() : "");
    }

    private @Nullable ExpectedStart search(Need need, GroupFeasibility feasibility) {
        Domains domains = need.domainAttribute.isEmpty() ? null : memo.domains(need.domainAttribute, view);
        Map<Integer, Room> rooms = new TreeMap<>();
        for (int ordinal = 0; ordinal < nodes.length; ordinal++, stepCount++) {
            int domain = domains == null ? 0 : domains.ofNode(ordinal);
            if (domain == Domains.NONE || !isOpen(ordinal, feasibility)) {
                continue;
            }
            OnNode node = nodeAt(ordinal);
            int emptyCount = fittingCount(need, ordinal, node.empty, Long.MAX_VALUE, false);
            if (emptyCount > 0) {
                int besideServicesCount = fittingCount(need, ordinal, node.besideServices, Ending.NEVER, true);
                int besideAllCount = fittingCount(need, ordinal, node.besideAll, Ending.SOME_TIME, true);
                Room room = rooms.computeIfAbsent(domain, _ -> new Room());
                room.emptyCount += emptyCount;
                room.besideServicesCount += besideServicesCount;
                room.besideAllCount += besideAllCount;
                room.untimedOrdinal = besideAllCount < besideServicesCount ? ordinal : room.untimedOrdinal;
                if (room.besideAllCount >= need.count) {
                    return null;
                }
            }
        }
        for (Room room : rooms.values()) {
            if (room.besideServicesCount >= need.count) {
                return ExpectedStart.behind(untimedOn(room.untimedOrdinal, need));
            }
        }
        if (rooms.values().stream().anyMatch(room -> room.emptyCount >= need.count)) {
            return SERVICES;
        }
        return ExpectedStart.unknown(
                (rooms.isEmpty() ? ReasonCode.NO_NODE_FITS : ReasonCode.GANG_FITS_NOWHERE).reason());
    }

    private boolean isOpen(int ordinal, GroupFeasibility feasibility) {
        return view.nodeAt(ordinal).isReady() && feasibility.meetsRequirements(ordinal);
    }

    /** How many allocations fit into {@code room}, beside the live ones that end at {@code fromMs} or later. */
    private int fittingCount(Need need, int ordinal, NodeAmounts room, long fromMs, boolean isInUse) {
        int count = room.fittingCount(need.amounts.on(ordinal, view), need.isOnePerNode ? 1 : need.count);
        int allocationsMax = view.nodeAt(ordinal).node().equipment().allocationsMax();
        int placeCount = allocationsMax == 0 ? Integer.MAX_VALUE : allocationsMax;
        boolean mayClash = !need.amounts.staticPorts().isEmpty() || need.apartFrom != null;
        if (isInUse && count > 0 && (mayClash || allocationsMax > 0)) {
            for (Ending staying : lastingOn(ordinal)) {
                if (staying.endMs() >= fromMs) {
                    placeCount = clashes(staying, need) ? 0 : placeCount - 1;
                }
            }
            stepCount += view.liveCountOn(ordinal);
        }
        return Math.max(0, Math.min(count, placeCount));
    }

    private static boolean clashes(Ending staying, Need need) {
        return staying.job().equals(need.apartFrom) || staying.hasPortOf(need.amounts);
    }

    /** The job without a time limit whose end, after those before it, makes more room on the node. */
    private @Nullable JobKey untimedOn(int ordinal, Need need) {
        NodeAmounts each = need.amounts.on(ordinal, view);
        NodeAmounts room = nodeAt(ordinal).besideAll;
        int count = room.fittingCount(each, need.count);
        JobKey job = null;
        for (Ending staying : lastingOn(ordinal)) {
            if (staying.endMs() == Ending.SOME_TIME) {
                job = staying.job();
                room = room.plus(staying.amounts().withoutPorts());
                if (clashes(staying, need) || room.fittingCount(each, need.count) > count) {
                    break;
                }
            }
        }
        return job;
    }

    private OnNode nodeAt(int ordinal) {
        OnNode known = nodes[ordinal];
        if (known != null) {
            return known;
        }
        NodeAmounts empty = NodeAmounts.capacityOf(view.nodeAt(ordinal).node());
        NodeAmounts besideServices = empty;
        NodeAmounts besideAll = empty;
        for (Ending staying : lastingOn(ordinal)) {
            NodeAmounts amounts = staying.amounts().withoutPorts();
            besideServices = staying.endMs() == Ending.NEVER ? besideServices.minus(amounts) : besideServices;
            besideAll = besideAll.minus(amounts);
        }
        OnNode node = new OnNode(empty, besideServices, besideAll);
        nodes[ordinal] = node;
        return node;
    }

    private List<Ending> lastingOn(int ordinal) {
        List<Ending> lasting = new ArrayList<>();
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            if (TimeExtensions.endMs(live, view) >= Ending.SOME_TIME) {
                Ending staying = Ending.of(live, view);
                lasting.add(staying);
                lowestPriority = Math.min(lowestPriority, staying.priority());
            }
        }
        return lasting;
    }

    /** Why the account will never have room for {@code need}; null if it may. */
    @Nullable
    ExpectedStart ofAccount(AccountId account, Usage need) {
        QuotaBudget empty = new QuotaBudget(account.name(), account.limitIn(view), Usage.NONE);
        if (!empty.fits(need)) {
            ReasonCode code = account.isLimit() ? ReasonCode.EXCEEDS_LIMIT : ReasonCode.EXCEEDS_QUOTA;
            return ExpectedStart.unknown(code.with(account.name()));
        }
        OnAccount use = empty.after(account.usageIn(view)).fits(need)
                ? null
                : accounts().get(account);
        if (use == null || empty.after(use.ofAll).fits(need)) {
            return null;
        }
        return empty.after(use.ofServices).fits(need) ? ExpectedStart.behind(use.untimed) : SERVICES;
    }

    private Map<AccountId, OnAccount> accounts() {
        if (accounts != null) {
            return accounts;
        }
        Map<AccountId, OnAccount> all = new HashMap<>();
        for (int ordinal = 0; ordinal < nodes.length; ordinal++) {
            for (Ending staying : lastingOn(ordinal)) {
                for (AccountId id :
                        AccountId.of(staying.job().namespace(), staying.held().limits(), view)) {
                    OnAccount use = all.computeIfAbsent(id, _ -> new OnAccount());
                    use.ofAll = use.ofAll.plus(staying.partOf(id));
                    if (staying.endMs() == Ending.NEVER) {
                        use.ofServices = use.ofServices.plus(staying.partOf(id));
                    } else if (use.untimed == null) {
                        use.untimed = staying.job();
                    }
                }
            }
        }
        accounts = all;
        return all;
    }

    /** Whether the job might evict one of the lasting allocations that have been read so far, for any job. */
    boolean mayBePreemptedBy(Job job) {
        return view.config().preemption().isAllowedFor(job.type())
                && lowestPriority <= PreemptionSearch.victimPriorityMax(job.priority());
    }

    /** The first node that suits the group; null if none does. */
    @Nullable
    Node sampleNode(Job job, TaskGroup group) {
        GroupFeasibility feasibility = memo.of(job, group, view);
        for (int ordinal = 0; ordinal < nodes.length && !isExhausted(); ordinal++, stepCount++) {
            if (isOpen(ordinal, feasibility)) {
                return view.nodeAt(ordinal).node();
            }
        }
        return null;
    }

    /** Visits the ordinals below {@code end} of the nodes that have lasting room for an allocation of the group. */
    void forEachWithRoom(Job job, TaskGroup group, int end, IntConsumer visitor) {
        Need need = needOf(job, group, 1);
        GroupFeasibility feasibility = memo.of(job, group, view);
        for (int ordinal = 0; ordinal < Math.min(end, nodes.length); ordinal++, stepCount++) {
            if (isOpen(ordinal, feasibility)
                    && fittingCount(need, ordinal, nodeAt(ordinal).besideAll, Ending.SOME_TIME, true) > 0) {
                visitor.accept(ordinal);
            }
        }
    }
}
