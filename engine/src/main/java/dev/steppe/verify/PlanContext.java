package dev.steppe.verify;

import dev.steppe.base.Invariant;
import dev.steppe.feasible.ConditionCache;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The view and the lookups that all checks of one plan share, once its basis has been verified. */
final class PlanContext {
    private final Plan plan;
    private final VerifyView view;
    private final long nowMs;
    private final PlannedJob planned;
    private final Map<AllocationId, StopReason> stops; // never iterated
    private final ConditionParser conditionParser;
    private final ConditionCache conditions;
    private final PlacedNodes placed;
    private final @Nullable QuotaBudget quota;
    private final Set<AllocationId> disconnected = new HashSet<>(); // never iterated
    private @Nullable Map<String, LiveCount> live;
    private @Nullable NamedAllocations named;

    /** Numbers of live allocations of a group that count towards its limit: not stopped and not disconnected. */
    static final class LiveCount {
        private int regular;
        private int canaries;

        /** Counts one more allocation. */
        void add(boolean isCanary) {
            canaries += isCanary ? 1 : 0;
            regular += isCanary ? 0 : 1;
        }
    }

    /** The context of a plan that is verified against {@code view} at log time {@code nowMs}. */
    PlanContext(Plan plan, VerifyView view, long nowMs, PlannedJob planned, ConditionCache conditions) {
        this.plan = plan;
        this.view = view;
        this.nowMs = nowMs;
        this.planned = planned;
        conditionParser = ConditionParser.in(view::follows);
        this.conditions = conditions;
        placed = new PlacedNodes(plan.places().size());
        quota = plan.places().isEmpty() ? null : Quota.budgetOf(view, plan.job().namespace());
        stops = plan.stops().isEmpty() ? Map.of() : new HashMap<>();
        for (Plan.Stop stop : plan.stops()) {
            stops.put(stop.id(), stop.reason());
        }
        for (Plan.Mark mark : plan.marks()) {
            if (mark.kind() == Plan.MarkKind.DISCONNECTED && isNotReady(view.allocation(mark.id()))) {
                disconnected.add(mark.id());
            }
        }
    }

    /** The plan to verify. */
    Plan plan() {
        return plan;
    }

    /** The state to verify it against. */
    VerifyView view() {
        return view;
    }

    /** The allocation in the view, or null. */
    @Nullable
    Allocation allocation(AllocationId id) {
        if (named == null) {
            named = new NamedAllocations(
                    view,
                    plan.stops().size()
                            + plan.updates().size()
                            + plan.marks().size()
                            + plan.evictions().size());
        }
        return named.get(id);
    }

    /** The parser for constraints in this region. */
    ConditionParser conditionParser() {
        return conditionParser;
    }

    /** Why {@code node} is not feasible for {@code group} of {@code spec}, or null. */
    @Nullable
    String infeasibility(Job spec, TaskGroup group, NodeRow node) {
        String reason = conditions.refusal(spec, group, node, conditionParser);
        return reason == null ? null : "it does not meet the conditions of group " + group.name() + ": " + reason;
    }

    /** What the plan may still take from the quota of its namespace; null if there is none, or it places nothing. */
    @Nullable
    QuotaBudget quota() {
        return quota;
    }

    /** The placements accepted so far. */
    PlacedNodes placed() {
        return placed;
    }

    /** The current version, on which the plan is based. */
    JobVersion job() {
        JobVersion job = planned.current();
        if (job == null) {
            throw Invariant.broken(
                    "a plan for a job that is gone does more than stop",
                    plan.job().toString());
        }
        return job;
    }

    /** Whether the job was purged. */
    boolean isJobGone() {
        return planned.current() == null;
    }

    /** Whether the allocation runs the current version. */
    boolean isCurrent(Allocation row) {
        return row.origin().jobVersion() == job().version()
                && row.origin().jobCreateIndex() == job().indexes().createIndex();
    }

    /** The active deployment of the current version, or null. */
    @Nullable
    Deployment deployment() {
        return planned.active();
    }

    /** Log time, at or after that of the planner's view. */
    long nowMs() {
        return nowMs;
    }

    /** Whether the plan stops the allocation. */
    boolean isStopped(AllocationId id) {
        return stops.containsKey(id);
    }

    /** The same for the allocation of a cursor. */
    boolean isStopped(AllocationCursor row) {
        return !stops.isEmpty() && stops.containsKey(row.id());
    }

    /** The reason for which the plan stops the allocation; null if it does not. */
    @Nullable
    StopReason stoppedFor(AllocationId id) {
        return stops.get(id);
    }

