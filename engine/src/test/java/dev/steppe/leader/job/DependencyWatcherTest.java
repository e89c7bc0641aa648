package dev.steppe.leader.job;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateSamples;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Jobs that await the success of job {@code first}, which runs, in a region at level 3. */
final class DependencyWatcherTest {
    private static final JobKey FIRST = JobKey.of("first");
    private static final List<Command> SETTLE = List.of(new Command.SettleDependencies(List.of(JobKey.of("second"))));

    private final EngineWorld world = EngineWorld.atLevel(3);
    private final DependencyWatcher watcher = new DependencyWatcher();

    @BeforeEach
    void run() {
        world.nodes(EngineWorld.node("n1", 1_000));
        Evaluation evaluation = world.submit(batch(FIRST.id()));
        Plan plan = new Planner(PlannerConfig.DEFAULT)
                .attempt(evaluation, world.view())
                .plan();
        world.commit(plan.concludingAt(world.view().index()));
        watcher.start(world.view());
        await("second");
        assertEquals(List.of(), at(0));
    }

    @Test
    void proposesEveryTwoSecondsUntilTheGateHasChanged() {
        complete();

        assertEquals(SETTLE, at(100));
        assertEquals(List.of(), at(2_099));
        assertEquals(SETTLE, at(2_100));

        apply(SETTLE.get(0));
        assertEquals(List.of(), at(9_000));
    }

    @Test
    void keepsTheTimeOfARepetitionWhileOtherJobsChange() {
        complete();
        at(100);
        apply(new Command.EvaluateJob(FIRST, false));
        world.apply(new Command.ConcludeEvaluations(
                EngineWorld.TERM,
                List.of(new Conclusion(
                        world.view().evaluationsOfJob(FIRST).get(1).id(),
                        Evaluation.Status.COMPLETE,
                        world.view().index(),
                        List.of()))));
        watcher.published(world.view());

        assertEquals(List.of(), at(1_000));
        assertEquals(SETTLE, at(2_100));
    }

    @Test
    void noticesThatTheAwaitedJobWasPurged() {
        apply(new Command.PurgeJob(FIRST, 0));

        assertEquals(SETTLE, at(0));
    }

    @Test
    void proposesAnewInEachLeadershipAndNothingBetweenThem() {
        complete();
        at(0);
        watcher.start(world.view());
        assertEquals(SETTLE, at(1));

        watcher.start(world.view());
        watcher.stop();

        assertEquals(List.of(), at(9_000));
    }

    @Test
    void settlesAtMost256JobsWithOneCommand() {
        IntStream.range(0, 256).forEach(i -> await("job-" + i));
        complete();

        assertEquals(
                List.of(256, 1),
                at(0).stream()
                        .map(command ->
                                ((Command.SettleDependencies) command).jobs().size())
                        .toList());
    }

    @Test
    void noticesAPurgeAlthoughTheJobWasCreatedAnewSince() {
        apply(new Command.PurgeJob(FIRST, 0));
        apply(new Command.Submit(batch(FIRST.id()), Command.ANY_INDEX, 0));

        assertEquals(SETTLE, at(0));
    }

    @Test
    void goesOnWatchingForTheOthersWhenAWaitingJobIsPurged() {
        await("third");
        at(0);
        apply(new Command.PurgeJob(JobKey.of("third"), 0));
        at(0);

        complete();

        assertEquals(SETTLE, at(0));
    }

    @Test
    void countsTheTimeOfARepetitionAnewAfterMissedViews() {
        await("third");
        complete();
        at(0);
        world.apply(SETTLE.get(0));
        List<Command> third = List.of(new Command.SettleDependencies(List.of(JobKey.of("third"))));

        watcher.start(world.view());

        assertEquals(third, at(1_500));
        assertEquals(List.of(), at(3_499));
        assertEquals(third, at(3_500));
    }

    @Test
    void proposesWhatWasDueAtTheRaiseOfTheLevelAndNothingElse() {
        complete();
        apply(new Command.RaiseLevel(4));
        assertEquals(SETTLE, at(0));
        apply(SETTLE.get(0));

        apply(new Command.Submit(batch("third").afterSuccessOf("second"), Command.ANY_INDEX, 0));
        apply(new Command.PurgeJob(JobKey.of("second"), 0));
        assertEquals(List.of(), at(9_000));
    }

    private void complete() {
        world.report(world.live(FIRST).get(0), ClientStatus.COMPLETE, Health.UNKNOWN);
        watcher.published(world.view());
    }

    private void await(String id) {
        apply(new Command.Submit(batch(id).afterSuccessOf(FIRST.id()), Command.ANY_INDEX, 0));
    }

    private void apply(Command command) {
        world.apply(command);
        watcher.published(world.view());
    }

    private List<Command> at(long nowMs) {
        List<Command> proposals = new ArrayList<>();
        watcher.doWork(world.view(), nowMs, proposals::add);
        return proposals;
    }

    private static Job batch(String id) {
        return StateSamples.job(id, 1, 10).withType(JobType.BATCH);
    }
}
