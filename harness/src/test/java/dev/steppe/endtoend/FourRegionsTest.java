package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.endtoend.SingleConnection.Reply;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Four regions with TLS and ACLs, which find each other by {@code retry_join}. The first is authoritative. Each has a
 * client in this JVM, with a real task.
 */
@Timeout(value = 1_800, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class FourRegionsTest {
    private static final List<String> NAMES = List.of("tokyo", "bangalore", "amsterdam", "sao-paulo");
    private static final String ROOT = "5f3f6505-b5cd-4e21-a416-24b591b96354";
    private static final String JOB = """
            {"Job": {"ID": "shop", "Type": "service", "Priority": %d,
              "Multiregion": {"Regions": [{"Name": "tokyo"}, {"Name": "bangalore"}, {"Name": "amsterdam"},
                {"Name": "sao-paulo"}]},
              "TaskGroups": [{"Name": "app", "Count": 1,
                "Update": {"HealthCheck": "task_states", "MinHealthyTime": 100000000},
                "Tasks": [{"Name": "main", "Driver": "raw_exec", "Resources": {"CPU": 20, "MemoryMB": 32},
                  "Config": {"command": "sh", "args": ["-c", "echo $NOMAD_REGION; exec sleep 3600"]}}]}]}}
            """;

    private final List<SecuredRegion> regions = new ArrayList<>();
    private final List<AutoCloseable> opened = new ArrayList<>();

    @TempDir
    private Path directory;

    /** Makes each write differ from all earlier ones. */
    private int writeCount;

    /** Is the priority of each version: a change that restarts no task. */
    private int versionCount;

    /** To the agent of a client in the last region. */
    private SingleConnection throughClient;

    /** The processes of the job's first version. */
    private Set<ProcessHandle> tasks = Set.of();

    private record OwnProcess(RunningAgent agent) implements SecuredRegion.Server {
        @Override
        public void awaitReady() throws IOException {
            agent.ready();
        }

        @Override
        public void end() {
            agent.kill();
        }

        @Override
        public void signal(String name) throws IOException, InterruptedException {
            agent.signal(name);
        }
    }

    private record InThisJvm(LocalAgents agents, AgentProcess agent) implements SecuredRegion.Server {
        @Override
        public void awaitReady() {
            LocalAgents.ready(agent);
        }

        @Override
        public void end() {
            agents.end(agent);
        }

        @Override
        public void signal(String name) {
            throw new UnsupportedOperationException("only a process takes signals");
        }
    }

    @AfterEach
    void closeInReverse() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
        TaskProcesses.kill(directory);
    }

    /**
     * An operator needs one token and a connection to one region, without a certificate. Each region in turn is frozen,
     * is killed, and has all its servers replaced. That hurts only requests about this region, stops no task, and needs
     * no change of any configuration.
     *
     * <p>The region that the connection enters comes last. While it is frozen the connection stalls, and when it is
     * killed the connection ends; the same token then works at another region. A connection to the agent of a client
     * outlives everything, but reaches no region while that client's servers are away.
     */
    @Test
    @Tag("extended")
    void oneTokenOverOneConnectionDrivesAllRegionsWhileEachFails() throws Exception {
        failEachRegion(1);
    }

    /** The same with three servers in each region, which are thirteen processes at a time. */
    @Test
    @Tag("extended")
    void oneTokenOverOneConnectionDrivesRegionsOfThreeServersWhileEachFails() throws Exception {
        failEachRegion(3);
    }

    private void failEachRegion(int serverCount) throws Exception {
        AgentFixture agents = opened(AgentFixture.ofClasses(directory));
        SingleConnection first = federate(
                serverCount,
                agents.host(),
                (name, httpPort, content) ->
                        new OwnProcess(agents.start(name, content + "ports { http = " + httpPort + " }\n")));
        for (SecuredRegion victim : regions.subList(0, 3)) {
            freezeAndThaw(victim, first);
            endAndRestart(victim, first);
            replaceServers(victim, first);
        }

        SecuredRegion entrance = regions.get(3);
        entrance.signal("STOP");
        first.request("GET", "/v1/job/shop?region=tokyo", "");
        assertEquals(
                504, throughClient.send("GET", "/v1/job/shop?region=tokyo", "").status());
        freezeAndThaw(entrance, connect(regions.get(0).apiAddress()));
        assertEquals(200, first.response().status());
        assertWhole(first);
        loseEntrance(first);
    }

    /** The same with servers in this JVM, which are stopped instead of killed, and cannot be frozen. */
    @Test
    @Tag("extended")
    void oneTokenOverOneConnectionDrivesAllRegionsWhileEachStopsAndIsReplaced() throws Exception {
        LocalAgents agents = opened(new LocalAgents(directory));
        SingleConnection first = federate(
                1,
                "127.0.0.1",
                (name, httpPort, content) -> new InThisJvm(agents, agents.start(name, httpPort, content)));
        for (SecuredRegion victim : regions.subList(0, 3)) {
            endAndRestart(victim, first);
            replaceServers(victim, first);
        }
        loseEntrance(first);
        assertEquals(List.of(), agents.halts());
    }

    private void loseEntrance(SingleConnection first) throws Exception {
        SecuredRegion entrance = regions.get(3);
        SingleConnection second = connect(regions.get(0).apiAddress());
        endAndRestart(entrance, second);
        assertThrows(IOException.class, () -> first.read("/v1/regions"));
        replaceServers(entrance, second);
        // No address of any retry_join exists any more, so a region can only return by what it has stored.
        endAndRestart(entrance, second);
    }

    /** Returns a connection to a server of the last region, when the job runs everywhere. */
    private SingleConnection federate(int serverCount, String host, SecuredRegion.Launcher launcher) throws Exception {
        LocalAgents clients = opened(new LocalAgents(directory));
        CertificateAuthority.in(directory).issue("operator", new Names("", List.of("operator")), 1);
        VariableKeys.create(directory.resolve(VariableKeys.FILE_NAME));
        for (String name : NAMES) {
            regions.add(new SecuredRegion(name, serverCount, directory, host, launcher));
        }
        String addresses =
                regions.stream().map(region -> '"' + region.joinAddress() + '"').collect(Collectors.joining(", "));
        List<AgentProcess> machines = new ArrayList<>();
        for (SecuredRegion region : regions) {
            region.start("authoritative_region = \"tokyo\"\nserver_join { retry_join = [" + addresses + "] }");
            region.awaitReady();
            machines.add(region.startClient(clients));
        }
        OperatorClient operator = new OperatorClient(regions.get(0).apiAddress(), directory, "operator");
        assertEquals(
                200,
                operator.send("PUT", "/v1/acl/bootstrap", "{\"BootstrapSecret\": \"" + ROOT + "\"}")
                        .statusCode());
        machines.forEach(LocalAgents::ready);
        throughClient = connect(machines.get(3).address());
        SingleConnection connection = connect(regions.get(3).apiAddress());
        assertWhole(connection);
        return connection;
    }

    private SingleConnection connect(String address) throws Exception {
        return opened(new SingleConnection(address, directory, ROOT));
    }

    private <T extends AutoCloseable> T opened(T resource) {
        opened.add(resource);
        return resource;
    }

    private void freezeAndThaw(SecuredRegion victim, SingleConnection operator) throws Exception {
        victim.signal("STOP");
        assertAwayAlone(victim, 504, operator);
        victim.signal("CONT");
        assertWhole(operator);
    }

    private void endAndRestart(SecuredRegion victim, SingleConnection operator) throws Exception {
        victim.endServers();
        assertAwayAlone(victim, 502, operator);
        victim.restart();
        victim.awaitReady();
        assertWhole(operator);
    }

    private void replaceServers(SecuredRegion victim, SingleConnection operator) throws Exception {
        String peer = "/v1/operator/raft/peer?region=" + victim.name() + "&address=";
        for (int oldId : victim.serverIds()) {
            int newId = victim.startJoiningServer();
            changeVoters(victim, operator, "PUT", peer + victim.logAddress(newId) + "&member=" + newId, newId);
            assertOthersWork(victim, operator);
            changeVoters(victim, operator, "DELETE", peer + victim.logAddress(oldId), oldId);
            victim.discard(oldId);
            assertOthersWork(victim, operator);
        }
        assertWhole(operator);
        List<String> expected = victim.serverIds().stream()
                .map(id -> "server-" + id + "." + victim.name())
                .toList();
        Eventually.equal(
                expected,
                () -> operator.read("/v1/agent/members").path("Members").findValuesAsText("Name").stream()
                        .filter(member -> member.endsWith("." + victim.name()))
                        .toList());
    }

    /** Repeats the request until it has had its effect on the server: its response may be lost with a leader. */
    private static void changeVoters(
            SecuredRegion region, SingleConnection operator, String method, String path, int id) {
        Eventually.passes(() -> {
            Reply reply = operator.send(method, path, "");
            boolean isVoter = operator.read("/v1/operator/raft/configuration?region=" + region.name())
                    .path("Servers")
                    .valueStream()
                    .anyMatch(server -> server.path("Address").asText().equals(region.logAddress(id))
                            && server.path("Voter").asBoolean());
            assertEquals(method.equals("PUT"), isVoter, reply.toString());
        });
    }

    private void assertAwayAlone(SecuredRegion victim, int status, SingleConnection operator) throws IOException {
        assertOthersWork(victim, operator);
        Reply reply = operator.send("GET", "/v1/job/shop?region=" + victim.name(), "");
        assertEquals(status, reply.status(), reply.text());
        assertTrue(reply.text().startsWith("region " + victim.name()), reply.text());
        assertOthersWork(victim, operator);
    }

    /** No request is repeated here. */
    private void assertOthersWork(SecuredRegion victim, SingleConnection operator) throws IOException {
        for (String region : NAMES) {
            if (!region.equals(victim.name())) {
                assertWorks(region, operator);
            }
        }
    }

    /** The region commits a write, shows it, and reaches its client. */
    private void assertWorks(String region, SingleConnection operator) throws IOException {
        String variable = "/v1/var/probe?region=" + region;
        operator.done("PUT", variable, "{\"Items\": {\"count\": \"" + ++writeCount + "\"}}");
        assertEquals(writeCount, operator.read(variable).at("/Items/count").asInt());
        String allocation = operator.read("/v1/job/shop/allocations?region=" + region)
                .at("/0/ID")
                .asText();
        String log = "/v1/client/fs/cat/" + allocation + "?path=alloc/logs/main.stdout.0&region=" + region;
        assertEquals(new Reply(200, region + "\n"), operator.send("GET", log, ""));
    }

    /** A new policy reaches all regions, a new version of the job succeeds in all, and all serve both connections. */
    private void assertWhole(SingleConnection operator) {
        String policy = "/v1/acl/policy/p" + ++writeCount;
        String rules = "{\"Name\": \"p" + writeCount + "\", \"Rules\": \"node { policy = \\\"read\\\" }\"}";
        Eventually.passes(() -> operator.done("PUT", policy, rules));
        for (String region : NAMES) {
            Eventually.passes(() -> operator.read(policy + "?region=" + region));
        }
        int priority = ++versionCount;
        Eventually.passes(() -> operator.done("PUT", "/v1/jobs", JOB.formatted(priority)));
        for (String region : NAMES) {
            Eventually.passes(() -> {
                JsonNode job = operator.read("/v1/job/shop?region=" + region);
                JsonNode deployment = operator.read("/v1/job/shop/deployment?region=" + region);
                assertEquals(priority, job.path("Priority").asInt());
                assertEquals(job.path("Version"), deployment.path("JobVersion"));
                assertEquals("successful", deployment.path("Status").asText(), deployment.toString());
                assertWorks(region, operator);
                assertWorks(region, throughClient);
            });
        }
        if (tasks.isEmpty()) {
            tasks = Set.copyOf(Eventually.value(() -> TaskProcesses.in(directory), found -> found.size() == 4));
        }
        assertEquals(tasks, Set.copyOf(TaskProcesses.in(directory)));
    }
}
