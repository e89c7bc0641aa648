package dev.steppe.fsm;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.codec.CommandCodec;
import dev.steppe.codec.MalformedBytes;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateSamples;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** Commands that carry the options of a request. */
final class CommandOptionsTest {
    private static final Job WEB = StateSamples.job("web", 2, 100);
    private static final List<String> NODE = List.of("n");

    private final FsmWorld world = new FsmWorld();

    private int priorityOf(Command command) {
        long evalId = world.apply(command, CommandOutcome.JobRegistered.class).evalId();
        return world.state().evaluation(evalId).priority();
    }

    private static Command cancellation(String message) {
        return new Command.CancelDrain(
                new Command.SetEligibility(NODE, Eligibility.ELIGIBLE), new TreeMap<>(Map.of("message", message)));
    }

    @Test
    void eachStopOfAnEntryHasItsOwnOutcomeFromLevel4On() {
        Job other = WEB.withKey(JobKey.of("other"));
        FsmWorld raised = FsmWorld.atLevel(3);
        raised.submit(WEB);
        raised.submit(other);
        Command stops = new Command.StopJobs(List.of(WEB.key(), JobKey.of("unknown"), other.key()));
        raised.refuses(stops, RefusalCode.LEVEL_TOO_LOW);
        raised.apply(new Command.RaiseLevel(4));

        List<CommandOutcome> outcomes =
                raised.apply(stops, CommandOutcome.JobsRegistered.class).jobs();

        assertEquals(
                RefusalCode.JOB_NOT_FOUND,
                ((CommandOutcome.Refused) outcomes.get(1)).refusal().code());
        for (int i : List.of(0, 2)) {
            JobKey key = i == 0 ? WEB.key() : other.key();
            long evalId = ((CommandOutcome.JobRegistered) outcomes.get(i)).evalId();
            assertEquals(key, requireNonNull(raised.view().evaluation(evalId)).job());
            assertTrue(requireNonNull(raised.view().job(key)).stopped());
        }
    }

    @Test
    void givesOnlyTheEvaluationAnotherPriority() {
        Command.Submit submission = new Command.Submit(WEB, Command.ANY_INDEX, 0);
        assertEquals(70, priorityOf(new Command.Submit(submission.items().get(0).with(Submission.EVAL_PRIORITY, 70))));
        assertEquals(WEB.priority(), world.state().job(WEB.key()).spec().priority());
        world.refuses(new Command.DeregisterJob(WEB.key(), false, 101, false), RefusalCode.PRIORITY_INVALID);
        assertEquals(60, priorityOf(new Command.DeregisterJob(WEB.key(), false, 60, false)));
        assertEquals(WEB.priority(), priorityOf(new Command.DeregisterJob(WEB.key(), true, 0, false)));
        assertNull(world.state().job(WEB.key()));
    }

    @Test
    void marksTheAllocationsOfAJobThatStopsWithoutDelay() {
        world.nodes(StateSamples.node("n", 1_000));
        world.runAll(WEB, "n");
        world.apply(new Command.DeregisterJob(WEB.key(), false, 0, true));
        Transition hasty = new Transition(false, false, false, false, true);
        assertEquals(
                List.of(hasty, hasty),
                world.state().allocationsOfJob(WEB.key()).stream()
                        .map(row -> row.history().transition())
                        .toList());
    }

    @Test
    void addsMetaToTheDrainThatIsCancelled() {
        world.nodes(StateSamples.node("n", 1_000));
        world.apply(new Command.DrainNodes(
                NODE, DrainSpec.withoutDeadline().withMeta(new TreeMap<>(Map.of("message", "why", "by", "me")))));
        world.refuses(cancellation("x".repeat(5_000)), RefusalCode.DRAIN_INVALID);
        world.apply(cancellation("done"));
        Drains.Ended last = world.state().node("n").drains().last();
        assertEquals(Drains.Outcome.CANCELLED, last.outcome());
        assertEquals(Map.of("message", "done", "by", "me"), last.meta());
        assertEquals(Eligibility.ELIGIBLE, world.state().node("n").eligibility());
    }

    @Test
    void announcesASkippedDelayByFourUnsetFlags() throws MalformedBytes {
        Command mark = new Command.MarkAllocations(
                List.of(), new Transition(true, false, false, false, true), Evaluation.Trigger.ALLOC_STOP);
        CommandCodec codec = new CommandCodec();
        ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int lengthBytes = codec.encode(mark, buffer, 0);
        String hex = HexFormat.of().formatHex(buffer.byteArray(), 0, lengthBytes);
        assertTrue(hex.contains("1000" + "01" + "00000000" + "01000000"), hex); // Code, no ids; a transition.
        assertEquals(mark, codec.decode(buffer, 0, lengthBytes));
    }

    @Test
    void keepsOptionsOutOfALogOfLevel1() {
        Transition hasty = new Transition(true, false, false, false, true);
        for (Command command : List.of(
                new Command.DeregisterJob(WEB.key(), false, 60, false),
                new Command.MarkAllocations(List.of(), hasty, Evaluation.Trigger.ALLOC_STOP),
                cancellation("done"))) {
            assertEquals(
                    RefusalCode.LEVEL_TOO_LOW,
                    CommandTable.of(command).checkLevel(command, 1).code());
            assertNull(CommandTable.of(command).checkLevel(command, 2));
        }
    }
}
