package dev.steppe.leader;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.server.ServerFixture;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SettledJobsTest {
    private static final JobKey KEY = JobKey.of("hello");

    private final List<StateView> views = new ArrayList<>();
    private final EngineFsm fsm = new EngineFsm(views::add);
    private final List<String> reasons = new ArrayList<>();
    private final SettledJobs jobs = new SettledJobs();
    private final List<Long> settledAt = new ArrayList<>();
    private long lastIndex;

    private StateView apply(Command command) {
        long index = ++lastIndex;
        fsm.apply(new EntryPosition().at(index, 1, index), command);
        fsm.applied(index, index);
        return views.get(views.size() - 1);
    }

    private StateView submit(int count) {
        return apply(new Command.Submit(ServerFixture.job(KEY, count), Command.ANY_INDEX, 0));
    }

    private StateView conclude(StateView view, int evaluation) {
        Evaluation row = view.evaluationsOfJob(KEY).get(evaluation);
        return apply(new Command.ConcludeEvaluations(
                1,
                List.of(new Command.ConcludeEvaluations.Conclusion(
                        row.id(), Evaluation.Status.COMPLETE, view.index(), List.of()))));
    }

    private void await(JobKey job, StateView view) {
        jobs.add(new LeaderMessage.AwaitSettled(job, settled -> settledAt.add(settled.index()), reasons::add), view, 0);
    }

    @Test
    void givesUpOnlyAfterALongTimeWithoutAnyView() {
        jobs.onSilence(SettledJobs.SILENCE_MAX_MS - 1);
        await(KEY, apply(new Command.Submit(ServerFixture.job(KEY, 1), Command.ANY_INDEX, 0)));
        jobs.onSilence(SettledJobs.SILENCE_MAX_MS - 1);
        jobs.onView(apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1")))));
        jobs.onSilence(SettledJobs.SILENCE_MAX_MS - 1);
        assertEquals(List.of(), reasons);

        jobs.onSilence(1);

        assertEquals(1, reasons.size());
        assertEquals(List.of(), settledAt);
    }

    @Test
    void settlesAtOnceWithoutOpenEvaluations() {
        StateView view = apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
        await(KEY, view);
        assertEquals(List.of(1L), settledAt);
    }

    @Test
    void waitsForEvaluationsOpenAtTheCallAndForNoLaterOnes() {
        StateView requested = submit(1);
        await(KEY, requested);
        StateView later = submit(2);
        jobs.onView(later);
        assertEquals(List.of(), settledAt);
        jobs.onView(conclude(later, 0));
        assertEquals(List.of(3L), settledAt);
    }

    @Test
    void checksOnlyTheJobsThatTheJournalNames() {
        for (int i = 0; i < 200; i++) {
            JobKey other = JobKey.of("other-" + i);
            StateView view = apply(new Command.Submit(ServerFixture.job(other, 1), Command.ANY_INDEX, 0));
            jobs.onView(view);
            await(other, view);
        }
        StateView submitted = submit(1);
        jobs.onView(submitted);
        await(KEY, submitted);
        jobs.onView(conclude(submitted, 0));
        assertEquals(List.of(202L), settledAt);
        assertEquals(1, jobs.checkedCount());
    }

    @Test
    void settlesAfterMissedViews() {
        StateView submitted = submit(1);
        jobs.onView(submitted);
        await(KEY, submitted);
        conclude(submitted, 0);
        jobs.onView(apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1")))));
        assertEquals(List.of(3L), settledAt);
    }

    @Test
    void ignoresAViewOlderThanTheCall() {
        StateView before = apply(new Command.RegisterNodes(List.of(ServerFixture.node("n1"))));
        StateView requested = submit(1);
        await(KEY, requested);
        jobs.onView(before);
        assertEquals(List.of(), settledAt, "nothing was asked then, and that is no answer");
        jobs.onView(conclude(requested, 0));
        assertEquals(List.of(3L), settledAt);
    }
}
