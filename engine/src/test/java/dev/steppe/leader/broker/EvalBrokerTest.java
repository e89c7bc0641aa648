package dev.steppe.leader.broker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.command.Command.ConcludeEvaluations.Conclusion;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Evaluation.Status;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class EvalBrokerTest {
    private final List<String> requests = new ArrayList<>();
    private final EvalBroker broker = new EvalBroker(BrokerConfig.DEFAULT, new BrokerOutput() {
        @Override
        public void conclude(Evaluation evaluation, Status status) {
            requests.add(status + " " + evaluation.id());
        }

        @Override
        public void followUp(JobKey job, Trigger trigger, long waitUntilMs) {
            requests.add(trigger + " " + job + " " + waitUntilMs);
        }
    });

    EvalBrokerTest() {
        broker.lead(emptyView(1), 0);
    }

    @Test
    void leasesByPriorityThenAge() {
        broker.observe(pending(1, "a", 10), 0);
        broker.observe(pending(2, "b", 30), 0);
        broker.observe(pending(3, "c", 20), 0);
        broker.observe(pending(4, "d", 20), 0);
        assertEquals(2, lease(0).evaluation().id());
        assertEquals(3, lease(0).evaluation().id());
        assertEquals(4, lease(0).evaluation().id());
        assertEquals(1, lease(0).evaluation().id());
        assertNull(broker.lease(0));
    }

    @Test
    void leasesOneEvaluationOfAJobAtATime() {
        broker.observe(pending(1, "a", 50), 0);
        broker.observe(pending(2, "a", 50), 0);
        assertEquals(1, lease(0).evaluation().id());
        assertNull(broker.lease(0));
        broker.observe(answered(pending(1, "a", 50), Status.COMPLETE, 5, 6), 0);
        assertEquals(2, lease(0).evaluation().id());
    }

    @ParameterizedTest
    @ValueSource(strings = {"response", "nack", "expiry"})
    void keepsAJobWithThePlannerOfACancelledEvaluation(String end) {
        broker.observe(pending(1, "a", 50), 0);
        long token = lease(0).token();
        broker.observe(answered(pending(1, "a", 50), Status.CANCELED, 0, 7), 0);
        broker.observe(pending(2, "a", 50), 0);
        assertNull(broker.lease(0));
        switch (end) {
            case "response" ->
                assertFalse(broker.response(complete(1), token, Shortfall.NONE, null, 0), "nothing is left to write");
            case "nack" -> broker.nack(1, token, 0);
            default -> broker.advance(BrokerConfig.DEFAULT.leaseMs());
        }
        assertEquals(2, lease(0).evaluation().id());
        assertEquals(1, broker.trackedCount());
    }

    @Test
    void freesAJobWhoseEvaluationIsCancelledAfterTheResponse() {
        broker.observe(pending(1, "a", 50), 0);
        broker.observe(pending(2, "a", 50), 0);
        assertTrue(broker.response(complete(1), lease(0).token(), Shortfall.NONE, null, 0));
        broker.observe(answered(pending(1, "a", 50), Status.CANCELED, 0, 7), 0);
        assertEquals(2, lease(0).evaluation().id());
    }

    /** The queue derives from the row which nodes are worth another attempt. */
    @ParameterizedTest
    @CsvSource({"web, false", "api, true"})
    void writesThatABlockedEvaluationWaitsForAnotherGroup(String group, boolean isWritten) {
        broker.observe(pending(1, "a", 50).withStatus(Status.BLOCKED, 1, failuresOf("web"), 1), 0);
        broker.wake(1);
        Conclusion conclusion = new Conclusion(1, Status.BLOCKED, 2, failuresOf(group));
        assertEquals(isWritten, broker.response(conclusion, lease(0).token(), Shortfall.NONE, Claims.NONE, 0));
    }

    @Test
    void countsNoDeliveryWhosePlanTheLogDeclined() {
        broker.observe(pending(1, "a", 50), 0);
        for (long nowMs = 0; nowMs < 10_000; nowMs += BrokerConfig.DEFAULT.firstRedeliveryMs()) {
            broker.advance(nowMs);
            broker.postpone(1, lease(nowMs).token(), nowMs);
        }
        assertEquals(List.of(), requests);
    }

    @Test
    void leasesTheNewestWaitingEvaluationAndCancelsTheOthers() {
        for (int id = 1; id <= 5; id++) {
            broker.observe(pending(id, "a", 50), 0);
        }
        assertEquals(1, lease(0).evaluation().id());
        broker.observe(answered(pending(1, "a", 50), Status.COMPLETE, 5, 6), 0);
        assertEquals(5, lease(0).evaluation().id());
        assertEquals(List.of("CANCELED 4", "CANCELED 3", "CANCELED 2"), requests);
    }

    @Test
    void leasesNothingOnAViewOlderThanItsLeadership() {
        broker.lead(emptyView(78), 0);
        broker.observe(pending(1, "a", 50), 0);
        assertEquals(78, lease(0).waitIndex(), "evaluations newer than this one may have been cancelled for it");
    }

    @Test
    void repeatsAConclusionThatNoRowConfirms() {
        for (int id = 1; id <= 3; id++) {
            broker.observe(pending(id, "a", 50), 0);
        }
        lease(0);
        broker.observe(answered(pending(1, "a", 50), Status.COMPLETE, 5, 6), 0);
        assertEquals(List.of("CANCELED 2"), requests);
        broker.advance(59_999);
        assertEquals(List.of("CANCELED 2"), requests);
        broker.advance(60_000);
        assertEquals(List.of("CANCELED 2", "CANCELED 2"), requests);
        broker.observe(answered(pending(2, "a", 50), Status.CANCELED, 0, 7), 60_000);
        broker.advance(500_000);
        assertEquals(List.of("CANCELED 2", "CANCELED 2"), requests);
    }

    @Test
    void freesAJobWhoseFailedEvaluationWasNotRecorded() {
        broker.observe(pending(1, "a", 50), 0);
        long nowMs = 0;
        for (int delivery = 1; delivery <= 3; delivery++) {
            Lease lease = lease(nowMs);
            broker.nack(1, lease.token(), nowMs);
            nowMs += 100_000;
            broker.advance(nowMs);
        }
        broker.observe(pending(2, "a", 50), nowMs);
        assertNull(broker.lease(nowMs));
        assertEquals(2, requests.stream().filter("FAILED 1"::equals).count());
        assertEquals(
                1,
                requests.stream()
                        .filter(request -> request.startsWith("FAILED_FOLLOW_UP"))
                        .count());
        broker.observe(answered(pending(1, "a", 50), Status.FAILED, 0, 9), nowMs);
        assertEquals(2, lease(nowMs).evaluation().id());
    }

    @Test
    void ignoresAnEvaluationThatItKnows() {
        broker.observe(pending(1, "a", 50), 0);
        broker.observe(pending(1, "a", 50), 0);
        lease(0);
        broker.observe(pending(1, "a", 50), 0);
        assertNull(broker.lease(0));
        assertEquals(1, broker.trackedCount());
    }

    @Test
    void makesTheNextPlannerWaitForTheLastResponse() {
        broker.observe(pending(1, "a", 50), 0);
        assertEquals(1, lease(0).waitIndex());
        broker.observe(pending(2, "a", 50), 0);
        broker.observe(answered(pending(1, "a", 50), Status.COMPLETE, 5, 9), 0);
        assertEquals(9, lease(0).waitIndex());
    }

    @Test
    void redeliversALeaseThatRanOut() {
        broker.observe(pending(1, "a", 50), 0);
        Lease first = lease(0);
        assertEquals(60_000, broker.nextDeadlineMs());
        broker.advance(59_999);
        assertNull(broker.lease(59_999));
        broker.advance(60_000);
        assertNull(broker.lease(60_000));
        assertEquals(61_000, broker.nextDeadlineMs());
        broker.advance(61_000);
        Lease second = lease(61_000);
        assertNotEquals(first.token(), second.token());
        assertFalse(broker.nack(1, first.token(), 61_001), "an old token has no lease");
        assertTrue(broker.nack(1, second.token(), 61_001));
        assertEquals(81_001, broker.nextDeadlineMs());
    }

    @Test
    void keepsALeaseThatIsExtended() {
        broker.observe(pending(1, "a", 50), 0);
        Lease lease = lease(0);
        assertTrue(broker.extend(1, lease.token(), 50_000));
        broker.advance(100_000);
        assertTrue(broker.extend(1, lease.token(), 100_000));
        assertFalse(broker.extend(1, lease.token() + 1, 100_000));
        broker.advance(160_000);
        assertFalse(broker.extend(1, lease.token(), 160_000));
    }

    @Test
    void failsAnEvaluationThatCameBackTooOften() {
        broker.observe(pending(1, "a", 50), 0);
        broker.observe(pending(2, "a", 50), 0);
        long nowMs = 0;
        for (int delivery = 1; delivery <= 3; delivery++) {
            Lease lease = lease(nowMs);
            assertTrue(broker.nack(1, lease.token(), nowMs));
            nowMs += delivery < 3 ? 100_000 : 0;
            broker.advance(nowMs);
        }
        assertEquals("FAILED 1", requests.get(0));
        assertTrue(requests.get(1).startsWith("FAILED_FOLLOW_UP default/a "), requests::toString);
        assertEquals(2, requests.size());
        assertNull(broker.lease(nowMs), "the turn passes on when the log says so, not before");
        broker.observe(answered(pending(1, "a", 50), Status.FAILED, 0, 9), nowMs);
        assertEquals(2, lease(nowMs).evaluation().id());
    }

    @Test
    void spreadsFollowUpsOverFiveMinutes() {
        for (int id = 1; id <= 1_000; id++) {
            long waitMs = BrokerConfig.DEFAULT.followUpWaitMs(Evaluation.idAt(id, 0));
            assertTrue(waitMs >= 60_000 && waitMs < 360_000, "wait " + waitMs);
        }
        assertNotEquals(BrokerConfig.DEFAULT.followUpWaitMs(65_536), BrokerConfig.DEFAULT.followUpWaitMs(131_072));
    }

    @Test
    void hidesADelayedEvaluationUntilItsTime() {
        broker.observe(delayed(1, "a", 5_000), 1_000);
        broker.observe(pending(2, "a", 50), 1_000);
        assertEquals(2, lease(1_000).evaluation().id(), "a delayed one holds no turn");
        broker.observe(answered(pending(2, "a", 50), Status.COMPLETE, 3, 4), 2_000);
        assertNull(broker.lease(4_999));
        assertEquals(5_000, broker.nextDeadlineMs());
        broker.advance(5_000);
        assertEquals(1, lease(5_000).evaluation().id());
    }

    @Test
    void leasesAWokenEvaluationOnTheViewThatWokeIt() {
        broker.lead(emptyView(20), 0);
        broker.observe(blocked(1, "a", 10, 11), 0);
        broker.observe(blocked(2, "b", 10, 11), 0);
        broker.wake(1);
        assertEquals(20, lease(0).waitIndex());
        assertNull(broker.lease(0));
    }

    @Test
    void keepsAWokenEvaluationWhilePendingOnesOfItsJobGoFirst() {
        broker.observe(blocked(1, "a", 10, 11), 0);
        broker.observe(pending(2, "a", 50), 0);
        broker.observe(pending(3, "a", 50), 0);
        broker.wake(1);
        for (int id = 2; id <= 3; id++) {
            assertEquals(id, lease(0).evaluation().id());
            broker.observe(answered(pending(id, "a", 50), Status.FAILED, 12, 12 + id), 0);
        }
        assertEquals(1, lease(0).evaluation().id());
        assertEquals(List.of(), requests);
    }

    @Test
    void keepsTheNewerOfTwoBlockedEvaluations() {
        broker.observe(blocked(1, "a", 100, 101), 0);
        broker.observe(blocked(2, "a", 101, 102), 0);
        broker.observe(blocked(3, "a", 102, 103), 0);
        broker.observe(blocked(4, "a", 100, 104), 0);
        assertEquals(List.of("CANCELED 1", "CANCELED 2", "CANCELED 4"), requests);
        assertEquals(1, broker.blockedCount());
    }

    @Test
    void cancelsABlockedEvaluationThatALaterAnswerCovers() {
        broker.observe(blocked(1, "a", 10, 11), 0);
        broker.observe(pending(20, "a", 50), 0);
        lease(0);
        broker.observe(answered(pending(20, "a", 50), Status.COMPLETE, 21, 22), 0);
        assertEquals(List.of("CANCELED 1"), requests);
        assertNull(broker.lease(0));
        broker.observe(answered(blocked(1, "a", 10, 11), Status.CANCELED, 10, 31), 0);
        assertEquals(0, broker.trackedCount());
    }

    @Test
    void refusesATokenOfAnotherEvaluation() {
        broker.observe(pending(1, "a", 50), 0);
        broker.observe(pending(2, "b", 50), 0);
        Lease lease = lease(0);
        lease(0);
        assertFalse(broker.nack(2, lease.token(), 0));
        assertFalse(broker.nack(3, lease.token(), 0));
        broker.observe(answered(pending(1, "a", 50), Status.COMPLETE, 2, 3), 0);
        assertFalse(broker.nack(1, lease.token(), 0), "the answer ended the lease");
    }

    private Lease lease(long nowMs) {
        Lease lease = broker.lease(nowMs);
        assertNotNull(lease);
        return lease;
    }

    private static List<GroupFailure> failuresOf(String group) {
        return List.of(new GroupFailure(group, 1, 0, 0, 0, new TreeMap<>(), new TreeMap<>()));
    }

    private static Conclusion complete(long evalId) {
        return new Conclusion(evalId, Status.COMPLETE, 5, List.of());
    }

    static StateView emptyView(long index) {
        return new StateStore().commit(index, 0);
    }

    static Evaluation pending(long id, String job, int priority) {
        return row(id, job, priority, 0);
    }

    static Evaluation delayed(long id, String job, long waitUntilMs) {
        return row(id, job, 50, waitUntilMs);
    }

    static Evaluation blocked(long id, String job, long snapshotIndex, long modifyIndex) {
        return answered(row(id, job, 50, 0), Status.BLOCKED, snapshotIndex, modifyIndex);
    }

    static Evaluation answered(Evaluation row, Status status, long snapshotIndex, long index) {
        return row.withStatus(status, snapshotIndex, List.of(), index);
    }

    private static Evaluation row(long id, String job, int priority, long waitUntilMs) {
        return new Evaluation(
                id,
                JobKey.of(job),
                priority,
                Trigger.JOB_REGISTER,
                Status.PENDING,
                waitUntilMs,
                0,
                0,
                List.of(),
                id,
                id);
    }
}
