package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.cli.CommandRun;
import dev.steppe.waiting.Eventually;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the last server of three still answers, and how an operator gets a backup from it. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class LostQuorumTest {
    private static final String NO_LEADER = "No cluster leader";
    private static final String KEPT = "/v1/namespace/kept";
    private static final String WAITING = """
        {"Job": {"ID": "waiting", "Type": "batch", "TaskGroups": [{"Name": "g", "Tasks": [
          {"Name": "t", "Driver": "exec", "Config": {"command": "true"}}]}]}}""";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    private Path directory;

    private int firstPort;

    @Test
    void theLastServerShowsNoPastAsThePresentAndYieldsACompleteBackup() throws Exception {
        firstPort = LocalAgents.firstOf(8);
        try (LocalAgents agents = new LocalAgents(directory)) {
            AgentProcess last = agents.start("s1", server(1, 1, 2, 3));
            List<AgentProcess> others =
                    List.of(agents.start("s2", server(2, 1, 2, 3)), agents.start("s3", server(3, 1, 2, 3)));
            ApiClient api = LocalAgents.ready(last);
            api.writeRepeatable(KEPT, "{\"Name\": \"kept\"}");
            assertFollowersPassPlansOn(List.of(last, others.get(0), others.get(1)));
            long index = Eventually.value(() -> api.get("/v1/jobs"), reply -> reply.status() == 200)
                    .index();
            var blocked = http.sendAsync(get(last, "/v1/jobs?wait=5m&index=" + index), BodyHandlers.ofString());
            var stream = http.send(get(last, "/v1/event/stream"), BodyHandlers.ofLines());
            assertEquals(200, stream.statusCode());

            others.forEach(agents::end);

            assertTrue(blocked.get().body().startsWith(NO_LEADER), blocked.get().body());
            String lastLine = stream.body().reduce("", (earlier, later) -> later);
            assertTrue(lastLine.contains("no longer current"), lastLine);
            assertOnlyStaleReadsPass(last, index);
            Path snapshot = directory.resolve("stale.snap");
            steppe(0, "operator", "snapshot", "save", "-stale", "-address", last.address(), snapshot);
            AgentProcess fresh = agents.start("fresh", server(4, 4));
            assertEquals(404, LocalAgents.ready(fresh).get(KEPT).status());
            steppe(0, "operator", "snapshot", "restore", "-address", fresh.address(), snapshot);
            assertEquals(200, LocalAgents.ready(fresh).get(KEPT).status());

            agents.end(last);
            AgentProcess restarted = agents.start("s1", server(1, 1, 2, 3));
            Path backup = backUpAsAdvised(restarted);
            agents.end(restarted);
            steppe(0, "server", "restore", backup, "--config", directory.resolve("s1.hcl"));
            ApiClient restored = LocalAgents.ready(agents.start("s1", server(1, 1, 2, 3)));
            assertEquals(200, restored.get(KEPT + "?stale").status());
        }
    }

    /** While a job waits, a server warns of every plan that it makes without leading. */
    private static void assertFollowersPassPlansOn(List<AgentProcess> servers) throws Exception {
        ApiClient api = new ApiClient(servers.get(0).address());
        api.writeRepeatable("/v1/jobs", WAITING);
        api.await("/v1/job/waiting/state", state -> state.path("Phase").asText().equals("waiting"));
        Eventually.equal(List.of(0, 2), () -> List.of(warningCount(servers, ""), warningCount(servers, "?stale")));
    }

    private static int warningCount(List<AgentProcess> servers, String query) throws Exception {
        int count = 0;
        for (AgentProcess server : servers) {
            Reply plan = new ApiClient(server.address()).send("PUT", "/v1/job/waiting/plan" + query, WAITING);
            if (plan.status() != 200) {
                return -1;
            }
            count += plan.json().path("Warnings").asText().contains("does not lead") ? 1 : 0;
        }
        return count;
    }

    private void assertOnlyStaleReadsPass(AgentProcess agent, long index) throws Exception {
        ApiClient api = new ApiClient(agent.address());
        assertFalse(agent.isReady());
        assertEquals(500, api.get("/v1/agent/health").status());
        var refused = Stream.of(
                        "/v1/jobs",
                        "/v1/jobs?index=1",
                        "/v1/queue",
                        "/v1/event/stream",
                        "/v1/operator/snapshot",
                        "/v1/operator/autopilot/configuration",
                        "/v1/queue?stale&index=1000000",
                        "/v1/jobs?stale&wait=1ms&index=1000000")
                .map(path -> http.sendAsync(get(agent, path), BodyHandlers.ofString()))
                .toList();
        for (var pending : refused) {
            assertTrue(pending.get().body().startsWith(NO_LEADER), pending.get().toString());
        }
        Reply stale = api.get("/v1/jobs?stale&wait=1ms&index=" + index);
        HttpHeaders headers = stale.response().headers();
        assertEquals(index, stale.index());
        assertEquals(List.of("false"), headers.allValues("X-Nomad-KnownLeader"));
        assertTrue(headers.firstValueAsLong("X-Nomad-LastContact").orElseThrow() > 0);
    }

    /** Runs the command with which a server that has not replayed its log refuses a snapshot. */
    private Path backUpAsAdvised(AgentProcess agent) throws Exception {
        ApiClient api = new ApiClient(agent.address());
        assertFalse(agent.isReady());
        for (String path : List.of(KEPT, "/v1/jobs", "/v1/queue", "/v1/event/stream")) {
            assertTrue(api.get(path + "?stale").text().contains("has not replayed its log"), path);
        }
        assertEquals(200, api.get("/v1/operator/raft/configuration?stale").status());
        Path file = directory.resolve("empty.snap");
        String refusal = steppe(1, "operator", "snapshot", "save", "-stale", "-address", agent.address(), file);
        assertFalse(Files.exists(file));
        Path backup = directory.resolve("backup");
        String command = refusal.substring(refusal.indexOf("log backup"), refusal.indexOf("BACKUP")) + backup;
        steppe(0, (Object[]) command.split("\\s+", -1));
        return backup;
    }

    private static HttpRequest get(AgentProcess agent, String path) {
        return HttpRequest.newBuilder(URI.create(agent.address() + path)).build();
    }

    private String server(int id, int... memberIds) {
        String members = IntStream.of(memberIds)
                .mapToObj(member -> "\"%d\" = \"127.0.0.1:%d\"".formatted(member, firstPort + 2 * (member - 1)))
                .collect(Collectors.joining(", "));
        return "server {\nenabled = true\nid = %d\nmembers = { %s }\n}\n".formatted(id, members);
    }

    private static String steppe(int expectedCode, Object... words) {
        return CommandRun.merged(words).endedWith(expectedCode).out();
    }
}
