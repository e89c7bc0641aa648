package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A region as operators install it: three servers and two clients, each a process of the package, and the real
 * {@code nomad} command. Runs with {@code -Dnomad.cli=/path/to/nomad} and {@code -Dcontainer.engine=SOCKET}.
 */
@Timeout(value = 600, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@StartsProcesses
final class InstalledRegionTest {
    private static final String NOMAD = System.getProperty("nomad.cli", "");
    private static final String ENGINE = System.getProperty("container.engine", "");
    private static final long TIMEOUT_SECONDS = 300;
    private static final int COUNT = 6;

    private static final String JOB = """
            variable "release" { type = string }
            job "shop" {
              update {
                max_parallel     = 1
                health_check     = "task_states"
                min_healthy_time = "300ms"
              }
              spread { attribute = "${node.unique.name}" }
              group "process" {
                count = 3
                task "main" {
                  driver = "raw_exec"
                  env { RELEASE = var.release }
                  config {
                    command = "sh"
                    args    = ["-c", "echo $$ > PIDS/$NOMAD_ALLOC_ID; echo up $RELEASE; exec sleep 900"]
                  }
                  resources {
                    cpu    = 20
                    memory = 16
                  }
                }
              }
              group "container" {
                count = 3
                task "main" {
                  driver      = "docker"
                  kill_signal = "SIGKILL"
                  env { RELEASE = var.release }
                  config {
                    image   = "localhost/busybox:test"
                    command = "/bin/busybox"
                    args    = ["sh", "-c", "echo up $RELEASE; exec /bin/busybox sleep 900"]
                  }
                  resources {
                    cpu    = 20
                    memory = 16
                  }
                }
              }
            }
            """;

    @TempDir
    private Path directory;

    @AutoClose
    private AgentFixture agents;

    private Path processes = Path.of("pids");
    private ApiClient api = new ApiClient("");
    private String address = "";

    private static long pid(Path file) throws IOException {
        return Long.parseLong(Files.readString(file).strip());
    }

    /** The exit code; what the command prints goes into {@code output}. */
    private int nomad(String line) throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(line.split(" ", -1)));
        words.add(0, NOMAD);
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.environment().put("NOMAD_ADDR", address);
        Process process = builder.start();
        process.getOutputStream().close();
        boolean hasEnded = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        process.destroyForcibly();
        assertTrue(hasEnded, () -> line + " does not end");
        return process.exitValue();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"), StandardCharsets.UTF_8);
    }

    private String done(String line) throws IOException, InterruptedException {
        int exitCode = nomad(line);
        assertEquals(0, exitCode, line + "\n" + output());
        return output();
    }

    /** Submits again if a server cannot say what became of the job, as its response demands. */
    private void submit(String line) throws IOException, InterruptedException {
        while (nomad(line) != 0) {
            assertTrue(output().contains("the outcome is not known"), output());
        }
    }

    @Test
    void tasksAndDeploymentSurviveTheLossOfTheLeaderAndOfAClient() throws Exception {
        assumeTrue(!NOMAD.isEmpty(), "skipped: -Dnomad.cli= names no nomad command");
        assumeTrue(!ENGINE.isEmpty(), "skipped: -Dcontainer.engine= names no container engine");
        agents = AgentFixture.ofProgram(
                directory, ProgramDirectory.find(directory).resolve("steppe"));
        processes = Files.createDirectory(directory.resolve("pids"));
        int first = LocalAgents.firstOf(6);
        List<Integer> ports = PortReservations.reservePairs(5);
        List<RunningAgent> servers = startServers(first, ports);
        List<RunningAgent> clients = List.of(startClient(1, first, ports), startClient(2, first, ports));
        agents.awaitReady();
        talkTo(servers.get(0));
        Files.writeString(directory.resolve("shop.nomad.hcl"), JOB.replace("PIDS", processes.toString()));
        submit("job run -var=release=1 shop.nomad.hcl");

        submit("job run -detach -var=release=2 shop.nomad.hcl");
        JsonNode begun =
                find(api.await("/v1/job/shop/allocations", rows -> !find(rows).isMissingNode()));
        int leader = leader(first);
        talkTo(servers.get((leader + 1) % 3));
        servers.get(leader).kill();
        int client = begun.path("NodeName").asText().equals("client-1") ? 1 : 2;
        clients.get(client - 1).kill();
        Path process = processes.resolve(begun.path("ID").asText());
        Eventually.holds(
                "the task has written its process id", () -> process.toFile().length() > 0);
        assertTrue(ProcessHandle.of(pid(process)).isPresent(), "the task goes on without its client");

        startClient(client, first, ports).ready();
        String deployment = api.await("/v1/job/shop/deployment").path("ID").asText();
        String end = done("deployment status -monitor " + deployment);
        assertTrue(end.contains(" = successful"), end);
        assertTrue(ProcessHandle.of(pid(process)).isPresent(), "the task goes on with its next client");
        assertEquals(2, api.await("/v1/nodes").size(), "the client has kept its node");
        checkTasks();

        done("job stop -purge shop");
        Eventually.holds(
                "the task has ended", () -> ProcessHandle.of(pid(process)).isEmpty());
        Eventually.equal(List.of(), this::mounts); // The secrets of the containers, which end later than the task.
        assertEquals(1, nomad("job status shop"));
        servers.get((leader + 1) % 3).stop();
    }

    /** What is mounted in the directories of the agents. */
    private List<String> mounts() throws IOException {
        String prefix = directory.toRealPath() + "/";
        return Files.readAllLines(Path.of("/proc/self/mounts"), StandardCharsets.ISO_8859_1).stream()
                .filter(mount -> mount.contains(prefix))
                .toList();
    }

    /** Each allocation has started its task once, and none was replaced. */
    private void checkTasks() throws IOException, InterruptedException {
        JsonNode rows = api.read("/v1/job/shop/allocations");
        assertEquals(2 * COUNT, rows.size(), rows.toString());
        int runningCount = 0;
        for (JsonNode row : rows) {
            if (row.path("DesiredStatus").asText().equals("run")) {
                runningCount++;
                assertEquals("running", row.path("ClientStatus").asText(), row.toString());
                assertEquals(0, row.at("/TaskStates/main/Restarts").asInt(), row.toString());
                Eventually.equal(
                        "up 2\n", () -> done("alloc logs " + row.path("ID").asText()));
            }
        }
        assertEquals(COUNT, runningCount, rows.toString());
    }

    /** A process of the new release that runs. */
    private static JsonNode find(JsonNode allocations) {
        for (JsonNode row : allocations) {
            if (row.path("JobVersion").asInt() == 1
                    && row.path("TaskGroup").asText().equals("process")
                    && row.path("ClientStatus").asText().equals("running")) {
                return row;
            }
        }
        return allocations.path("none");
    }

    private void talkTo(RunningAgent server) {
        address = server.address();
        api = server.api();
    }

    /** The position of the leader among the servers. */
    private int leader(int first) throws IOException, InterruptedException {
        String place = api.await("/v1/status/leader", leader -> !leader.asText().isEmpty())
                .asText();
        return (Integer.parseInt(place.substring(place.indexOf(':') + 1)) - first) / 2;
    }

    private List<RunningAgent> startServers(int first, List<Integer> ports) throws IOException {
        List<RunningAgent> servers = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            servers.add(
                    agents.start("server-" + id, """
                    ports { http = %d }
                    server {
                      enabled = true
                      id      = %d
                      members = { "1" = "HOST:%d", "2" = "HOST:%d", "3" = "HOST:%d" }
                    }
                    """.formatted(ports.get(id - 1), id, first, first + 2, first + 4)));
        }
        return servers;
    }

    private RunningAgent startClient(int number, int first, List<Integer> ports) throws IOException {
        return agents.start("client-" + number, """
                ports { http = %d }
                client {
                  enabled = true
                  servers = ["HOST:%d", "HOST:%d", "HOST:%d"]
                  min_dynamic_port = %d
                  max_dynamic_port = %d
                }
                plugin "raw_exec" { config { enabled = true } }
                plugin "docker" { config { socket = "%s" } }
                """.formatted(
                        ports.get(2 + number),
                        first,
                        first + 2,
                        first + 4,
                        19_000 + 1_000 * number,
                        19_999 + 1_000 * number,
                        ENGINE));
    }
}
