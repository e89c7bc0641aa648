package dev.steppe.sim.engine;

import dev.steppe.base.OperatingFault;
import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.fault.SeededRandom;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.MemberLoss;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.planner.JobInspection;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.server.SteppedRegion;
import dev.steppe.server.planning.ServerWatch;
import dev.steppe.state.StateView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One job on three nodes of a stepped region, and a rival that evicts it. All events hit that job, so overlaps that the
 * simulation meets in one of a thousand seeds are common. After each event the job is complete or has an open
 * evaluation (PL4), and the sweep has nothing to repair (PL23).
 */
final class DenseHistory implements ServerWatch, AutoCloseable {
    static final JobKey KEY = JobKey.of("job");

    private static final JobKey RIVAL = JobKey.of("rival");
    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final List<JobType> TYPES =
            List.of(JobType.SERVICE, JobType.SERVICE, JobType.BATCH, JobType.BATCH, JobType.SYSTEM, JobType.SYSBATCH);
    private static final int STEPS_MAX = 2_000;
    /** Longer than the sweep takes to confirm a finding. */
    private static final int SWEEP_SECONDS = 12;

    private final SteppedRegion region;
    private final JobType type;
    private final int countPerNode; // of a system or sysbatch job
    private final boolean isGang;
    private final boolean hasSecondGroup; // in most versions
    private final List<String> steps = new ArrayList<>();
    private @Nullable String violation;

