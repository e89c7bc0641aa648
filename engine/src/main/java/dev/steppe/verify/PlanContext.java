package dev.steppe.verify;

import dev.steppe.base.Invariant;
import dev.steppe.feasible.ConditionCache;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.DeviceMatch;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.StopReason;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.reconcile.FailedVersions;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The view and the lookups that all checks of one plan share, once its basis has been verified. */
final class PlanContext {
    private final Plan plan;
    private final VerifyView view;
    private final long nowMs;
    private final PlannedJob planned;
    private final boolean isOnEveryNode;
    private final boolean mayLimitAllocations;
    private final PlaceColumns places;
    private final JobAllocations allocations;
    private final ConditionParser conditionParser;
    private final ConditionCache conditions;
    private final LegacyChecks legacyChecks;
    private final AcceptedPlacements placed;
    private final @Nullable QuotaBudget quota;
    private @Nullable LiveCount latestLive; // null until the allocations are counted
    private @Nullable Map<String, LiveCount> liveByGroup; // null while there is at most one group; never iterated

    /** Numbers of live allocations of a group that count towards its limit: not stopped and not disconnected. */
    static final class LiveCount {
        private final String group;
        private int regular;
        private int canaries;

        private LiveCount(String group) {
            this.group = group;
        }

        /** How many more allocations that are not canaries the group may have. */
        int roomUpTo(int countMax) {
            return Math.max(0, countMax - regular);
        }

        /** Counts one more allocation. */
        void add(boolean isCanary) {
            canaries += isCanary ? 1 : 0;
            regular += isCanary ? 0 : 1;
        }
    }

