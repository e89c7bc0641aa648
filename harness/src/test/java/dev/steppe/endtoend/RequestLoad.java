package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Sends requests to balancers, one after another for each, and counts the responses. It repeats no request. */
final class RequestLoad implements AutoCloseable {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Lasts longer than a test may, and ends the load of a test that hangs. */
    private static final int REQUESTS_MAX = 30_000;

    private final Map<String, Integer> counts = new ConcurrentSkipListMap<>();
    private final List<Thread> senders = new ArrayList<>();
    private volatile boolean isStopped;

    /** Waits until {@code path} responds with {@code body}. From then on, each response counts under {@code name}. */
    void add(String name, ApiClient balancer, String path, String body) {
        Eventually.equal(body, () -> responseOf(balancer, path));
        Thread sender = new Thread(() -> send(name, balancer, path), "load-" + name);
        senders.add(sender);
        sender.start();
        await(name, body);
    }

    private void send(String name, ApiClient balancer, String path) {
        for (int count = 0; !isStopped && count < REQUESTS_MAX; count++) {
            counts.merge(name + " " + responseOf(balancer, path), 1, Integer::sum);
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static String responseOf(ApiClient balancer, String path) {
        try {
            ApiClient.Reply reply = balancer.get(path);
            return reply.status() == 200 ? reply.text() : "status " + reply.status();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    /** Waits until a response under {@code name} has had this body. */
    void await(String name, String body) {
        Eventually.passes(() -> assertTrue(counts.containsKey(name + " " + body), counts::toString));
    }

    /**
     * Awaits the last responses. Each key is a name and either a body or a failure, such as {@code east status 502}.
     */
    Map<String, Integer> finish() {
        isStopped = true;
        Eventually.holds("the last requests have ended", () -> senders.stream().noneMatch(Thread::isAlive));
        System.out.println(counts);
        return counts;
    }

    @Override
    public void close() {
        isStopped = true;
        senders.forEach(Thread::interrupt);
    }
}
