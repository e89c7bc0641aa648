package dev.steppe.fsm;

import static dev.steppe.fsm.FsmWorld.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.backlog.Backlog;
import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.Heir;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.command.WaitingTask;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Other entries come between the leader's choice of an heir and the entry that carries it. */
final class HandOverTest {
    private static final Job ARRAY = batch("array", 5);

    private final FsmWorld world = new FsmWorld();
    private long evalId;

    private static Job batch(String id, int count) {
        return Job.batch(id, TaskGroup.of("g", count, Task.of("run", "exec", 100, 100)));
    }

    @BeforeEach
    void placeTheFirstTwoNames() {
        world.nodes(Node.of("n1", "dc1", new Resources(1_000, 1_000, 10_000)));
        world.apply(new Command.OpenSession("n1", "session", world.index(), List.of()));
        evalId = world.submit(ARRAY);
        world.commitFully(planOf(0, 2));
    }

    private Plan planOf(int from, int to) {
        long specIndex = world.state().node("n1").specIndex();
        List<Plan.Place> places = IntStream.range(from, to)
                .mapToObj(name -> new Plan.Place(group(ARRAY).name(), name, "n1", specIndex, 0, false, null, 0))
                .toList();
        return world.plan(evalId, ARRAY.key(), places, List.of(), Plan.DeploymentChange.NONE);
    }

    private List<Allocation> rows() {
        return world.state().allocationsOfJob(ARRAY.key());
    }

    private List<Integer> names() {
        return rows().stream().map(row -> row.slot().ordinal()).toList();
    }

    private Heir heir(Job job, int count) {
        return new Heir("n1", job.key(), world.state().job(job.key()).indexes().jobModifyIndex(), count);
    }

    private Command ending(Heir heir, int... positions) {
        List<ReportItem> ends = IntStream.of(positions)
                .mapToObj(position -> ReportItem.ended(rows().get(position).id(), Allocation.Outcome.SUCCEEDED))
                .toList();
        Fields fields = Fields.NONE.with(DecisionFields.HEIRS, List.of(heir));
        return new Command.SyncSession("session", world.index(), new NodeReport("n1", ends), List.of(), fields);
    }

    @Test
    void placesAndClaimsTheNextNameInTheEntryOfTheEnd() {
        world.apply(ending(heir(ARRAY, 1), 0));

        assertEquals(List.of(0, 1, 2), names());
        assertEquals(world.index(), rows().get(2).createIndex());
        assertEquals(ClientStatus.RUNNING, rows().get(2).status().client());
    }

    @Test
    void usesOnlyTheRoomThatItsEntryFrees() {
        Command call = ending(heir(ARRAY, 3), 0);

        world.apply(call);
        world.apply(call);

        assertEquals(List.of(0, 1, 2), names());
    }

    @Test
    void renumbersAPlanThatItHasOvertaken() {
        Plan plan = planOf(2, 3);
        world.apply(ending(heir(ARRAY, 1), 0));

        world.commitFully(plan);
        world.apply(ending(heir(ARRAY, 1), 1));

        assertEquals(List.of(0, 1, 2, 3, 4), names());
    }

    @Test
    void refusesTheRowsOfAPlanForWhichNoNameIsLeft() {
        Plan plan = planOf(2, 5);
        world.apply(ending(heir(ARRAY, 2), 0, 1));

        assertEquals(2, world.commit(plan).refusedCount());
        assertEquals(List.of(0, 1, 2, 3, 4), names());
        assertEquals(
                List.of(Evaluation.Trigger.JOB_REGISTER, Evaluation.Trigger.QUEUED_ALLOCS),
                world.triggers(ARRAY.key()));
    }

    @Test
    void theLastNameOutdatesThePlansInFlightAndEvaluatesTheJob() {
        world.commitFully(planOf(2, 4));
        Plan plan = planOf(4, 5);
        world.apply(ending(heir(ARRAY, 2), 0, 1));

        assertEquals(0, world.commit(plan).placedCount());
        assertEquals(List.of(0, 1, 2, 3, 4), names());
        assertEquals(2, world.triggers(ARRAY.key()).size());
    }

    @Test
    void placesNothingAfterAChangeOfTheJobOrTheNode() {
        Stream.of(
                        new Command.StopJob(ARRAY.key()),
                        new Command.HoldJob(ARRAY.key(), true),
                        new Command.ScaleGroup(ARRAY.key(), "g", 9, Command.ANY_INDEX, 0),
                        new Command.SetEligibility(List.of("n1"), NodeRow.Eligibility.INELIGIBLE),
                        new Command.OpenSession("n1", "other", Long.MAX_VALUE, List.of()))
                .forEach(change -> {
                    HandOverTest scene = new HandOverTest();
                    scene.placeTheFirstTwoNames();
                    Command call = scene.ending(scene.heir(ARRAY, 1), 0);

                    scene.world.apply(change);
                    scene.world.apply(call);

                    assertEquals(List.of(0, 1), scene.names(), change::toString);
                });
    }

    @Test
    void completesTheWaitOfAJobWithOneAllocationAndPlacesItOnce() {
        Job single = batch("single", 1);
        long singleEvalId = world.submit(single);
        Evaluation row = world.state().evaluation(singleEvalId);
        world.state().putEvaluation(row.withStatus(Evaluation.Status.BLOCKED, world.index(), List.of(), world.index()));

        world.apply(ending(heir(single, 1), 0));
        world.apply(ending(heir(single, 1), 1));

        assertEquals(1, world.state().allocationCountOf(single.key()));
        assertNull(world.state().blockedEvaluationOf(single.key()));
    }

    @Test
    void evaluatesABacklogAgainWhoseTasksHaveComeAfterTheViewOfItsLastPlan() {
        Job template = batch("task/echo/a", 1);
        Job shape = template.withSettings(template.settings().with(SpecSettings.HANDLER, "echo"));
        world.apply(submission(shape, "echo/a", "echo/b"));
        JobKey backlog =
                world.state().evaluation(Evaluation.idAt(world.index(), 0)).job();
        long first = Evaluation.idAt(world.index(), 0);
        world.apply(new Command.EvaluateJob(backlog, false));
        long specIndex = world.state().node("n1").specIndex();
        List<Plan.Place> places = IntStream.of(4_094, 4_095)
                .mapToObj(name -> new Plan.Place("g", name, "n1", specIndex, 0, false, null, 0))
                .toList();
        Plan plan = world.plan(first, backlog, places, List.of(), Plan.DeploymentChange.NONE)
                .concludingAt(world.index());
        world.apply(submission(shape, "echo/c"));

        world.commitFully(plan);

        assertEquals(1, world.state().allocationCountOf(JobKey.of("task/echo/b")));
        assertEquals(1, Backlog.waitingCountOf(world.state(), backlog));
        assertEquals(Evaluation.Trigger.QUEUED_ALLOCS, world.triggers(backlog).get(2));
    }

    private static Command submission(Job shape, String... names) {
        List<WaitingTask> tasks =
                Stream.of(names).map(name -> new WaitingTask(name, Opaque.NONE)).toList();
        return new Command.Submit(new Submission(shape, 0, 0).with(Submission.TASKS, tasks));
    }
}
