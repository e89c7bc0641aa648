package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.MachineClient;
import dev.steppe.client.ClientConfig;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.client.session.ClientIdentity;
import dev.steppe.client.session.ClientSession;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a real server and a client make of silence, and of two machines with one id. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class ClientContactTest {
    private static final String NODE_ID = "5b1c7a0e-3f42-4d8a-9c11-7e2d6f0a4b39";
    private static final long TIMEOUT_MS = 30_000;

    @TempDir
    private Path directory;

    private final ServerWorld world = ServerWorld.real().with(new HaltSwitch.Recorder());
    private LocalAgents agents;
    private ApiClient api;
    private int serverPort;

    /** A client whose session works only while the test lets it. */
    private final class Machine implements AutoCloseable {
        private final List<String> warnings = new ArrayList<>();
        private final TcpLoops loops;
        private final GatewayClient servers;
        private final MachineClient client;

        Machine(String name) throws Exception {
            Path own = directory.resolve(name);
            long instance = ClientIdentity.instance(own);
            loops = new TcpLoops(name, world.clock(), world.entropy().get(), world.haltSwitch());
            PeerIdentity self = new PeerIdentity(LocalAgents.FEDERATION_ID, "global", PeerRole.CLIENT, 1, instance, 1);
            TcpTransport transport = new TcpTransport(
                    loops, self, TcpConfig.defaults("forward").withPlaintextLoopback(), null, refusal -> {});
            servers = GatewayClient.of(
                    name, List.of("127.0.0.1:" + (serverPort + 1)), transport, world.clock(), TIMEOUT_MS);
            Node node = Node.of(NODE_ID, "dc1", new Resources(0, 0, 0)).toBuilder()
                    .name(name)
                    .attributes(new TreeMap<>(Map.of(Node.INSTANCE_ATTRIBUTE, Long.toHexString(instance))))
                    .build();
            client = MachineClient.open(
                    ClientConfig.in(own).withDriver("raw_exec", Map.of("enabled", "true")),
                    node,
                    new ClientSession(servers, world.clock(), warnings::add));
            client.serveTasks(socket -> {
                Files.createFile(socket); // These tasks do not use the API.
                return () -> {};
            });
            servers.onStart();
        }

        void workUntil(String what, Callable<Boolean> condition) {
            Eventually.holds(what, () -> {
                int workCount;
                do {
                    workCount = servers.doWork() + client.session().doWork();
                } while (workCount > 0);
                return condition.call();
            });
        }

        @Override
        public void close() {
            client.stopTasks("the test ends");
            client.close();
            servers.onClose();
            loops.close();
        }
    }

    @BeforeEach
    void startServer() throws Exception {
        serverPort = LocalAgents.firstOf(2);
        agents = new LocalAgents(directory);
        api = LocalAgents.ready(agents.start(
                "server", "server {\n enabled = true\n members = { \"1\" = \"127.0.0.1:" + serverPort + "\" }\n}\n"));
    }

    @AfterEach
    void stopServer() {
        agents.close();
    }

    private void submit(String disconnect, int seconds) throws Exception {
        api.write("/v1/jobs", """
                {"Job": {"ID": "shop", "Type": "batch", "TaskGroups": [{"Name": "web", "Disconnect": {%s}, "Tasks": [
                  {"Name": "main", "Driver": "raw_exec", "Config": {"command": "sleep", "args": ["%d"]}}]}]}}
                """.formatted(disconnect, seconds));
    }

    private static boolean is(JsonNode allocations, String status) {
        return allocations.findValuesAsText("ClientStatus").equals(List.of(status));
    }

    private JsonNode allocations() throws Exception {
        return api.read("/v1/job/shop/allocations");
    }

    @Test
    @Tag("extended")
    void afterAGapTheAllocationRunsAgainAndItsNodeIsReady() throws Exception {
        try (Machine machine = new Machine("original")) {
            submit("\"LostAfter\": \"10m\", \"Replace\": false", 600);
            machine.workUntil("it runs", () -> is(allocations(), "running"));
            ApiClient.Reply reply = api.get("/v1/job/shop/allocations");
            while (!is(reply.json(), "unknown")) {
                reply = api.get("/v1/job/shop/allocations?wait=5s&index=" + reply.index());
            }
            machine.workUntil("it runs again", () -> is(allocations(), "running"));
            machine.workUntil(
                    "its node is ready",
                    () -> api.read("/v1/nodes").at("/0/Status").asText().equals("ready"));
        }
    }

    @Test
    @Tag("extended")
    void nothingStopsOnTheClientWhileAServerAnswers() throws Exception {
        try (Machine machine = new Machine("original")) {
            submit("\"StopOnClientAfter\": \"4s\"", 5);
            machine.workUntil("it has ended", () -> is(allocations(), "complete"));
            assertEquals(
                    List.of("Received", "Task Setup", "Started", "Terminated"),
                    allocations().at("/0/TaskStates/main").findValuesAsText("Type"));
        }
    }

    @Test
    void aMachineWithACopiedIdIsRefused() throws Exception {
        try (Machine original = new Machine("original");
                Machine clone = new Machine("clone")) {
            original.workUntil("it is registered", original.client.session()::isRegistered);
            api.await("/v1/nodes", nodes -> !nodes.isEmpty());
            clone.workUntil("it is refused", () -> !clone.warnings.isEmpty());
            assertTrue(clone.warnings.get(0).contains("node original has the same id"), clone.warnings.toString());
            assertEquals("original", api.read("/v1/nodes").at("/0/Name").asText());
        }
    }
}
