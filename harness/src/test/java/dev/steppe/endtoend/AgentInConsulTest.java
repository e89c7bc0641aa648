package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.steppe.agent.process.AgentProcess;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server registers itself at the real Consul. */
@StartsProcesses
final class AgentInConsulTest {
    @TempDir
    private Path directory;

    private static List<String> instances(ConsulAgent consul) throws Exception {
        return consul.api()
                .read("agent/services")
                .valueStream()
                .map(row ->
                        row.path("Service").asText() + " " + row.at("/Tags/0").asText())
                .sorted()
                .toList();
    }

    private static void restart(ConsulAgent consul) throws Exception {
        consul.close();
        consul.start("");
    }

    @Test
    void aServerYieldsToNomadReturnsWithConsulAndLeavesWhenItStops() throws Exception {
        List<String> own = List.of("nomad http", "nomad rpc", "nomad serf");
        try (ConsulAgent consul = new ConsulAgent(directory).start("")) {
            try (LocalAgents agents = new LocalAgents(directory)) {
                int port = LocalAgents.firstOf(3);
                LocalAgents.ready(agents.start("server", port + 2, """
                        server {
                          enabled = true
                          members = { "1" = "127.0.0.1:%d" }
                        }
                        consul {
                          address = "%s"
                          server_failures_before_warning = 1
                          server_failures_before_critical = 2
                        }
                        """.formatted(port, consul.address())));
                Eventually.equal(own, () -> instances(consul));

                consul.api().write("agent/service/register", """
                        {"ID": "_nomad-server-1", "Name": "nomad", "Tags": ["real"]}""");
                Eventually.equal(List.of("nomad real"), () -> instances(consul));

                restart(consul);
                Eventually.equal(own, () -> instances(consul));
            }
            assertEquals(List.of(), instances(consul));
        }
    }

    /** Consul has no certificate of the cluster, so it only connects where the API demands one. */
    @ParameterizedTest
    @CsvSource({"true, tcp", "false, http"})
    @Tag("extended")
    void theChecksOfAServerWithTlsPass(boolean demandsCertificates, String kind) throws Exception {
        CommandRun.of("tls", "create", "--servers", "1", "--dir", directory).endedWith(0);
        try (ConsulAgent consul = new ConsulAgent(directory).start("");
                LocalAgents agents = new LocalAgents(directory)) {
            int port = LocalAgents.firstOf(3);
            AgentProcess server = agents.start(
                    "server", port + 2, """
                    server {
                      enabled = true
                      members = { "1" = "127.0.0.1:%1$d" }
                    }
                    acl { enabled = true }
                    tls {
                      ca_file             = "%2$s/ca.pem"
                      cert_file           = "%2$s/global-server-1.pem"
                      key_file            = "%2$s/global-server-1-key.pem"
                      verify_https_client = %3$b
                    }
                    consul { address = "%4$s" }
                    """.formatted(port, directory, demandsCertificates, consul.address()));
            Eventually.equal(
                    List.of(
                            "Nomad Server HTTP Check passing " + kind,
                            "Nomad Server RPC Check passing " + kind,
                            "Nomad Server Serf Check passing " + kind),
                    () -> consul.api()
                            .read("agent/checks")
                            .valueStream()
                            .map(row -> row.path("Name").asText() + " "
                                    + row.path("Status").asText() + " "
                                    + row.path("Type").asText())
                            .sorted()
                            .toList());
            String health = new OperatorClient(server.address(), directory, "operator")
                    .get("/v1/agent/health")
                    .body();
            assertFalse(health.contains("127.0.0.1"), "Consul's probes are no failed handshakes: " + health);
        }
    }
}
