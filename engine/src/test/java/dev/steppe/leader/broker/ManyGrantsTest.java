package dev.steppe.leader.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.QueueSettings;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.planner.PlannerFixture;
import dev.steppe.queue.FreedRoom;
import dev.steppe.queue.QueueView;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Room for 2,500 of 3,000 waiting jobs comes at once, and the leader grants it over several duty cycles. */
final class ManyGrantsTest implements BrokerOutput {
    private static final int JOB_COUNT = 3_000;
    private static final int FITTING_COUNT = 2_500;
    private static final int JOBS_PER_NODE = 10;
    /** A duty cycle grants room to 500 to 1,000 jobs, each with a few steps. */
    private static final int CYCLE_STEPS_MAX = 2_000;

    private final PlannerFixture fixture = new PlannerFixture();
    private final EngineWorld world = fixture.world;
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);
    private final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, this);
    private QueueView before;

    @Test
    void grantsNewNodesInOrder() {
        world.nodes(Node.of("small", "dc1", new Resources(10, 10, 10)));
        enqueue();
        lead();

        apply(new Command.RegisterNodes(nodes(FITTING_COUNT)));

        assertGrantsInSeveralCycles();
    }

    /** A new leader offers all nodes, and so does a leader after a change of the rules. */
    @Test
    void grantsTheRoomThatANewLeaderFindsInOrder() {
        world.nodes(Node.of("small", "dc1", new Resources(10, 10, 10)));
        enqueue();
        world.apply(new Command.RegisterNodes(nodes(FITTING_COUNT)));

        broker.lead(world.view(), world.nowMs());

        assertGrantsInSeveralCycles();
    }

    @Test
    void finishesAlthoughTheRulesChangeInEveryCycle() {
        world.nodes(Node.of("small", "dc1", new Resources(10, 10, 10)));
        enqueue();
        lead();
        apply(new Command.RegisterNodes(nodes(FITTING_COUNT)));

        assertFinishesDespite(cycle -> new Command.WriteKeyValues(
                List.of(QueueSettings.POLICY.put("", QueuePolicy.ofMillis(0, 3_600_000L * cycle), Command.ANY_INDEX))));

        assertEquals(FITTING_COUNT, broker.readyCount());
    }

    /** A sysbatch job at its quota offers all nodes whenever a node changes. Each offer visits 100 unsuited jobs. */
    @Test
    void finishesAlthoughAllNodesAreOfferedAgainInEveryCycle() {
        world.nodes(Node.of("small", "dc1", new Resources(10, 10, 10)));
        world.apply(new Command.RegisterNodes(nodes(1_000)));
        enqueue(IntStream.range(0, 100)
                .mapToObj(i -> job("j" + i).withConstraints(List.of(new Constraint("${node.unique.id}", "=", "x" + i))))
                .toList());
        world.apply(quotaOf(1));
        world.apply(new Command.WriteKeyValues(List.of(Quota.ASSIGNMENTS.put("other", "q", Command.ANY_INDEX))));
        enqueue(List.of(job("system").withType(JobType.SYSBATCH).withKey(new JobKey("other", "system"))));
        broker.lead(world.view(), world.nowMs());
        world.submit(job("late"));
        broker.onView(world.view(), world.nowMs());

        assertFinishesDespite(
                cycle -> new Command.RegisterNodes(List.of(Node.of("s" + cycle, "dc1", new Resources(10, 10, 10)))));
    }

    private void assertFinishesDespite(IntFunction<Command> changeOfCycle) {
        for (int cycle = 0; broker.readyCount() == 0 || cycle == 0; cycle++) {
            assertTrue(cycle < 60, "nothing is planned any more");
            apply(changeOfCycle.apply(cycle));
            broker.dispatch(world.nowMs());
        }
    }

    /** The first job that still waits may be about to get one of the offered nodes. */
    @Test
    void namesNoHeirBeforeAllNodesAreServed() {
        world.nodes(Node.of("small", "dc1", new Resources(10, 10, 10)));
        enqueue();
        lead();
        apply(new Command.RegisterNodes(nodes(FITTING_COUNT)));
        NodeAmounts freed = NodeAmounts.of(job("ended").groups().getFirst());
        FreedRoom room = new FreedRoom(
                world.view().node("n0"), new AllocationId(1, 1), freed, NamedAmounts.NONE, "default", 1, 1);

        broker.dispatch(world.nowMs());
        assertEquals(List.of(), broker.heirsOf(room, 0));

        dispatchAll();
        assertEquals(
                "j" + FITTING_COUNT, broker.heirsOf(room, 0).getFirst().job().id());
    }

    /** The small job fits only beside the grants of the first cycle. */
    @Test
    void servesAJobThatJoinsWhileNodesAreServed() {
        world.nodes(Node.of("small", "dc1", new Resources(10, 10, 10)));
        enqueue();
        Conclusion small = conclusionOf(Job.batch("small", TaskGroup.of("g", 1, Task.of("t", "docker", 500, 10))));
        broker.lead(world.view(), world.nowMs());
        dispatchAll();
        apply(new Command.RegisterNodes(IntStream.range(0, FITTING_COUNT)
                .mapToObj(i -> Node.of("n" + i, "dc1", new Resources(i == 0 ? 1_500 : 1_000, 1_000, 1_000)))
                .toList()));
        broker.dispatch(world.nowMs());
        assertEquals(0, broker.readyCount());

        apply(new Command.ConcludeEvaluations(EngineWorld.TERM, List.of(small)));
        dispatchAll();

        assertEquals(FITTING_COUNT + 1, broker.readyCount());
    }

    /** A job that is submitted meanwhile must not be planned before the room is granted, or it would take some. */
    private void assertGrantsInSeveralCycles() {
        world.submit(job("late"));
        broker.onView(world.view(), world.nowMs());

        int cycleCount = 0;
        for (boolean isFinished = false; !isFinished; cycleCount++) {
            assertTrue(cycleCount < 100, "the grants do not end");
            long stepCount = broker.queueStepCount();
            QueueView shown = broker.dispatch(world.nowMs());
            long cycleSteps = broker.queueStepCount() - stepCount;
            assertTrue(cycleSteps <= CYCLE_STEPS_MAX, cycleSteps + " steps in one duty cycle");
            isFinished = broker.readyCount() > 0;
            if (!isFinished) {
                assertSame(before, shown);
                assertTrue(broker.hasBacklog());
                assertNull(broker.lease(world.nowMs()));
            } else {
                assertEquals(world.view().index(), shown.view().index());
            }
        }

        assertTrue(cycleCount > 1);
        List<String> leased = new ArrayList<>();
        for (Lease lease = broker.lease(world.nowMs()); lease != null; lease = broker.lease(world.nowMs())) {
            leased.add(lease.evaluation().job().id());
        }
        assertTrue(leased.remove("late"));
        assertEquals(IntStream.range(0, FITTING_COUNT).mapToObj(i -> "j" + i).toList(), leased);
    }

    private void enqueue() {
        for (int first = 0; first < JOB_COUNT; first += 100) {
            enqueue(IntStream.range(first, first + 100)
                    .mapToObj(i -> job("j" + i))
                    .toList());
        }
    }

    private void enqueue(List<Job> jobs) {
        List<Conclusion> conclusions = jobs.stream().map(this::conclusionOf).toList();
        world.apply(new Command.ConcludeEvaluations(EngineWorld.TERM, conclusions));
    }

    /** Submits and plans a job that finds no room. */
    private Conclusion conclusionOf(Job job) {
        Evaluation evaluation = world.submit(job);
        EvaluationRun.Step.Conclude end =
                (EvaluationRun.Step.Conclude) new EvaluationRun(planner, evaluation, 0).plan(world.view());
        return new Conclusion(evaluation.id(), end.status(), end.snapshotIndex(), end.failures(), end.waiting());
    }

    private void lead() {
        broker.lead(world.view(), world.nowMs());
        dispatchAll();
        assertEquals(0, broker.readyCount());
    }

    private void dispatchAll() {
        do {
            before = broker.dispatch(world.nowMs());
        } while (broker.hasBacklog());
    }

    private void apply(Command command) {
        world.apply(command);
        broker.onView(world.view(), world.nowMs());
    }

    private static Command quotaOf(int cpuMhz) {
        Quota quota = Quota.of(QuotaLimit.of(cpuMhz, 0));
        return new Command.WriteKeyValues(List.of(Quota.TABLE.put("q", quota, Command.ANY_INDEX)));
    }

    private static List<Node> nodes(int jobCount) {
        return IntStream.range(0, jobCount / JOBS_PER_NODE)
                .mapToObj(i -> Node.of("n" + i, "dc1", new Resources(1_000 * JOBS_PER_NODE, 100_000, 100_000)))
                .toList();
    }

    private static Job job(String id) {
        return Job.batch(id, TaskGroup.of("g", 1, Task.of("t", "docker", 1_000, 10)));
    }

    @Override
    public void conclude(Evaluation evaluation, Evaluation.Status status) {
        throw new AssertionError("a conclusion of " + evaluation);
    }

    @Override
    public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
        throw new AssertionError("a follow-up of " + job);
    }
}
