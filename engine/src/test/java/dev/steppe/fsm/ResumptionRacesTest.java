package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Plan;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.OpenResumption;
import dev.steppe.pipeline.ResumptionPart;
import dev.steppe.state.StateSamples;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Jobs that change between the view in which the leader has listed them, and the entry that resumes them. */
final class ResumptionRacesTest {
    private static final Job FIRST = Job.batch(
            "first", TaskGroup.of("g", 1, Task.of("t", "exec", 10, 16)).withReschedule(Reschedule.NEVER));
    private static final Job CLEANUP =
            FIRST.named(JobKey.of("cleanup"), "cleanup").afterEndOf("first");

    private final FsmWorld world = new FsmWorld();

    @ParameterizedTest
    @CsvSource({"nothing, true", "tag, true", "submission, false", "stop, false", "purge, false"})
    void resumesAFailedJobUnlessALaterActionContradictsThat(String change, boolean isResumed) {
        fail(FIRST);
        long seenIndex = world.index();
        switch (change) {
            case "tag" -> world.apply(new Command.TagVersion(FIRST.key(), 0, "golden"));
            case "submission" -> world.submit(FIRST.withPriority(60));
            case "stop" -> world.apply(new Command.StopJob(FIRST.key()));
            case "purge" -> world.apply(new Command.PurgeJob(FIRST.key(), 0));
            default -> {}
        }

        assertEquals(isResumed, resume(FIRST, seenIndex));
    }

    @ParameterizedTest
    @CsvSource({"tag, true", "mark, true", "stop, false"})
    void resumesAStoppedJobUnlessItWasStoppedAgain(String change, boolean isResumed) {
        fail(FIRST);
        world.apply(new Command.StopJob(FIRST.key()));
        long seenIndex = world.index();
        world.apply(
                switch (change) {
                    case "tag" -> new Command.TagVersion(FIRST.key(), 0, "golden");
                    case "mark" -> new Command.MarkVersion(FIRST.key(), 0, true);
                    default -> new Command.StopJob(FIRST.key());
                });

        assertEquals(isResumed, resume(FIRST, seenIndex));
    }

    @ParameterizedTest
    @CsvSource({"gpu, true", "other, false"})
    void resumesAStoppedJobOnlyIfItsPoolStillExists(String newPool, boolean isResumed) {
        world.apply(new Command.DeclareNamespaces());
        world.nodes(StateSamples.node("n1", 1_000).toBuilder().nodePool("gpu").build());
        world.submit(FIRST.withNodePool("gpu"));
        world.apply(new Command.StopJob(FIRST.key()));
        long seenIndex = world.index();
        world.nodes(StateSamples.node("n1", 2_000).toBuilder().nodePool(newPool).build());

        assertEquals(isResumed, resume(FIRST, seenIndex));
    }

    @Test
    void resumesNoServiceThatAListNames() {
        world.submit(FIRST.withType(JobType.SERVICE));

        assertFalse(resume(FIRST, world.index()));
    }

    /** The job has seen the end of an earlier run of the first job. */
    @ParameterizedTest
    @CsvSource({"before, 0", "during, 1", "during and over, 0"})
    void awaitsAgainOnlyARunThatHasBegunDuringTheResumptionAndIsNotOver(String newRun, int openCount) {
        fail(FIRST);
        fail(CLEANUP);
        long seenIndex = world.index();
        world.submit(FsmWorld.withEnv(FIRST, "changed"));
        switch (newRun) {
            case "before" -> seenIndex = world.index();
            case "during and over" -> world.apply(new Command.StopJob(FIRST.key()));
            default -> {}
        }

        assertTrue(resume(CLEANUP, seenIndex));

        assertEquals(openCount, JobGate.of(world.state(), CLEANUP.key()).openCount());
    }

    private void fail(Job job) {
        world.nodes(StateSamples.node("n1", 1_000));
        long evalId = world.submit(job);
        var place = new Plan.Place("g", 0, "n1", world.state().node("n1").specIndex(), 0, false, null, 0);
        world.commitFully(world.plan(evalId, job.key(), List.of(place), List.of(), Plan.DeploymentChange.NONE));
        world.report(
                world.state().allocationsOfJob(job.key()).get(0),
                Allocation.ClientStatus.FAILED,
                Allocation.Health.UNKNOWN);
    }

    /** Stores a resumption of the job as a leader does, and applies it. Returns whether the job has got a version. */
    private boolean resume(Job job, long seenIndex) {
        ResumptionPart part = new ResumptionPart("default", List.of(job.key().id()));
        world.write(
                ResumptionPart.TABLE.put(ResumptionPart.keyOf(seenIndex, 0), part, Command.ANY_INDEX),
                OpenResumption.TABLE.put("", new OpenResumption(seenIndex, 0, 1, 0, 0), Command.ANY_INDEX));
        world.apply(new Command.SettleDependencies(List.of()));
        JobVersion current = world.state().job(job.key());
        return current != null && current.indexes().jobModifyIndex() == world.index();
    }
}
