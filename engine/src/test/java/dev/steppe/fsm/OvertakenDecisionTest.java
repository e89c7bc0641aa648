package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.backlog.Backlog;
import dev.steppe.command.Command;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.Plan;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Another entry comes between the view of a planner and its plan or conclusion. */
final class OvertakenDecisionTest {
    private static final Job JOB = Job.batch("job", TaskGroup.of("g", 1, Task.of("run", "exec", 100, 100)));

    private final FsmWorld world = new FsmWorld();
    private long evalId;

    @BeforeEach
    void placeTheJob() {
        world.nodes(
                Node.of("large", "dc1", new Resources(1_000, 1_000, 10_000)),
                Node.of("small", "dc1", new Resources(1_000, 50, 10_000)));
        evalId = world.submit(JOB);
        Plan.Place first = new Plan.Place("g", 0, "large", specIndexOf("large"), 0, false, null, 0);
        world.commitFully(world.plan(evalId, JOB.key(), List.of(first), List.of(), Plan.DeploymentChange.NONE));
    }

    @Test
    void failedAttemptStillCountsAfterItsRetryWasRefused() {
        world.report(row(0), Allocation.ClientStatus.FAILED, Allocation.Health.UNKNOWN);

        assertEquals(0, world.commit(retryOn("small")).placedCount());

        assertFalse(row(0).isServerTerminal());
        world.commitFully(retryOn("large"));
        assertEquals(1, row(1).history().tracker().attempts().size());
    }

    @ParameterizedTest
    @EnumSource(names = {"SUCCEEDED", "FAILED"})
    void migrationDoesNotStopWorkThatHasEnded(Allocation.Outcome outcome) {
        History.Transition migrate = new History.Transition(true, false, false, false);
        world.apply(new Command.MarkAllocations(List.of(row(0).id()), migrate, Evaluation.Trigger.NODE_DRAIN));
        Plan.Stop stop = new Plan.Stop(row(0).id(), false, Plan.StopReason.MIGRATING);
        Plan plan = world.plan(evalId, JOB.key(), List.of(), List.of(stop), Plan.DeploymentChange.NONE);
        world.apply(Command.Report.of(new NodeReport("large", List.of(ReportItem.ended(row(0).id(), outcome)))));

        assertFalse(world.commit(plan).isFull());

        assertFalse(row(0).isServerTerminal());
    }

    @ParameterizedTest
    @EnumSource(names = {"SUCCEEDED", "FAILED"})
    void lossDoesNotStopWorkThatHasEnded(Allocation.Outcome outcome) {
        world.apply(new Command.SetNodeStatus(List.of("large"), NodeStatus.DOWN));
        Plan.Stop stop = new Plan.Stop(row(0).id(), true, Plan.StopReason.LOST);
        Plan plan = world.plan(evalId, JOB.key(), List.of(), List.of(stop), Plan.DeploymentChange.NONE);
        world.apply(Command.Report.of(new NodeReport("large", List.of(ReportItem.ended(row(0).id(), outcome)))));

        assertFalse(world.commit(plan).isFull());

        assertTrue(row(0).status().endedAs(outcome));
        assertFalse(row(0).isServerTerminal());
    }

    @Test
    void backlogIsEvaluatedAgainIfItsLastEvaluationEndsWhileTasksWait() {
        List<WaitingTask> tasks = List.of(new WaitingTask("a", Opaque.NONE), new WaitingTask("b", Opaque.NONE));
        Job shape = tasks.get(0).jobLike(JOB.withSettings(JOB.settings().with(SpecSettings.HANDLER, "render")));
        world.apply(new Command.Submit(new Submission(shape, 0, 0).with(Submission.TASKS, tasks)));
        JobKey backlog = Backlog.TABLE.keys(world.state()).get(0);
        long first = world.state().evaluationsOfJob(backlog).get(0).id();

        var done = new Command.ConcludeEvaluations.Conclusion(first, Evaluation.Status.COMPLETE, 1, List.of());
        world.apply(new Command.ConcludeEvaluations(FsmWorld.TERM, List.of(done)));

        assertTrue(world.state().evaluationsOfJob(backlog).stream()
                .anyMatch(row -> row.status() == Evaluation.Status.PENDING));
    }

    private Plan retryOn(String nodeId) {
        Plan.Place place =
                new Plan.Place("g", 0, nodeId, specIndexOf(nodeId), 0, false, row(0).id(), 0, Held.NONE, false, true);
        Plan.Stop stop = new Plan.Stop(row(0).id(), false, Plan.StopReason.RESCHEDULED);
        return world.plan(evalId, JOB.key(), List.of(place), List.of(stop), Plan.DeploymentChange.NONE);
    }

    private long specIndexOf(String nodeId) {
        return world.state().node(nodeId).specIndex();
    }

    private Allocation row(int position) {
        return world.state().allocationsOfJob(JOB.key()).get(position);
    }
}
