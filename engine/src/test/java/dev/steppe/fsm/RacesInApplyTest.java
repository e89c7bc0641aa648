package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.pipeline.BatchRun;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.server.ServerFixture;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Shows why each decision that stays in apply at level 5 has to. The leader prepares a command, and another entry gets
 * into the log first. A result that the leader had computed on its view would then be wrong.
 */
final class RacesInApplyTest {
    private static final Job BATCH = Job.batch("work", TaskGroup.of("g", 2, Task.of("run", "exec", 100, 64)));
    private static final Job SERVICE = Job.of("web", TaskGroup.of("g", 1, Task.of("run", "exec", 100, 64)));

    private final FsmWorld world = new FsmWorld();

    RacesInApplyTest() {
        world.nodes(ServerFixture.node("n1"));
    }

    /** Applies what a leader decides now, after the entry that {@code inFlight} writes if {@code races}. */
    private void apply(Command command, boolean races, Runnable inFlight) {
        Command decided = world.decided(command);
        if (races) {
            inFlight.run();
        }
        world.applyAsItIs(decided);
    }

    private void place(Job job, long evalId) {
        long specIndex = world.state().node("n1").specIndex();
        List<Plan.Place> places = IntStream.range(0, 2)
                .mapToObj(i -> new Plan.Place("g", i, "n1", specIndex, 0, false, null, 500_000))
                .toList();
        Plan plan = world.plan(evalId, job.key(), places, List.of(), Plan.DeploymentChange.NONE);
        world.commitFully(plan.concludingAt(world.index()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPlanInFlightAddsAJobThatTheLossOfItsNodeEvaluates(boolean races) {
        long evalId = world.submit(BATCH);
        apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.DOWN), races, () -> place(BATCH, evalId));

        assertEquals(races, world.triggers(BATCH.key()).contains(Evaluation.Trigger.NODE_UPDATE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReportInFlightMakesAnotherOneTheEndOfTheRun(boolean races) {
        place(BATCH, world.submit(BATCH));
        List<Allocation> rows = world.state().allocationsOfJob(BATCH.key());
        Command first = world.decided(success(rows.get(0)));
        apply(success(rows.get(1)), races, () -> world.applyAsItIs(first));

        assertEquals(races, RunOutcomes.TABLE.stored(world.state(), BATCH.key()) != null);
    }

    private Command closing() {
        world.applyAsItIs(new Command.OpenSession("n1", "first", world.index(), List.of()));
        Fields closes = Fields.NONE.with(DecisionFields.CLOSES, true);
        return new Command.SyncSession("first", world.index(), new NodeReport("n1", List.of()), List.of(), closes);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPlanInFlightAddsWorkThatAClosingSessionGivesBack(boolean races) {
        long evalId = world.submit(BATCH);
        apply(closing(), races, () -> place(BATCH, evalId));

        assertEquals(0, world.state().liveCountOn(0));
        assertEquals(races, world.triggers(BATCH.key()).contains(Evaluation.Trigger.NODE_UPDATE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClosingInFlightKeepsALateHeartbeatAndALateCallFromOpeningTheNode(boolean races) {
        Command closing = closing();
        apply(new Command.SetNodeStatus(List.of("n1"), NodeStatus.READY), races, () -> world.applyAsItIs(closing));
        Fields ofWorker = Fields.NONE.with(DecisionFields.OF_WORKER, true);
        world.applyAsItIs(new Command.RegisterNodes(List.of(ServerFixture.node("n1")), ofWorker));

        assertEquals(!races, world.state().node("n1").isReady());
    }

    private static Command success(Allocation row) {
        return Command.Report.of(
                "n1", List.of(new ReportItem(row.id(), Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersionInFlightMakesTheSameWorkRunAgain(boolean races) {
        world.submit(BATCH);
        apply(
                new Command.Submit(BATCH.withPriority(70), Command.ANY_INDEX, 0),
                races,
                () -> world.submit(FsmWorld.withEnv(BATCH, "other")));

        JobVersion current = world.state().job(BATCH.key());
        assertEquals(races, BatchRun.of(world.state(), current).firstVersion() == current.version());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVersionThatBecomesStableInFlightIsTheTargetOfARollback(boolean races) {
        Job reverting = FsmWorld.withUpdate(
                SERVICE, Update.DEFAULT.toBuilder().autoRevert(true).build());
        world.submit(reverting);
        long deploymentId = world.runAll(FsmWorld.withEnv(reverting, "bad"), "n1");
        apply(
                new Command.FailDeployment(deploymentId, StatusReason.OPERATOR, ""),
                races,
                () -> world.apply(new Command.MarkVersion(SERVICE.key(), 0, true)));

        assertEquals(races, world.state().job(SERVICE.key()).spec().equals(reverting));
    }
}
