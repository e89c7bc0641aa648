package dev.steppe.fsm;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.Done;
import dev.steppe.command.CommandOutcome.JobRegistered;
import dev.steppe.command.Submission;
import dev.steppe.keyvalue.JobSource;
import dev.steppe.keyvalue.ScalingEvent;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.model.rollout.RolloutVerb;
import dev.steppe.model.rollout.StatusReason;
import dev.steppe.state.StateSamples;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Commands that write key-value rows in their own entry, all or nothing. */
final class CommitTogetherTest {
    private static final long ANY = Command.ANY_INDEX;
    private static final Job WEB = StateSamples.job("web", 2, 100);
    private static final JobKey KEY = WEB.key();
    private static final Opaque FIRST = Opaque.of("first");
    private static final Opaque SECOND = Opaque.of("second");

    private final FsmWorld world = new FsmWorld();

    private static Command with(Command.Combinable command, Write write) {
        return new Command.WithKeyValues(command, new Command.WriteKeyValues(List.of(write)));
    }

    private static Command submission(Job job, long checkIndex, Opaque source) {
        return new Command.Submit(new Submission(job, checkIndex, 0).with(Submission.SOURCE, source));
    }

    private static Command scaling(int count) {
        ScalingEvent event = new ScalingEvent(count, 0, false, "load", "", 7, ScalingEvent.Effect.NONE);
        return new Command.ScaleGroup(KEY, "g", count, ANY, 0).withEvent(ScalingEvent.CODEC.encode(event));
    }

    private Opaque source(long version) {
        KeyValue row = JobSource.storedFor(world.state(), KEY, version);
        return row == null ? Opaque.NONE : row.value();
    }

    private List<KeyValue> rows() {
        return world.state().keyValues("", "", 100);
    }

    @Test
    void storesTheSourcesOfThoseJobsOfAnEntryThatAreAccepted() {
        Job refused = StateSamples.job("refused", 1, 100);
        Command jobs = new Command.Submit(List.of(
                new Submission(refused, 9, 0).with(Submission.SOURCE, SECOND),
                new Submission(WEB, ANY, 0).with(Submission.SOURCE, FIRST),
                new Submission(StateSamples.job("bare", 1, 100), ANY, 0)));
        assertEquals(
                List.of(false, true, true),
                world.apply(jobs, CommandOutcome.JobsRegistered.class).jobs().stream()
                        .map(CommandOutcome.JobRegistered.class::isInstance)
                        .toList());
        assertEquals(FIRST, source(0));
        assertEquals(1, rows().size());
    }

    @Test
    void writesAPoolAndItsRowOrNeither() {
        Command.PutNodePool gpu = new Command.PutNodePool(NodePool.of("gpu"));
        world.apply(with(gpu, Write.put("node-pool/gpu", FIRST, 9)), CommandOutcome.ConditionFailed.class);
        assertEquals(List.of(), world.state().pools());
        world.refuses(
                with(new Command.PutNodePool(NodePool.of("all")), Write.put("node-pool/all", FIRST, ANY)),
                RefusalCode.POOL_NOT_WRITABLE);
        world.apply(with(gpu, Write.put("node-pool/gpu", FIRST, 0)), Done.class);
        assertEquals(List.of(gpu.pool()), world.state().pools());
        assertEquals(List.of(new KeyValue("node-pool/gpu", FIRST, 3, 3)), rows());
        world.apply(with(new Command.DropNodePool("gpu"), Write.delete("node-pool/gpu", ANY)), Done.class);
        assertEquals(List.of(), world.state().pools());
        assertEquals(List.of(), rows());
    }

