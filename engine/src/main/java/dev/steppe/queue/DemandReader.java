package dev.steppe.queue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.capacity.GroupAmounts;
import dev.steppe.capacity.GroupResources;
import dev.steppe.capacity.GroupUsage;
import dev.steppe.claim.Claims;
import dev.steppe.claim.FutureView;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QuotaClaim;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.Domains;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.MemberValues;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.FeasibleNodeReader;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.planner.Shortfall;
import dev.steppe.planner.UnsettledNodes;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.GroupRequestCache;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Turns the shortfall of a waiter into demands for the index, and answers which nodes are feasible for them. Caches
 * parsed constraints. Owned by {@link JobQueue}.
 */
final class DemandReader {
    private static final int REQUIREMENT_SETS_MAX = 16_384;

    private final FeasibilityMemo memo;
    private final GroupRequestCache requests;
    private final Map<RequirementKey, RequirementKey> keys = new HashMap<>(); // equal keys compare by identity
    private final Accounts accounts;
    private final PluginChecks checks;
    private final UnsettledNodes.Cache unsettled;
    private @Nullable Planner planner;

    /** The key of one group of a gang. Of two gangs with equal keys, either both or neither can be placed. */
    private record GangMember(
            FeasibilityMemo.Requirements requirements,
            GroupResources resources,
            List<NamedAmounts> amounts,
            int count,
            long runMs,
            Topology topology) {}

    /** A reader for views at the level of {@code view}. */
    DemandReader(StateView view, Accounts accounts, PluginChecks checks, UnsettledNodes.Cache unsettled) {
        this.unsettled = unsettled;
        memo = new FeasibilityMemo(REQUIREMENT_SETS_MAX, checks);
        requests = new GroupRequestCache(new FeasibleNodeReader(ConditionParser.in(view::follows)));
        this.accounts = accounts;
        this.checks = checks;
    }

    /** Returns the demands of the waiter, at least one. Sets the waiter's shortfall if no planner has. */
    List<Demand> demandsOf(Waiter waiter, StateView view) {
        Shortfall shortfall = waiter.shortfall == null ? recover(waiter.row, view) : waiter.shortfall;
        waiter.shortfall = shortfall;
        JobVersion current = view.job(waiter.job);
        waiter.topology = current == null ? Topology.NONE : Domains.topologyOf(current.spec(), view);
        String namespace = waiter.job.namespace();
        String partition = accounts.hasShares() || view.quotaOf(namespace) != null ? namespace : "";
        List<Demand> demands = guarded(List.of(), () -> demands(waiter, shortfall, partition, view));
        if (!demands.isEmpty()) {
            return demands;
        }
        waiter.topology = Topology.NONE;
        WaiterIndex.LaneKey lane = new WaiterIndex.LaneKey(
                partition,
                RequirementKey.UNKNOWN,
                0,
                Set.of(),
                false,
                "",
                ReclaimRule.NONE,
                accounts.of(namespace, NamedAmounts.NONE));
        Size size = new Size(NodeAmounts.NONE, NamedAmounts.NONE, Size.UNLIMITED);
        WaiterIndex.ShapeKey shape = new WaiterIndex.ShapeKey(size, waiter.job);
        return List.of(new Demand(waiter, 0, null, lane, shape, 1));
    }

    GroupFeasibility feasibility(Demand.Needs needs, StateView view) {
        return memo.of(needs.job(), needs.group(), view);
    }

    /** The domains of the waiter's topology. */
    Domains domainsOf(Waiter waiter, StateView view) {
        return domainsOf(waiter.topology.attribute(), view);
    }

    Domains domainsOf(String attribute, StateView view) {
        return memo.domains(attribute, view);
    }

    /** The domain in which the live members of a gang with a topology run; {@link Domains#NONE} if there is none. */
    static int homeOf(Waiter waiter, Domains domains, StateView view) {
        JobVersion job = view.job(waiter.job);
        String value = job == null ? null : new MemberValues(job, view, id -> false).main();
        return value == null ? Domains.NONE : domains.withValue(value);
    }

    /** See {@link Shortfall#openNodes}. */
    BitSet openNodes(Demand.Needs needs, GroupFeasibility feasibility, StateView view) {
        return Shortfall.openNodes(needs.version(), needs.group(), feasibility, unsettled, view);
    }

