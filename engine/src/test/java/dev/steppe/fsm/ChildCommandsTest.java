package dev.steppe.fsm;

import static dev.steppe.fsm.FsmSamples.batch;
import static dev.steppe.fsm.FsmSamples.parameterized;
import static dev.steppe.fsm.FsmSamples.periodic;
import static dev.steppe.fsm.FsmSamples.submission;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobRules;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Lineage.PayloadRule;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Dispatches of parameterized jobs and launches of periodic jobs. */
final class ChildCommandsTest {
    private static final JobKey PARENT = JobKey.of("p");
    private static final JobKey CHILD = JobKey.of("p/dispatch-a");

    private FsmWorld world = new FsmWorld();

    @Test
    void aRequiredPayloadHasUpTo16KiB() {
        world.submit(parameterized("p", PayloadRule.REQUIRED));

        world.refuses(dispatch(""), Refusal.of(RefusalCode.PAYLOAD_MISSING, PARENT));
        world.refuses(dispatch("x".repeat(16_385)), Refusal.of(RefusalCode.PAYLOAD_TOO_LARGE, 16_385, 16_384));
        registers(dispatch("x".repeat(16_384)));
    }

    @Test
    void aForbiddenPayloadIsEmpty() {
        world.submit(parameterized("p", PayloadRule.FORBIDDEN));

        world.refuses(dispatch("x"), Refusal.of(RefusalCode.PAYLOAD_FORBIDDEN, 1, PARENT));
        registers(dispatch(""));
    }

