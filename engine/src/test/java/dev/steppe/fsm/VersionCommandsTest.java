package dev.steppe.fsm;

import static dev.steppe.fsm.FsmSamples.scalable;
import static dev.steppe.fsm.FsmSamples.submission;
import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.keyvalue.ScalingEvent;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.keyvalue.ScalingIndexes;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Preservation;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scaling, tags and the other commands that derive from a stored version, with the records that they leave. */
final class VersionCommandsTest {
    private static final Job WEB = job("web", 3, 100);
    private static final JobKey KEY = WEB.key();
    private static final ScalingEvent EVENT = new ScalingEvent(4, 0, false, "busy", "{}", 9, ScalingEvent.Effect.NONE);
    private static final Opaque ENCODED = ScalingEvent.CODEC.encode(EVENT);

    private final FsmWorld world = new FsmWorld();

    @Test
    void aCountStaysWithinTheScalingPolicy() {
        world.submit(scalable(WEB, 2, 4));

        world.refuses(scaling(-1), Refusal.of(RefusalCode.COUNT_NEGATIVE, "g", -1));
        world.refuses(scaling(1), Refusal.of(RefusalCode.COUNT_OUT_OF_POLICY, "g", 1, 2, 4));
        world.refuses(scaling(5), Refusal.of(RefusalCode.COUNT_OUT_OF_POLICY, "g", 5, 2, 4));
        assertEquals(1, register(scaling(2)).version());
        assertEquals(2, register(scaling(4)).version());
    }

    @Test
    void aSystemJobHasAtMostOneAllocationOfAGroup() {
        world.submit(job("web", 1, 100).withType(JobType.SYSTEM));

        world.refuses(scaling(2), Refusal.of(RefusalCode.COUNT_OF_SYSTEM_JOB, "g", 2, "system"));
        register(scaling(0));
        register(scaling(1));
    }

    @Test
    void aStoppedJobIsScaledWithoutStarting() {
        world.submit(WEB);
        world.apply(new Command.StopJob(KEY));
        long version = current().version();

        assertEquals(0, register(scaling(3)).evalId());
        assertEquals(version, current().version());

        register(scaling(5));
        assertEquals(5, current().spec().totalCount());
        assertTrue(current().stopped());
    }

    @ParameterizedTest
    @CsvSource({"true, 0, true", "true, 1, false", "false, 0, false"})
    void onlyAnEmptiedVersionInheritsStability(boolean wasStable, int count, boolean isStable) {
        world.submit(WEB);
        world.apply(new Command.MarkVersion(KEY, 0, wasStable), CommandOutcome.Done.class);

        register(scaling(count));

        assertEquals(isStable, current().stable());
    }

    @Test
    void aTagNamesOneVersion() {
        world.submit(WEB);
        world.submit(WEB.withPriority(60));
        String tag = "t".repeat(JobRules.NAME_MAX_CHARS);
        tag(0, tag);

        world.refuses(new Command.TagVersion(KEY, 1, tag), Refusal.of(RefusalCode.TAG_IN_USE, 0, KEY, tag));
        world.refuses(new Command.TagVersion(KEY, 1, tag + "t"), RefusalCode.TAG_TOO_LONG);
        world.refuses(new Command.TagVersion(KEY, 2, "a"), Refusal.of(RefusalCode.VERSION_NOT_FOUND, 2, KEY));
        world.refuses(new Command.MarkVersion(KEY, 2, true), RefusalCode.VERSION_NOT_FOUND);
        tag(0, tag);
        tag(0, "");
        tag(1, tag);
        assertEquals(
                List.of(tag, ""),
                world.state().jobVersions(KEY).stream().map(JobVersion::tag).toList());
    }

    @Test
    void onlyAStoppedJobRevertsToItsCurrentVersion() {
        world.submit(WEB);
        world.refuses(new Command.RevertJob(KEY, 0, Command.ANY_INDEX, 0), RefusalCode.VERSION_IS_CURRENT);
        world.apply(new Command.StopJob(KEY));

        register(new Command.RevertJob(KEY, current().version(), Command.ANY_INDEX, 0));

        assertFalse(current().stopped());
    }

    @Test
    void anEventRecordsTheCountBeforeAndItsEntry() {
        Command recording = new Command.RecordScalingEvent(KEY, "g", ENCODED);
        world.refuses(recording, RefusalCode.JOB_NOT_FOUND);
        world.submit(WEB);

        CommandOutcome.JobRegistered scaled = register(scaling(4).withEvent(ENCODED));
        world.apply(recording, CommandOutcome.Done.class);

        assertEquals(
                List.of(
                        EVENT.applied(4, new ScalingEvent.Effect(world.index(), 0, "")),
                        EVENT.applied(3, new ScalingEvent.Effect(scaled.index(), scaled.evalId(), ""))),
                ScalingHistory.of(world.state(), KEY).groups().get("g"));
    }

