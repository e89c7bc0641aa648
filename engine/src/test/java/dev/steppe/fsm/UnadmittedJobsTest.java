package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.AnyRecords;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** No policy protects apply from level 5 on, so it must have an outcome for every job that can be decoded. */
final class UnadmittedJobsTest {
    private static final long ANY = Command.ANY_INDEX;

    @Test
    void storesAnyJobAndCopiesTheStateWithIt() {
        int invalidCount = 0;
        for (int seed = 0; seed < 300; seed++) {
            AnyRecords any = new AnyRecords(new Random(seed));
            Job job = any.next(Job.class).withMultiregion(null);
            Job next =
                    any.next(Job.class).withKey(job.key()).withType(job.type()).withLineage(job.lineage());
            FsmWorld world = new FsmWorld();

            boolean isStored =
                    world.applyAsItIs(new Command.Submit(job, ANY, 0)) instanceof CommandOutcome.JobRegistered;
            invalidCount += isStored && !JobRules.check(job).isEmpty() ? 1 : 0;
            commandsFor(job, next, world).forEach(world::applyAsItIs);

            StateView view = world.view();
            assertEquals(view.stateHash(), StateStore.continuing(view).tx().stateHash(), "seed " + seed);
            world.applyAsItIs(new Command.PurgeJob(job.key(), 0));
        }
        assertTrue(invalidCount > 100, "invalid jobs that were stored: " + invalidCount);
    }

    private static List<Command> commandsFor(Job job, Job next, FsmWorld world) {
        String group = job.groups().isEmpty() ? "g" : job.groups().get(0).name();
        var membership = new RolloutMembership("r1", "east", List.of("east"), 1, OnFailure.DEFAULT, 1, 1, 0);
        Job other = next.withKey(JobKey.of("adopted")).withMultiregion(null);
        return List.of(
                new Command.StageJob(next, 1, EntryTx.checkIndex(world.state(), job.key()), membership, 0),
                new Command.ScaleGroup(job.key(), group, -1, ANY, 0),
                new Command.Dispatch(job.key(), new TreeMap<>(next.meta()), Opaque.of("x"), 0),
                new Command.LaunchPeriodic(job.key(), 1_000),
                new Command.Submit(next, ANY, 0),
                new Command.RevertJob(job.key(), 0, ANY, 0),
                new Command.AdoptJobs(List.of(new Command.AdoptJobs.Adopted(other, List.of())), 0),
                new Command.DeregisterJob(job.key(), false, -1, false));
    }
}
