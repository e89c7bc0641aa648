package dev.steppe.queue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.capacity.GroupResources;
import dev.steppe.capacity.GroupUsage;
import dev.steppe.feasible.ConditionParser;
import dev.steppe.feasible.FeasibilityMemo;
import dev.steppe.feasible.GroupFeasibility;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.planner.FeasibleNodeReader;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.GroupRequestCache;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Derives the demands of a waiter from its blocked evaluation and its job, and answers which nodes are feasible for
 * them. Caches parsed constraints. Owned by {@link JobQueue}.
 *
 * <p>A response may be too generous, which costs a planner's attempt, but never too strict, which would lose a wake-up.
 */
final class DemandReader {
    private static final int REQUIREMENT_SETS_MAX = 16_384;

    private final FeasibilityMemo memo;
    private final GroupRequestCache requests;
    private final boolean hasShares;

    /** A reader for views at the level of {@code view}. */
    DemandReader(StateView view, boolean hasShares, PluginChecks checks) {
        memo = new FeasibilityMemo(REQUIREMENT_SETS_MAX, checks);
        requests = new GroupRequestCache(new FeasibleNodeReader(ConditionParser.in(view::follows)));
        this.hasShares = hasShares;
    }

    /** At least one demand. */
    List<Demand> demandsOf(Waiter waiter, StateView view) {
        List<Demand> demands = new ArrayList<>(1);
        JobVersion job = view.job(waiter.job);
        if (job != null && !job.stopped() && !hasFailedToPlan(waiter.row)) {
            try {
                new JobDemands(waiter, job, view).addTo(demands);
                demands.forEach(demand -> feasibility(Objects.requireNonNull(demand.needs), view));
            } catch (InvariantBroken broken) {
                throw broken;
            } catch (RuntimeException unreadable) {
                demands.clear(); // Rows outlive the rules that accepted them; the planner reports what is wrong.
            }
        }
        if (demands.isEmpty()) {
            WaiterIndex.LaneKey lane = new WaiterIndex.LaneKey(partitionOf(waiter, view), null, 0, ReclaimRule.NONE);
            WaiterIndex.ShapeKey shape = new WaiterIndex.ShapeKey(Size.of(Resources.NONE, Size.UNLIMITED), waiter.job);
            demands.add(new Demand(waiter, 0, null, lane, shape, 1));
        }
        return demands;
    }

    GroupFeasibility feasibility(Demand.Needs needs, StateView view) {
        return memo.of(needs.job(), needs.group(), view);
    }

    /** Whether the planner of the evaluation gave no account of nodes: it threw, or the fleet was empty. */
    static boolean isUnexplained(Evaluation row) {
        return row.blockage().classes().isEmpty() && row.blockage().least().equals(Resources.NONE);
    }

    /** What has thrown on a planner must not run on the leader agent, where it would stop the server. */
    private static boolean hasFailedToPlan(Evaluation row) {
        return isUnexplained(row)
                && !row.blockage().escaped()
                && row.failures().stream().anyMatch(failure -> failure.nodesEvaluated() > 0);
    }

    /** How many allocations of the group the blocked evaluation {@code row} of the job waits with. */
    static int waitingCount(Evaluation row, JobVersion current, TaskGroup group, StateView view) {
        int unplacedCount = 0;
        for (GroupFailure failure : row.failures()) {
            unplacedCount += failure.group().equals(group.name()) ? Math.max(1, failure.unplacedCount()) : 0;
        }
        Job job = current.spec();
        if (!job.allAtOnce() || job.type().isOnEveryNode() || row.failures().isEmpty()) {
            return unplacedCount;
        }
        // The allocations that found a node were dropped with the others.
        int placedCount = view.countOfJob(
                job.key(),
                allocation -> allocation.group().equals(group.name())
                        && allocation.origin().jobCreateIndex()
                                == current.indexes().createIndex()
                        && allocation.origin().jobVersion() == current.version()
                        && fillsItsSlot(allocation, job));
        return Math.max(unplacedCount, group.count() - placedCount);
    }

    /** Whether the allocation needs no replacement: it is live, or has done the work of a job that completes. */
    private static boolean fillsItsSlot(AllocationCursor allocation, Job job) {
        boolean isDone =
                job.type().runsToCompletion() && allocation.status().client() == Allocation.ClientStatus.COMPLETE;
        return isDone ? !allocation.isServerTerminal() : !allocation.isTerminal();
    }

