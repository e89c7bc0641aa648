package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server registers itself at the real Consul. */
@Tag("campaign")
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
}