    /**
     * Whether amounts and requirements alone tell where the waiter fits: batch work of one group that needs no port,
     * core, device or volume, and has no rule about other allocations.
     */
    boolean isPlain(Waiter waiter) {
        return isPlainButForDevices(waiter)
                && waiter.topology.isNone()
                && !Objects.requireNonNull(waiter.demands.get(0).needs).parts().requestsDevices();
    }

    /** Like {@link #isPlain}, but the waiter may need devices, and may have a topology. */
    boolean isPlainButForDevices(Waiter waiter) {
        Demand.Needs needs = waiter.demands.get(0).needs;
        return needs != null
                && waiter.demands.size() == 1
                && needs.job().type() == JobType.BATCH
                && needs.parts().isDevicesOnly()
                && !needs.isOnePerNode()
                && !needs.mountsVolumes()
                && !waiter.replaces()
                && checks.isEmpty();
    }

    /**
     * Whether amounts tell exactly how many allocations of the waiter fit on these feasible nodes, now and after any
     * ends, so that a reservation needs no planner. The caller keeps a gang within its domain.
     */
    boolean doAmountsDecide(Waiter waiter, List<Integer> ordinals, StateView view) {
        if (!isPlainButForDevices(waiter)) {
            return false;
        }
        GroupRequest parts = Objects.requireNonNull(waiter.demands.get(0).needs).parts();
        for (int ordinal : ordinals) {
            if (view.nodeAt(ordinal).node().equipment().allocationsMax() != 0
                    || (parts.requestsDevices() && !areDevicesAlike(parts, ordinal, view))) {
                return false;
            }
        }
        return true;
    }

    /** Whether the request can use any device of the node, and each that an allocation gives back. */
    private static boolean areDevicesAlike(GroupRequest parts, int ordinal, StateView view) {
        Node node = view.nodeAt(ordinal).node();
        List<DeviceGroup> models = node.equipment().devices();
        if (!parts.requestsWholesOnly()
                || parts.isAboutInstances()
                || (models.size() > 1 && !view.follows(ApplyRule.EXACT_DEVICES))
                || !models.stream().allMatch(parts::couldUse)) {
            return false;
        }
        for (AllocationCursor live = view.liveCursorOn(ordinal); live.next(); ) {
            for (Held.Device device : live.held().devices()) {
                // Two halves that come free may be of two devices.
                if (device.thousandths() != 0
                        || NodeAmounts.healthyCount(device, node)
                                != device.instances().size()) {
                    return false;
                }
            }
        }
        return true;
    }

    /** What a planner would place for the waiter in a later state of {@code view}. */
    List<Plan.Place> placesIn(FutureView future, Waiter waiter, StateView view) {
        return guarded(List.of(), () -> {
            planner = planner == null ? new Planner(PlannerConfig.DEFAULT, List.of(), checks) : planner;
            Plan plan = planner.attempt(waiter.row, view, new Claims(future), waiter.position)
                    .plan();
            return plan == null ? List.of() : plan.places();
        });
    }

    /** Whether the planner of the evaluation reported nothing about nodes: it threw, or the fleet was empty. */
    static boolean isUnexplained(Evaluation row) {
        return row.blockage().classes().isEmpty() && row.blockage().least().equals(Resources.NONE);
    }

    private Shortfall recover(Evaluation row, StateView view) {
        JobVersion job = view.job(row.job());
        // What has thrown on a planner must not run on the leader agent.
        boolean hasFailedToPlan = isUnexplained(row)
                && !row.blockage().escaped()
                && row.failures().stream().anyMatch(failure -> failure.nodesEvaluated() > 0);
        return job == null || row.failures().isEmpty() || hasFailedToPlan
                ? Shortfall.NONE
                : guarded(Shortfall.NONE, () -> Shortfall.recover(row, job, view, checks));
    }

    /** Rows outlive the rules that accepted them, and checks of embedders may throw: a planner agent reports that. */
    private <T> T guarded(T otherwise, Supplier<T> action) {
        try {
            return action.get();
        } catch (InvariantBroken broken) {
            throw broken;
        } catch (RuntimeException unreadable) {
            planner = null;
            return otherwise;
        }
    }