    @Test
    void metaHasTheRequiredKeysAndOnlyDeclaredKeys() {
        world.submit(parameterized("p", PayloadRule.OPTIONAL, "input"));

        world.refuses(dispatch("", "note"), Refusal.of(RefusalCode.META_MISSING, "input", PARENT));
        world.refuses(dispatch("", "input", "other"), Refusal.of(RefusalCode.META_FORBIDDEN, "other", PARENT));
        registers(new Command.Dispatch(
                dispatch("", "input", "note").items().get(0).named("a")));
        assertEquals(Map.of("input", "v", "note", "v"), spec(CHILD).meta());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "''|{\"Payload\":\"eA==\"}",
                "{ }|{\"Payload\":\"eA==\"}",
                "{\"A\":{}}|{\"A\":{},\"Payload\":\"eA==\"}"
            })
    void thePayloadJoinsTheOpaqueFieldsOfTheParent(String fields, String expected) {
        world.submit(parameterized("p", PayloadRule.OPTIONAL).withOpaque(Opaque.of(fields)));

        registers(new Command.Dispatch(dispatch("x").items().get(0).named("a")));

        assertEquals(expected, spec(CHILD).opaque().text());
    }

    @Test
    void aNameHasABoundedLengthAndIsDispatchedOnce() {
        world.submit(parameterized("p", PayloadRule.OPTIONAL));
        String longest = "a".repeat(JobRules.NAME_MAX_CHARS);

        world.refuses(new Command.Dispatch(dispatch("").items().get(0).named("")), RefusalCode.CHILD_NAME_INVALID);
        world.refuses(
                new Command.Dispatch(dispatch("").items().get(0).named(longest + "a")), RefusalCode.CHILD_NAME_INVALID);
        registers(new Command.Dispatch(dispatch("").items().get(0).named(longest)));
        world.apply(new Command.Dispatch(dispatch("x").items().get(0).named(longest)), CommandOutcome.Done.class);
        assertEquals(1, world.state().childrenOf(PARENT).size());
    }

    @Test
    void aPriorityReplacesThatOfTheParent() {
        world.submit(parameterized("p", PayloadRule.OPTIONAL));

        world.refuses(
                new Command.Dispatch(dispatch("").items().get(0).named("a").with(ChildRequest.PRIORITY, -1)),
                RefusalCode.PRIORITY_INVALID);
        registers(new Command.Dispatch(dispatch("").items().get(0).named("a").with(ChildRequest.PRIORITY, 70)));
        registers(new Command.Dispatch(dispatch("").items().get(0).with(ChildRequest.PRIORITY, 80)));

        assertEquals(70, spec(CHILD).priority());
        assertEquals(
                80, spec(dispatch("").items().get(0).childAt(world.index())).priority());
    }

    @Test
    void eachDispatchOfAnEntryHasItsOwnOutcome() {
        world = FsmWorld.atLevel(4);
        world.submit(parameterized("p", PayloadRule.OPTIONAL));
        Command both = new Command.Dispatch(List.of(
                dispatch("").items().get(0).named("b").with(ChildRequest.PRIORITY, -1),
                dispatch("").items().get(0).named("a")));

        List<CommandOutcome> outcomes =
                world.apply(both, CommandOutcome.JobsRegistered.class).jobs();

        assertInstanceOf(CommandOutcome.Refused.class, outcomes.get(0));
        assertInstanceOf(CommandOutcome.JobRegistered.class, outcomes.get(1));
        assertEquals(50, spec(CHILD).priority());
        FsmWorld.atLevel1().refuses(both, RefusalCode.LEVEL_TOO_LOW);
    }

    @Test
    void onlyARunningParentOfTheRightKindHasChildren() {
        Command launch = new Command.LaunchPeriodic(PARENT, 1_000);
        world.refuses(dispatch(""), RefusalCode.JOB_NOT_FOUND);
        world.submit(periodic("p", false));
        world.refuses(dispatch(""), RefusalCode.JOB_NOT_PARAMETERIZED);
        world.apply(new Command.StopJob(PARENT));
        world.refuses(launch, RefusalCode.PARENT_STOPPED);

        world.apply(new Command.PurgeJob(PARENT, 0));
        world.submit(parameterized("p", PayloadRule.OPTIONAL));
        world.refuses(launch, RefusalCode.JOB_NOT_PERIODIC);
        world.apply(new Command.StopJob(PARENT));
        world.refuses(dispatch(""), RefusalCode.PARENT_STOPPED);
    }

    @Test
    void onlyAForcedLaunchOverlapsARunningChild() {
        world.submit(periodic("p", true));
        Command.LaunchPeriodic second = new Command.LaunchPeriodic(PARENT, 2_000);
        registers(new Command.LaunchPeriodic(PARENT, 1_000));

        world.apply(second, CommandOutcome.Done.class);
        assertNull(world.state().job(second.child()));

        registers(second.forced());
        assertEquals(new Lineage(null, null, "p", false), spec(second.child()).lineage());
    }

    @Test
    void aJobNeitherBecomesNorStopsBeingAParent() {
        Job plain = batch("plain");
        world.submit(plain);
        world.submit(periodic("timed", false));
        world.submit(parameterized("p", PayloadRule.OPTIONAL));

        world.refuses(submission(periodic("plain", false)), RefusalCode.JOB_BECAME_PERIODIC);
        world.refuses(submission(parameterized("plain", PayloadRule.OPTIONAL)), RefusalCode.JOB_BECAME_PARAMETERIZED);
        world.refuses(submission(batch("timed")), RefusalCode.JOB_NO_LONGER_PERIODIC);
        world.refuses(submission(batch("p")), RefusalCode.JOB_NO_LONGER_PARAMETERIZED);
        world.refuses(submission(plain.withType(JobType.SERVICE)), RefusalCode.JOB_TYPE_CHANGED);
    }

    @Test
    void aParentIsNotEvaluated() {
        JobKey timed = JobKey.of("timed");
        world.submit(periodic("timed", false));
        world.submit(parameterized("p", PayloadRule.OPTIONAL));

        world.refuses(
                new Command.EvaluateJob(timed, false), Refusal.of(RefusalCode.PARENT_NOT_EVALUATED, "periodic", timed));
        world.refuses(
                new Command.EvaluateJob(PARENT, false),
                Refusal.of(RefusalCode.PARENT_NOT_EVALUATED, "parameterized", PARENT));
    }

    private void registers(Command command) {
        world.apply(command, CommandOutcome.JobRegistered.class);
    }

    private Job spec(JobKey key) {
        return world.state().job(key).spec();
    }

    private static Command.Dispatch dispatch(String payload, String... metaKeys) {
        SortedMap<String, String> meta = new TreeMap<>();
        Stream.of(metaKeys).forEach(key -> meta.put(key, "v"));
        return new Command.Dispatch(PARENT, meta, Opaque.of(payload), 5_000);
    }
}
