package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.command.Command;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.command.Command.CreateEvaluations.Asked;
import dev.steppe.command.CommandOutcome.Refused.Code;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Waiting;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class EvaluationCommandsTest {
    private static final Job WEB = job("web", 2, 1000);
    private static final GroupFailure FAILURE = new GroupFailure("g", 2, 1, 0, 1, new TreeMap<>(), new TreeMap<>());

    private final FsmWorld world = new FsmWorld();

    @Test
    void evaluatesExistingJobs() {
        world.submit(WEB);
        world.apply(new Command.CreateEvaluations(List.of(
                new Asked(JobKey.of("nope"), Trigger.NODE_UPDATE, 0, 0),
                new Asked(WEB.key(), Trigger.MAX_PLAN_ATTEMPTS, 60_000, 5))));
        Evaluation row = world.state().evaluation(Evaluation.idAt(2, 0));
        assertEquals(
                new Evaluation(
                        row.id(),
                        WEB.key(),
                        50,
                        Trigger.MAX_PLAN_ATTEMPTS,
                        Status.PENDING,
                        60_000,
                        5,
                        0,
                        List.of(),
                        2,
                        2),
                row);
    }

    @Test
    void refusesMoreEvaluationsThanAnEntryHasIds() {
        world.submit(WEB);
        Asked request = new Asked(WEB.key(), Trigger.NODE_UPDATE, 0, 0);
        world.refuses(new Command.CreateEvaluations(Collections.nCopies(65_537, request)), Code.WRONG_STATE);
    }

    @Test
    void concludesOnceAndKeepsFailures() {
        long evalId = world.submit(WEB);
        conclude(evalId, Status.BLOCKED);
        assertEquals(List.of(FAILURE), world.state().evaluation(evalId).failures());
        assertEquals(1, world.state().evaluation(evalId).snapshotIndex());
        conclude(evalId, Status.PENDING);
        assertEquals(Status.BLOCKED, world.state().evaluation(evalId).status());
        conclude(evalId, Status.CANCELED);
        assertEquals(List.of(), world.state().evaluation(evalId).failures());
        long canceledAt = world.index();
        conclude(evalId, Status.COMPLETE);
        assertEquals(Status.CANCELED, world.state().evaluation(evalId).status());
        assertEquals(canceledAt, world.state().evaluation(evalId).modifyIndex());
    }

    @ParameterizedTest
    @CsvSource({"3, 30", "4, 70"})
    void givesTheSuccessorOfAnOutdatedEvaluationTheEditedPriorityFromLevel4On(int level, int priority) {
        FsmWorld region = FsmWorld.atLevel(level);
        long outdatedId = region.submit(WEB.withPriority(30));
        region.submit(WEB.withPriority(70));
        Waiting waiting = new Waiting(Blockage.NONE, "", Trigger.QUEUED_ALLOCS);
        Conclusion conclusion = new Conclusion(outdatedId, Status.COMPLETE, 1, List.of(FAILURE), waiting);

        region.apply(new Command.ConcludeEvaluations(FsmWorld.TERM, List.of(conclusion)));

        assertEquals(
                priority,
                region.state().evaluation(Evaluation.idAt(region.index(), 0)).priority());
    }

    @Test
    void recordsNoAgeAtLevel1() {
        FsmWorld old = FsmWorld.atLevel1();
        Waiting waiting = new Waiting(Blockage.NONE, "", Trigger.QUEUED_ALLOCS);
        Conclusion conclusion = new Conclusion(old.submit(WEB), Status.COMPLETE, 1, List.of(FAILURE), waiting);
        old.apply(new Command.ConcludeEvaluations(FsmWorld.TERM, List.of(conclusion)));
        assertEquals(
                Blockage.NONE,
                old.state().evaluation(Evaluation.idAt(old.index(), 0)).blockage());
    }

    @Test
    void createsABlockedEvaluationForUnplacedAllocations() {
        long evalId = world.submit(WEB);
        Blockage blockage = new Blockage(new TreeMap<>(Map.of("v1", true)), true, List.of("csi-volume:default:d"));
        Waiting waiting = new Waiting(blockage, "n1", Trigger.QUEUED_ALLOCS);
        conclude(new Conclusion(evalId, Status.COMPLETE, 1, List.of(FAILURE), waiting));
        assertEquals(List.of(FAILURE), world.state().evaluation(evalId).failures());
        Evaluation child = world.state().evaluation(Evaluation.idAt(world.index(), 0));
        assertEquals(Status.BLOCKED, child.status());
        assertEquals(Trigger.QUEUED_ALLOCS, child.trigger());
        assertEquals(WEB.key(), child.job());
        assertEquals(1, child.snapshotIndex());
        assertEquals("n1", child.nodeId());
        Blockage.Since since = child.blockage().since();
        assertEquals(evalId, since.evalId());
        assertEquals(blockage.withSince(since), child.blockage());
        assertEquals(List.of(FAILURE), child.failures());
        conclude(new Conclusion(child.id(), Status.BLOCKED, 2, List.of(FAILURE), new Waiting(blockage, "", null)));
        assertEquals(2, world.state().evaluation(child.id()).snapshotIndex());
        assertEquals(since, world.state().evaluation(child.id()).blockage().since());
        assertEquals("", world.state().evaluation(child.id()).nodeId());
        assertEquals(2, world.state().evaluationsOfJob(WEB.key()).size(), "the same one goes on waiting");
        conclude(new Conclusion(child.id(), Status.FAILED, 3, List.of(), Waiting.FOR_CALM));
        assertEquals(Status.FAILED, world.state().evaluation(child.id()).status());
        Evaluation again = world.state().evaluation(Evaluation.idAt(world.index(), 0));
        assertEquals(Status.BLOCKED, again.status());
        assertEquals(Trigger.MAX_PLAN_ATTEMPTS, again.trigger());
    }

    @Test
    void refusesConclusionsOfAnotherTerm() {
        long evalId = world.submit(WEB);
        Conclusion conclusion = new Conclusion(evalId, Status.COMPLETE, 1, List.of());
        world.refuses(new Command.ConcludeEvaluations(FsmWorld.TERM - 1, List.of(conclusion)), Code.STALE_TERM);
    }

    private void conclude(long evalId, Status status) {
        conclude(new Conclusion(evalId, status, 1, List.of(FAILURE)));
    }

    private void conclude(Conclusion conclusion) {
        world.apply(new Command.ConcludeEvaluations(FsmWorld.TERM, List.of(conclusion)));
    }
}