    @Test
    void storesASourceOnlyWithItsJob() {
        world.refuses(submission(WEB, 9, FIRST), RefusalCode.JOB_INDEX_CONFLICT);
        world.apply(submission(WEB, ANY, FIRST));
        assertEquals(List.of(new KeyValue("submission/default/web/0", FIRST, 2, 2)), rows());
        world.apply(submission(WEB, ANY, SECOND));
        assertEquals(SECOND, source(0), "another file for the same job");
        world.apply(scaling(3));
        world.apply(new Command.PurgeJob(KEY, 0));
        assertEquals(List.of(), rows());
    }

    @Test
    void versionsThatAreMadeOfOthersKeepTheirSource() {
        world.apply(submission(WEB, ANY, FIRST));
        world.apply(submission(FsmWorld.withEnv(WEB, "next"), ANY, SECOND));
        world.apply(new Command.RevertJob(KEY, 0, ANY, 0));
        assertEquals(FIRST, source(2));
        for (int count = 3; count <= 20; count++) {
            world.apply(new Command.ScaleGroup(KEY, "g", count, ANY, 0));
        }
        world.apply(new Command.StopJob(KEY));
        assertEquals(FIRST, source(world.state().job(KEY).version()));
        assertEquals(world.state().jobVersions(KEY).size(), rows().size(), "no source outlives its version");
        world.submit(FsmWorld.withEnv(WEB, "without a file"));
        assertEquals(Opaque.NONE, source(world.state().job(KEY).version()));
    }

    @Test
    void aRollbackKeepsTheSourceOfTheStableVersion() {
        Job reverting = FsmWorld.withUpdate(WEB, new Update(1, 10_000, 300_000, 600_000, true));
        world.nodes(StateSamples.node("n1", 9_000));
        world.apply(submission(reverting, ANY, FIRST));
        world.apply(new Command.MarkVersion(KEY, 0, true));
        Job next = FsmWorld.withEnv(reverting, "next");
        world.apply(submission(next, ANY, SECOND));
        world.apply(new Command.FailDeployment(world.runAll(next, "n1"), StatusReason.OPERATOR, ""));
        assertEquals(FIRST, source(2));
    }

    @Test
    void aStagedVersionKeepsItsSourceWhenItStarts() {
        RolloutMembership membership =
                new RolloutMembership("r1", "east", List.of("east", "west"), 1, OnFailure.DEFAULT, 99, 5_000, 0);
        world.apply(new Command.StageJob(FsmWorld.overRegions(WEB), 0, 0, membership, 0).withSource(FIRST));
        assertEquals(FIRST, source(0));
        world.move(RolloutVerb.RUN, "r1", KEY, 0);
        assertNull(world.state().staged(KEY));
        assertEquals(FIRST, source(0));
    }

    @Test
    void recordsAScalingOnlyIfItIsCarriedOut() {
        world.submit(WEB);
        world.refuses(scaling(-1), RefusalCode.COUNT_NEGATIVE);
        world.refuses(
                new Command.ScaleGroup(KEY, "g", 3, ANY, 0).withEvent(FIRST), RefusalCode.SCALING_EVENT_UNREADABLE);
        world.write(Write.put("scaling/default/web/", Opaque.of("damaged"), 0));
        JobRegistered scaled = world.apply(scaling(5), JobRegistered.class);
        ScalingEvent.Effect effect = new ScalingEvent.Effect(scaled.index(), scaled.evalId(), "");
        assertEquals(
                Map.of("g", List.of(new ScalingEvent(5, 2, false, "load", "", 7, effect))),
                ScalingHistory.of(world.state(), KEY).groups());
    }

    @Test
    void atLevel1ScalingWritesNoRow() {
        FsmWorld old = FsmWorld.atLevel1();
        old.submit(WEB);
        old.write(Write.put("submission/default/web/0", FIRST, 0));
        old.refuses(scaling(3), RefusalCode.LEVEL_TOO_LOW);
        old.apply(new Command.ScaleGroup(KEY, "g", 3, ANY, 0), JobRegistered.class);
        old.apply(new Command.PurgeJob(KEY, 0));
        assertEquals(3, old.state().keyValuesIndex());
    }
}
