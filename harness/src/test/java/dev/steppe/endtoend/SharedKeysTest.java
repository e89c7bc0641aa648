package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.ApiClient.Reply;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.variable.VariableKeys;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.tcp.PortReservations;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three servers with one key file, of which one gets another key. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("system")
@Tag("extended")
final class SharedKeysTest {
    @TempDir
    private Path directory;

    private final HaltSwitch.Recorder halts = new HaltSwitch.Recorder();
    private final List<AgentProcess> agents = new ArrayList<>();

    @AfterEach
    void close() {
        agents.forEach(AgentProcess::close);
        assertEquals(List.of(), halts.halts());
    }

    private Path keysOf(int id) {
        return directory.resolve("keys-" + id);
    }

    private void start(int id, int httpPort, int first) throws Exception {
        Path file = Files.writeString(directory.resolve(id + ".hcl"), """
                data_dir = "%s"
                ports { http = %d }
                server {
                  enabled = true
                  id = %d
                  members = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "127.0.0.1:%d" }
                  variables_key_file = "%s"
                }
                """.formatted(
                        directory.resolve("data-" + id), httpPort, id, first, first + 2, first + 4, keysOf(id)));
        agents.add(AgentProcess.start(
                AgentConfigReader.read(List.of(file), Map.of(), Map.of()).config(),
                ServerWorld.real().with(halts)));
    }

    @Test
    void everyServerReadsWhatAnyOfThemHasEncrypted() throws Exception {
        VariableKeys.create(keysOf(1));
        Files.copy(keysOf(1), keysOf(2), StandardCopyOption.COPY_ATTRIBUTES);
        VariableKeys.create(keysOf(3));
        int first = LocalAgents.firstOf(6);
        List<Integer> ports = PortReservations.reservePairs(3);
        for (int id = 1; id <= 3; id++) {
            start(id, ports.get(id - 1), first);
        }
        List<ApiClient> clients = agents.stream().map(LocalAgents::ready).toList();
        long index = 0;
        for (int round = 0; round < 4; round++) { // By turns, so that followers write as well.
            String body = "{\"Items\": {\"round\": \"" + round + "\"}}";
            index = clients.get(round % 2)
                    .write("/v1/var/shared?cas=" + index, body)
                    .path("ModifyIndex")
                    .asLong();
        }
        for (ApiClient client : clients.subList(0, 2)) {
            assertEquals(
                    "3",
                    client.await(
                                    "/v1/var/shared",
                                    row -> row.at("/Items/round").asText().equals("3"))
                            .at("/Items/round")
                            .asText());
        }
        ApiClient other = clients.get(2);
        other.await("/v1/vars", rows -> rows.size() == 1);
        Reply refused = other.get("/v1/var/shared");
        assertEquals(500, refused.status());
        assertTrue(refused.text().startsWith(keysOf(3) + " has no key "), refused.text());
        assertEquals(200, other.get("/v1/jobs").status());
    }
}
