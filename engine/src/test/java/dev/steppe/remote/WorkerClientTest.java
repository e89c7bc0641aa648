package dev.steppe.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.SessionRequest;
import dev.steppe.api.SessionResponse;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.base.OperatingFault;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client of two listeners on loopback, whose calls the test answers. */
@Timeout(60)
final class WorkerClientTest {
    private static final SessionRequest REQUEST =
            SessionRequest.builder("n", "s").waitMs(1_000).build();

    private final ScriptedBackend first = new ScriptedBackend();
    private final ScriptedBackend second = new ScriptedBackend();
    private final AtomicLong nowMs = new AtomicLong();
    private List<WorkerListener> listeners;
    private WorkerClient client;

    @BeforeEach
    void listen() throws OperatingFault {
        listeners = List.of(
                new WorkerListener("127.0.0.1:0", null, first), new WorkerListener("127.0.0.1:0", null, second));
        client = clientWith("good");
    }

    private WorkerClient clientWith(String token) {
        return new WorkerClient(listeners.stream().map(WorkerListener::address).toList(), null, token, nowMs::get);
    }

    @AfterEach
    void close() {
        listeners.forEach(WorkerListener::close);
    }

    private void assertAnsweredBy(ScriptedBackend backend, Status status) throws InterruptedException {
        CompletableFuture<SessionResponse> response = client.exchange(REQUEST);
        backend.respond(status);
        assertEquals(status, response.join().status());
    }

    @Test
    void staysWithAMemberUntilItIsBusy() throws InterruptedException {
        assertAnsweredBy(first, Status.ACCEPTED);
        nowMs.addAndGet(60_000);
        assertAnsweredBy(first, Status.NO_SESSION);
        assertAnsweredBy(first, Status.BUSY);
        assertAnsweredBy(second, Status.BUSY);
        assertAnsweredBy(first, Status.ACCEPTED);
    }

    @Test
    void leavesAMemberThatStoresNothing() throws InterruptedException {
        CompletableFuture<SessionResponse> response = client.exchange(REQUEST);
        first.calls.take().complete(SessionResponse.builder(Status.ACCEPTED).build());
        assertFalse(response.join().isStored());
        assertAnsweredBy(second, Status.ACCEPTED);
    }

    @Test
    void leavesAMemberThatIsGoneAndNamesIt() throws InterruptedException {
        listeners.get(0).close();
        Throwable fault = assertThrows(CompletionException.class, client.exchange(REQUEST)::join)
                .getCause();

        assertTrue(fault.getMessage().contains(listeners.get(0).address()), fault.getMessage());
        assertAnsweredBy(second, Status.ACCEPTED);
    }

    @Test
    void leavesAMemberThatHangsButNotOneThatStillWaits() throws InterruptedException {
        CompletableFuture<SessionResponse> replaced = client.exchange(REQUEST);
        CompletableFuture<SessionResponse> ofReplaced = first.calls.take();
        nowMs.addAndGet(REQUEST.waitMs());
        CompletableFuture<SessionResponse> hanging = client.exchange(REQUEST);
        assertNotNull(first.calls.take());
        nowMs.addAndGet(2 * REQUEST.waitMs());
        assertAnsweredBy(second, Status.ACCEPTED);

        ofReplaced.complete(SessionResponse.builder(Status.BUSY).build());
        assertEquals(Status.BUSY, replaced.join().status());
        assertAnsweredBy(second, Status.ACCEPTED);
        assertFalse(hanging.isDone());
    }

    @Test
    void passesADenialOn() {
        assertEquals(
                SessionResponse.builder(Status.REFUSED).message("denied").build(),
                clientWith("bad").exchange(REQUEST).join());
    }

    @Test
    void failsABodyBeyondItsBound() {
        BoundedBody body = new BoundedBody(3);
        HttpRequest.BodyPublishers.ofString("four").subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                body.onSubscribe(subscription);
            }

            @Override
            public void onNext(ByteBuffer item) {
                body.onNext(List.of(item));
            }

            @Override
            public void onError(Throwable fault) {
                body.onError(fault);
            }

            @Override
            public void onComplete() {
                body.onComplete();
            }
        });
        assertTrue(body.getBody().toCompletableFuture().isCompletedExceptionally());
    }

    @Test
    void refusesMisuseBeforeItConnects() {
        for (String address :
                List.of("localhost", "http://localhost:1", "localhost:1/x", "localhost:65536", "127.example:1")) {
            assertThrows(
                    IllegalArgumentException.class, () -> WorkerClient.connectLocally(List.of(address), ""), address);
        }
        assertThrows(IllegalArgumentException.class, () -> WorkerClient.connectLocally(List.of(), ""));
        assertThrows(IllegalArgumentException.class, () -> WorkerClient.connectLocally(List.of("[::1]:1"), "secret\n"));
        assertThrows(
                OperatingFault.class, () -> WorkerClient.connect(List.of("localhost:1"), Path.of("no-such.pem"), ""));
    }
}
