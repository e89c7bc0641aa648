package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorkerSessionTest implements WorkerSession.Effects {
    private static final Node NODE = Node.of("a", "dc1", new Resources(1_000, 1_000, 1_000));
    private static final AllocationId ID = AllocationId.of(1, 1, 0);
    private static final Work TASK = Work.builder(ID, "task").build();
    private static final Work SERVICE = Work.builder(AllocationId.of(1, 2, 0), "service")
            .service(true)
            .minHealthyTimeMs(500)
            .healthyDeadlineMs(5_000)
            .build();

    private final List<String> effects = new ArrayList<>();
    private final List<SessionRequest> requests = new ArrayList<>();
    private final WorkerSession session = new WorkerSession(NODE, "first", this, WorkerSession.QUIET_MS);
    private long leaseMs = 600_000;
    private long nowMs;

    @Override
    public void send(long callNumber, SessionRequest request) {
        requests.add(request);
    }

    @Override
    public void start(Work work) {
        effects.add("start " + work.name());
    }

    @Override
    public void stop(AllocationId id) {
        effects.add("stop");
    }

    @Override
    public void log(Level level, String message) {}

    @BeforeEach
    void learnIndex() {
        at(0);
        respond(SessionResponse.builder(Status.NO_SESSION).index(5));
    }

    private long at(long newMs) {
        nowMs = newMs;
        return session.onTime(nowMs);
    }

    private void respond(SessionResponse.Builder response) {
        session.onResponse(requests.size(), response.build(), nowMs);
        at(nowMs);
    }

    private SessionResponse.Builder accepted() {
        return SessionResponse.builder(Status.ACCEPTED)
                .index(9)
                .leaseMs(leaseMs)
                .stored(true);
    }

    private void give(Work... work) {
        respond(accepted().start(List.of(work)));
    }

    private void end(Work work, Outcome outcome) {
        session.onEnd(WorkReport.ended(work.id(), outcome, ""), nowMs);
        at(nowMs);
    }

    private SessionRequest last() {
        return requests.get(requests.size() - 1);
    }

    private WorkReport report() {
        return last().reports().get(0);
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 1500", "5000, 0, 6500", "0, 700, 700", "0, 9000, 1500"})
    void givesUpATaskWhenItsLeaseEndsCountedFromTheSending(long lostAfterMs, long stopAfterMs, long endMs) {
        leaseMs = 1_500;
        at(400);
        give(Work.builder(ID, "task")
                .lostAfterMs(lostAfterMs)
                .stopAfterMs(stopAfterMs)
                .build());
        assertEquals(endMs, at(endMs - 1));
        assertEquals(List.of("start task"), effects);

        at(endMs);
        assertEquals(List.of("start task", "stop"), effects);
        end(TASK, Outcome.SUCCEEDED);
        at(endMs + 1_000);
        assertEquals(Outcome.LOST, report().outcome(), "although the task has returned normally");
    }

    @Test
    void aResponseAfterAPauseStartsNothingAndRevivesNothing() {
        leaseMs = 1_500;
        nowMs = 1_500;
        give(TASK);
        assertEquals(List.of(), effects);

        give(TASK);
        at(2_900);
        nowMs = 3_000;
        give();
        assertEquals(List.of("start task", "stop"), effects);
    }

    @Test
    void putsOffACallThatOnlyWaitsIfEachEndWasReplaced() {
        Work second = Work.builder(AllocationId.of(1, 1, 1), "second").build();
        Work third = Work.builder(AllocationId.of(1, 1, 2), "third").build();
        give(TASK);
        end(TASK, Outcome.SUCCEEDED);
        int before = requests.size();

        give(second);
        assertEquals(WorkerSession.QUIET_MS, at(1));
        assertEquals(before, requests.size());
        end(second, Outcome.SUCCEEDED);
        assertEquals(before + 1, requests.size(), "an end goes at once");

        give(third);
        at(1 + WorkerSession.QUIET_MS);
        assertEquals(before + 2, requests.size());
        end(third, Outcome.SUCCEEDED);
        give();
        assertEquals(before + 4, requests.size(), "a node with room waits for work at once");
    }

    @Test
    void keepsAnEndUntilACallThatHadItIsStored() {
        give(TASK);
        assertNull(last().node());
        int before = requests.size();
        end(TASK, Outcome.FAILED);
        session.onResponse(before, accepted().build(), nowMs);
        assertEquals(0, last().waitMs());

        respond(accepted().stored(false));
        assertEquals(before + 1, requests.size(), "it pauses");
        at(20);
        assertEquals(Outcome.FAILED, report().outcome());
        give();
        assertEquals(List.of(), last().reports());
    }

    @Test
    void aResponseThatStoresNothingRenewsTheLease() {
        leaseMs = 1_500;
        give(TASK);
        for (long ms = 250; ms < 5_000; ms += 250) {
            at(ms);
            respond(accepted().stored(false));
        }
        assertEquals(List.of("start task"), effects);
    }

    @Test
    void sendsLargeResultsInSeveralRequests() {
        List<Work> work = IntStream.range(0, 3)
                .mapToObj(
                        row -> Work.builder(AllocationId.of(1, 1, row), "task").build())
                .toList();
        respond(accepted().start(work));
        Opaque result = Opaque.of(new byte[600_000]);
        work.forEach(task -> session.onEnd(
                WorkReport.builder(task.id())
                        .outcome(Outcome.SUCCEEDED)
                        .result(result)
                        .build(),
                0));
        at(0);
        assertEquals(
                List.of(true, true, false),
                last().reports().stream().map(WorkReport::hasEnded).toList());

        give();
        assertEquals(result, report().result());
    }

    @Test
    void reportsTheEndOfWhatItIsToStopAndNeverStarted() {
        respond(accepted().stop(List.of(ID)));
        assertEquals(Outcome.LOST, report().outcome());
    }

    /** After a restore the engine may want the allocation again, and would take "complete" for a success. */
    @Test
    void reportsATaskThatItWasToStopAsLost() {
        give(TASK);
        respond(accepted().stop(List.of(ID)));
        assertTrue(report().isStopping());
        end(TASK, Outcome.SUCCEEDED);

        assertEquals(Outcome.LOST, report().outcome());
    }

    @Test
    void stopsItsTasksAndRegistersAgainWhenItsNodeWasRemoved() {
        give(TASK);
        respond(SessionResponse.builder(Status.NO_SESSION).index(12));

        assertEquals(List.of("start task", "stop"), effects);
        assertEquals(NODE, last().node());
        assertEquals(12, last().index());
    }

    @Test
    void returnsWhatItIsGivenWhileItLeaves() {
        session.leave(60_000);
        give(TASK);

        assertEquals(List.of(), effects);
        assertEquals(Outcome.LOST, report().outcome());
        assertTrue(last().isLeaving());
    }

    @Test
    void leavesOnceItsTasksHaveEndedAndThatIsStored() {
        give(TASK, SERVICE);
        session.leave(60_000);
        at(0);
        assertTrue(last().isLeaving());
        give();
        assertEquals(List.of("start task", "start service"), effects);

        end(TASK, Outcome.SUCCEEDED);
        assertEquals("stop", effects.get(2), "the service");
        assertEquals(Outcome.SUCCEEDED, report().outcome());
        end(SERVICE, Outcome.SUCCEEDED);
        give();
        assertFalse(session.isOver());
        give();
        assertTrue(session.isOver());
    }

    @Test
    void stopsItsTasksWhenTheTimeToLeaveIsOverAndGivesUpWithoutAnEngine() {
        give(TASK);
        session.leave(3_000);
        assertEquals(3_000, at(2_999));
        at(3_000);
        assertEquals(List.of("start task", "stop"), effects);

        end(TASK, Outcome.SUCCEEDED);
        at(12_999);
        assertFalse(session.isOver());
        at(13_000);
        assertTrue(session.isOver());
    }

    @Test
    void triesToReportASuccessForAllTheTimeThatItHasToLeave() {
        give(TASK);
        session.leave(60_000);
        end(TASK, Outcome.SUCCEEDED);
        at(59_999);
        assertFalse(session.isOver());
    }

    @Test
    void aServiceIsHealthyOnceItHasBeenReadyForItsMinimumTime() {
        give(SERVICE);
        session.onReady(SERVICE.id(), 2_000);
        assertEquals(2_500, at(2_499));
        assertEquals(Health.UNKNOWN, report().health());
        at(2_500);
        assertEquals(Health.HEALTHY, report().health());
    }

    @Test
    void aServiceThatIsNeverReadyIsUnhealthyAtItsDeadline() {
        give(SERVICE);
        assertEquals(5_000, at(4_999));
        at(5_000);
        assertEquals(Health.UNHEALTHY, report().health());
    }

    @Test
    void aServiceThatReturnsIsFailingAndStartsAgainAfterAGrowingDelay() {
        give(SERVICE);
        for (long delayMs : new long[] {1_000, 2_000, 4_000}) {
            session.onReady(SERVICE.id(), nowMs);
            end(SERVICE, Outcome.SUCCEEDED);
            assertTrue(report().isFailing());
            effects.clear();
            at(nowMs + delayMs - 1);
            assertEquals(List.of(), effects);
            at(nowMs + 1);
            assertEquals(List.of("start service"), effects);
        }
        session.onReady(SERVICE.id(), nowMs);
        at(nowMs + 500);
        assertFalse(report().isFailing());
    }

    @Test
    void aServiceThatAwaitsItsRestartEndsAtOnceWhenItIsStopped() {
        give(SERVICE);
        end(SERVICE, Outcome.SUCCEEDED);
        respond(accepted().stop(List.of(SERVICE.id())));
        at(2_000);

        assertEquals(List.of("start service"), effects);
        assertEquals(Outcome.LOST, report().outcome());
    }

    @Test
    void progressReplacesAWaitingCallOnceASecond() {
        give(TASK);
        session.onProgress(ID, "half");
        assertEquals(1_000, at(1));
        at(1_000);
        assertEquals("half", report().progress());
    }

    @Test
    void givesUpATaskEarlierIfARenewalShortensTheLease() {
        give(TASK);
        leaseMs = 1_500;
        give();
        at(1_499);
        assertEquals(List.of("start task"), effects);
        at(1_500);
        assertEquals(List.of("start task", "stop"), effects);
    }
}
