package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.CheckedAgent;
import dev.steppe.agent.dev.DevOptions;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that a client carries out, on real processes and directories. */
@StartsProcesses
final class ClientCommandsTest {
    @TempDir
    private static Path directory;

    @AutoClose
    private static CheckedAgent agent;

    private static String node;

    @BeforeAll
    static void start() throws Exception {
        agent = new CheckedAgent(new DevOptions(List.of("global"), true, 0, 0, directory.resolve("data")));
        node = agent.api()
                .await("/v1/nodes", nodes -> nodes.at("/0/Status").asText().equals("ready"))
                .at("/0/ID")
                .asText();
    }

    private static CommandRun steppe(String line, Object... more) {
        return CommandRun.of(line.split(" "), more, "--address=" + agent.address());
    }

    /** The allocation of a new job, once that has printed "start". */
    private static String run(String job) throws Exception {
        String id = submit(job, "");
        awaitOutput(id, "start\n");
        return id;
    }

    private static String submit(String job, String ofGroup) throws Exception {
        Path file = Files.writeString(directory.resolve(job + ".hcl"), """
                job "%s" {
                  type = "batch"
                  group "g" {
                    %s
                    task "t" {
                      driver = "raw_exec"
                      config {
                        command = "sh"
                        args    = ["-c", "trap 'echo signal' USR1; echo start; while :; do sleep 0.02; done"]
                      }
                      resources {
                        cpu    = 20
                        memory = 16
                      }
                    }
                  }
                }
                """.formatted(job, ofGroup));
        steppe("job run -detach", file).endedWith(0);
        return agent.api()
                .await("/v1/job/" + job + "/allocations", rows -> !rows.isEmpty())
                .at("/0/ID")
                .asText();
    }

    private static void awaitOutput(String id, String expected) {
        Eventually.equal(expected, () -> steppe("alloc logs " + id).out());
    }

    @Test
    void showsThatATimeLimitHasEndedAnAllocation() throws Exception {
        String reason = "it ran as long as max_run_duration allows";
        String id = submit("limited", "max_run_duration = \"1s\"");
        agent.api()
                .await(
                        "/v1/allocation/" + id,
                        row -> row.path("ClientDescription").asText().equals(reason));
        assertTrue(steppe("job status limited").out().contains(reason));
        assertTrue(steppe("alloc status " + id).out().contains(": failed (timed out)\n"));
        assertTrue(steppe("alloc status " + id).out().contains("\n" + reason + "\n"));
    }

    @Test
    void failedWorkThatIsSubmittedAgainUnchangedIsNoSuccess() throws Exception {
        Path file = Files.writeString(directory.resolve("crash.hcl"), """
                job "crash" {
                  type = "batch"
                  group "g" {
                    reschedule {
                      attempts  = 0
                      unlimited = false
                    }
                    restart { attempts = 0 }
                    task "t" {
                      driver = "raw_exec"
                      config { command = "false" }
                      resources {
                        cpu    = 20
                        memory = 16
                      }
                    }
                  }
                }
                """);
        steppe("job run -detach", file).endedWith(0);
        agent.api()
                .await(
                        "/v1/job/crash/condition",
                        row -> row.path("Condition").asText().equals("failed"));
        assertTrue(steppe("job run", file)
                .endedWith(1)
                .out()
                .contains("Nothing was started. 1 allocation has failed. Its outcome is failed: "));
        assertTrue(steppe("job run -detach", file).endedWith(1).out().contains("steppe job resume crash"));
        steppe("job eval crash").endedWith(1);
        assertEquals(
                "job crash runs again",
                steppe("job resume crash").endedWith(0).out().strip());
        agent.api().await("/v1/job/crash/progress", row -> row.path("Failed").asInt() == 1);
        steppe("job eval -force-reschedule crash").endedWith(0);
        agent.api()
                .await(
                        "/v1/job/crash/progress",
                        row -> row.path("Outcome").asText().equals("failed"));
        steppe("job stop -purge crash").endedWith(0);
        steppe("job status crash").isRefused(1, "its outcome is failed: task \"t\": Exit Code: 1");
    }

    @Test
    void signalsAndRestartsATask() throws Exception {
        String id = run("steered");
        steppe("alloc signal -s SIGUSR1 " + id + " t").endedWith(0);
        awaitOutput(id, "start\nsignal\n");
        steppe("alloc restart " + id.substring(0, 8)).endedWith(0);
        awaitOutput(id, "start\nsignal\nstart\n");

        steppe("alloc restart -task other " + id).isRefused(1, "no task \"other\"");
        steppe("alloc restart -all-tasks " + id + " t").isRefused(64, "exclude each other");
    }

    @ParameterizedTest
    @ValueSource(strings = {"alloc", "node"})
    void deletesTheFilesOfAnAllocationOnlyAfterItsEnd(String noun) throws Exception {
        String id = run(noun);
        String collect = noun + " gc " + (noun.equals("node") ? node : id);
        CommandRun pwd =
                CommandRun.of("alloc", "exec", "--address=" + agent.address(), "-i=false", "-t=false", id, "pwd");
        Path files = Path.of(pwd.endedWith(0).out().strip());
        steppe(collect);
        assertTrue(files.startsWith(directory) && Files.exists(files), files::toString);

        steppe("job stop " + noun).endedWith(0);
        agent.api()
                .await(
                        "/v1/allocation/" + id,
                        row -> row.path("ClientStatus").asText().equals("complete"));
        // The client learns a little later that the servers know of the end.
        Eventually.holds("the files are deleted", () -> steppe(collect).exitCode() == 0 && !Files.exists(files));
    }

    @Test
    void createsAVolumeAndDeletesItWithItsDirectory() throws Exception {
        Path file = Files.writeString(directory.resolve("volume.hcl"), """
                type      = "host"
                name      = "data"
                plugin_id = "mkdir"
                capability {
                  access_mode     = "single-node-writer"
                  attachment_mode = "file-system"
                }
                """);
        JsonNode volume = steppe("volume create -json", file).document(0).path("volume");
        Path made = Path.of(volume.path("HostPath").asText());
        assertEquals(node, volume.path("NodeID").asText());
        assertTrue(made.startsWith(directory) && Files.isDirectory(made), made::toString);

        steppe("volume delete " + volume.path("ID").asText()).endedWith(0);
        assertFalse(Files.exists(made));
    }
}
