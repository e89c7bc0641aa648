package dev.steppe.check.driver;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.AllocationUpdate;
import dev.steppe.client.ClientConfig;
import dev.steppe.jobfile.JobFileReader;
import dev.steppe.jobfile.JobVariables;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.waiting.Eventually;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class JobRunTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private static Job job(int count, String script) {
        String file = """
            job "trial" {
              type = "batch"
              group "main" {
                count = %s
                restart {
                  attempts = 0
                  mode = "fail"
                }
                task "script" {
                  driver = "raw_exec"
                  config {
                    command = "/bin/sh"
                    args = ["-c", "%s"]
                  }
                }
              }
            }
            """.formatted(count, script);
        return JobFileReader.read("trial.hcl", file.getBytes(StandardCharsets.UTF_8), JobVariables.NONE)
                .orElseThrow();
    }

    private JobRun start(Job job) throws Exception {
        return JobRun.start(ClientConfig.in(directory).withDriver("raw_exec", Map.of("enabled", "true")), job);
    }

    @Test
    void runsEveryAllocationWithOnlyTheDriversOfTheJob() throws Exception {
        try (JobRun run = start(job(2, "echo $NOMAD_ALLOC_INDEX"))) {
            List<AllocationUpdate> ended = run.await(ClientStatus.COMPLETE, TIMEOUT);
            assertEquals("0\n", run.stdout(ended.get(0).id(), "script"));
            assertEquals("1\n", run.stdout(ended.get(1).id(), "script"));
            assertEquals(Set.of("raw_exec"), run.client().drivers().keySet());
        }
    }

    @Test
    void showsTheEventsOfAFailedTask() throws Exception {
        try (JobRun run = start(job(1, "exit 37"))) {
            String message = assertThrows(AssertionError.class, () -> run.await(ClientStatus.COMPLETE, TIMEOUT))
                    .getMessage();
            assertTrue(message.contains("is FAILED") && message.contains(" 37"), message);
        }
    }

    @Test
    void timesOutAndStopsItsTasks() throws Exception {
        ProcessHandle task;
        try (JobRun run = start(job(1, "echo $$; exec sleep 600"))) {
            AllocationId id = run.await(ClientStatus.RUNNING, TIMEOUT).get(0).id();
            String pid = Eventually.value(() -> run.stdout(id, "script"), text -> text.endsWith("\n"));
            task = ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow();
            assertThrows(AssertionError.class, () -> run.await(ClientStatus.COMPLETE, Duration.ZERO));
        }
        assertFalse(task.isAlive());
    }

    @Test
    void refusesJobThatDoesNotFit() {
        Job huge = Job.of("huge", TaskGroup.of("main", 1, Task.of("script", "raw_exec", 100, 100_000_000)));
        String message =
                assertThrows(IllegalArgumentException.class, () -> start(huge)).getMessage();
        assertTrue(message.contains("cannot be placed") && message.contains("memory"), message);
    }

    @Test
    void explainsWhyTheDriverCannotRun() {
        String message = assertThrows(
                        IllegalArgumentException.class, () -> JobRun.start(ClientConfig.in(directory), job(1, "true")))
                .getMessage();
        assertTrue(message.contains("set its option \"enabled\""), message);
    }

    @Test
    void invalidJobFileNamesItsProblem() {
        String message = assertThrows(IllegalArgumentException.class, () -> job(-1, "true"))
                .getMessage();
        assertTrue(message.startsWith("trial.hcl: ") && message.contains("line 4"), message);
    }
}
