package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.endtoend.ApiHistory.Kind;
import dev.steppe.endtoend.ApiHistory.Operation;
import dev.steppe.endtoend.ApiHistory.Value;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three server processes are paused and killed while clients write, read and follow events through each of them. The
 * history must satisfy every rule of {@link ApiHistory}. Each fault lasts until the region has made progress.
 */
@StartsProcesses
@Timeout(value = 400, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("extended")
final class ServerHistoryTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);
    /** Leaves the servers most of the processors. */
    private static final long PACE_MS = 200;
    /** Together longer than a segment of the log. */
    private static final int BALLAST_COUNT = 300;

    private static final String BALLAST = "{\"Items\": {\"a\": \"" + "x".repeat(60_000) + "\"}}";

    private final ApiHistory history = new ApiHistory();
    private final Map<Integer, RunningAgent> agents = new TreeMap<>();
    private final Map<Integer, ApiClient> apis = new TreeMap<>();
    private final Map<Integer, HistoryClient> clients = new TreeMap<>();
    private final ScheduledExecutorService users = Executors.newScheduledThreadPool(2 * ALL.size());
    private final ScheduledExecutorService subscribers = Executors.newScheduledThreadPool(ALL.size());
    private final List<Future<?>> loops = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void usersSeeOneHistoryThroughPausesKillsAndASnapshot() throws Exception {
        try (AgentFixture fixture = AgentFixture.ofClasses(directory)) {
            start(fixture);
            awaitProgress(ALL);
            pauseLeader();
            cutOffLeader();
            killLeaderUntilItNeedsASnapshot(fixture);
            finish();
        } finally {
            users.shutdownNow();
            subscribers.shutdownNow();
        }
    }

    private void start(AgentFixture fixture) throws Exception {
        Path keys =
                Files.writeString(directory.resolve("keys"), Base64.getEncoder().encodeToString(new byte[32]));
        Files.setPosixFilePermissions(keys, PosixFilePermissions.fromString("rw-------"));
        int port = LocalAgents.firstOf(9);
        for (int id : ALL) {
            agents.put(id, fixture.start("s" + id, """
                    ports { http = %d }
                    server {
                      enabled            = true
                      id                 = %d
                      members            = { "1" = "HOST:%d", "2" = "HOST:%d", "3" = "HOST:%d" }
                      variables_key_file = "%s"
                    }
                    """.formatted(port + 5 + id, id, port, port + 2, port + 4, keys)));
        }
        AtomicLong writtenIndex = new AtomicLong();
        for (int id : ALL) {
            apis.put(id, agents.get(id).ready().api());
            clients.put(id, new HistoryClient(id, agents.get(id).address(), history, writtenIndex));
        }
        HistoryClient.KEYS.forEach(key -> advance(1, key));
        for (HistoryClient client : clients.values()) {
            loops.add(users.scheduleWithFixedDelay(client::writeAll, 0, PACE_MS, TimeUnit.MILLISECONDS));
            loops.add(users.scheduleWithFixedDelay(client::readAll, 0, PACE_MS, TimeUnit.MILLISECONDS));
            loops.add(subscribers.scheduleWithFixedDelay(client::followEvents, 0, PACE_MS, TimeUnit.MILLISECONDS));
        }
    }

    /** Reads wait in the sockets of a deposed leader, and no other server can tell it of its successor. */
    private void pauseLeader() throws Exception {
        int leader = leader();
        signal("STOP", List.of(leader));
        awaitProgress(others(leader));
        List<CompletableFuture<?>> reads = new ArrayList<>();
        for (String key : HistoryClient.KEYS) {
            long index = advance(others(leader).get(0), key).modifyIndex();
            for (int i = 0; i < 4; i++) {
                reads.add(clients.get(leader).read(Kind.READ, key, 0));
                reads.add(clients.get(leader).read(Kind.BLOCKING_READ, key, i == 0 ? index : 1));
            }
            reads.add(clients.get(leader).read(Kind.STALE_READ, key, index));
        }
        signal("STOP", others(leader));
        signal("CONT", List.of(leader));
        awaitUnhealthy(leader);
        signal("CONT", others(leader));
        reads.forEach(CompletableFuture::join);
        awaitProgress(ALL);
    }

    /** The leader goes on appending writes that nobody confirms. */
    private void cutOffLeader() throws Exception {
        int leader = leader();
        signal("STOP", others(leader));
        awaitUnhealthy(leader);
        signal("CONT", others(leader));
        awaitProgress(ALL);
    }

    /** Servers take snapshots, and drop the log before them, when their state has shrunk. */
    private void killLeaderUntilItNeedsASnapshot(AgentFixture fixture) throws Exception {
        int victim = leader();
        agents.get(victim).kill();
        List<Integer> others = others(victim);
        long missedIndex = advance(others.get(0), HistoryClient.JOB).modifyIndex();
        ApiClient api = apis.get(leaderAmong(others));
        for (int i = 0; i < BALLAST_COUNT; i++) {
            String path = "/v1/var/ballast/" + i;
            Eventually.passes(() -> api.write(path, BALLAST));
        }
        for (int i = 0; i < BALLAST_COUNT; i++) {
            String path = "/v1/var/ballast/" + i;
            Eventually.equal(204, () -> api.send("DELETE", path, "").status());
        }
        for (int id : others) {
            Eventually.value(() -> gauge(id, "steppe_raft_first_index"), first -> first > missedIndex);
        }

        agents.put(victim, fixture.start("s" + victim).ready());

        Eventually.value(() -> gauge(victim, "steppe_raft_snapshot_index"), index -> index > missedIndex);
        awaitProgress(ALL);
    }

    private void finish() throws Exception {
        for (Future<?> loop : loops) {
            if (loop.isDone()) {
                loop.get(); // Throws what has ended it.
            }
        }
        users.shutdown();
        Eventually.holds("all requests have ended", users::isTerminated);
        Value last = advance(1, HistoryClient.JOB);
        for (int id : ALL) {
            for (String key : HistoryClient.KEYS) {
                Eventually.value(() -> clients.get(id).read(Kind.READ, key, 0).join(), Objects::nonNull);
            }
            Eventually.holds("server " + id + " has sent the last event", () -> history.hasEvent(id, last));
        }
        assertEquals(Map.of(), history.violations(HistoryClient.JOB));
    }

    /** Waits until each of these servers has served each kind of request anew. */
    private void awaitProgress(List<Integer> servers) {
        long sinceNs = System.nanoTime();
        for (int id : servers) {
            for (Kind kind : List.of(Kind.WRITE, Kind.READ, Kind.BLOCKING_READ, Kind.STALE_READ)) {
                Predicate<Operation> isNew = operation -> operation.kind() == kind
                        && operation.call().server() == id
                        && operation.call().beganNs() > sinceNs;
                Eventually.holds("server " + id + " serves a " + kind, () -> history.count(isNew) >= 3);
            }
        }
    }

    private void awaitUnhealthy(int id) {
        Eventually.equal(500, () -> apis.get(id).get("/v1/agent/health").status());
    }

    private Value advance(int id, String key) {
        HistoryClient client = clients.get(id);
        return Eventually.value(
                () -> {
                    Value basis = client.read(Kind.STALE_READ, key, 0).join();
                    return basis == null ? null : client.write(basis);
                },
                Objects::nonNull);
    }

    private int leader() throws Exception {
        return leaderAmong(ALL);
    }

    private int leaderAmong(List<Integer> servers) throws Exception {
        ToIntFunction<JsonNode> leader =
                peers -> peers.findValuesAsText("Leader").indexOf("true") + 1;
        return leader.applyAsInt(apis.get(servers.get(0))
                .await("/v1/operator/raft/configuration", peers -> servers.contains(leader.applyAsInt(peers))));
    }

    private double gauge(int id, String name) throws Exception {
        String line = apis.get(id)
                .get("/v1/metrics?format=prometheus")
                .text()
                .lines()
                .filter(candidate -> candidate.startsWith(name))
                .findFirst()
                .orElseThrow();
        return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
    }

    private void signal(String name, List<Integer> servers) throws Exception {
        for (int id : servers) {
            agents.get(id).signal(name);
        }
    }

    private static List<Integer> others(int id) {
        return ALL.stream().filter(other -> other != id).toList();
    }
}
