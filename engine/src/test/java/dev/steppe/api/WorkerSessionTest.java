package dev.steppe.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WorkerSessionTest implements WorkerSession.Tasks {
    private static final Node NODE = Node.of("a", "dc1", new Resources(1_000, 1_000, 1_000));
    private static final AllocationId ID = AllocationId.of(1, 1, 0);
    private static final long LEASE_MS = 1_500;

    private final List<String> calls = new ArrayList<>();
    private final WorkerSession session = new WorkerSession(NODE, "first", this);

    @Override
    public void start(Start start) {
        calls.add("start");
    }

    @Override
    public void stop(AllocationId id) {
        calls.add("stop");
    }

    private static List<Start> work(Disconnect policy) {
        TaskGroup group = TaskGroup.of("g", 1, Task.of("run", "own", 100, 100));
        Job job = Job.batch("build", group.withPolicies(group.policies().withDisconnect(policy)));
        return List.of(new Start(ID, new Allocation.Slot(job.key(), "g", 0), 7, job, Held.NONE));
    }

    private void accept(long sentMs, long nowMs, List<Start> starts, AllocationId... stops) {
        var response = new WorkerResponse(Status.ACCEPTED, 9, LEASE_MS, starts, List.of(stops), "");
        session.onAccepted(session.request(0), response, sentMs, nowMs);
    }

    private Outcome reportedEnding() {
        return session.request(0).reports().get(0).ending();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 1600", "5000, 0, 6600", "0, 700, 800", "0, 9000, 1600"})
    void givesUpATaskWhenItsLeaseEndsCountedFromTheSending(long lostAfterMs, long stopAfterMs, long endMs) {
        accept(100, 400, work(new Disconnect(lostAfterMs, stopAfterMs, true, Disconnect.Keep.BEST_SCORE)));
        assertEquals(endMs, session.onTime(endMs - 1));
        assertEquals(List.of("start"), calls);

        session.onTime(endMs);
        assertEquals(List.of("start", "stop"), calls);
        assertEquals(List.of(ID), session.request(0).stopping());
        session.onEnd(ID, null);
        assertEquals(Outcome.LOST, reportedEnding(), "although the task has returned normally");
    }

    @Test
    void aResponseAfterAPauseStartsNothingAndRevivesNothing() {
        accept(0, LEASE_MS, work(Disconnect.DEFAULT));
        assertEquals(List.of(), calls);

        accept(2_000, 2_000, work(Disconnect.DEFAULT));
        accept(3_400, 3_500, List.of());
        assertEquals(List.of("start", "stop"), calls);
    }

    @Test
    void keepsAnEndUntilACallThatHadItIsAccepted() {
        accept(0, 0, work(Disconnect.DEFAULT));
        WorkerRequest before = session.request(100);
        assertEquals(100, before.waitMs());
        assertNull(before.node());
        session.onEnd(ID, "no disk");
        session.onAccepted(before, new WorkerResponse(Status.ACCEPTED, 9, LEASE_MS, List.of(), List.of(), ""), 0, 0);

        assertEquals(
                List.of(AllocationReport.failed(ID, "no disk")),
                session.request(100).reports());
        assertEquals(0, session.request(100).waitMs());
        accept(0, 0, List.of());
        assertEquals(List.of(), session.request(0).reports());
    }

    @Test
    void reportsTheEndOfWhatItIsToStopAndNeverStarted() {
        accept(0, 0, List.of(), ID);
        assertEquals(Outcome.LOST, reportedEnding());
    }

    /** After a restore the engine may want the allocation again, and would take "complete" for a success. */
    @Test
    void reportsATaskThatItWasToStopAsLost() {
        accept(0, 0, work(Disconnect.DEFAULT));
        accept(0, 0, List.of(), ID);
        session.onEnd(ID, null);

        assertEquals(Outcome.LOST, reportedEnding());
    }

    @Test
    void stopsItsTasksAndRegistersAgainWhenItsNodeWasRemoved() {
        accept(0, 0, work(Disconnect.DEFAULT));
        session.onNoSession(new WorkerResponse(Status.NO_SESSION, 12, 0, List.of(), List.of(), ""));

        assertEquals(List.of("start", "stop"), calls);
        assertEquals(NODE, session.request(0).node());
        assertEquals(12, session.request(0).index());
    }

    @Test
    void returnsWhatItIsGivenWhileItCloses() {
        session.close();
        assertEquals(0, session.request(0).startsMax());
        accept(0, 0, work(Disconnect.DEFAULT));

        assertEquals(List.of(), calls);
        assertEquals(Outcome.LOST, reportedEnding());
    }
}
