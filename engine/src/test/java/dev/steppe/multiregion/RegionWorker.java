package dev.steppe.multiregion;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.Deployment.GroupState;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the planners and clients of one region with one large node: returns the next entry that brings its job
 * closer to the desired state. Places all allocations of a version at once; for a version with canaries a real planner
 * plans. Reports one allocation at a time, with the health that the test sets.
 */
final class RegionWorker {
    static final String NODE = "node-1";

    /** Releases whose allocations never become healthy here. */
    final TreeSet<String> broken = new TreeSet<>();

    /** Places and reports nothing. */
    boolean isOnHold;

    private long sequence;

    /** The next entry for the job; null if there is nothing to do. */
    @Nullable
    Command next(StateView view, long term) {
        JobVersion job = view.job(WorldJobs.APP);
        if (job == null || isOnHold) {
            return null;
        }
        Command report = report(view);
        if (report != null) {
            return report;
        }
        boolean hasCanaries =
                job.spec().groups().stream().anyMatch(group -> group.update().canary() > 0);
        return hasCanaries ? attempt(view, term) : plan(view, job, term);
    }

    /** The response of a real planner to the next evaluation; used for canaries. */
    private @Nullable Command attempt(StateView view, long term) {
        Evaluation requested = open(view);
        if (requested == null) {
            return null;
        }
        Plan plan = new Planner(PlannerConfig.DEFAULT).attempt(requested, view).plan();
        return plan == null
                ? new Command.ConcludeEvaluations(
                        term,
                        List.of(new Command.ConcludeEvaluations.Conclusion(
                                requested.id(), Evaluation.Status.COMPLETE, view.index(), List.of())))
                : new Command.CommitPlans(term, List.of(new Command.CommitPlans.Numbered(++sequence, plan)));
    }

    /** Reports one allocation whose client has not reported yet. */
    private @Nullable Command report(StateView view) {
        for (Allocation allocation : view.allocationsOfJob(WorldJobs.APP)) {
            if (!allocation.isTerminal() && allocation.status().health() == Allocation.Health.UNKNOWN) {
                JobVersion version =
                        view.jobVersion(WorldJobs.APP, allocation.origin().jobVersion());
                boolean isBroken = version != null && broken.contains(WorldJobs.release(version.spec()));
                return Command.Report.of(
                        NODE,
                        List.of(new ReportItem(
                                allocation.id(),
                                Allocation.ClientStatus.RUNNING,
                                isBroken ? Allocation.Health.UNHEALTHY : Allocation.Health.HEALTHY)));
            }
        }
        return null;
    }

    private @Nullable Command plan(StateView view, JobVersion job, long term) {
        Deployment active = view.activeDeployment(job);
        Deployment latest = latestOf(view, job);
        boolean isOver = active == null && latest != null && latest.status().isAbsorbed();
        List<Plan.Stop> stops = new ArrayList<>();
        TreeSet<String> held = new TreeSet<>();
        for (Allocation allocation : view.allocationsOfJob(WorldJobs.APP)) {
            if (!allocation.isTerminal() && allocation.origin().jobVersion() == job.version()) {
                held.add(allocation.slot().name());
            } else if (!allocation.isTerminal() && !isOver) {
                stops.add(new Plan.Stop(allocation.id(), false, Plan.StopReason.UPDATED));
            }
        }
        List<Plan.GroupGoal> create = latest == null ? Plan.GroupGoal.allOf(job.spec()) : List.of();
        List<Plan.Place> places = isOver ? List.of() : places(view, job, held);
        boolean isComplete = places.isEmpty() && stops.isEmpty() && active != null && isComplete(active);
        if (places.isEmpty() && stops.isEmpty() && create.isEmpty() && !isComplete) {
            return null;
        }
        return commit(view, job, active, new Work(places, stops, create, isComplete), term);
    }

    private record Work(
            List<Plan.Place> places, List<Plan.Stop> stops, List<Plan.GroupGoal> create, boolean complete) {}

    private @Nullable Command commit(
            StateView view, JobVersion job, @Nullable Deployment active, Work work, long term) {
        Evaluation requested = open(view);
        if (requested == null) {
            return new Command.CreateEvaluations(List.of(
                    new Command.CreateEvaluations.Asked(WorldJobs.APP, Evaluation.Trigger.DEPLOYMENT_WATCHER, 0, 0)));
        }
        Plan.Basis basis = new Plan.Basis(
                job.indexes().createIndex(),
                job.version(),
                job.indexes().placementIndex(),
                active == null ? 0 : active.id(),
                active == null ? 0 : active.modifyIndex());
        Plan.DeploymentChange change = new Plan.DeploymentChange(work.create(), 0, work.complete());
        Plan plan =
                new Plan(requested.id(), WorldJobs.APP, basis, false, work.places(), work.stops(), List.of(), change);
        return new Command.CommitPlans(term, List.of(new Command.CommitPlans.Numbered(++sequence, plan)));
    }

    private static List<Plan.Place> places(StateView view, JobVersion job, Set<String> held) {
        List<Plan.Place> places = new ArrayList<>();
        long specIndex = view.node(NODE).specIndex();
        for (TaskGroup group : job.spec().groups()) {
            for (int ordinal = 0; ordinal < group.count(); ordinal++) {
                Allocation.Slot slot = new Allocation.Slot(WorldJobs.APP, group.name(), ordinal);
                if (!held.contains(slot.name())) {
                    Allocation before = StateSamples.latestIn(view, slot);
                    AllocationId replaced = before == null || before.isTerminal() ? null : before.id();
                    places.add(
                            new Plan.Place(group.name(), ordinal, NODE, specIndex, job.version(), true, replaced, 0));
                }
            }
        }
        return places;
    }

    private static boolean isComplete(Deployment deployment) {
        return deployment.status() == DeploymentStatus.RUNNING
                && !deployment.isBaking()
                && deployment.groups().stream().allMatch(RegionWorker::isComplete);
    }

    private static boolean isComplete(GroupState group) {
        return group.healthyCount() >= group.desiredTotal();
    }

    private static @Nullable Deployment latestOf(StateView view, JobVersion job) {
        Deployment latest = null;
        for (Deployment deployment : view.deploymentsOfJob(job.key())) {
            if (deployment.version().jobVersion() == job.version()) {
                latest = deployment;
            }
        }
        return latest;
    }

    private static @Nullable Evaluation open(StateView view) {
        for (Evaluation evaluation : view.evaluationsOfJob(WorldJobs.APP)) {
            if (!evaluation.status().isTerminal()) {
                return evaluation;
            }
        }
        return null;
    }
}
