package dev.steppe.endtoend;

import static dev.steppe.endtoend.RemoteLoadTest.steppe;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.cli.CommandRun;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code load --submit-only} against a real Nomad server. Runs with {@code -Dnomad.cli=/path/to/nomad}. */
@Tag("extended")
@StartsProcesses
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class NomadLoadTest {
    private static final String NOMAD = """
            bind_addr            = "127.0.0.1"
            data_dir             = "%s/nomad"
            disable_update_check = true
            ports {
              http = %d
              rpc  = %d
              serf = %d
            }
            advertise {
              http = "127.0.0.1"
              rpc  = "127.0.0.1"
              serf = "127.0.0.1"
            }
            server {
              enabled          = true
              bootstrap_expect = 1
            }
            consul {
              auto_advertise   = false
              server_auto_join = false
              client_auto_join = false
              address          = "127.0.0.1:9"
            }
            """;

    @TempDir
    private Path directory;

    private static boolean isReady(ApiClient api) throws InterruptedException {
        try {
            return api.get("/v1/node/pool/default").status() == 200;
        } catch (IOException notListening) {
            return false;
        }
    }

    @Test
    void submitsJobsAndRemovesThem() throws Exception {
        String command = System.getProperty("nomad.cli", "");
        Assumptions.assumeFalse(command.isEmpty(), "name the nomad command with -Dnomad.cli=/path/to/nomad");
        int port = LocalAgents.firstOf(3);
        Path config =
                Files.writeString(directory.resolve("nomad.hcl"), NOMAD.formatted(directory, port, port + 1, port + 2));
        Process nomad = new ProcessBuilder(command, "agent", "-config", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("nomad.log").toFile())
                .start();
        try {
            String own = "http://127.0.0.1:" + port;
            ApiClient nomadApi = new ApiClient(own);
            Eventually.holds("Nomad has a leader", () -> isReady(nomadApi));
            steppe("load --address " + own).isRefused(1, "add --submit-only");
            for (String profile : List.of("single", "dispatch", "mixed")) {
                CommandRun run =
                        steppe("load --json --submit-only --jobs 5 --address " + own + " --profile " + profile);
                assertEquals(5, run.document(0).get("jobs").asInt());
                assertEquals(0, nomadApi.read("/v1/jobs?namespace=*").size());
                assertEquals(1, nomadApi.read("/v1/namespaces").size());
            }
        } finally {
            nomad.destroyForcibly().waitFor();
        }
    }
}
