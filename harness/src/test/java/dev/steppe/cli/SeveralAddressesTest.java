package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command reaches an agent by a name whose first address is dead. */
@StartsProcesses
final class SeveralAddressesTest {
    @Test
    void sendsTheRequestWithTheNameToTheAddressThatListens(@TempDir Path directory) throws Exception {
        Path hosts = Files.writeString(directory.resolve("hosts"), "127.0.0.2 agent.test\n127.0.0.1 agent.test\n");
        Set<String> requested = ConcurrentHashMap.newKeySet();
        HttpServer agent = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        agent.createContext("/v1/services", exchange -> {
            requested.add(exchange.getRequestHeaders().getFirst("Host"));
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write("[]".getBytes(StandardCharsets.UTF_8));
            exchange.close();
        });
        agent.start();
        try {
            String authority = "agent.test:" + agent.getAddress().getPort();
            Process command = JavaCommand.of(SteppeMain.class)
                    .options("-Djdk.net.hosts.file=" + hosts)
                    .arguments("service", "list", "--address", "http://" + authority)
                    .builder()
                    .redirectErrorStream(true)
                    .start();
            String output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertEquals(0, command.waitFor(), output);
            assertEquals(Set.of(authority), requested);
        } finally {
            agent.stop(0);
        }
    }
}