    @Test
    void anEventIsReadableAndOfAKnownGroup() {
        world.submit(WEB);

        world.refuses(new Command.RecordScalingEvent(KEY, "h", ENCODED), RefusalCode.GROUP_NOT_FOUND);
        world.refuses(new Command.RecordScalingEvent(KEY, "g", Opaque.of("?")), RefusalCode.SCALING_EVENT_UNREADABLE);
        world.refuses(scaling(4).withEvent(Opaque.of("?")), RefusalCode.SCALING_EVENT_UNREADABLE);
    }

    @Test
    void aScalingPolicyHasTheIndexesOfItsOwnChanges() {
        world.submit(scalable(WEB, 1, 5));
        register(scaling(4));
        assertEquals(new ScalingIndexes.Indexes(1, 1), policyIndexes());

        world.submit(scalable(WEB, 1, 6));
        assertEquals(new ScalingIndexes.Indexes(1, 3), policyIndexes());

        world.apply(new Command.PurgeJob(KEY, 0));
        assertNull(ScalingIndexes.TABLE.stored(world.state(), KEY));
    }

    @Test
    void aPreservingSubmissionKeepsTheStoredCounts() {
        assertEquals(50, priorityOf(register(preserving(WEB, 0))));

        assertEquals(90, priorityOf(register(preserving(job("web", 9, 200), 90))));

        assertEquals(job("web", 3, 200), current().spec());
        world.refuses(preserving(WEB, -1), RefusalCode.PRIORITY_INVALID);
    }

    @Test
    void theRecordsOfJobsNeedTheirLevels() {
        Command.Submit sourced =
                new Command.Submit(submission(WEB).items().get(0).with(Submission.SOURCE, Opaque.of("source")));

        FsmWorld.atLevel(2).refuses(preserving(WEB, 0), RefusalCode.LEVEL_TOO_LOW);
        FsmWorld.atLevel(2).refuses(new Command.RecordScalingEvent(KEY, "g", ENCODED), RefusalCode.LEVEL_TOO_LOW);
        FsmWorld.atLevel1().refuses(sourced, RefusalCode.LEVEL_TOO_LOW);
        FsmWorld.atLevel1().refuses(new Command.Submit(List.of(sourced.items().get(0))), RefusalCode.LEVEL_TOO_LOW);
        FsmWorld.atLevel1().refuses(scaling(1).withEvent(ENCODED), RefusalCode.LEVEL_TOO_LOW);
        FsmWorld.atLevel0().refuses(new Command.MarkVersion(KEY, 0, true), RefusalCode.LEVEL_TOO_LOW);
    }

    @Test
    void aRefusalCountsTheFurtherProblemsOfAJob() {
        Job wrong = WEB.withPriority(-1);

        assertFalse(refusalOf(wrong).endsWith(" more)"));
        assertTrue(refusalOf(FsmSamples.withGroup(wrong, group -> group.withCount(-1)))
                .endsWith(" (and 1 more)"));
    }

    private String refusalOf(Job job) {
        return world.apply(submission(job), CommandOutcome.Refused.class).sentence();
    }

    private ScalingIndexes.Indexes policyIndexes() {
        return ScalingIndexes.stored(world.state(), KEY).groups().get("g");
    }

    private int priorityOf(CommandOutcome.JobRegistered outcome) {
        return world.state().evaluation(outcome.evalId()).priority();
    }

    private void tag(long version, String tag) {
        world.apply(new Command.TagVersion(KEY, version, tag), CommandOutcome.Done.class);
    }

    private CommandOutcome.JobRegistered register(Command command) {
        return world.apply(command, CommandOutcome.JobRegistered.class);
    }

    private JobVersion current() {
        return world.state().job(KEY);
    }

    private static Command preserving(Job job, int evalPriority) {
        return new Command.Submit(submission(job)
                .items()
                .get(0)
                .with(Submission.PRESERVATION, new Preservation(true, false))
                .with(Submission.EVAL_PRIORITY, evalPriority));
    }

    private static Command.ScaleGroup scaling(int count) {
        return new Command.ScaleGroup(KEY, "g", count, Command.ANY_INDEX, 0);
    }
}
