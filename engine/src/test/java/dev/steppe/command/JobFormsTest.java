package dev.steppe.command;

import static dev.steppe.command.CommandGoldenTest.golden;
import static dev.steppe.command.CommandGoldenTest.job;
import static dev.steppe.command.CommandGoldenTest.lines;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command.Dispatch;
import dev.steppe.command.Command.Submit;
import dev.steppe.command.sbe.MessageHeaderDecoder;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.fsm.HistorySink;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.OnFailure;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Preservation;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.rollout.RolloutMembership;
import dev.steppe.raft.api.machine.EntryPosition;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The bytes of the commands for jobs at each level. The files without a level in their name are those of releases. */
final class JobFormsTest {
    private static final JobKey SHOP = new JobKey("default", "shop");
    private static final Opaque JSON = Opaque.of("{}");
    private static final Submission SOURCED = new Submission(job(), 41, 61_000).with(Submission.SOURCE, JSON);
    private static final Submission PRIORITIZED = SOURCED.with(Submission.EVAL_PRIORITY, 70);
    private static final Submission PRESERVING =
            PRIORITIZED.with(Submission.PRESERVATION, new Preservation(true, false));
    private static final Submission STEP = PRESERVING.with(Submission.TOGETHER_IDS, List.of("render"));
    private static final Submission PLAIN = new Submission(job(), Command.ANY_INDEX, 1_764_000_000_000L);
    private static final Submission SECOND =
            new Submission(job().named(JobKey.of("shop-2"), "shop-2").withPriority(51), 7, 1_764_000_000_003L);
    private static final ChildRequest CHILD = new ChildRequest(SHOP, new TreeMap<>(), Opaque.NONE, 9);
    private static final Dispatch NAMED = new Dispatch(order(61_000).named("once"));
    private static final Dispatch CHILDREN =
            new Dispatch(List.of(CHILD.named("a"), CHILD.named("b").with(ChildRequest.PRIORITY, 70)));
    private static final Command.StageJob STAGE = new Command.StageJob(
                    job(),
                    3,
                    41,
                    new RolloutMembership("r1", "east", List.of("east", "west"), 1, OnFailure.DEFAULT, 99, 5_000, 0),
                    61_000)
            .withSource(JSON);
    private static final Command SCALING = new Command.ScaleGroup(SHOP, "web", 4, 41, 61_000).withEvent(JSON);
    private static final Command FORCED = new Command.LaunchPeriodic(SHOP, 61_000).forced();
    private static final Command GRANTED = new Command.WithKeyValues(
            STAGE, new Command.WriteKeyValues(List.of(Command.WriteKeyValues.Write.put("grant", JSON, 0))));

    private final CommandCodec codec = new CommandCodec();
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    /** The command has the bytes of this file for readers of {@code level}. */
    record Form(String file, int level, Command command) {
        @Override
        public String toString() {
            return file + " at level " + level;
        }
    }

    private static ChildRequest order(long timeMs) {
        return new ChildRequest(SHOP, new TreeMap<>(Map.of("order", "7")), Opaque.of("x"), timeMs);
    }

    static Stream<Form> forms() {
        ChildRequest urgent = new ChildRequest(SHOP, new TreeMap<>(Map.of("who", "me")), Opaque.of("text"), 9)
                .named("once")
                .with(ChildRequest.PRIORITY, 70);
        return Stream.of(
                new Form("SubmitJob", 0, new Submit(PLAIN)),
                new Form("SubmitJobs", 1, new Submit(List.of(PLAIN, SECOND))),
                new Form("SubmitWithSource", 2, new Submit(SOURCED)),
                new Form("SubmitJobsWithSources", 2, new Submit(List.of(SOURCED))),
                new Form("SubmitWithPriority", 2, new Submit(PRIORITIZED)),
                new Form("SubmitPreserving", 3, new Submit(PRESERVING)),
                new Form("SubmitStep", 4, new Submit(STEP)),
                new Form("DispatchJob", 0, new Dispatch(order(1_764_000_000_000L))),
                new Form("DispatchNamed", 4, NAMED),
                new Form("DispatchWithPriority", 4, new Dispatch(urgent)),
                new Form("DispatchJobs", 4, CHILDREN),
                new Form("StageWithSource", 4, STAGE),
                new Form("ScaleWithEvent", 4, SCALING),
                new Form("ForceLaunch", 4, FORCED),
                new Form("Submit-5", 5, new Submit(STEP)),
                new Form("Submit-batch-5", 5, new Submit(List.of(STEP, SECOND))),
                new Form("Dispatch-5", 5, NAMED),
                new Form("Dispatch-batch-5", 5, CHILDREN),
                new Form("StageJob-5", 5, STAGE),
                new Form("ScaleGroup-5", 5, SCALING),
                new Form("LaunchPeriodic-5", 5, FORCED),
                new Form("WithKeyValues-5", 5, GRANTED));
    }