    private List<Demand> demands(Waiter waiter, Shortfall shortfall, String partition, StateView view) {
        Demand[] demands = new Demand[shortfall.groups().size()];
        for (int number = 0; number < demands.length; number++) {
            demands[number] = demand(waiter, shortfall, number, partition, view);
        }
        return List.of(demands);
    }

    private Demand demand(Waiter waiter, Shortfall shortfall, int number, String partition, StateView view) {
        Shortfall.Group unplaced = shortfall.groups().get(number);
        Job job = unplaced.version().spec();
        // A replacement may be of an earlier version, but the current one decides whether the plan is whole.
        boolean isGang = Objects.requireNonNullElse(view.job(waiter.job), unplaced.version())
                .spec()
                .allAtOnce();
        TaskGroup group = unplaced.group();
        GroupUsage usage = GroupUsage.of(group, view.config().in(view.pool(job.nodePool())), view.level());
        GroupRequest parts = requests.of(group, GroupRequest.Rules.in(view, false));
        Demand.Needs needs = new Demand.Needs(unplaced.version(), group, NodeAmounts.of(group), parts, usage);
        feasibility(needs, view); // Parses the constraints while that is guarded.
        ReclaimRule reclaim = new ReclaimRule(
                view.config().preemption().isAllowedFor(job.type()) ? job.priority() : 0,
                shortfall.replaces() ? waiter.job : null);
        long runMs = group.policies().maxRunDurationMs();
        // Jobs that run on every node ignore reservations, as if they ended at once.
        Size size = new Size(
                needs.amounts().withoutPorts(),
                parts.limits(),
                NamedAmounts.of(usage.least().devices()),
                job.type().isOnEveryNode() ? 0 : runMs == 0 ? Size.UNLIMITED : runMs,
                isGang && !shortfall.replaces() ? unplaced.count() : 1);
        int coreCount = usage.resources().coreCount();
        List<Account> drawnOn = accounts.of(waiter.job.namespace(), parts.limits());
        String domainAttribute = isGang && waiter.topology.isRequired() ? waiter.topology.attribute() : "";
        Set<String> amountNames = Set.copyOf(needs.amounts().named().toMap().keySet()); // only compared
        WaiterIndex.LaneKey lane = new WaiterIndex.LaneKey(
                partition, keyOf(job, group), coreCount, amountNames, isGang, domainAttribute, reclaim, drawnOn);
        WaiterIndex.ShapeKey shape = new WaiterIndex.ShapeKey(size, distinction(needs, isGang, shortfall, view));
        return new Demand(waiter, number, needs, lane, shape, unplaced.count());
    }

    private static boolean mountsVolumes(Job job) {
        for (TaskGroup group : job.groups()) {
            if (!group.needs().volumes().isEmpty()) {
                return true;
            }
        }
        return false;
    }

    private RequirementKey keyOf(Job job, TaskGroup group) {
        if (keys.size() == REQUIREMENT_SETS_MAX) {
            keys.clear();
        }
        return keys.computeIfAbsent(new RequirementKey(memo.requirements(job, group)), key -> key);
    }

    /** A key of all that decides, besides their size, whether the allocations can be placed; null = nothing. */
    private @Nullable Object distinction(Demand.Needs needs, boolean isGang, Shortfall shortfall, StateView view) {
        Job job = needs.job();
        boolean hasQuota = view.quotaOf(job.key().namespace()) != null;
        boolean dependsOnJob = job.type().isOnEveryNode()
                || (hasQuota && isGang)
                || mountsVolumes(job)
                || ((isGang || needs.isOnePerNode()) && view.allocationCountOf(job.key()) > 0);
        if (dependsOnJob) {
            return List.of(job.key(), needs.group().name());
        }
        if (!isGang) {
            boolean hasAccounts = hasQuota || !needs.parts().limits().isEmpty();
            return hasAccounts || !needs.parts().amounts().isEmpty()
                    ? List.of(needs.usage(), QuotaClaim.runMsOf(job))
                    : null;
        }
        return shortfall.groups().stream()
                .map(each -> new GangMember(
                        memo.requirements(job, each.group()),
                        GroupResources.of(each.group()),
                        List.of(
                                GroupAmounts.ofNode(each.group(), view.level()),
                                GroupAmounts.ofLimits(each.group(), view.level())),
                        each.count(),
                        each.group().policies().maxRunDurationMs(),
                        Topology.of(job)))
                .toList();
    }
}