    /** The context of a plan that is verified against {@code view} at log time {@code nowMs}. */
    PlanContext(
            Plan plan,
            VerifyView view,
            long nowMs,
            PlannedJob planned,
            ConditionCache conditions,
            LegacyChecks legacyChecks) {
        allocations = new JobAllocations(view, plan.job());
        this.plan = plan;
        this.view = view;
        this.nowMs = nowMs;
        this.planned = planned;
        mayLimitAllocations = view.mayLimitAllocations();
        isOnEveryNode =
                planned.current() != null && planned.current().spec().type().isOnEveryNode();
        conditionParser = ConditionParser.in(view::follows);
        this.conditions = conditions;
        this.legacyChecks = legacyChecks;
        places = PlaceColumns.of(plan.places());
        placed = new AcceptedPlacements(places.size());
        quota = places.isEmpty() ? null : Quota.budgetOf(view, plan.job().namespace());
        for (int i = 0; i < plan.marks().size(); i++) {
            Plan.Mark mark = plan.marks().get(i);
            if (mark.kind() == Plan.MarkKind.DISCONNECTED && isNotReady(allocations.find(mark.id()))) {
                allocations.note(JobAllocations.DISCONNECTED);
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

    /** The placements of the plan. */
    PlaceColumns places() {
        return places;
    }

    /** The name that place {@code row} would have. */
    String nameOf(int row) {
        return new Allocation.Slot(plan.job(), places.group(row), places.ordinal(row)).name();
    }

    /** The allocations of the plan's job. */
    JobAllocations allocations() {
        return allocations;
    }

    /** The parser for constraints in this region. */
    ConditionParser conditionParser() {
        return conditionParser;
    }

    /**
     * Why {@code node} is not feasible for {@code group} of {@code spec}, or null.
     *
     * @param row the row of the placement, or {@link LegacyChecks#UPDATE}
     */
    @Nullable
    String infeasibility(int row, Job spec, TaskGroup group, NodeRow node) {
        CodedReason unmet = conditions.refusal(spec, group, node, conditionParser);
        String reason = unmet == null ? legacyChecks.refusal(this, row, spec, group, node) : unmet.text();
        return reason == null ? null : "it does not meet the conditions of group " + group.name() + ": " + reason;
    }

    DeviceMatch matchOf(DeviceAsk request) {
        return conditions.matchOf(request, conditionParser);
    }

    /** Makes {@link #infeasibility} cheaper for the nodes of the plan and the group that was checked last. */
    void prefetchFeasibility() {
        placed.prefetchIn(conditions);
    }

    /** What the plan may still take from the quota of its namespace; null if there is none, or it places nothing. */
    @Nullable
    QuotaBudget quota() {
        return quota;
    }

    /** The placements accepted so far. */
    AcceptedPlacements placed() {
        return placed;
    }

    /** The current version, on which the plan is based. */
    JobVersion job() {
        JobVersion job = planned.current();
        if (job == null) {
            throw Invariant.broken(
                    "a plan for a removed job does more than stop allocations",
                    plan.job().toString());
        }
        return job;
    }

    /** Whether the job exists and runs on every node. */
    boolean isOnEveryNode() {
        return isOnEveryNode;
    }

    /** Whether the node limits the number of its allocations. Mostly none does, and the node need not be read. */
    boolean limitsAllocations(NodeRow node) {
        return mayLimitAllocations && node.node().equipment().allocationsMax() != 0;
    }

    /** Whether the job was purged. */
    boolean isJobGone() {
        return planned.current() == null;
    }

    /** Whether the allocation runs the current version. */
    boolean isCurrent(AllocationCursor row) {
        return row.origin().jobVersion() == job().version()
                && row.origin().jobCreateIndex() == job().indexes().createIndex();
    }

    /** Log time, at or after that of the planner's view. */
    long nowMs() {
        return nowMs;
    }

    /** Whether the plan stops the allocation. */
    boolean isStopped(AllocationId id) {
        return allocations.stopReasonOf(id) != null;
    }

    private boolean isNotReady(@Nullable AllocationCursor row) {
        NodeRow node = row == null ? null : view.node(row.nodeId());
        return node != null && node.status() != NodeStatus.READY;
    }

    /**
     * Whether the current version was given up in its multiregion rollout: it gets no new allocations, and lost
     * allocations are replaced with the newest stable version. Jobs of one region keep running a version whose
     * deployment failed.
     */
    boolean isHalted() {
        return FailedVersions.isHalted(job(), planned.latest(), view);
    }

    /** Whether the latest deployment of the current version is paused, or has failed without halting the version. */
    boolean isPausedOrFailed() {
        Deployment last = planned.latest();
        return last != null
                && (last.status() == DeploymentStatus.PAUSED
                        || (last.status() == DeploymentStatus.FAILED && !isHalted()));
    }

    /** The state of the group in the latest deployment of the current version, or null. */
    Deployment.@Nullable GroupState groupState(String group) {
        Deployment last = planned.latest();
        return last == null ? null : last.group(group);
    }

    /** Whether the active deployment, or the one that this plan creates, includes {@code group}. */
    boolean isDeployed(String group) {
        Deployment now = planned.active();
        if (now != null) {
            return now.group(group) != null;
        }
        return goalOf(group, plan.deployment().create()) != null;
    }

    private static Plan.@Nullable GroupGoal goalOf(String group, List<Plan.GroupGoal> goals) {
        for (int i = 0; i < goals.size(); i++) {
            if (goals.get(i).group().equals(group)) {
                return goals.get(i);
            }
        }
        return null;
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
     * Whether place {@code row} replaces an allocation that has counted for the group so far, so that the total does
     * not grow. Lost allocations do not count, and are replaced only up to the limit.
     */
    boolean isSuccessor(int row) {
        AllocationId previous = places.previous(row);
        StopReason reason = previous == null ? null : allocations.stopReasonOf(previous);
        return places.rescheduled(row)
                || (reason != null && reason != StopReason.LOST)
                || MoveCheck.isBeside(this, row);
    }

    /** The desired number of canaries of the group, after the plan's changes to the deployment. */
    int desiredCanaries(String group) {
        Plan.DeploymentChange change = plan.deployment();
        Plan.GroupGoal goal = goalOf(group, change.create().isEmpty() ? change.adjust() : change.create());
        if (goal != null) {
            return goal.desiredCanaries();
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
        if (latestLive == null) {
            latestLive = new LiveCount(group);
            countLive();
        }
        return countOf(group);
    }

    private void countLive() {
        if (isOnEveryNode()) {
            return; // Such a job has no limit for the whole fleet, and a join must not read all its allocations.
        }
        AllocationCursor row = allocations.rows();
        for (int from = 0; row.nextLive(from); from = row.position() + 1) {
            if (allocations.stopReason() == null
                    && !allocations.isDisconnected()
                    && !MovesUnderWay.isOnTrial(view, row)) {
                countOf(row.group()).add(row.origin().canary());
            }
        }
    }

    private LiveCount countOf(String group) {
        LiveCount count = Objects.requireNonNull(latestLive);
        if (!count.group.equals(group)) {
            if (liveByGroup == null) {
                liveByGroup = new HashMap<>(Map.of(count.group, count));
            }
            count = liveByGroup.computeIfAbsent(group, LiveCount::new);
            latestLive = count;
        }
        return count;
    }
}