    private String partitionOf(Waiter waiter, StateView view) {
        return hasShares || view.quotaOf(waiter.job.namespace()) != null ? waiter.job.namespace() : "";
    }

    /** What is equal between two all-at-once jobs of which either both or none can be placed. */
    private record GangMember(FeasibilityMemo.Requirements requirements, GroupResources resources, int count) {}

    /** The demands of one job. */
    private final class JobDemands {
        private final Waiter waiter;
        private final JobVersion current;
        private final StateView view;
        private final boolean hasAllocations;
        /** Those in which allocations may be placed. */
        private final List<JobVersion> versions;

        private final ReclaimRule reclaim;

        JobDemands(Waiter waiter, JobVersion current, StateView view) {
            this.waiter = waiter;
            this.current = current;
            this.view = view;
            AllocationCursor allocations = view.cursorOfJob(waiter.job);
            hasAllocations = allocations.count() > 0;
            boolean mayNeedOlder =
                    hasAllocations && !view.deploymentsOfJob(waiter.job).isEmpty();
            versions = mayNeedOlder ? view.jobVersions(waiter.job) : List.of(current);
            boolean isRunning = false;
            boolean isOutdated = false; // An update that was not due when the job blocked may be by now.
            while (!isOutdated && allocations.next()) {
                isRunning |= !allocations.isTerminal();
                isOutdated = !allocations.isTerminal() && allocations.origin().jobVersion() != current.version();
            }
            Job job = current.spec();
            boolean mayReplace = isRunning
                    && (isOutdated
                            || job.allAtOnce()
                            || waiter.row.blockage().least().equals(Resources.NONE));
            reclaim = new ReclaimRule(
                    view.config().preemption().isAllowedFor(job.type()) ? job.priority() : 0,
                    mayReplace ? waiter.job : null);
        }

        void addTo(List<Demand> demands) {
            for (JobVersion version : versions) {
                for (TaskGroup group : version.spec().groups()) {
                    int count = waitingCount(waiter.row, current, group, view);
                    if (count > 0) {
                        demands.add(demand(demands.size(), version, group, count));
                    }
                }
            }
        }

        private Demand demand(int number, JobVersion version, TaskGroup group, int count) {
            Job job = version.spec();
            GroupResources resources = GroupResources.of(group);
            GroupRequest parts =
                    requests.of(group, new GroupRequest.Rules(false, view.follows(ApplyRule.EXACT_DEVICES)));
            GroupUsage usage = GroupUsage.of(group, view.config().in(view.pool(job.nodePool())));
            Demand.Needs needs =
                    new Demand.Needs(job, group, resources, parts, usage, version.version() == current.version());
            long runMs = group.policies().maxRunDurationMs();
            // Jobs that run on every node ignore reservations, as if they ended at once.
            Size size =
                    Size.of(resources.shares(), job.type().isOnEveryNode() ? 0 : runMs == 0 ? Size.UNLIMITED : runMs);
            return new Demand(
                    waiter,
                    number,
                    needs,
                    new WaiterIndex.LaneKey(
                            partitionOf(waiter, view), memo.requirements(job, group), resources.coreCount(), reclaim),
                    new WaiterIndex.ShapeKey(size, distinction(needs)),
                    count);
        }

        /** What else decides whether the allocations can be placed; null = nothing. */
        private @Nullable Object distinction(Demand.Needs needs) {
            Job job = needs.job();
            boolean hasQuota = view.quotaOf(waiter.job.namespace()) != null;
            boolean dependsOnJob = job.type().isOnEveryNode()
                    || (hasQuota && job.allAtOnce())
                    || versions.size() > 1
                    || isUnexplained(waiter.row)
                    || waiter.row.trigger() == Evaluation.Trigger.MAX_PLAN_ATTEMPTS
                    || job.groups().stream()
                            .anyMatch(group -> !group.needs().volumes().isEmpty())
                    || (hasAllocations && (job.allAtOnce() || needs.isOnePerNode()));
            if (dependsOnJob) {
                return List.of(waiter.job, needs.group().name());
            }
            if (!job.allAtOnce()) {
                return hasQuota ? needs.usage() : null;
            }
            return job.groups().stream()
                    .map(group ->
                            new GangMember(memo.requirements(job, group), GroupResources.of(group), group.count()))
                    .toList();
        }
    }
}