    static Stream<Command> commands() {
        return forms().map(Form::command);
    }

    @ParameterizedTest
    @MethodSource("forms")
    void writesAndReadsTheGoldenBytes(Form form) throws IOException, MalformedBytes {
        byte[] written = entry(form.command(), form.level());

        assertEquals(golden(form.file()), lines(written));
        assertEquals(form.command(), read(written));
    }

    /** The leaders of the releases let these entries into the log, and their apply refused them. */
    @Test
    void anOldFormWhoseOptionIsEmptyIsStillRefused() throws MalformedBytes {
        byte[] submission = entry(new Submit(PLAIN.with(Submission.EVAL_PRIORITY, 1)), 4);
        submission[submission.length - 1] = 0;
        Command.ScaleGroup scaling = new Command.ScaleGroup(SHOP, "web", 4, Command.ANY_INDEX, 0);
        byte[] withEvent = entry(scaling.withEvent(Opaque.of("x")), 4);
        byte[] withoutEvent = Arrays.copyOf(withEvent, withEvent.length - 1);
        withoutEvent[withoutEvent.length - 1] = 0;
        withoutEvent[MessageHeaderDecoder.ENCODED_LENGTH]--; // the length of the content

        assertEquals(RefusalCode.PRIORITY_INVALID, refusalAtLevel4(read(submission)));
        assertEquals(RefusalCode.SCALING_EVENT_UNREADABLE, refusalAtLevel4(read(withoutEvent)));
        assertEquals(
                RefusalCode.SCALING_EVENT_UNREADABLE,
                refusalAtLevel4(new Command.ScaleWithEvent(scaling, Opaque.NONE).current()));
    }

    private static RefusalCode refusalAtLevel4(Command command) {
        EngineFsm fsm = EngineFsm.ofLog(view -> {}, HistorySink.NONE);
        fsm.apply(new EntryPosition().at(1, 1, 0), new Command.RaiseLevel(4));
        CommandOutcome outcome = fsm.apply(new EntryPosition().at(2, 1, 0), command);
        return assertInstanceOf(CommandOutcome.Refused.class, outcome).refusal().code();
    }

    @Test
    void dropsNothingThatNoOldFormCanState() throws MalformedBytes {
        for (Command command : List.of(
                new Submit(List.of(STEP, SECOND)),
                new Dispatch(List.of(CHILD, CHILD.named("a"))),
                new Dispatch(CHILD.named("").with(ChildRequest.PRIORITY, 70)),
                GRANTED)) {
            assertEquals(command, read(entry(command, 4)));
        }
    }

    @Test
    void aCommandWithoutOptionsHasNoBytesForThem() {
        for (Command command : List.of(STAGE, SCALING, FORCED, GRANTED)) {
            Command plain = command.withOptions(Fields.NONE);
            assertArrayEquals(entry(plain, 4), entry(plain, 5));
        }
    }

    @Test
    void anOptionOfALaterBuildIsUnsupported() {
        byte[] bytes = entry(FORCED, 5);
        bytes[bytes.length - 3] += 100; // The tag, before the length and the value.

        assertTrue(assertThrows(MalformedBytes.class, () -> read(bytes)).isUnsupported());
    }

    private byte[] entry(Command command, int level) {
        int lengthBytes = codec.encode(command, level, buffer, 0);
        return Arrays.copyOf(buffer.byteArray(), lengthBytes);
    }

    private Command read(byte[] bytes) throws MalformedBytes {
        return codec.decode(new UnsafeBuffer(bytes), 0, bytes.length);
    }
}
