package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.effort.ScaledTries;
import dev.steppe.leader.job.DeploymentWatcher;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Waiting;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.planner.EvaluationRun.PlanOutcome;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.reconcile.JobFixture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/**
 * Random histories of one job on a small fleet. Directly after each evaluation, another one would change nothing, and
 * would still want what found no node.
 */
final class FixedPointTest {
    @ScaledTries
    @Property(tries = 50, seed = "20261229", shrinking = ShrinkingMode.OFF)
    void oneEvaluationOfAServiceLeavesNothingToDo(@ForAll long seed) {
        new JobHistory(JobType.SERVICE, seed).play();
    }

    @ScaledTries
    @Property(tries = 50, seed = "20261229", shrinking = ShrinkingMode.OFF)
    void oneEvaluationOfABatchJobLeavesNothingToDo(@ForAll long seed) {
        new JobHistory(JobType.BATCH, seed).play();
    }

    static final class JobHistory {
        private static final JobKey KEY = JobKey.of("web");
        private static final int NODE_COUNT = 4;
        private static final int EVENT_COUNT = 50;
        private static final int ATTEMPTS_MAX = 10;

        /** Follow-ups cover what is due this much later, and a planner takes what is due a second later. */
        private static final long EARLY_MS = 6_500;

        private final EngineWorld world = new EngineWorld();
        private final Planner planner = new Planner(PlannerConfig.DEFAULT);
        private final DeploymentWatcher watcher = new DeploymentWatcher(true);
        private final Queue<Command> proposals = new ArrayDeque<>();
        private final JobType type;
        private final SplittableRandom random;
        private List<Allocation> before = List.of();
        private Plan lastPlan;

        JobHistory(JobType type, long seed) {
            this.type = type;
            random = new SplittableRandom(seed);
        }

        void play() {
            watcher.start(world.view(), world.nowMs(), proposals::add);
            for (int number = 0; number < NODE_COUNT; number++) {
                apply(new Command.RegisterNodes(List.of(EngineWorld.node("n" + number, 1_500))));
            }
            submit();
            for (int event = 0; event < EVENT_COUNT; event++) {
                disturb();
                if (random.nextInt(3) != 0) {
                    evaluate();
                }
            }
        }

