package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two regions of processes of the package, operated with the real {@code nomad} command. One loses its server twice,
 * and comes back from a backup and from a snapshot. Runs as root, with {@code -Dnomad.cli=/path/to/nomad} and
 * {@code -Dcontainer.engine=SOCKET}.
 */
@Timeout(value = 900, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
@Tag("extended")
final class LostRegionTest {
    private static final String NOMAD = System.getProperty("nomad.cli", "");
    private static final String ENGINE = System.getProperty("container.engine", "");
    private static final long COMMAND_MAX_SECONDS = 200;
    private static final List<String> REGIONS = List.of("east", "west");
    private static final int PLANNERS = 3;

    private static final String JOB = """
            variable "release" { type = string }
            locals { script = "echo up ${var.release}; exec /bin/sleep 900" }
            job "shop" {
              multiregion {
                strategy { max_parallel = 1 }
                region "east" {}
                region "west" {}
              }
              update {
                health_check     = "task_states"
                min_healthy_time = "300ms"
              }
              dynamic "group" {
                for_each = ["exec", "raw_exec"]
                labels   = [group.value]
                content {
                  task "main" {
                    driver = group.value
                    config {
                      command = "/bin/sh"
                      args    = ["-c", local.script]
                    }
                    resources {
                      cpu    = 20
                      memory = 32
                    }
                  }
                }
              }
              group "docker" {
                task "main" {
                  driver      = "docker"
                  kill_signal = "SIGKILL"
                  config {
                    image   = "localhost/busybox:test"
                    command = "/bin/busybox"
                    args    = ["sh", "-c", replace(local.script, "/bin/", "/bin/busybox ")]
                  }
                  resources {
                    cpu    = 20
                    memory = 32
                  }
                }
              }
            }
            """;

    private static final String CLIENT = """
            client {
              enabled = true
              servers = ["HOST:%d"]
            }
            plugin "raw_exec" { config { enabled = true } }
            plugin "docker" { config { socket = "%s" } }
            """;

    @TempDir
    private Path directory;

    @AutoClose
    private AgentFixture agents;

    private Path steppe = Path.of("steppe");
    /** For each region, those of the log, of requests and of the API; then that of the client of the first region. */
    private int firstPort;

    @Test
    void keepsItsTasksAndRollsOutTheNextRelease() throws Exception {
        assumeTrue(!NOMAD.isEmpty(), "skipped: -Dnomad.cli= names no nomad command");
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        assumeTrue(System.getProperty("user.name").equals("root"), "skipped: the driver exec needs root");
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.writeString(directory.resolve("shop.nomad.hcl"), JOB);
        steppe = ProgramDirectory.find(directory).resolve("steppe");
        agents = AgentFixture.ofProgram(directory, steppe);
        firstPort = LocalAgents.firstOf(7);
        RunningAgent east = agents.start("east", server("east"));
        agents.start("west", server("west") + CLIENT.formatted(logPort("west"), ENGINE));
        agents.start(
                "east-client",
                "region = \"east\"\nports { http = %d }\n".formatted(firstPort + 6)
                        + CLIENT.formatted(logPort("east"), ENGINE));
        agents.awaitReady();
        assertEquals(
                PLANNERS,
                api("east")
                        .read("/v1/agent/self")
                        .at("/config/Server/NumSchedulers")
                        .asInt());
        nomad("var put shop/database password=secret");
        Files.copy(directory.resolve("east/variables.key"), directory.resolve("variables.key"));
        Map<String, String> tasks = rollOut(0);

        run(steppe, "log backup east/server --to backup");
        for (int i = 0; i < 5; i++) { // The history that is lost, whose indexes the client sees.
            nomad("var put -force shop/database password=lost-" + i);
        }
        east.kill();
        Files.move(directory.resolve("east"), directory.resolve("first-loss"));
        run(steppe, "server restore backup --config east.hcl --variables-key variables.key");
        east = agents.start("east", server("east")).ready();
        assertRestored(tasks, 0);
        tasks = rollOut(1);

        nomad("operator snapshot save east.snap");
        east.kill();
        Files.move(directory.resolve("east"), directory.resolve("second-loss"));
        agents.start("east", server("east")).ready();
        Files.copy(directory.resolve("variables.key"), directory.resolve("east/variables.key"));
        api("east").await("/v1/nodes", nodes -> nodes.size() == 1);
        nomad("operator snapshot restore east.snap");
        assertRestored(tasks, 1);
        rollOut(2);

        nomad("job stop -global shop");
        for (String region : REGIONS) {
            api(region).await("/v1/job/shop/allocations", ApiClient.allRowsHave("ClientStatus", "complete"));
        }
    }

    /** Returns the tasks once every region runs the release. */
    private Map<String, String> rollOut(int release) throws IOException, InterruptedException {
        nomad("job run -detach -var=release=" + release + " shop.nomad.hcl");
        for (String region : REGIONS) {
            api(region)
                    .await(
                            "/v1/job/shop/deployment",
                            deployment -> deployment.path("JobVersion").asInt() == release
                                    && List.of("blocked", "successful")
                                            .contains(deployment.path("Status").asText()));
        }
        for (String region : REGIONS) {
            api(region)
                    .await(
                            "/v1/job/shop/deployment",
                            deployment -> deployment.path("Status").asText().equals("successful"));
        }
        return runningTasks(release);
    }

    private void assertRestored(Map<String, String> tasks, int release) throws IOException, InterruptedException {
        assertEquals("secret", nomad("var get -item=password shop/database").strip());
        assertEquals(tasks, runningTasks(release));
    }

    /** When each task began, by its allocation, as its client says. Each has started once, and runs the release. */
    private Map<String, String> runningTasks(int release) throws IOException, InterruptedException {
        Map<String, String> tasks = new TreeMap<>();
        for (String region : REGIONS) {
            for (JsonNode row : api(region).read("/v1/job/shop/allocations")) {
                String id = row.path("ID").asText();
                if (row.path("DesiredStatus").asText().equals("run")) {
                    JsonNode task = api(region).read("/v1/allocation/" + id).at("/TaskStates/main");
                    assertEquals("running", task.path("State").asText(), row.toString());
                    Eventually.equal("up " + release + "\n", () -> nomad("alloc logs -region=" + region + " " + id));
                    tasks.put(id, task.path("StartedAt").asText());
                }
            }
        }
        assertEquals(3 * REGIONS.size(), tasks.size(), tasks.toString());
        return tasks;
    }

    private int logPort(String region) {
        return firstPort + 3 * REGIONS.indexOf(region);
    }

    private String address(String region) {
        return agents.host() + ":" + (logPort(region) + 2);
    }

    private ApiClient api(String region) {
        return new ApiClient("http://" + address(region));
    }

    private String server(String region) {
        String other = REGIONS.get(1 - REGIONS.indexOf(region));
        return """
                region = "%s"
                ports { http = %d }
                server {
                  enabled        = true
                  members        = { "1" = "HOST:%d" }
                  num_schedulers = %d
                }
                other_region "%s" {
                  members = { "1" = "HOST:%d" }
                  http    = "%s"
                }
                """.formatted(
                        region, logPort(region) + 2, logPort(region), PLANNERS, other, logPort(other), address(other));
    }

    private String nomad(String line) throws IOException, InterruptedException {
        return run(Path.of(NOMAD), line);
    }

    /** Returns what the command has printed; it must succeed. */
    private String run(Path program, String line) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.add(0, program.toString());
        Path output = directory.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("NOMAD_ADDR", "http://" + address("east"));
        Process process = builder.start();
        process.getOutputStream().close();
        boolean hasEnded = process.waitFor(COMMAND_MAX_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        assertTrue(hasEnded, () -> line + " does not end");
        assertEquals(0, process.exitValue(), line + "\n" + Files.readString(output));
        return Files.readString(output);
    }
}
