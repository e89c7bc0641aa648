package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.cli.CommandRun;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A region that begins with one server and grows to three while it runs. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
final class JoiningServerTest {
    @TempDir
    private Path directory;

    private static String server(int id, int first, Path keys) {
        String members = IntStream.rangeClosed(1, id)
                .mapToObj(memberId -> "\"" + memberId + "\" = \"127.0.0.1:" + (first + 2 * (memberId - 1)) + "\"")
                .collect(Collectors.joining(", "));
        return """
                server {
                  enabled = true
                  id = %d
                  joins = %s
                  members = { %s }
                  variables_key_file = "%s"
                }
                """.formatted(id, id > 1, members, keys);
    }

    @Test
    @Tag("smoke")
    void goesOnWithoutTheFirstServerOnceTwoHaveJoined() throws Exception {
        Path keys = directory.resolve("keys");
        VariableKeys.create(keys);
        try (LocalAgents agents = new LocalAgents(directory)) {
            int first = LocalAgents.firstOf(6);
            AgentProcess process = agents.start("one", server(1, first, keys));
            ApiClient client = LocalAgents.ready(process);
            client.write("/v1/var/kept", "{\"Items\": {\"name\": \"value\"}}");
            AgentProcess last = process;
            for (int id = 2; id <= 3; id++) {
                last = agents.start("server-" + id, server(id, first, keys));
                add(process, id, "127.0.0.1:" + (first + 2 * (id - 1)));
            }
            ApiClient other = LocalAgents.ready(last);
            other.await(
                    "/v1/operator/raft/configuration",
                    found -> found.path("Servers").size() == 3);
            agents.end(process);
            String gone = "127.0.0.1:" + first;
            other.await("/v1/status/leader", leader -> !List.of("", gone).contains(leader.asText()));
            assertEquals("value", other.await("/v1/var/kept").at("/Items/name").asText());
            assertEquals(List.of(), agents.halts());
        }
    }

    private static void add(AgentProcess agent, int member, String address) {
        List<String> peer = List.of("--member=" + member, "--peer-address=" + address);
        CommandRun.of("operator", "raft", "add-peer", "--address=" + agent.address(), peer)
                .endedWith(0);
    }
}
