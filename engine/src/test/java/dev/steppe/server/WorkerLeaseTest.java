package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.ReleasedCalls;
import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkReport;
import dev.steppe.api.WorkerRequest;
import dev.steppe.api.WorkerResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.leader.node.Assignments;
import dev.steppe.leader.node.HeartbeatConfig;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A worker reports an end to a member whose log takes no entry. */
final class WorkerLeaseTest implements WorkerCall.Host {
    private final ManualEngine region = new ManualEngine();
    private final CompletableFuture<EngineAnswer> entry = new CompletableFuture<>();
    private WorkerRequest request = WorkerRequest.first(node("a"), "first");
    private Runnable timeout = () -> {};
    private boolean hasBeaten;
    private boolean isDeposedAfterBeat;
    private boolean isBehind;

    @BeforeEach
    void startATask() {
        region.submit(batch("build", 1, task()));
        WorkerResponse response = region.done(region.engine.sync(request));
        while (response.start().isEmpty()) {
            request = request.after(response, List.of());
            response = region.done(region.engine.sync(request));
        }
        request = request.after(
                response,
                List.of(AllocationReport.complete(response.start().get(0).id())));
    }

    @AfterEach
    void close() {
        region.close();
    }

    private CompletableFuture<SessionResponse> exchange() {
        return new WorkerCall(this, ReleasedCalls.current(request)).run(view -> true);
    }

    @Test
    void aRefusedEntryLeavesTheLease() {
        Refusal diskFull = Refusal.of(RefusalCode.DISK_FULL, 1);
        entry.complete(EngineAnswer.Refused.of(diskFull));
        SessionResponse response = exchange().join();

        assertEquals(1_500, response.leaseMs());
        assertFalse(response.isStored());
        assertEquals(diskFull.message(), response.message());
    }

    @Test
    void aSlowEntryLeavesTheLease() {
        CompletableFuture<SessionResponse> response = exchange();
        assertFalse(response.isDone());
        timeout.run();

        assertTrue(response.isDone());
        assertEquals(1_500, response.join().leaseMs());
        assertFalse(response.join().isStored());
    }

    /** A worker of release 1.1 would forget its ends after {@code ACCEPTED}. */
    @Test
    void theReleasedResponseIsBusyWithALease() {
        entry.complete(new EngineAnswer.Busy());
        WorkerResponse response = WorkerCall.run(this, request, view -> true).join();

        assertEquals(Status.BUSY, response.status());
        assertEquals(1_500, response.leaseMs());
    }

    @Test
    void aLeaderThatIsNotConfirmedGrantsNoLease() {
        isDeposedAfterBeat = true;
        entry.complete(new EngineAnswer.Busy());
        assertEquals(0, exchange().join().leaseMs());
    }

    private CompletableFuture<SessionResponse> exchangeBehindTheLeader(AllocationId other) {
        isBehind = true;
        List<WorkReport> running =
                List.of(WorkReport.running(request.reports().get(0).id()), WorkReport.running(other));
        SessionRequest asked =
                ReleasedCalls.current(request).toBuilder().reports(running).build();
        CompletableFuture<SessionResponse> response = new WorkerCall(this, asked).run(view -> true);
        timeout.run();
        return response;
    }

    @Test
    void aMemberThatGetsNoViewPassesOnTheLeaseAndTheStopsOfItsLeader() {
        AllocationId unwanted = AllocationId.of(9, 9, 9);
        CompletableFuture<SessionResponse> response = exchangeBehindTheLeader(unwanted);

        assertTrue(response.isDone() && hasBeaten);
        assertEquals(1_500, response.join().leaseMs());
        assertFalse(response.join().isStored());
        assertEquals(List.of(unwanted), response.join().stop());
    }

    @Test
    void aMemberThatGetsNoViewGrantsNoLeaseOfADeposedLeader() {
        isDeposedAfterBeat = true;
        assertFalse(exchangeBehindTheLeader(AllocationId.of(9, 9, 9)).isDone());
    }

    @Override
    public StateView view() {
        return ((EngineViewOf) region.engine.view()).state();
    }

    @Override
    public CompletableFuture<StateView> current() {
        return isBehind ? new CompletableFuture<>() : confirmed();
    }

    private CompletableFuture<StateView> confirmed() {
        return hasBeaten && isDeposedAfterBeat
                ? CompletableFuture.failedFuture(new CancellationException())
                : CompletableFuture.completedFuture(view());
    }

    @Override
    public CompletableFuture<GatewayMessage.AllocationStates> readAtLeader(String nodeId) {
        var read = new GatewayMessage.ReadAllocationStates(1, nodeId);
        return confirmed().thenApply(view -> (GatewayMessage.AllocationStates) Assignments.states(read, view));
    }

    @Override
    public CompletableFuture<EngineAnswer> send(LongFunction<GatewayMessage.Ask> message) {
        if (message.apply(1) instanceof GatewayMessage.Beat) {
            hasBeaten = true;
            return CompletableFuture.completedFuture(new EngineAnswer.Accepted(0, -1));
        }
        return entry;
    }

    @Override
    public CompletableFuture<Optional<WorkerDifference>> await(WorkerDifference latest, long waitMs) {
        throw new AssertionError("the call waits");
    }

    @Override
    public <T> CompletableFuture<T> within(CompletableFuture<T> future, long timeoutMs, T late) {
        CompletableFuture<T> result = future.copy();
        timeout = () -> result.complete(late);
        return result;
    }

    @Override
    public HeartbeatConfig heartbeats() {
        return HeartbeatConfig.every(1_000);
    }

    @Override
    public String busyReason() {
        return "busy";
    }
}
