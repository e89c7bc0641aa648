package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.applier.CheckedRegion;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.effort.ScaledTries;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.server.SteppedRegion;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/**
 * Random histories of one service, which is planned only when apply or the deployment watcher creates an evaluation.
 * Without an open evaluation each group is complete and no name runs twice (PL4), and at rest every deployment has
 * ended (PL5).
 */
final class ServiceConvergenceTest {
    @ScaledTries
    @Property(tries = 16, seed = "20261227", shrinking = ShrinkingMode.OFF)
    void endsItsDeploymentsAndRunsEachNameOnce(@ForAll long seed) {
        try (CheckedRegion region = new CheckedRegion(SteppedRegion.builder())) {
            new Service(region, seed).play();
        }
    }

    private static final class Service {
        private static final JobKey KEY = JobKey.of("web");
        private static final int NODE_COUNT = 5;
        private static final int EVENT_COUNT = 60;
        private static final int REST_ROUND_COUNT = 40;

        private final CheckedRegion world;
        private final List<Object> trace = new ArrayList<>();
        private final SplittableRandom random;

        Service(CheckedRegion world, long seed) {
            this.world = world;
            random = new SplittableRandom(seed);
        }

        void play() {
            for (int number = 0; number < NODE_COUNT; number++) {
                register("n" + number);
            }
            submit();
            for (int event = 0; event < EVENT_COUNT; event++) {
                disturb();
                if (random.nextInt(4) != 0) {
                    evaluate(random.nextBoolean());
                }
            }
            for (int number = 0; number < NODE_COUNT; number++) {
                reconnect("n" + number);
            }
            for (int round = 0; round < REST_ROUND_COUNT; round++) {
                evaluate(round == 0);
                reportHealth(1);
                steer(false);
                pass(5_000);
            }
            evaluate(false);
            assertTrue(activeDeployment() == null || !open().isEmpty(), () -> account("the deployment does not end"));
        }

