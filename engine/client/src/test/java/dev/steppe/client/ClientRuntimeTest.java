package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.client.docker.FakeEngine;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client from an assignment to the end of its tasks. */
@StartsProcesses
final class ClientRuntimeTest {
    private static final String JOB = """
            {
              "ID": "shop",
              "Type": "batch",
              "TaskGroups": [
                {
                  "Name": "web",
                  "Networks": [{ "DynamicPorts": [{ "Label": "http" }] }],
                  "Tasks": [
                    {
                      "Name": "server",
                      "Driver": "raw_exec",
                      "Config": {
                        "command": "sh",
                        "args": ["-c", "trap 'echo bye; exit 0' TERM; cat local/page; while :; do sleep 0.05; done"]
                      },
                      "Templates": [
                        {
                          "DestPath": "local/page",
                          "EmbeddedTmpl": "port {{ env \\"NOMAD_PORT_http\\" }}, theme {{ env \\"THEME\\" }}\\n"
                        }
                      ],
                      "Env": { "THEME": "winter of ${NOMAD_JOB_ID}" }
                    }
                  ]
                },
                {
                  "Name": "tools",
                  "Tasks": [
                    {
                      "Name": "counter",
                      "Driver": "raw_exec",
                      "Config": {
                        "command": "sh",
                        "args": ["-c", "echo one; while [ ! -e go ]; do sleep 0.05; done; echo two; exit 0"]
                      }
                    }
                  ]
                }
              ]
            }
            """;

    @TempDir
    private Path directory;

    private static void create(Path file) {
        try {
            Files.createFile(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    @Tag("smoke")
    void tasksOfTwoGroupsOutliveTheirClient() throws Exception {
        Job job = ClientFixture.job(JOB);
        Held port = new Held(List.of(new Held.Port("http", 20_001, 0, "", false)), List.of(), List.of(), 0);
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId web = fixture.run(job, "web", port);
            AllocationId tools = fixture.run(job, "tools", Held.NONE);
            fixture.awaitOutput(web, "server", "port 20001, theme winter of shop\n");
            fixture.awaitOutput(tools, "counter", "one\n");

            // One of them ends while there is no client.
            fixture.restart(
                    () -> create(fixture.directory(tools).resolve("counter").resolve("go")));

            AllocationUpdate ended = fixture.await(tools, ClientStatus.COMPLETE);
            assertEquals(
                    "0", ended.tasks().get("counter").events().get(3).details().get("exit_code"));
            assertEquals("one\ntwo\n", fixture.output(tools, "counter"));
            assertEquals(
                    0,
                    fixture.await(web, ClientStatus.RUNNING)
                            .tasks()
                            .get("server")
                            .restarts());
            fixture.client().stop(web, "no longer needed");
            assertEquals(
                    "no longer needed",
                    fixture.await(web, ClientStatus.COMPLETE).description());
            assertEquals("port 20001, theme winter of shop\nbye\n", fixture.output(web, "server"));
        }
    }

    private static void awaitDrivers(ClientFixture fixture, boolean hasDocker) {
        fixture.advanceUntil(
                ClientRuntime.LOOK_MS,
                () -> fixture.client().node().equipment().drivers(),
                drivers -> drivers.containsKey("docker") == hasDocker);
    }

    @Test
    void aContainerEngineMayStartAfterTheClientAndEndBeforeIt() throws Exception {
        Path socket = directory.resolve("engine.sock");
        try (ClientFixture fixture = new ClientFixture(directory.resolve("client"), socket.toString())) {
            assertFalse(fixture.client().node().equipment().drivers().containsKey("docker"));
            try (FakeEngine engine = new FakeEngine(directory)) {
                assertEquals(socket.toString(), engine.socket());
                awaitDrivers(fixture, true);
                assertEquals(1, fixture.client().nodeChangeCount());
            }
            awaitDrivers(fixture, false);
            assertEquals(2, fixture.client().nodeChangeCount());
        }
    }

    @Test
    void callsFailWhenTheClientIsClosed(@TempDir Path directory) throws Exception {
        List<CompletionStage<?>> calls = new ArrayList<>();
        ClientRuntime client;
        try (ClientFixture fixture = new ClientFixture(directory)) {
            client = fixture.client();
            calls.add(client.measureMachine()); // Waits for the clock, which stands still.
        }
        calls.add(client.allocations());
        calls.add(client.addVolume("id", "name", ""));
        calls.add(client.disk().collect(new AllocationId(1, 1)));

        for (CompletionStage<?> call : calls) {
            Exception fault = assertThrows(
                    CompletionException.class, () -> call.toCompletableFuture().getNow(null));
            assertEquals(
                    "the client has ended; try again when it runs",
                    fault.getCause().getMessage());
        }
    }
}