    DenseHistory(long seed, Consumer<StateView> onView) throws OperatingFault {
        region = SteppedRegion.builder().watch(this).views(onView::accept).open();
        countPerNode = seed % 5 == 0 ? 2 : 1;
        SeededRandom random = new SeededRandom(seed);
        type = random.of(TYPES);
        isGang = !type.isOnEveryNode() && random.hits(type == JobType.BATCH ? 400 : 200);
        hasSecondGroup = seed % 3 == 0;
        SchedulerConfig.Preemption all = new SchedulerConfig.Preemption(true, true, true, true);
        region.write(new Command.SetSchedulerConfig(
                new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, all, false, false, false)));
        NODES.forEach(id -> region.write(
                new Command.RegisterNodes(List.of(Node.of(id, "dc1", new Resources(1_000, 10_000, 10_000))))));
        submit(draw(random));
        settle();
    }

    /** Plays an event for each seed; returns the first violation, or null. */
    @Nullable
    String play(List<Long> events) {
        for (int i = 0; i < events.size() && violation == null; i++) {
            SeededRandom random = new SeededRandom(events.get(i));
            act(random);
            if (random.hits(750) || i == events.size() - 1) {
                settle();
                check();
            }
        }
        return violation;
    }

    /** What has happened, a line each. */
    List<String> steps() {
        return steps;
    }

    private void act(SeededRandom random) {
        List<String> node = List.of(random.of(NODES));
        JobVersion job = region.view().job(KEY);
        int dice = random.below(100);
        if (dice < 18) {
            NODES.forEach(id -> reportDue(id, random.hits(800)));
        } else if (dice < 30) {
            reportAny(node.get(0), random);
        } else if (dice < 42) {
            write(new Command.SetNodeStatus(node, random.hits(650) ? NodeStatus.DISCONNECTED : NodeStatus.DOWN));
        } else if (dice < 45) {
            write(new Command.SetNodeStatus(node, NodeStatus.INITIALIZING));
        } else if (dice < 54) {
            write(new Command.SetNodeStatus(random.hits(500) ? NODES : node, NodeStatus.READY));
        } else if (dice < 60) {
            DrainSpec spec = random.hits(400) ? DrainSpec.atOnce() : DrainSpec.within(Duration.ofSeconds(8));
            write(new Command.DrainNodes(node, random.hits(300) ? spec.ignoringSystemJobs() : spec));
        } else if (dice < 67) {
            write(
                    random.hits(750)
                            ? new Command.SetEligibility(NODES, NodeRow.Eligibility.ELIGIBLE)
                            : new Command.SetEligibility(node, NodeRow.Eligibility.INELIGIBLE));
        } else if (dice < 76) {
            pass(1 + random.below(10));
        } else if (dice < 80) {
            toggleRival(random);
        } else if (dice < 81) {
            steps.add("collect");
            var unused = region.request(GatewayMessage.Collect::new);
        } else if (dice < 83) {
            stopAny(node.get(0), random);
        } else if (job == null || dice < 87) {
            submit(draw(random));
        } else {
            change(job, random);
        }
    }

    private Job draw(SeededRandom random) {
        List<TaskGroup> groups = new ArrayList<>(List.of(drawGroup("g", random)));
        if (hasSecondGroup && random.hits(800)) {
            groups.add(drawGroup("h", random));
        }
        Job job = Job.of(KEY.id(), groups.get(0))
                .withGroups(groups)
                .withType(type)
                .withAllAtOnce(isGang);
        return isGang && random.hits(500) ? job.withMemberLoss(MemberLoss.RESTART) : job;
    }

    private TaskGroup drawGroup(String name, SeededRandom random) {
        RandomJobs jobs = new RandomJobs(random);
        Update update = jobs.update(type);
        if (type == JobType.SYSTEM && !update.isNone() && random.hits(400)) {
            update = update.withCanary((int) random.between(10, 100), false);
        }
        GroupPolicies policies = jobs.policies(type);
        return TaskGroup.of(name, type.isOnEveryNode() ? countPerNode : 1 + random.below(3), task(random))
                .withUpdate(update)
                .withPolicies(random.hits(600) ? policies.withDisconnect(jobs.disconnect(type)) : policies);
    }

    private static Task task(SeededRandom random) {
        return Task.of("t", "exec", 300 + 150 * random.below(3), 100);
    }

    private void submit(Job job) {
        TaskGroup group = job.groups().get(0);
        steps.add("submit " + job.key().id() + " " + job.type() + " " + group.count() + " x "
                + group.resources().cpuMhz());
        region.append(new Command.Submit(job, Command.ANY_INDEX, 0));
    }

    private void toggleRival(SeededRandom random) {
        JobVersion rival = region.view().job(RIVAL);
        if (rival == null) {
            submit(Job.batch(RIVAL.id(), TaskGroup.of("g", 1 + random.below(3), Task.of("t", "exec", 700, 100)))
                    .withPriority(90));
        } else {
            write(new Command.PurgeJob(RIVAL, 0));
        }
    }

    private void change(JobVersion job, SeededRandom random) {
        Deployment deployment = region.view().activeDeployment(job);
        Job spec = job.spec();
        switch (random.below(deployment == null ? 9 : 14)) {
            case 0 -> write(random.hits(500) ? new Command.StopJob(KEY) : new Command.PurgeJob(KEY, 0));
            case 1 -> write(new Command.RevertJob(KEY, random.below((int) job.version() + 1), Command.ANY_INDEX, 0));
            case 2 -> write(new Command.EvaluateJob(KEY, random.hits(500)));
            case 3, 4 ->
                write(new Command.ScaleGroup(
                        KEY, "g", random.below(type.isOnEveryNode() ? 2 : 4), Command.ANY_INDEX, 0));
            case 5 -> submit(spec.withPriority(40 + random.below(20)));
            case 6, 7, 8 -> {
                List<TaskGroup> groups = new ArrayList<>(spec.groups());
                int index = random.below(groups.size());
                groups.set(index, groups.get(index).withTasks(List.of(task(random))));
                submit(spec.withGroups(groups));
            }
            case 9 ->
                write(new Command.PauseDeployment(deployment.id(), deployment.status() != DeploymentStatus.PAUSED));
            case 10 -> write(new Command.FailDeployment(deployment.id(), StatusReason.OPERATOR, ""));
            default -> write(new Command.PromoteDeployment(deployment.id(), List.of()));
        }
    }

    /** As {@code alloc stop} does. */
    private void stopAny(String nodeId, SeededRandom random) {
        List<Allocation> rows = unendedOn(nodeId);
        if (!rows.isEmpty()) {
            History.Transition migrate = new History.Transition(true, false, false, false);
            write(new Command.MarkAllocations(List.of(random.of(rows).id()), migrate, Evaluation.Trigger.ALLOC_STOP));
        }
    }

    private List<Allocation> unendedOn(String nodeId) {
        return region.view().allocationsOfJob(KEY).stream()
                .filter(row ->
                        row.nodeId().equals(nodeId) && !row.status().client().isTerminal())
                .toList();
    }

    /** A connected client starts and stops what it should. */
    private void reportDue(String nodeId, boolean isHealthy) {
        NodeRow node = region.view().node(nodeId);
        if (node == null || node.status() == NodeStatus.DOWN || node.status() == NodeStatus.DISCONNECTED) {
            return;
        }
        for (Allocation row : unendedOn(nodeId)) {
            boolean judges = isHealthy && row.status().health() == Health.UNKNOWN;
            report(
                    row,
                    row.isServerTerminal() ? ClientStatus.COMPLETE : ClientStatus.RUNNING,
                    judges ? Health.HEALTHY : Health.UNKNOWN);
        }
    }

    /** A report may overtake the heartbeat of a client that returns. */
    private void reportAny(String nodeId, SeededRandom random) {
        List<Allocation> rows = unendedOn(nodeId);
        ClientStatus end = type.runsToCompletion() && random.hits(500) ? ClientStatus.COMPLETE : ClientStatus.FAILED;
        if (!rows.isEmpty()) {
            ClientStatus status = random.hits(750) ? end : ClientStatus.RUNNING;
            boolean isUnhealthy = status != ClientStatus.COMPLETE && random.hits(300);
            report(random.of(rows), status, isUnhealthy ? Health.UNHEALTHY : Health.UNKNOWN);
        }
    }

    private void report(Allocation row, ClientStatus status, Health health) {
        steps.add(row.slot().name() + " on " + row.nodeId() + " is " + status + ", health " + health);
        region.append(Command.Report.of(row.nodeId(), List.of(new ReportItem(row.id(), status, health))));
    }

    private void write(Command command) {
        steps.add(command.toString());
        region.append(command);
    }

    private void pass(int seconds) {
        steps.add(seconds + " s pass");
        for (int i = 0; i < seconds && violation == null; i++) {
            settle();
            region.moveClock(1_000);
        }
    }

    private void settle() {
        int stepCount = 0;
        for (int idleCount = 0; idleCount < 3 && violation == null; ) {
            idleCount = region.step() == 0 ? idleCount + 1 : 0;
            violation = ++stepCount > STEPS_MAX ? "PL14: the region does not come to rest" : violation;
        }
    }

    /** If an evaluation would change the job, time passes, and something else than the sweep has to make the change. */
    private void check() {
        StateView view = region.view();
        JobVersion job = view.job(KEY);
        JobDemand demand = new JobDemand(view, KEY);
        if (violation == null
                && demand.openEvaluations().isEmpty()
                && !demand.problem().isEmpty()) {
            violation = "PL4: " + demand.problem();
        }
        JobInspection inspection = job == null ? null : new JobInspection(view, job, view.logTimeMs());
        if (inspection != null
                && inspection.isAtRest()
                && inspection.change(new Planner(PlannerConfig.DEFAULT), Claims.NONE, QueuePosition.LAST) != null) {
            pass(SWEEP_SECONDS);
        }
    }

    @Override
    public void repaired(JobKey job, String change) {
        violation = "PL23: only the sweep has found that " + job.id() + " has to " + change;
    }

    @Override
    public void close() {
        region.close();
    }
}
