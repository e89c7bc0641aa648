package dev.steppe.leader.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.QueuePosition;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who holds a job, and for how long. */
final class BrokerTurnsTest implements BrokerOutput {
    private static final JobKey JOB = JobKey.of("a");

    private final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, this);
    private final List<String> requests = new ArrayList<>();

    @BeforeEach
    void lead() {
        broker.lead(EvalBrokerTest.emptyView(1), 0);
    }

    @Test
    void plansAJobFromTheArrivalOfItsEvaluationToItsEnd() {
        Evaluation row = EvalBrokerTest.pending(1, "a", 50);
        assertFalse(broker.isPlanning(JOB));
        broker.observe(EvalBrokerTest.delayed(2, "a", 9_000), 0);
        assertFalse(broker.isPlanning(JOB));
        broker.observe(row, 0);
        assertTrue(broker.isPlanning(JOB));

        broker.observe(EvalBrokerTest.answered(row, Evaluation.Status.COMPLETE, 1, 3), 0);

        assertFalse(broker.isPlanning(JOB));
        assertEquals(0, broker.readyCount());
    }

    @Test
    void leasesAnEvaluationAtOnceWhoseTimeHasJustCome() {
        broker.observe(EvalBrokerTest.delayed(1, "a", 500), 500);

        assertEquals(1, broker.readyCount());
    }

    @Test
    void givesTheLogALeaseTimeToShowAConclusion() {
        broker.observe(EvalBrokerTest.pending(1, "a", 50), 0);
        long token = broker.lease(0).token();

        broker.response(new Conclusion(1, Evaluation.Status.COMPLETE, 1, List.of()), token, Shortfall.NONE, null, 700);

        assertEquals(60_700, broker.nextDeadlineMs());
    }

    @Test
    void reordersEvaluationsWhosePriorityHasChanged() {
        List.of(1, 2, 3).forEach(id -> broker.observe(EvalBrokerTest.pending(id, "a", 50), 0));
        broker.observe(EvalBrokerTest.pending(4, "b", 50), 0);

        broker.observe(EvalBrokerTest.pending(4, "b", 60), 0);
        broker.observe(EvalBrokerTest.pending(2, "a", 60), 0);
        assertEquals(4, broker.lease(0).evaluation().id());
        broker.observe(EvalBrokerTest.answered(broker.lease(0).evaluation(), Evaluation.Status.COMPLETE, 1, 5), 0);

        assertEquals(2, broker.lease(0).evaluation().id());
        assertEquals(List.of("CANCELED 3"), requests);
    }

    @Test
    void followsAFailedEvaluationUpAfterItsWait() {
        BrokerConfig config = new BrokerConfig(100, 1, 0, 0, 5_000, 0, 100);
        EvalBroker strict = new EvalBroker(config, this);
        strict.lead(EvalBrokerTest.emptyView(1), 0);
        strict.observe(EvalBrokerTest.pending(1, "a", 50), 0);

        strict.nack(1, strict.lease(0).token(), 70);

        assertEquals(List.of("FAILED 1", "follow-up at 5070"), requests);
    }

    @Test
    void forgetsEverythingWhenItFollows() {
        broker.observe(EvalBrokerTest.pending(1, "a", 50), 0);
        broker.observe(EvalBrokerTest.delayed(2, "b", 9_000), 0);
        broker.observe(EvalBrokerTest.blocked(3, "c", 1, 3), 0);

        broker.follow();

        assertEquals(List.of(0, 0, 0), List.of(broker.trackedCount(), broker.readyCount(), broker.blockedCount()));
        assertEquals(Long.MAX_VALUE, broker.nextDeadlineMs());
        assertFalse(broker.isPlanning(JOB));
    }

    @Test
    void beginsWithTheOpenEvaluationsOfItsView() {
        StateStore store = new StateStore();
        store.tx().putEvaluation(StateSamples.evaluation(1, 0, JOB));

        broker.lead(store.commit(1, 0), 0);

        assertEquals(1, broker.readyCount());
    }

    @Test
    void keepsDeadlinesInOrderAlsoEqualOnes() {
        broker.observe(EvalBrokerTest.delayed(1, "a", 900), 0);
        broker.observe(EvalBrokerTest.delayed(2, "b", 500), 0);
        broker.observe(EvalBrokerTest.delayed(3, "c", 500), 0);

        broker.advance(500);

        assertEquals(2, broker.readyCount());
        assertEquals(900, broker.nextDeadlineMs());
    }

    @Test
    void dropsAWokenEvaluationFromTheQueueWhenItFails() {
        EvalBroker strict = new EvalBroker(new BrokerConfig(100, 1, 0, 0, 0, 0, 100), this);
        strict.lead(EvalBrokerTest.emptyView(1), 0);
        strict.observe(EvalBrokerTest.blocked(1, "a", 1, 1), 0);
        strict.wake(1);
        strict.nack(1, strict.lease(0).token(), 0);
        requests.clear();

        strict.observe(EvalBrokerTest.blocked(2, "a", 2, 2), 0);

        assertEquals(List.of(), requests, "the failed one is not cancelled as well");
    }

    @Test
    void passesTheJobOnWhenItsEvaluationBlocks() {
        broker.observe(EvalBrokerTest.pending(1, "a", 50), 0);
        broker.observe(EvalBrokerTest.pending(2, "a", 50), 0);
        Lease first = broker.lease(0);

        broker.observe(EvalBrokerTest.blocked(1, "a", 5, 6), 0);

        assertEquals(1, broker.blockedCount());
        assertEquals(Long.MAX_VALUE, broker.nextDeadlineMs());
        Lease second = broker.lease(0);
        assertEquals(2, second.evaluation().id());
        assertTrue(second.token() > first.token());
    }

    @ParameterizedTest
    @CsvSource({"6, 1", "7, 0"})
    void blocksAWokenEvaluationAgainOnlyForANewerRow(long modifyIndex, int readyCount) {
        broker.observe(EvalBrokerTest.blocked(1, "a", 5, 6), 0);
        broker.wake(1);

        broker.observe(EvalBrokerTest.blocked(1, "a", 5, modifyIndex), 0);

        assertEquals(readyCount, broker.readyCount());
    }

    @Test
    void wakesAnEvaluationWithTheRowThatBlockedIt() {
        Evaluation blocked = EvalBrokerTest.blocked(1, "a", 5, 6);
        broker.observe(EvalBrokerTest.pending(1, "a", 50), 0);
        broker.observe(blocked, 0);

        broker.wake(1);

        assertEquals(blocked, broker.lease(0).evaluation());
    }

    @ParameterizedTest
    @CsvSource({"5, CANCELED 1, 2", "4, CANCELED 2, 1"})
    void ofTwoBlockedEvaluationsKeepsTheLaterUnlessItSawAnOlderView(long snapshotIndex, String request, long keptId) {
        broker.observe(EvalBrokerTest.blocked(1, "a", 5, 6), 0);

        broker.observe(EvalBrokerTest.blocked(2, "a", snapshotIndex, 7), 0);

        assertEquals(List.of(request), requests);
        broker.wake(keptId);
        assertEquals(keptId, broker.lease(0).evaluation().id());
    }

    @Test
    void passesTheJobOnWhenAWokenEvaluationIsSuperseded() {
        broker.observe(EvalBrokerTest.blocked(1, "a", 5, 6), 0);
        broker.wake(1);
        broker.observe(EvalBrokerTest.pending(3, "a", 50), 0);

        broker.observe(EvalBrokerTest.blocked(2, "a", 7, 8), 0);

        assertEquals(1, broker.readyCount());
        assertEquals(3, broker.lease(0).evaluation().id());
    }

    @Test
    void cancelsNoEvaluationThatWasCancelledUnderItsLease() {
        Evaluation row = EvalBrokerTest.blocked(1, "a", 5, 6);
        broker.observe(row, 0);
        broker.wake(1);
        broker.lease(0);
        broker.observe(EvalBrokerTest.answered(row, Evaluation.Status.CANCELED, 5, 7), 0);

        broker.observe(EvalBrokerTest.blocked(2, "a", 8, 9), 0);

        assertEquals(List.of(), requests);
        assertTrue(broker.isPlanning(JOB));
    }

    @ParameterizedTest
    @CsvSource({"9, 2, CANCELED 3", "3, 3, CANCELED 2"})
    void ofWaitingEvaluationsRunsTheLastModifiedAndThenTheNewest(long modifyIndex, long nextId, String request) {
        Evaluation second = EvalBrokerTest.pending(2, "a", 50);
        broker.observe(EvalBrokerTest.pending(1, "a", 50), 0);
        broker.observe(EvalBrokerTest.answered(second, Evaluation.Status.PENDING, 0, modifyIndex), 0);
        broker.observe(EvalBrokerTest.pending(3, "a", 50), 0);

        broker.observe(EvalBrokerTest.answered(broker.lease(0).evaluation(), Evaluation.Status.COMPLETE, 1, 10), 0);

        assertTrue(broker.isPlanning(JOB));
        assertEquals(nextId, broker.lease(0).evaluation().id());
        assertEquals(List.of(request), requests);
    }

    @ParameterizedTest
    @CsvSource({"SERVICE, false, 9, 0", "SERVICE, true, 9, 1", "SYSTEM, true, 9, 0", "SYSTEM, true, 3, 1"})
    void endsAWaitWhenAllIsPlacedOrASystemJobHasNotRenewedIt(
            JobType type, boolean hasFailures, long concludedIndex, int blockedCount) {
        Evaluation row =
                EvalBrokerTest.pending(2, "a", 50).toBuilder().type(type).build();
        GroupFailure failure = new GroupFailure("web", 1, 0, 0, 0, new TreeMap<>(), new TreeMap<>());
        broker.observe(row, 0);
        broker.observe(EvalBrokerTest.blocked(3, "a", 2, 3), 0);

        List<GroupFailure> failures = hasFailures ? List.of(failure) : List.of();
        broker.observe(row.withStatus(Evaluation.Status.COMPLETE, 2, failures, concludedIndex), 0);

        assertEquals(blockedCount, broker.blockedCount());
    }

    @Test
    void dropsTheRetryOfAnEvaluationThatIsWokenEarlier() {
        Evaluation row = EvalBrokerTest.blocked(1, "a", 1, 1);
        broker.observe(
                row.toBuilder().trigger(Evaluation.Trigger.MAX_PLAN_ATTEMPTS).build(), 0);
        assertEquals(60_000, broker.nextDeadlineMs());

        broker.wake(1);

        assertEquals(Long.MAX_VALUE, broker.nextDeadlineMs());
    }

    /** Blocks and wakes the job, which first found no node with the evaluation {@code sinceId}. */
    private void wake(long id, String job, long sinceId) {
        Evaluation row = EvalBrokerTest.blocked(id, job, 1, 1);
        broker.observe(
                row.toBuilder()
                        .blockage(Blockage.NONE.withSince(new Blockage.Since(sinceId, 0)))
                        .build(),
                0);
        broker.wake(id);
    }

    private List<Long> leaseAll() {
        return Stream.generate(() -> broker.lease(0))
                .takeWhile(Objects::nonNull)
                .map(lease -> lease.evaluation().id())
                .toList();
    }

    @Test
    void leasesAWokenJobBeforeLaterSubmissionsButNotBeforeEarlierOrMoreImportantOnes() {
        broker.observe(EvalBrokerTest.pending(1, "earlier", 50), 0);
        broker.observe(EvalBrokerTest.pending(4, "later", 50), 0);
        broker.observe(EvalBrokerTest.pending(5, "important", 60), 0);
        wake(6, "first", 2);
        wake(7, "second", 3);

        assertEquals(List.of(5L, 1L, 6L, 7L, 4L), leaseAll());
    }

    @ParameterizedTest
    @CsvSource({"50, 64", "40, 200"})
    void letsSubmissionsOfEqualPriorityTakeTurnsWithAFloodOfWokenJobs(int priority, int wokenFirstCount) {
        for (int i = 1; i <= 200; i++) {
            broker.observe(EvalBrokerTest.pending(1_000 + i, "new" + i, priority), 0);
            wake(2_000 + i, "woken" + i, i);
        }

        List<Long> ids = leaseAll();

        assertEquals(wokenFirstCount, ids.indexOf(1_001L));
        assertEquals(priority == 50 ? 128 : 64, ids.indexOf(2_065L));
    }

    @Test
    void aLeaseHasThePositionOfItsWaitOrElseOfItsEvaluation() {
        Evaluation row = EvalBrokerTest.pending(4, "a", 50);
        QueuePosition waiting = new QueuePosition(50, 2);

        assertEquals(waiting, new Lease(row, 1, 0, 0, waiting, 0).position());
        assertEquals(new QueuePosition(50, 4), new Lease(row, 1, 0, 0, null, 0).position());
    }

    @Override
    public void conclude(Evaluation evaluation, Evaluation.Status status) {
        requests.add(status + " " + evaluation.id());
    }

    @Override
    public void followUp(JobKey job, Evaluation.Trigger trigger, long waitUntilMs) {
        requests.add("follow-up at " + waitUntilMs);
    }
}
