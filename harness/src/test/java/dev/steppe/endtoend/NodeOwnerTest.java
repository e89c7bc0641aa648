package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.tls.CertificateAuthority;
import dev.steppe.agent.tls.CertificateAuthority.Names;
import dev.steppe.client.link.GatewayClient;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.jobspec.JobDocumentReader;
import dev.steppe.jobspec.JobReading;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.model.acl.AclToken;
import dev.steppe.model.acl.Secrets;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.PeerIdentity;
import dev.steppe.transport.PeerRole;
import dev.steppe.transport.Transport;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.transport.tcp.TcpConfig;
import dev.steppe.transport.tcp.TcpLoops;
import dev.steppe.transport.tcp.TcpTransport;
import dev.steppe.transport.tls.TlsConfig;
import dev.steppe.transport.tls.TlsCredentials;
import dev.steppe.waiting.Eventually;
import java.lang.reflect.Proxy;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A machine's certificate speaks for its own node only. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class NodeOwnerTest {
    private static final long TIMEOUT_MS = 30_000;

    private static final String JOB = """
            {"ID": "j", "TaskGroups": [{"Name": "g", "Tasks": [
              {"Name": "t", "Driver": "exec", "Config": {"command": "/bin/true"}}]}]}""";

    @TempDir
    private Path directory;

    private final ServerWorld world = ServerWorld.real().with(new HaltSwitch.Recorder());

    private TlsConfig.Pem pem(String holder) {
        return new TlsConfig.Pem(
                directory.resolve("ca.pem"),
                directory.resolve(holder + ".pem"),
                directory.resolve(holder + "-key.pem"));
    }

    /** A machine with a certificate of its own, which sends what it likes. */
    private final class Machine implements AutoCloseable {
        private final TcpLoops loops;
        private final GatewayClient servers;

        Machine(long number, String server) throws Exception {
            loops = new TcpLoops(
                    "client" + number, world.clock(), world.entropy().get(), world.haltSwitch());
            PeerIdentity self = new PeerIdentity(
                    LocalAgents.FEDERATION_ID,
                    "global",
                    PeerRole.CLIENT,
                    number,
                    world.wallClock().time());
            TcpTransport transport = new TcpTransport(
                    loops,
                    self,
                    TcpConfig.defaults("forward"),
                    TlsCredentials.open(pem("client-" + number), world.wallClock()),
                    refusal -> {});
            servers = GatewayClient.of(
                    "client" + number, List.of(server), withoutOtherServers(transport), world.clock(), TIMEOUT_MS);
            servers.onStart();
        }

        Answer request(LongFunction<Ask> request) {
            CompletableFuture<Answer> response = new CompletableFuture<>();
            servers.request(request, response::complete);
            Eventually.holds("the servers respond", () -> {
                servers.doWork();
                return response.isDone();
            });
            return response.join();
        }

        void assertRefused(LongFunction<Ask> request) {
            assertEquals(
                    "node n1 belongs to client 1, and this is the certificate of client 2: use that of client 1, or"
                            + " begin with an empty data directory",
                    assertInstanceOf(GatewayMessage.Refused.class, request(request))
                            .sentence());
        }

        void assertRefused(RefusalCode code, LongFunction<Ask> request) {
            assertEquals(
                    code,
                    assertInstanceOf(GatewayMessage.Refused.class, request(request))
                            .refusal()
                            .code());
        }

        @Override
        public void close() {
            servers.onClose();
            loops.close();
        }
    }

    /** Reaches only the configured server: a client dials the servers that it has found by lists of addresses. */
    private static Transport withoutOtherServers(Transport transport) {
        Transport.Dialling unanswered = () -> {};
        return (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(),
                new Class<?>[] {Transport.class},
                (proxy, method, arguments) -> arguments != null && arguments[0] instanceof List<?>
                        ? unanswered
                        : method.invoke(transport, arguments));
    }

    private static LongFunction<Ask> register(String nodeId, Map<String, String> attributes) {
        Equipment drivers = Equipment.PLAIN.toBuilder()
                .drivers(new TreeMap<>(Map.of("exec", true)))
                .build();
        Node node = Node.of(nodeId, "dc1", new Resources(1_000, 1_000, 1_000)).toBuilder()
                .attributes(new TreeMap<>(attributes))
                .equipment(drivers)
                .build();
        return id -> new GatewayMessage.Propose(id, new Command.RegisterNodes(List.of(node)));
    }

    private AgentProcess server(int rpcPort, int httpPort, String more) throws Exception {
        return server(rpcPort, httpPort, "", more);
    }

    private AgentProcess server(int rpcPort, int httpPort, String otherMembers, String more) throws Exception {
        CertificateAuthority authority = CertificateAuthority.in(directory);
        List<String> hosts = List.of("localhost", "127.0.0.1");
        authority.issue("server", new Names("sched://steppe/global/server/1", hosts), 1);
        authority.issue("client-1", new Names("sched://steppe/global/client/1", hosts), 1);
        authority.issue("client-2", new Names("sched://steppe/global/client/2", hosts), 1);
        authority.issue("operator", new Names("", hosts), 1);
        return start("server", """
                data_dir = "DIR/data"
                ports { http = %d }
                server {
                  enabled = true
                  id = 1
                  members = { "1" = "127.0.0.1:%d" %s }
                }
                tls {
                  ca_file   = "DIR/ca.pem"
                  cert_file = "DIR/server.pem"
                  key_file  = "DIR/server-key.pem"
                }
                %s
                """.formatted(httpPort, rpcPort, otherMembers, more));
    }

    private AgentProcess start(String name, String configuration) throws Exception {
        Path file =
                Files.writeString(directory.resolve(name + ".hcl"), configuration.replace("DIR", directory.toString()));
        return AgentProcess.start(
                AgentConfigReader.read(List.of(file), Map.of(), Map.of()).config(), world);
    }

    private static Job job() {
        return ((JobReading.Accepted) JobDocumentReader.read(JOB.getBytes(StandardCharsets.UTF_8))).job();
    }

    /** An operator runs a job on {@code n1}, the only node. */
    private AllocationId placed(AgentProcess server, Machine machine) throws Exception {
        assertEquals(200, status("operator", server, "{\"Job\": " + JOB + "}"));
        Answer assigned = Eventually.value(
                () -> machine.request(id -> new GatewayMessage.Sync(id, List.of("n1"))),
                response -> response instanceof GatewayMessage.Assigned found
                        && !found.assignments().isEmpty());
        return ((GatewayMessage.Assigned) assigned).assignments().get(0).id();
    }

    private int status(String holder, AgentProcess server, String submission) throws Exception {
        return new OperatorClient(server.address(), directory, holder)
                .send("PUT", "/v1/jobs", submission)
                .statusCode();
    }

    @Test
    void theCertificateOfAnotherMachineIsRefused() throws Exception {
        List<Integer> ports = PortReservations.reservePairs(2);
        try (AgentProcess serving = server(ports.get(1), ports.get(0), "")) {
            assertEachSpeaksForItsOwnNode(serving, "127.0.0.1:" + (ports.get(1) + 1));
        }
    }

    /** The leader does not take the requests of a site for those of the server that relays them. */
    @Test
    void aProxyGivesAMachineNoRights() throws Exception {
        List<Integer> ports = PortReservations.reservePairs(4);
        CertificateAuthority.in(directory)
                .issue("proxy", new Names("sched://steppe/global/server/2", List.of("localhost", "127.0.0.1")), 1);
        try (AgentProcess serving = server(ports.get(1), ports.get(0), "");
                AgentProcess proxy = start("proxy", """
                        data_dir = "DIR/proxy"
                        ports { http = %d }
                        server {
                          enabled = true
                          id = 2
                          non_voting_server = true
                          members = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d" }
                        }
                        tls {
                          ca_file   = "DIR/ca.pem"
                          cert_file = "DIR/proxy.pem"
                          key_file  = "DIR/proxy-key.pem"
                        }
                        """.formatted(ports.get(2), ports.get(1), ports.get(3)))) {
            Eventually.holds("the proxy has joined", proxy::isReady);
            assertEachSpeaksForItsOwnNode(serving, "127.0.0.1:" + (ports.get(3) + 1));
        }
    }

    @Test
    @Tag("extended")
    void aMachineThatReachesOnlyAFollowerKeepsItsRights() throws Exception {
        List<Integer> ports = PortReservations.reservePairs(6);
        String others = ", \"2\" = \"127.0.0.1:%d\", \"3\" = \"127.0.0.1:%d\"".formatted(ports.get(3), ports.get(5));
        try (AgentProcess serving = server(ports.get(1), ports.get(0), others, "");
                AgentProcess second = voter(2, ports.get(2), ports.get(1), others);
                AgentProcess third = voter(3, ports.get(4), ports.get(1), others)) {
            Eventually.holds("the region has a leader", () -> serving.isReady() && second.isReady() && third.isReady());
            String leader = new OperatorClient(serving.address(), directory, "operator")
                    .get("/v1/status/leader")
                    .body();
            int followerPort = ports.get(leader.contains(":" + ports.get(1)) ? 3 : 1);
            assertEachSpeaksForItsOwnNode(serving, "127.0.0.1:" + (followerPort + 1));
        }
    }

    private AgentProcess voter(int id, int httpPort, int firstRpcPort, String otherMembers) throws Exception {
        CertificateAuthority.in(directory)
                .issue(
                        "voter" + id,
                        new Names("sched://steppe/global/server/" + id, List.of("localhost", "127.0.0.1")),
                        1);
        return start("voter" + id, """
                data_dir = "DIR/voter%1$d"
                ports { http = %2$d }
                server {
                  enabled = true
                  id = %1$d
                  members = { "1" = "127.0.0.1:%3$d" %4$s }
                }
                tls {
                  ca_file   = "DIR/ca.pem"
                  cert_file = "DIR/voter%1$d.pem"
                  key_file  = "DIR/voter%1$d-key.pem"
                }
                """.formatted(id, httpPort, firstRpcPort, otherMembers));
    }

    private void assertEachSpeaksForItsOwnNode(AgentProcess serving, String address) throws Exception {
        Map<String, String> ofFirst = Map.of(Node.CLIENT_ATTRIBUTE, "1");
        try (Machine first = new Machine(1, address);
                Machine second = new Machine(2, address)) {
            assertInstanceOf(GatewayMessage.Accepted.class, first.request(register("n1", ofFirst)), serving.address());
            second.assertRefused(register("n1", ofFirst));
            second.assertRefused(register("n1", Map.of()));
            second.assertRefused(id -> new GatewayMessage.Renew(id, List.of("n1")));
            second.assertRefused(id -> new GatewayMessage.Beat(id, List.of("n1")));
            second.assertRefused(id -> new GatewayMessage.Sync(id, List.of("n1")));
            second.assertRefused(id -> new GatewayMessage.Watch(id, "n1", 0));
            second.assertRefused(id -> new GatewayMessage.Propose(id, Command.Report.of("n1", List.of())));
            assertInstanceOf(
                    GatewayMessage.Renewed.class, first.request(id -> new GatewayMessage.Renew(id, List.of("n1"))));

            AllocationId placed = placed(serving, first);
            second.assertRefused(id -> new GatewayMessage.ReadSpec(id, placed));
            assertInstanceOf(GatewayMessage.Spec.class, first.request(id -> new GatewayMessage.ReadSpec(id, placed)));

            Job job = job();
            first.assertRefused(RefusalCode.FORBIDDEN_TO_NODES, id -> new GatewayMessage.Submit(id, job, -1, 0));
            first.assertRefused(
                    RefusalCode.FORBIDDEN_TO_NODES,
                    id -> new GatewayMessage.Propose(id, new Command.PurgeJob(job.key(), 0)));
            assertEquals(403, status("client-1", serving, "{\"Job\": " + JOB + "}"));

            // A program that names no client goes on, as the owner of its node.
            assertInstanceOf(GatewayMessage.Accepted.class, first.request(register("old", Map.of())));
            assertInstanceOf(
                    GatewayMessage.Renewed.class, first.request(id -> new GatewayMessage.Renew(id, List.of("old"))));
            second.assertRefused(RefusalCode.NODE_OF_OTHER_CLIENT, id -> new GatewayMessage.Renew(id, List.of("old")));
        }
    }

    /** Links carry no tokens, so with ACLs a certificate must be good for nothing but the work of a node. */
    @Test
    void aLinkIsNoWayAroundTheAcls() throws Exception {
        List<Integer> ports = PortReservations.reservePairs(2);
        try (AgentProcess serving = server(ports.get(1), ports.get(0), "acl { enabled = true }");
                Machine machine = new Machine(1, "127.0.0.1:" + (ports.get(1) + 1))) {
            assertInstanceOf(GatewayMessage.Accepted.class, machine.request(register("n1", Map.of())));
            AclToken token =
                    new AclToken(UUID.randomUUID().toString(), Secrets.hash("own"), AclToken.Spec.management(""), 1, 0);
            Command issue = new Command.WriteKeyValues(List.of(AclTables.TOKENS.put(token.accessorId(), token, 0)));
            for (LongFunction<Ask> request : List.<LongFunction<Ask>>of(
                    id -> new GatewayMessage.Submit(id, job(), -1, 0),
                    id -> new GatewayMessage.Propose(id, issue),
                    id -> new GatewayMessage.ChangeMembers(id, GatewayMessage.MemberChange.REMOVE, 1),
                    GatewayMessage.DescribeMembers::new,
                    GatewayMessage.Collect::new)) {
                machine.assertRefused(RefusalCode.FORBIDDEN_TO_NODES, request);
            }
            assertEquals(403, status("operator", serving, "{\"Job\": " + JOB + "}"));
        }
    }

    @Test
    void aClientAtTheAddressOfAnotherRegionGetsNoRequests() throws Exception {
        List<Integer> ports = PortReservations.reservePairs(4);
        String west = """
                other_region "west" {
                  members = { "1" = "127.0.0.1:%d" }
                  http = "127.0.0.1:%d"
                }
                """.formatted(ports.get(2), ports.get(3));
        try (AgentProcess serving = server(ports.get(1), ports.get(0), west);
                AgentProcess client = start("client", """
                        data_dir = "DIR/client"
                        ports { http = %d }
                        client {
                          enabled = true
                          servers = ["127.0.0.1:%d"]
                        }
                        tls {
                          ca_file   = "DIR/ca.pem"
                          cert_file = "DIR/client-1.pem"
                          key_file  = "DIR/client-1-key.pem"
                        }
                        """.formatted(ports.get(3), ports.get(1) + 1))) {
            HttpResponse<String> forwarded =
                    new OperatorClient(serving.address(), directory, "operator").get("/v1/jobs?region=west");
            assertEquals(502, forwarded.statusCode());
            assertTrue(forwarded.body().endsWith("that may answer this request"), forwarded.body());

            for (String holder : List.of("client-1", "client-2")) {
                OperatorClient asNode = new OperatorClient(client.address(), directory, holder);
                assertEquals(403, asNode.get("/v1/client/stats").statusCode());
                assertEquals(403, asNode.get("/v1/jobs?region=global").statusCode());
            }
        }
    }
}