    private boolean isNotReady(@Nullable Allocation row) {
        NodeRow node = row == null ? null : view.node(row.nodeId());
        return node != null && node.status() != NodeStatus.READY;
    }

    /**
     * Whether the allocation may be rescheduled: it failed, was asked to be rescheduled, or its node is disconnected.
     */
    boolean mayBeRescheduled(Allocation row) {
        ClientStatus client = row.status().client();
        return client == ClientStatus.FAILED
                || (client == ClientStatus.LOST && row.history().tracker().last() == History.Last.FOUND_NO_NODE)
                || row.history().transition().reschedule()
                || row.history().transition().forceReschedule()
                || isDisconnected(row);
    }

    /** Whether its node is disconnected, according to the plan or the view. */
    boolean isDisconnected(Allocation row) {
        return row.status().client() == ClientStatus.UNKNOWN || disconnected.contains(row.id());
    }

    private boolean isDisconnected(AllocationCursor row) {
        return row.status().client() == ClientStatus.UNKNOWN
                || (!disconnected.isEmpty() && disconnected.contains(row.id()));
    }

    /**
     * Whether the current version was given up in its multiregion rollout: it gets no new allocations, and lost ones
     * are replaced with the newest stable version. Jobs of one region keep running a version whose deployment failed.
     */
    boolean isHalted() {
        Deployment last = planned.latest();
        return job().spec().multiregion() != null
                && last != null
                && last.status().isAbsorbed();
    }

    /** The state of the group in the latest deployment of the current version, or null. */
    Deployment.@Nullable GroupState groupState(String group) {
        Deployment last = planned.latest();
        return last == null ? null : stateIn(last, group);
    }

    /** The state of a group in a deployment, or null. */
    static Deployment.@Nullable GroupState stateIn(Deployment deployment, String group) {
        for (Deployment.GroupState state : deployment.groups()) {
            if (state.group().equals(group)) {
                return state;
            }
        }
        return null;
    }

    /** Whether the active deployment, or the one that this plan creates, includes {@code group}. */
    boolean isDeployed(String group) {
        Deployment now = planned.active();
        if (now != null) {
            return stateIn(now, group) != null;
        }
        for (Plan.GroupGoal goal : plan.deployment().create()) {
            if (goal.group().equals(group)) {
                return true;
            }
        }
        return false;
    }

    /** The deployment of an allocation after an in-place update: the active one, or 0; -1 if the plan creates it. */
    long deploymentIdFor(boolean inDeployment) {
        Deployment now = planned.active();
        if (!inDeployment) {
            return 0;
        }
        return now == null ? -1 : now.id();
    }

    /**
     * Whether the placement replaces an allocation that has counted for the group so far, so that the total does not
     * grow. Lost allocations do not count, and are replaced only up to the limit.
     */
    boolean isSuccessor(Plan.Place place) {
        AllocationId previous = place.previous();
        StopReason reason = previous == null ? null : stops.get(previous);
        return place.rescheduled() || (reason != null && reason != StopReason.LOST);
    }

    /** The desired number of canaries of the group, after the plan's changes to the deployment. */
    int desiredCanaries(String group) {
        Plan.DeploymentChange change = plan.deployment();
        for (Plan.GroupGoal goal : change.create().isEmpty() ? change.adjust() : change.create()) {
            if (goal.group().equals(group)) {
                return goal.desiredCanaries();
            }
        }
        Deployment.GroupState state = groupState(group);
        return state == null ? 0 : state.canaries().desiredCount();
    }

    /**
     * Whether a group with {@code live} allocations may have one more; {@code countMax} is the limit without canaries.
     */
    boolean hasCapacityFor(TaskGroup group, int countMax, LiveCount live, boolean isCanary) {
        return isCanary
                ? live.canaries
                        < Math.max(desiredCanaries(group.name()), group.update().canary())
                : live.regular < countMax;
    }

    /** The numbers of live allocations of the group; the caller adds accepted placements. */
    LiveCount liveOf(String group) {
        return live().computeIfAbsent(group, unused -> new LiveCount());
    }

    private Map<String, LiveCount> live() {
        Map<String, LiveCount> counted = live;
        if (counted == null) {
            counted = new HashMap<>(); // never iterated
            for (AllocationCursor row = view.cursorOfJob(plan.job()); row.next(); ) {
                if (!row.isTerminal() && !isStopped(row) && !isDisconnected(row)) {
                    counted.computeIfAbsent(row.group(), unused -> new LiveCount())
                            .add(row.origin().canary());
                }
            }
            live = counted;
        }
        return counted;
    }
}