        private void disturb() {
            String nodeId = "n" + random.nextInt(NODE_COUNT);
            switch (random.nextInt(20)) {
                case 0, 1 -> submit();
                case 2 -> apply(new Command.ScaleGroup(KEY, "web", 1 + random.nextInt(6), Command.ANY_INDEX, 0));
                case 3 ->
                    apply(
                            random.nextInt(4) == 0
                                    ? new Command.PurgeJob(KEY, 0)
                                    : new Command.RevertJob(KEY, random.nextInt(4), Command.ANY_INDEX, 0));
                case 4 -> apply(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DOWN));
                case 5, 6 -> apply(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DISCONNECTED));
                case 7, 8, 9 -> reconnect(nodeId);
                case 10 -> register(nodeId);
                case 11 -> pass(random.nextInt(15_000));
                case 12, 13 -> crashOrMigrate();
                case 14, 15, 16 -> steer(random.nextInt(8) == 0);
                default -> reportHealth(1 + random.nextInt(2));
            }
        }

        /** A node may change its datacenter, so that an update in place becomes possible or impossible. */
        private void register(String nodeId) {
            Resources capacity = new Resources(2_500, 10_000, 10_000);
            apply(new Command.RegisterNodes(List.of(EngineWorld.node(nodeId, "dc" + random.nextInt(2), capacity))));
            reconnect(nodeId);
        }

        private void reconnect(String nodeId) {
            apply(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.READY));
            for (Allocation allocation : live()) {
                if (allocation.nodeId().equals(nodeId) && allocation.status().client() == ClientStatus.UNKNOWN) {
                    report(allocation, random.nextInt(5) == 0 ? ClientStatus.FAILED : ClientStatus.RUNNING);
                }
            }
        }

        private void submit() {
            String release = "r" + random.nextInt(2);
            TaskGroup web = group("web", release);
            apply(new Command.Submit(
                    random.nextInt(4) == 0
                            ? JobFixture.job("web", web, group("api", release))
                            : JobFixture.job("web", web),
                    Command.ANY_INDEX,
                    0));
        }

        private TaskGroup group(String name, String release) {
            int canaryCount = random.nextInt(3);
            Update update = random.nextInt(6) == 0
                    ? Update.NONE
                    : new Update(1 + random.nextInt(3), 500, 5_000, 60_000, random.nextBoolean())
                            .withCanary(canaryCount, canaryCount > 0 && random.nextBoolean());
            Reschedule reschedule = random.nextInt(3) == 0
                    ? Reschedule.NEVER
                    : new Reschedule(0, 0, 5_000, Reschedule.Growth.CONSTANT, 0, true);
            Disconnect.Keep keep = List.of(Disconnect.Keep.values()).get(random.nextInt(4));
            Disconnect disconnect =
                    random.nextBoolean() ? Disconnect.DEFAULT : new Disconnect(20_000, 0, random.nextBoolean(), keep);
            List<Constraint> constraints = switch (random.nextInt(5)) {
                case 0 -> List.of(new Constraint("${node.datacenter}", Constraint.Operator.EQUAL, "dc0"));
                case 1 -> List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true"));
                default -> List.of();
            };
            return JobFixture.group(name, 1 + random.nextInt(6), update, release)
                    .withConstraints(constraints)
                    .withPolicies(
                            GroupPolicies.OF_SERVICE.withReschedule(reschedule).withDisconnect(disconnect));
        }

        private void crashOrMigrate() {
            List<Allocation> live = connected();
            if (live.isEmpty()) {
                return;
            }
            Allocation victim = live.get(random.nextInt(live.size()));
            if (random.nextBoolean()) {
                report(victim, ClientStatus.FAILED);
            } else {
                History.Transition migrate = new History.Transition(true, false, false, false);
                apply(new Command.MarkAllocations(List.of(victim.id()), migrate, Evaluation.Trigger.ALLOC_STOP));
            }
        }

        /** Reports one in {@code oneIn} new allocations as healthy. */
        private void reportHealth(int oneIn) {
            for (Allocation allocation : connected()) {
                if (allocation.status().health() == Health.UNKNOWN && random.nextInt(oneIn) == 0) {
                    report(allocation, ClientStatus.RUNNING);
                }
            }
        }

        private List<Allocation> connected() {
            return live().stream()
                    .filter(allocation -> world.view().node(allocation.nodeId()).status() == NodeStatus.READY)
                    .toList();
        }

        private void report(Allocation allocation, ClientStatus client) {
            apply(Command.Report.of(
                    allocation.nodeId(), List.of(new ReportItem(allocation.id(), client, Health.HEALTHY))));
        }

        /** Pauses the deployment, or else resumes or promotes it. */
        private void steer(boolean pauses) {
            Deployment active = activeDeployment();
            if (active != null && (pauses || active.status() == DeploymentStatus.PAUSED)) {
                apply(new Command.PauseDeployment(active.id(), pauses));
            } else if (active != null
                    && active.groups().stream()
                            .anyMatch(group -> group.canaries().isWaiting())) {
                apply(new Command.PromoteDeployment(active.id(), List.of()));
            }
        }

        private Deployment activeDeployment() {
            JobVersion job = world.view().job(KEY);
            return job == null ? null : world.view().activeDeployment(job);
        }

        private void pass(long ms) {
            world.pass(ms);
            apply(new Command.CreateEvaluations(List.of())); // only an entry advances the time of a view
        }

        private void apply(Command command) {
            trace.add(command);
            world.apply(command);
        }

        private List<Allocation> live() {
            return world.view().allocationsOfJob(KEY).stream()
                    .filter(allocation -> !allocation.isTerminal())
                    .toList();
        }

        private List<Evaluation> open() {
            List<Evaluation> open = new ArrayList<>();
            world.view().forEachOpenEvaluation(open::add);
            return open;
        }

        private void evaluate(boolean isRequested) {
            if (isRequested && open().stream().anyMatch(row -> row.status() == Evaluation.Status.BLOCKED)) {
                apply(new Command.EvaluateJob(KEY, false));
            }
            trace.add("planners work");
            world.settle();
            assertEquals(0, world.repairCount(), () -> account("only the sweep creates an evaluation"));
            checkGroups();
        }

        private void checkGroups() {
            JobVersion job = world.view().job(KEY);
            boolean isHeld = job == null
                    || world.view().deploymentsOfJob(KEY).stream()
                            .anyMatch(deployment -> deployment.status() != DeploymentStatus.SUCCESSFUL
                                    && deployment
                                            .version()
                                            .equals(new Deployment.Version(
                                                    job.indexes().createIndex(), job.version())));
            if (!isHeld && open().isEmpty()) {
                job.spec().groups().forEach(group -> checkGroup(job, group));
            }
        }

        private void checkGroup(JobVersion job, TaskGroup group) {
            List<Allocation.Slot> names = new ArrayList<>();
            int absentCount = 0;

            for (Allocation allocation : world.view().allocationsOfJob(KEY)) {
                if (!allocation.slot().group().equals(group.name()) || allocation.isServerTerminal()) {
                    continue;
                }
                if (allocation.isTerminal() || allocation.status().client() == ClientStatus.UNKNOWN) {
                    absentCount++;
                } else {
                    names.add(allocation.slot());
                    boolean isOutdated = allocation.origin().jobCreateIndex()
                                    == job.indexes().createIndex()
                            && allocation.origin().jobVersion() != job.version();
                    assertFalse(isOutdated, () -> account("an allocation is outdated"));
                }
            }
            assertEquals(names.stream().distinct().toList(), names, () -> account("a name runs twice"));
            assertTrue(names.size() <= group.count(), () -> account("there is a surplus"));
            assertTrue(names.size() + absentCount >= group.count(), () -> account("an allocation is missing"));
        }

        private String account(String problem) {
            List<Object> lines = new ArrayList<>(trace);
            lines.addAll(world.view().allocationsOfJob(KEY));
            lines.addAll(world.view().deploymentsOfJob(KEY));
            return lines.stream().map(String::valueOf).collect(Collectors.joining("\n", problem + "\n", "\n"));
        }
    }
}
