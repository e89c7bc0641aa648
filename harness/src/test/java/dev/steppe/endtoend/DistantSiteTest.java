package dev.steppe.endtoend;

import static dev.steppe.agent.dev.ApiClient.allRowsHave;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.endtoend.WideArea.Entrance;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.server.ServerWorld;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients at a site far from the servers that vote, with and without a non-voting server as their proxy. */
@Timeout(value = 240, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class DistantSiteTest {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String DISCONNECT = "\"Disconnect\": {\"LostAfter\": \"24h\", \"Replace\": false},";
    /** Longer than the ten minutes after which autopilot removes a silent server. */
    private static final Duration OUTAGE = Duration.ofSeconds(630);

    private final AtomicLong skippedNs = new AtomicLong();

    @TempDir
    private Path directory;

    /** Starts an agent, and returns when it takes requests. */
    private interface Agents {
        ApiClient start(String name, String content) throws Exception;
    }

    /** Lets a little time pass. */
    private interface Clock {
        void advance(ApiClient proxy) throws Exception;
    }

    @AfterEach
    void endTasks() {
        TaskProcesses.kill(directory);
    }

    /**
     * A client 500 ms from the server runs what the centre places at its site. When the centre is lost, nothing can be
     * changed, and the task goes on; the centre then finds it again.
     */
    @Test
    @Tag("extended")
    void aDistantClientRunsWhatTheCentrePlacesAndKeepsItWhenTheCentreIsLost() throws Exception {
        try (WideArea network = new WideArea(Duration.ofMillis(500));
                LocalAgents agents = new LocalAgents(directory)) {
            int port = LocalAgents.firstOf(2);
            Entrance entrance = network.publish(LOOPBACK, port);
            AgentProcess server = agents.start("centre", voter(entrance));
            ApiClient centre = LocalAgents.ready(server);
            submit(centre, "sensor", "");
            ApiClient farm = LocalAgents.ready(agents.start("farm", client(entrance.address())));
            String allocationId = running(centre, "sensor");
            ProcessHandle task = Eventually.value(() -> TaskProcesses.in(directory), found -> found.size() == 1)
                    .get(0);

            agents.end(server);
            assertNotEquals(200, farm.send("DELETE", "/v1/job/sensor", "").status());
            assertTrue(task.isAlive());

            centre = LocalAgents.ready(agents.start("centre", voter(entrance)));
            submit(centre, "pump", "");
            running(centre, "pump");
            assertEquals(allocationId, running(centre, "sensor"));
            assertTrue(task.isAlive());
        }
    }

    /** {@link #outlastOutage} in this process, whose clocks skip most of the outage. */
    @Test
    void aSiteBehindAProxyLosesNoTaskInTenSkippedMinutes() throws Exception {
        try (WideArea network = new WideArea(Duration.ofMillis(250));
                LocalAgents agents = new LocalAgents(directory, skippingWorld())) {
            outlastOutage(
                    network,
                    LOOPBACK,
                    (name, content) -> LocalAgents.ready(agents.start(name, content)),
                    proxy -> skippedNs.addAndGet(Duration.ofSeconds(2).toNanos()));
            assertEquals(List.of(), agents.halts());
        }
    }

    /** {@link #outlastOutage} with a process for each agent, 250 ms each way, in real time. */
    @Test
    @Tag("extended")
    @Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void aSiteBehindAProxyLosesNoTaskInTenRealMinutes() throws Exception {
        try (WideArea network = new WideArea(Duration.ofMillis(500));
                AgentFixture agents = AgentFixture.ofClasses(directory)) {
            outlastOutage(
                    network,
                    agents.host(),
                    (name, content) -> agents.start(name, content + "ports { http = " + LocalAgents.firstOf(1) + " }\n")
                            .ready()
                            .api(),
                    proxy -> proxy.get("/v1/jobs?stale&wait=5s&index=1000000"));
        }
    }

    /**
     * A non-voting server joins by itself, registers the client of its site, and passes on writes. While the site is
     * cut off, the proxy serves stale reads, also through its client, and stays a member, the centre commits, and all
     * tasks run. Afterwards the task with a disconnect policy is still the same process; the task without one is
     * replaced.
     */
    private void outlastOutage(WideArea network, String host, Agents agents, Clock clock) throws Exception {
        int proxyPort = LocalAgents.firstOf(2);
        Entrance ofCentre = network.publish(host, LocalAgents.firstOf(2));
        Entrance ofProxy = network.publish(host, proxyPort);
        ApiClient centre = agents.start("centre", voter(ofCentre));
        centre.write("/v1/operator/autopilot/configuration", "{\"CleanupDeadServers\": true}");
        submit(centre, "kept", DISCONNECT);
        ApiClient proxy = agents.start("proxy", nonVoter(ofCentre, ofProxy));
        ApiClient farm = agents.start("farm", client(host + ":" + proxyPort));
        String keptId = running(centre, "kept");
        ProcessHandle kept = Eventually.value(() -> TaskProcesses.in(directory), found -> found.size() == 1)
                .get(0);
        long submitIndex = submit(proxy, "plain", "");
        assertTrue(proxy.get("/v1/job/plain?stale").index() >= submitIndex);
        String plainId = running(proxy, "plain");
        List<ProcessHandle> tasks = Eventually.value(() -> TaskProcesses.in(directory), found -> found.size() == 2);
        assertShownAsNonVoter(centre, proxy);
        // One link carries all requests; over the other, each server watches for a restore of its region.
        Eventually.equal(2L, ofCentre.requests()::openCount);

        network.cut();
        for (long silentMs = 30_000; silentMs <= OUTAGE.toMillis(); silentMs += 30_000) {
            long wantedMs = silentMs;
            Eventually.holdsOnSlowSystem("the proxy has heard no leader for " + wantedMs + " ms", () -> {
                clock.advance(proxy);
                return Long.parseLong(header(proxy.get("/v1/jobs?stale"), "LastContact")) >= wantedMs;
            });
            assertEquals(Set.copyOf(tasks), Set.copyOf(TaskProcesses.in(directory)));
        }
        Eventually.holds("the centre misses the node", () -> {
            clock.advance(proxy);
            return allRowsHave("Status", "disconnected").test(centre.read("/v1/nodes"));
        });
        centre.await("/v1/allocation/" + keptId, row -> hasStatus(row, "unknown"));
        centre.await("/v1/allocation/" + plainId, row -> hasStatus(row, "lost"));
        long centralIndex = submit(centre, "later", "");
        Reply stale = proxy.get("/v1/jobs?stale");
        assertEquals(List.of("kept", "plain"), stale.json().findValuesAsText("ID"));
        assertEquals("false", header(stale, "KnownLeader"));
        assertTrue(stale.index() >= submitIndex && stale.index() < centralIndex, stale.toString());
        assertEquals("No cluster leader", proxy.get("/v1/jobs").text().strip());
        Eventually.equal(stale.text(), () -> farm.get("/v1/jobs?stale").text());

        network.restore();
        centre.await("/v1/allocation/" + keptId, row -> hasStatus(row, "running"));
        running(proxy, "later");
        assertNotEquals(plainId, running(proxy, "plain"));
        Eventually.equal(
                List.of(kept),
                () -> tasks.stream()
                        .filter(TaskProcesses.in(directory)::contains)
                        .toList());
        assertEquals(1, centre.read("/v1/job/kept/allocations").size());
        assertShownAsNonVoter(centre, proxy);
    }

    private static void assertShownAsNonVoter(ApiClient centre, ApiClient proxy) throws Exception {
        JsonNode peers = centre.read("/v1/operator/raft/configuration");
        assertEquals(List.of("true", "false"), peers.findValuesAsText("Voter"));
        JsonNode health = centre.await("/v1/operator/autopilot/health");
        assertEquals(List.of("true", "false"), health.path("Servers").findValuesAsText("Voter"));
        assertEquals(1, health.path("Voters").size());
        JsonNode members = centre.read("/v1/agent/members").path("Members");
        assertEquals(
                List.of("", "1"),
                List.of(
                        members.at("/0/Tags/nonvoter").asText(),
                        members.at("/1/Tags/nonvoter").asText()));
        assertEquals(0, proxy.read("/v1/agent/schedulers").path("Schedulers").size());
    }

    /** The client knows only its proxy, which names the voters. */
    @Test
    @Tag("extended")
    void aClientDialsTheCentreOnlyWhileItsProxyIsAway() throws Exception {
        try (WideArea network = new WideArea(Duration.ZERO);
                LocalAgents agents = new LocalAgents(directory)) {
            int proxyPort = LocalAgents.firstOf(2);
            Entrance ofCentre = network.publish(LOOPBACK, LocalAgents.firstOf(2));
            Entrance ofProxy = network.publish(LOOPBACK, proxyPort);
            ApiClient centre = LocalAgents.ready(agents.start("centre", voter(ofCentre)));
            AgentProcess proxy = agents.start("proxy", nonVoter(ofCentre, ofProxy));
            LocalAgents.ready(proxy);
            LocalAgents.ready(agents.start("farm", client(LOOPBACK + ":" + proxyPort)));
            submit(centre, "first", "");
            running(centre, "first");
            Eventually.equal(2L, ofCentre.requests()::openCount);

            agents.end(proxy);
            submit(centre, "second", "");
            running(centre, "second");
            Eventually.equal(1L, ofCentre.requests()::openCount);

            LocalAgents.ready(agents.start("proxy", nonVoter(ofCentre, ofProxy)));
            submit(centre, "third", "");
            running(centre, "third");
            network.restore(); // Ends all connections: only those that are still wanted come back.
            submit(centre, "fourth", "");
            running(centre, "fourth");
            Eventually.equal(2L, ofCentre.requests()::openCount);
        }
    }

    /** Only the log's connections are cut, so the proxy knows no leader while its client can reach the centre. */
    @Test
    @Tag("extended")
    void aClientDialsTheCentreOnlyWhileItsProxyReachesNoLeader() throws Exception {
        try (WideArea network = new WideArea(Duration.ZERO);
                LocalAgents agents = new LocalAgents(directory)) {
            int proxyPort = LocalAgents.firstOf(2);
            Entrance ofCentre = network.publish(LOOPBACK, LocalAgents.firstOf(2));
            Entrance ofProxy = network.publish(LOOPBACK, proxyPort);
            ApiClient centre = LocalAgents.ready(agents.start("centre", voter(ofCentre)));
            ApiClient proxy = LocalAgents.ready(agents.start("proxy", nonVoter(ofCentre, ofProxy)));
            ApiClient farm = LocalAgents.ready(agents.start("farm", client(LOOPBACK + ":" + proxyPort)));
            submit(centre, "first", "");
            running(farm, "first");

            WideArea.cut(ofCentre.log());
            WideArea.cut(ofProxy.log());
            Eventually.equal("false", () -> header(proxy.get("/v1/jobs?stale"), "KnownLeader"));
            submit(centre, "second", "");
            running(farm, "second");

            network.restore();
            submit(proxy, "third", "");
            running(farm, "third");
            Eventually.equal(2L, ofCentre.requests()::openCount);
        }
    }

    /** The proxy checks tokens itself, and the agent of its client learns the rights through the relay. */
    @Test
    void aSiteBehindAProxyChecksTokens() throws Exception {
        String acl = "acl { enabled = true }\n";
        String[] root = {"X-Nomad-Token", AclRegion.ROOT};
        try (WideArea network = new WideArea(Duration.ZERO);
                LocalAgents agents = new LocalAgents(directory)) {
            int proxyPort = LocalAgents.firstOf(2);
            Entrance ofCentre = network.publish(LOOPBACK, LocalAgents.firstOf(2));
            Entrance ofProxy = network.publish(LOOPBACK, proxyPort);
            ApiClient centre = LocalAgents.ready(agents.start("centre", voter(ofCentre) + acl));
            Eventually.equal(200, () -> {
                centre.send("PUT", "/v1/acl/bootstrap", "{\"BootstrapSecret\": \"" + AclRegion.ROOT + "\"}");
                return centre.send("GET", "/v1/acl/token/self", "", root).status();
            });
            ApiClient proxy = LocalAgents.ready(agents.start("proxy", nonVoter(ofCentre, ofProxy) + acl));
            ApiClient farm = LocalAgents.ready(agents.start("farm", client(LOOPBACK + ":" + proxyPort) + acl));

            for (ApiClient api : List.of(proxy, farm)) {
                String namespace = "{\"Name\": \"shop\"}";
                Eventually.equal(
                        200,
                        () -> api.send("PUT", "/v1/namespace", namespace, root).status());
                Eventually.equal(
                        200, () -> api.send("GET", "/v1/agent/self", "", root).status());
                Eventually.equal(
                        403, () -> api.send("PUT", "/v1/namespace", namespace).status());
                Eventually.equal(403, () -> api.get("/v1/agent/self").status());
            }
        }
    }

    private ServerWorld skippingWorld() {
        ServerWorld real = ServerWorld.real();
        return new ServerWorld(
                () -> real.clock().nanoTime() + skippedNs.get(),
                real.wallClock(),
                real.entropy(),
                real.haltSwitch(),
                null,
                real.views());
    }

    private static String voter(Entrance own) {
        return """
                server {
                  enabled = true
                  members = { "1" = "%s" }
                }
                """.formatted(own.address());
    }

    private static String nonVoter(Entrance voter, Entrance own) {
        return """
                server {
                  enabled           = true
                  id                = 2
                  non_voting_server = true
                  members           = { "1" = "%s", "2" = "%s" }
                }
                """.formatted(voter.address(), own.address());
    }

    private static String client(String server) {
        return """
                datacenter = "farm"
                client {
                  enabled = true
                  servers = ["%s"]
                }
                plugin "raw_exec" { config { enabled = true } }
                """.formatted(server);
    }

    /** Returns the index of the job. */
    private static long submit(ApiClient server, String job, String groupFields) throws Exception {
        return server.writeRepeatable("/v1/jobs", """
                {"Job": {"ID": "%s", "Datacenters": ["farm"], "TaskGroups": [{"Name": "app", %s "Tasks": [
                  {"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 32},
                   "Config": {"command": "sleep", "args": ["3600"]}}]}]}}
                """.formatted(job, groupFields))
                .path("JobModifyIndex")
                .asLong();
    }

    /** The id of the job's allocation, once that runs. */
    private static String running(ApiClient server, String job) throws Exception {
        JsonNode rows = server.await(
                "/v1/job/" + job + "/allocations",
                found -> found.findValuesAsText("ClientStatus").contains("running"));
        return rows.findParents("ClientStatus").stream()
                .filter(row -> hasStatus(row, "running"))
                .findFirst()
                .orElseThrow()
                .path("ID")
                .asText();
    }

    private static boolean hasStatus(JsonNode allocation, String status) {
        return allocation.path("ClientStatus").asText().equals(status);
    }

    private static String header(Reply reply, String name) {
        return reply.response().headers().firstValue("X-Nomad-" + name).orElseThrow();
    }
}
