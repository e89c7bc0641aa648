package dev.steppe.docs;

import dev.steppe.endtoend.OperatorClient;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Users who send requests to agents without end, and repeat none. A request may fail only if an agent that it cannot do
 * without was stopped at some time between its sending and its response.
 */
final class SteadyRequests implements AutoCloseable {
    /** A user opens new connections, and reads the authorities again, after this many rounds of its requests. */
    private static final int ROUNDS_OF_A_CONNECTION = 10;

    private static final long PAUSE_MS = 500;

    /**
     * A request, in whose body and expected text {@code ROUND} stands for the number of the round.
     *
     * @param needs the agent of the task that the request concerns, or nothing
     */
    record Request(String method, String path, String body, String expected, String needs) {
        static Request read(String path, String expected) {
            return new Request("GET", path, "", expected, "");
        }
    }

    private final Path tls;
    private final String secret;
    private final ScheduledExecutorService users = Executors.newScheduledThreadPool(8);
    /** The stops and starts of each agent so far; odd while it is stopped. */
    private final Map<String, Integer> transitions = new ConcurrentHashMap<>();

    private final List<User> everyUser = new ArrayList<>();
    private final List<String> failures = new CopyOnWriteArrayList<>();
    private final Map<String, AtomicLong> successes = new ConcurrentHashMap<>();

    SteadyRequests(Path tls, String secret) {
        this.tls = tls;
        this.secret = secret;
    }

    /** Adds a user who sends {@code requests} to an agent, one after another. */
    void send(String agent, String address, List<Request> requests) {
        successes.put(agent, new AtomicLong());
        User user = new User(agent, address, requests);
        everyUser.add(user);
        users.scheduleWithFixedDelay(user, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    /** Excuses the requests that need {@code agent} while {@code restart} runs. */
    void without(String agent, Callable<?> restart) throws Exception {
        transitions.merge(agent, 1, Integer::sum);
        restart.call();
        transitions.merge(agent, 1, Integer::sum);
    }

    /** Returns when every user has read the authorities again, and has sent requests with them. */
    void awaitNewConnections() {
        Map<User, Integer> goals = new HashMap<>();
        everyUser.forEach(user -> goals.put(user, user.round + ROUNDS_OF_A_CONNECTION + 2));
        Eventually.holdsOnSlowSystem(
                "all users have new connections",
                () -> everyUser.stream().allMatch(user -> user.round >= goals.get(user)));
    }

    List<String> failures() {
        return new ArrayList<>(failures);
    }

    long successCount(String agent) {
        return successes.get(agent).get();
    }

    @Override
    public void close() {
        users.shutdown();
        Eventually.equal(true, users::isTerminated);
    }

    private final class User implements Runnable {
        private final String agent;
        private final String address;
        private final List<Request> requests;
        private OperatorClient client;
        private volatile int round;

        User(String agent, String address, List<Request> requests) {
            this.agent = agent;
            this.address = address;
            this.requests = requests;
        }

        @Override
        public void run() {
            try {
                if (round++ % ROUNDS_OF_A_CONNECTION == 0) {
                    client = new OperatorClient(address, tls, "").withToken(secret);
                }
                for (Request request : requests) {
                    if (!succeeds(request) && request.needs().isEmpty()) {
                        return; // A later request may read what this request was to write.
                    }
                }
            } catch (GeneralSecurityException | IOException | InterruptedException | RuntimeException fault) {
                failures.add("the user of " + agent + " broke down: " + fault);
            }
        }

        private boolean succeeds(Request request) throws InterruptedException {
            List<Integer> before = transitionsOf(request);
            String number = "round-" + round + ".";
            String outcome;
            try {
                HttpResponse<String> response = client.send(
                        request.method(), request.path(), request.body().replace("ROUND", number));
                if (response.statusCode() == 200
                        && response.body().contains(request.expected().replace("ROUND", number))) {
                    successes.get(agent).incrementAndGet();
                    return true;
                }
                outcome = response.statusCode() + " " + response.body();
            } catch (IOException broken) {
                outcome = broken.toString();
            }
            if (before.stream().allMatch(count -> count % 2 == 0) && before.equals(transitionsOf(request))) {
                failures.add("%s %s %s at %s, after the stops and starts %s: %s"
                        .formatted(Instant.now(), request.method(), request.path(), agent, transitions, outcome));
            }
            return false;
        }

        private List<Integer> transitionsOf(Request request) {
            return List.of(transitions.getOrDefault(agent, 0), transitions.getOrDefault(request.needs(), 0));
        }
    }
}