        private void disturb() {
            String nodeId = "n" + random.nextInt(NODE_COUNT);
            switch (random.nextInt(24)) {
                case 0, 1 -> submit();
                case 2 -> apply(new Command.ScaleGroup(KEY, "web", random.nextInt(7), Command.ANY_INDEX, 0));
                case 3 -> apply(new Command.RevertJob(KEY, random.nextInt(4), Command.ANY_INDEX, 0));
                case 4 -> withdraw();
                case 5 -> apply(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DOWN));
                case 6, 7 -> apply(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DISCONNECTED));
                case 8, 9, 10, 11 -> reconnect(nodeId);
                case 12 -> pass(random.nextInt(40_000));
                case 13, 14, 15, 16 -> endOrMove();
                case 17, 18, 19 -> steer();
                case 20 -> apply(new Command.EvaluateJob(KEY, random.nextBoolean()));
                default -> reportProgress();
            }
        }

        private void withdraw() {
            apply(random.nextBoolean() ? new Command.StopJob(KEY) : new Command.PurgeJob(KEY, 0));
            if (random.nextBoolean()) {
                evaluate();
            }
            submit();
        }

        private void submit() {
            String release = "r" + random.nextInt(2);
            TaskGroup web = group("web", release);
            Job job = random.nextInt(4) == 0
                    ? JobFixture.job("web", web, group("api", release))
                    : JobFixture.job("web", web);
            apply(new Command.Submit(job.withType(type), Command.ANY_INDEX, 0));
        }

        private TaskGroup group(String name, String release) {
            int canaryCount = random.nextInt(3);
            Update update = type == JobType.BATCH || random.nextInt(5) == 0
                    ? Update.NONE
                    : new Update(1 + random.nextInt(3), 500, 5_000, 60_000, random.nextBoolean())
                            .withCanary(canaryCount, canaryCount > 0 && random.nextBoolean());
            Reschedule reschedule = switch (random.nextInt(3)) {
                case 0 -> Reschedule.NEVER;
                case 1 -> new Reschedule(1, 3_600_000, 20_000, Reschedule.Growth.CONSTANT, 0, false);
                default -> new Reschedule(0, 0, 20_000, Reschedule.Growth.CONSTANT, 0, true);
            };
            Disconnect.Keep keep = List.of(Disconnect.Keep.values()).get(random.nextInt(4));
            Disconnect disconnect = switch (random.nextInt(4)) {
                case 0 -> Disconnect.DEFAULT;
                case 1 -> new Disconnect(0, 10_000, true, keep);
                default -> new Disconnect(30_000, 0, random.nextInt(3) != 0, keep);
            };
            Constraint distinct = new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true");
            return JobFixture.group(name, 1 + random.nextInt(5), update, release)
                    .withConstraints(random.nextInt(4) == 0 ? List.of(distinct) : List.of())
                    .withPolicies(
                            GroupPolicies.OF_SERVICE.withReschedule(reschedule).withDisconnect(disconnect));
        }

        private void reconnect(String nodeId) {
            apply(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.READY));
            for (Allocation allocation : connected()) {
                if (allocation.status().client() == ClientStatus.UNKNOWN) {
                    report(allocation, random.nextInt(4) == 0 ? ending() : ClientStatus.RUNNING);
                }
            }
        }

        private ClientStatus ending() {
            return random.nextInt(type == JobType.BATCH ? 2 : 5) == 0 ? ClientStatus.COMPLETE : ClientStatus.FAILED;
        }

        private void endOrMove() {
            List<Allocation> live = connected();
            live.removeIf(Allocation::isTerminal);
            if (live.isEmpty()) {
                return;
            }
            Allocation victim = live.get(random.nextInt(live.size()));
            int kind = random.nextInt(type == JobType.BATCH ? 7 : 2);
            if (kind == 0 || kind > 3) {
                report(victim, ending());
            } else {
                History.Transition migrate = new History.Transition(true, kind == 2, false, kind == 3);
                apply(new Command.MarkAllocations(List.of(victim.id()), migrate, Evaluation.Trigger.ALLOC_STOP));
            }
        }

        /** Most new allocations become healthy, and most stopped ones end. */
        private void reportProgress() {
            for (Allocation allocation : connected()) {
                if (random.nextInt(4) != 0) {
                    report(allocation, allocation.isServerTerminal() ? ClientStatus.COMPLETE : ClientStatus.RUNNING);
                }
            }
        }

        private List<Allocation> connected() {
            List<Allocation> connected = new ArrayList<>(world.view().allocationsOfJob(KEY));
            connected.removeIf(allocation -> allocation.status().client().isTerminal()
                    || world.view().node(allocation.nodeId()).status() != NodeStatus.READY);
            return connected;
        }

        private void report(Allocation allocation, ClientStatus client) {
            world.report(allocation, client, Health.HEALTHY);
            watch();
        }

        private void steer() {
            JobVersion job = world.view().job(KEY);
            Deployment active = job == null ? null : world.view().activeDeployment(job);
            if (active != null) {
                apply(
                        switch (random.nextInt(8)) {
                            case 0 -> new Command.PauseDeployment(active.id(), true);
                            case 1, 2 -> new Command.PauseDeployment(active.id(), false);
                            case 3 -> new Command.FailDeployment(active.id(), StatusReason.OPERATOR, "");
                            default -> new Command.PromoteDeployment(active.id(), List.of());
                        });
            }
        }

        private void pass(long ms) {
            world.pass(ms);
            apply(new Command.CreateEvaluations(List.of())); // only an entry advances the time of a view
        }

        private void apply(Command command) {
            world.apply(command);
            watch();
        }

        private void watch() {
            watcher.published(world.view(), world.nowMs(), proposals::add);
            while (!proposals.isEmpty()) {
                apply(proposals.remove());
            }
        }

        private List<Evaluation> open(Evaluation.Status status) {
            List<Evaluation> open = new ArrayList<>();
            world.view().forEachOpenEvaluation(open::add);
            open.removeIf(evaluation -> evaluation.status() != status);
            return open;
        }

        /** Plans the evaluations that are due, those that they cause, and at last the blocked one. */
        private void evaluate() {
            for (Evaluation due = nextDue(); due != null; due = nextDue()) {
                plan(due);
            }
            open(Evaluation.Status.BLOCKED).forEach(this::plan);
        }

        private Evaluation nextDue() {
            return open(Evaluation.Status.PENDING).stream()
                    .filter(evaluation -> evaluation.waitUntilMs() <= world.nowMs())
                    .findFirst()
                    .orElse(null);
        }

        private void plan(Evaluation evaluation) {
            before = world.view().allocationsOfJob(KEY);
            lastPlan = null;
            EvaluationRun run = new EvaluationRun(planner, evaluation, 0);
            Step step = run.plan(world.view());
            List<Command> unseen = new ArrayList<>();
            for (int attempt = 0; step instanceof Step.Submit submit; attempt++) {
                assertTrue(attempt < ATTEMPTS_MAX, () -> account("the evaluation does not end", null));
                lastPlan = submit.plan();
                var refusal = world.commit(submit.plan()).refusal();
                assertTrue(refusal.isEmpty(), () -> account("refused: " + refusal, null));
                watcher.published(world.view(), world.nowMs(), unseen::add);
                step = run.answered(PlanOutcome.FULL, world.view().index());
                step = step instanceof Step.Await ? run.plan(world.view()) : step;
            }
            Step.Conclude end = (Step.Conclude) step;
            checkSecondPass(evaluation, !end.failures().isEmpty());
            List<Conclusion> conclusions = new ArrayList<>();
            for (Evaluation other : open(Evaluation.Status.BLOCKED)) {
                if (other.id() != evaluation.id()) { // as in the broker
                    conclusions.add(new Conclusion(other.id(), Evaluation.Status.CANCELED, 0, List.of(), Waiting.NONE));
                }
            }
            conclusions.add(
                    new Conclusion(evaluation.id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting()));
            proposals.addAll(unseen);
            apply(new Command.ConcludeEvaluations(EngineWorld.TERM, conclusions));
        }

        /** A job that waits may use the capacity that its own plan has freed: the queue offers it. */
        private void checkSecondPass(Evaluation first, boolean waits) {
            if (world.view().evaluationsOfJob(KEY).stream()
                    .anyMatch(other -> other.waitUntilMs() != 0
                            && Math.abs(other.waitUntilMs() - world.nowMs()) < EARLY_MS
                            && other.id() != first.id())) {
                return;
            }
            Evaluation second = first.toBuilder()
                    .id(Long.MAX_VALUE)
                    .trigger(Evaluation.Trigger.JOB_REGISTER)
                    .waitUntilMs(0)
                    .build();
            PlanAttempt attempt = planner.attempt(second, world.view());
            Plan plan = attempt.plan();
            if (waits
                    && plan != null
                    && (!plan.places().isEmpty() || !plan.followUps().isEmpty())) {
                return;
            }
            assertTrue(plan == null, () -> account("a second pass wants more", plan));
            assertTrue(
                    waits != attempt.failures().isEmpty(),
                    () -> account(waits ? "a second pass forgets what found no node" : "a second pass waits", null));
        }

        private String account(String problem, Plan second) {
            List<Object> lines = new ArrayList<>();
            JobVersion job = world.view().job(KEY);
            for (JobVersion version : world.view().jobVersions(KEY)) {
                for (TaskGroup group : version.spec().groups()) {
                    lines.add("v" + version.version() + " " + group.name() + " " + group.count() + " "
                            + group.tasks().get(0).env() + " parallel="
                            + group.update().maxParallel() + " canary="
                            + group.update().canary() + " attempts="
                            + group.policies().reschedule().attempts() + "/"
                            + group.policies().reschedule().unlimited() + " "
                            + group.policies().disconnect()
                            + " constraints=" + group.constraints().size());
                }
            }
            before.stream().map(row -> describe(row, job)).forEach(lines::add);
            lines.add("first: " + describe(lastPlan));
            lines.add("second: " + describe(second));
            if (job != null) {
                world.view().deploymentsOfJob(KEY).stream()
                        .filter(row ->
                                row.version().jobCreateIndex() == job.indexes().createIndex())
                        .forEach(row -> lines.add(row.version() + " " + row.status() + " " + row.groups()));
            }
            return lines.stream().map(String::valueOf).collect(Collectors.joining("\n", problem + "\n", "\n"));
        }

        private String describe(Allocation row, JobVersion job) {
            History history = row.history();
            AllocationId next = history.next();
            boolean isEarlier = job != null
                    && row.origin().jobCreateIndex() != job.indexes().createIndex();
            return row.id() + " " + row.slot().name() + (isEarlier ? " purged" : "") + " v"
                    + row.origin().jobVersion()
                    + (row.origin().canary() ? " canary " : " ") + row.status().desired() + " "
                    + row.status().client() + " " + row.status().health() + " '"
                    + row.status().description() + "' on "
                    + world.view().node(row.nodeId()).status() + (next == null ? "" : " next=" + next)
                    + (history.transition().equals(History.Transition.NONE) ? "" : " " + history.transition()) + " "
                    + history.tracker().last() + " "
                    + history.states().stream().map(History.ServerState::client).toList();
        }

        private static String describe(Plan plan) {
            return plan == null
                    ? "nothing"
                    : plan.places().stream()
                                    .map(place -> place.group() + place.ordinal() + " v" + place.jobVersion() + " for "
                                            + place.previous())
                                    .toList()
                            + " " + plan.stops() + plan.updates() + plan.marks() + plan.followUps() + plan.deployment();
        }
    }
}
