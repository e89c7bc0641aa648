package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.JobState.Reason;
import dev.steppe.model.placement.Waiting;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Jobs that no planner has placed, in a state without a leader that begins at level 2. */
final class JobInspectionTest {
    private static final JobKey KEY = JobKey.of("web");

    private final List<StateView> views = new ArrayList<>();
    private final EngineFsm fsm = new EngineFsm(StateStore.ofEmptyLog(), views::add);

    JobInspectionTest() {
        apply(new Command.RaiseLevel(2));
    }

    @Test
    void leavesAJobOfAnEarlierLevelUntilItIsEvaluated() {
        apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
        submit(Waiting.NONE);
        assertFalse(inspection().isAtRest());
        apply(new Command.RaiseLevel(3));
        assertFalse(inspection().isAtRest());
        assertEquals(waitingFor(Reason.EVALUATION), state());

        apply(new Command.EvaluateJob(KEY, false));
        conclude(Waiting.NONE);
        assertTrue(inspection().isAtRest());
        assertEquals(JobState.PLANNING, state());
    }

    @Test
    void findsTheNodeThatAJobInTheQueueCouldUse() {
        apply(new Command.RaiseLevel(3));
        submit(new Waiting(Blockage.NONE, "", Evaluation.Trigger.QUEUED_ALLOCS));
        assertTrue(inspection().isAtRest());
        assertNull(change());
        apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
        assertEquals("place 2 allocations", change());
    }

    @Test
    void leavesAJobThatLostItsRacesToItsRetry() {
        apply(new Command.RaiseLevel(3));
        submit(Waiting.FOR_CALM);
        assertFalse(inspection().isAtRest());
        assertEquals(waitingFor(Reason.PLANNING_RETRY), state());
    }

    private static JobState waitingFor(Reason reason) {
        return JobState.waitingFor(List.of(JobState.Wait.of(reason)));
    }

    private void submit(Waiting waiting) {
        Job job = ServerFixture.job(KEY, 2);
        apply(new Command.Submit(
                job.withGroups(List.of(job.groups().get(0).withUpdate(Update.NONE))), Command.ANY_INDEX, 0));
        conclude(waiting);
    }

    private void conclude(Waiting waiting) {
        List<Conclusion> conclusions = new ArrayList<>();
        view().forEachOpenEvaluation(row -> conclusions.add(
                new Conclusion(row.id(), Evaluation.Status.COMPLETE, view().index(), List.of(), waiting)));
        apply(new Command.ConcludeEvaluations(1, conclusions));
    }

    private void apply(Command command) {
        long index = views.isEmpty() ? 1 : view().index() + 1;
        fsm.apply(new EntryPosition().at(index, 1, index), command);
        fsm.applied(index, index);
    }

    private StateView view() {
        return views.get(views.size() - 1);
    }

    private JobInspection inspection() {
        return new JobInspection(view(), Objects.requireNonNull(view().job(KEY)), 0);
    }

    private @Nullable String change() {
        return inspection().change(new Planner(PlannerConfig.DEFAULT), Claims.NONE, QueuePosition.LAST);
    }

    private @Nullable JobState state() {
        return JobInspection.stateOf(KEY, view(), PluginChecks.installed());
    }
}
