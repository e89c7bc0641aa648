package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.TaskState.Phase;
import dev.steppe.client.driver.ExecCommand;
import dev.steppe.client.driver.ExecSession;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When tasks start, start again and end. */
@StartsProcesses
final class TaskLifecycleTest {
    private static final String FOREVER = "while :; do sleep 0.05; done";
    private static final String POLITE = "trap 'exit 0' TERM; echo ready; " + FOREVER;
    private static final String NO_RESTART = ", 'RestartPolicy': {'Attempts': 0, 'Mode': 'fail'}";
    private static final String CLEANER = script("last", "echo cleaned", ", 'Lifecycle': {'Hook': 'poststop'}");

    @TempDir
    private Path directory;

    private static List<String> events(AllocationUpdate update, String task) {
        return update.tasks().get(task).events().stream().map(TaskEvent::type).toList();
    }

    private static String message(AllocationUpdate update, String task, String type) {
        return update.tasks().get(task).events().stream()
                .filter(event -> event.type().equals(type))
                .reduce((first, second) -> second)
                .map(TaskEvent::message)
                .orElse("none");
    }

    /** Tasks write their names into one file when they start, and with a minus when they are told to end. */
    private static String noted(String name, String rest) {
        String file = "\"$NOMAD_ALLOC_DIR/data/order\"";
        return "trap 'echo -" + name + " >> " + file + "; exit 0' TERM; echo " + name + " >> " + file + "; " + rest;
    }

    private static String awaiting(String name) {
        return "until grep -qsx " + name + " \"$NOMAD_ALLOC_DIR/data/order\"; do sleep 0.02; done; ";
    }

    @Test
    void hooksRunAroundTheMainTasks() throws Exception {
        // A task counts as started before its shell has written, so a shell waits for those that were started before
        // it.
        String main = awaiting("after") + "exit 0";
        String before = awaiting("side") + noted("before", "exit 0");
        String isMainStarted = "test -e " + directory + "/drivers/raw_exec/*.main.1.pid || exit 1; ";
        String after = isMainStarted + awaiting("main") + noted("after", "exit 0");
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    job(
                            "batch",
                            script("main", noted("main", main), ""),
                            script("before", before, ", 'Lifecycle': {'Hook': 'prestart'}"),
                            script("after", after, ", 'Lifecycle': {'Hook': 'poststart'}"),
                            script("last", noted("last", "exit 0"), ", 'Lifecycle': {'Hook': 'poststop'}"),
                            script(
                                    "side",
                                    noted("side", FOREVER),
                                    ", 'Lifecycle': {'Hook': 'prestart', 'Sidecar': true}")),
                    "web",
                    Held.NONE);
            fixture.await(id, ClientStatus.COMPLETE);
            List<String> order = Files.readAllLines(fixture.directory(id).resolve("alloc/data/order"));
            assertEquals(List.of("side", "before", "main", "after", "-side", "last"), order);
        }
    }

    @Test
    void othersEndWithTheLeader() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    job("batch", script("main", "exit 0", ", 'Leader': true"), script("other", FOREVER, "")),
                    "web",
                    Held.NONE);
            AllocationUpdate ended = fixture.await(id, ClientStatus.COMPLETE);
            assertTrue(ended.tasks().values().stream().noneMatch(TaskState::failed), ended.toString());
            assertEquals("Leader Task in Group dead", message(ended, "other", "Leader Task Dead"));
        }
    }

    @Test
    void failuresAreRestartedAsThePolicySays() throws Exception {
        String policy = ", 'RestartPolicy': {'Attempts': 1, 'Interval': '10m', 'Delay': '20s', 'Mode': 'fail'}";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    job("service", script("main", "echo run; exit 9", policy), script("other", FOREVER, "")),
                    "web",
                    Held.NONE);
            AllocationUpdate waiting =
                    fixture.await(id, update -> update.tasks().get("main").restarts() == 1);
            assertEquals(Phase.PENDING, waiting.tasks().get("main").phase());
            fixture.advanceMs(20_000);
            AllocationUpdate failed = fixture.await(id, ClientStatus.FAILED);
            assertEquals("Exit Code: 9", message(failed, "main", "Terminated"));
            assertEquals("task \"main\": Exit Code: 9", failed.description());
            assertEquals("Restarts within 600s are used up: 1", message(failed, "main", "Not Restarting"));
            assertTrue(failed.tasks().get("main").failed());
            assertFalse(failed.tasks().get("other").failed(), "it was stopped because the other one failed");
            assertEquals("Task's sibling \"main\" failed", message(failed, "other", "Sibling Task Failed"));
            assertEquals("run\nrun\n", fixture.output(id, "main"));
        }
    }

    @Test
    void theDelayOfARestartIsKeptWhenTheClientIsRestarted() throws Exception {
        String policy = ", 'RestartPolicy': {'Attempts': 1, 'Interval': '10m', 'Delay': '20s', 'Mode': 'fail'}";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", "echo run; exit 9", policy)), "web", Held.NONE);
            fixture.await(id, update -> update.tasks().get("main").restarts() == 1);
            fixture.restart(() -> {});
            fixture.await(id, update -> update.tasks().get("main").restarts() == 1);
            fixture.advanceMs(20_000);
            fixture.await(id, ClientStatus.FAILED);
            assertEquals("run\nrun\n", fixture.output(id, "main"));
        }
    }

    @Test
    void aTaskThatDoesNotEndInTimeIsKilled() throws Exception {
        String deaf = "trap 'echo never' INT; echo ready; " + FOREVER;
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    job("service", script("main", deaf, ", 'KillSignal': 'SIGINT', 'KillTimeout': '7s'")),
                    "web",
                    Held.NONE);
            fixture.awaitOutput(id, "main", "ready\n");
            fixture.client().stop(id, "");
            fixture.awaitOutput(id, "main", "ready\nnever\n");
            fixture.advanceMs(7_000);
            AllocationUpdate killed = fixture.await(id, ClientStatus.COMPLETE);
            assertEquals("Exit Code: 137, Signal: 9", message(killed, "main", "Terminated"));
            assertEquals(
                    List.of("Received", "Task Setup", "Started", "Killing", "Terminated", "Killed"),
                    events(killed, "main"));
        }
    }

    @Test
    void refusesToRestartATaskThatIsBeingStopped() throws Exception {
        String deaf = "trap 'echo never' TERM; echo ready; " + FOREVER;
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", deaf, "")), "web", Held.NONE);
            fixture.awaitOutput(id, "main", "ready\n");
            fixture.client().stop(id, "");
            fixture.awaitOutput(id, "main", "ready\nnever\n");
            ExecutionException refusal = assertThrows(
                    ExecutionException.class,
                    () -> fixture.client().restart(id, "").toCompletableFuture().get());
            assertTrue(
                    String.valueOf(refusal.getMessage()).endsWith("is ending, and cannot be restarted"),
                    refusal::toString);
            fixture.advanceUntil(
                    5_000,
                    () -> fixture.await(id, update -> true),
                    update -> update.status().isTerminal());
        }
    }

    @Test
    void theStopSignalGoesToTheMainProcessOnly() throws Exception {
        String worker = "(echo ready; until [ -e asked ]; do sleep 0.02; done; echo finished) & ";
        String master = "trap 'touch asked' TERM; " + worker + "wait; wait";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", master, "")), "web", Held.NONE);
            fixture.awaitOutput(id, "main", "ready\n");
            fixture.client().stop(id, "");
            fixture.await(id, ClientStatus.COMPLETE);
            assertEquals("ready\nfinished\n", fixture.output(id, "main"));
        }
    }

    private static Job limited(String limit, String script) {
        return job("{\"ID\": \"shop\", \"Type\": \"batch\", \"TaskGroups\": [{\"Name\": \"web\", \"MaxRunDuration\": \""
                + limit + "\", \"Tasks\": [{" + script("main", script, NO_RESTART) + "}]}]}");
    }

    @ParameterizedTest
    @CsvSource({"request, COMPLETE, STOPPED", "shutdown, FAILED, STOPPED", "signal, FAILED,", "limit, FAILED, TIMED_OUT"
    })
    void workThatTheClientEndsIsNoSuccessEvenIfItExitsWithZero(String way, ClientStatus status, Outcome ending)
            throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(limited("1h", POLITE), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "ready\n");
            switch (way) {
                case "request" -> fixture.client().stop(id, "");
                case "shutdown" -> fixture.client().stopUnasked(id, "");
                case "signal" -> fixture.client().signal(id, "", "SIGTERM");
                default -> fixture.advanceMs(3_600_000);
            }
            AllocationUpdate ended = fixture.await(id, update -> update.status().isTerminal());
            assertEquals("Exit Code: 0", message(ended, "main", "Terminated"));
            assertEquals(status, ended.status());
            assertEquals(ending, ended.ending());

            fixture.restart(() -> {});
            assertEquals(ending, fixture.await(id, status).ending());
            assertEquals(way.equals("request"), fixture.client().hasEndedOnRequest(id));
        }
    }

    @Test
    void aChangedTimeLimitCountsFromTheFirstStart() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(limited("1h", POLITE), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            Slot slot = new Slot(JobKey.of("shop"), "web", 0);
            fixture.run(new AssignedAllocation(id, slot, limited("3h", POLITE), Held.NONE));
            fixture.advanceMs(5_400_000);
            fixture.client().restart(id, "main").toCompletableFuture().get();
            fixture.await(id, update -> Collections.frequency(events(update, "main"), "Started") == 2);
            fixture.restart(() -> {});
            fixture.await(id, ClientStatus.RUNNING);

            fixture.run(new AssignedAllocation(id, slot, limited("80m", POLITE), Held.NONE));
            assertEquals(
                    Outcome.TIMED_OUT, fixture.await(id, ClientStatus.FAILED).ending());
        }
    }

    @Test
    void poststopTasksRunAlsoIfNoMainTaskDid() throws Exception {
        String failing = ", 'Lifecycle': {'Hook': 'prestart'}, 'RestartPolicy': {'Attempts': 0, 'Mode': 'fail'}";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    job("batch", script("before", "exit 1", failing), script("main", "echo run", ""), CLEANER),
                    "web",
                    Held.NONE);
            fixture.await(id, ClientStatus.FAILED);
            assertEquals("", fixture.output(id, "main"));
            assertEquals("cleaned\n", fixture.output(id, "last"));
        }
    }

    @Test
    void poststopTasksRunAfterAKillAndARestartOfTheClient() throws Exception {
        String deaf = "trap 'echo never' TERM; echo ready; " + FOREVER;
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", deaf, ""), CLEANER), "web", Held.NONE);
            fixture.awaitOutput(id, "main", "ready\n");
            fixture.client().stop(id, "");
            fixture.awaitOutput(id, "main", "ready\nnever\n");
            fixture.restart(() -> {});
            AllocationUpdate ended = fixture.advanceUntil(
                    5_000,
                    () -> fixture.await(id, update -> true),
                    update -> update.status().isTerminal());
            assertEquals("Exit Code: 137, Signal: 9", message(ended, "main", "Terminated"));
            assertEquals("cleaned\n", fixture.output(id, "last"));
        }
    }

    @Test
    void poststopTasksRunAfterAStopDuringADownload() throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ClientFixture fixture = new ClientFixture(directory)) {
            String artifact = ", 'Artifacts': [{'GetterSource': 'http://127.0.0.1:" + silent.getLocalPort() + "/a'}]";
            AllocationId id =
                    fixture.run(job("service", script("main", "echo run", artifact), CLEANER), "web", Held.NONE);
            fixture.await(id, update -> events(update, "main").contains("Downloading Artifacts"));
            fixture.client().stop(id, "");
            fixture.await(id, ClientStatus.COMPLETE);
            assertEquals("", fixture.output(id, "main"));
            assertEquals("cleaned\n", fixture.output(id, "last"));
        }
    }

    @Test
    void theShutdownDelayPrecedesARestart() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    job("service", script("main", "echo run; " + FOREVER, ", 'ShutdownDelay': '8s'")),
                    "web",
                    Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "run\n");
            fixture.client().restart(id, "").toCompletableFuture().get();
            AllocationUpdate delayed =
                    fixture.await(id, update -> events(update, "main").contains("Restart Signaled"));
            assertEquals(
                    List.of("Received", "Task Setup", "Started", "Restart Signaled", "Waiting for shutdown delay"),
                    events(delayed, "main"));
            fixture.advanceMs(8_000);
            fixture.awaitOutput(id, "main", "run\nrun\n");
        }
    }

    @Test
    void theShutdownDelayOfTheGroupFollowsTheEndOfTheLeader() throws Exception {
        String group = """
                {"ID": "shop", "Type": "batch", "TaskGroups": [{"Name": "web", "ShutdownDelay": "5s",
                  "Tasks": [{%s}, {%s}]}]}""";
        String leader = script("leader", "until [ -e $NOMAD_ALLOC_DIR/go ]; do sleep 0.05; done", ", 'Leader': true");
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job(group.formatted(leader, script("main", FOREVER, ""))), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            Files.createFile(fixture.directory(id).resolve("alloc/go"));
            AllocationUpdate delayed =
                    fixture.await(id, update -> update.tasks().get("leader").phase() == Phase.DEAD);
            assertEquals(List.of("Received", "Task Setup", "Started"), events(delayed, "main"));
            fixture.advanceMs(5_000);
            fixture.await(id, ClientStatus.COMPLETE);
        }
    }

    @Test
    void theShutdownDelayOfTheGroupPrecedesARestartToo() throws Exception {
        String group = """
                {"ID": "shop", "TaskGroups": [{"Name": "web", "ShutdownDelay": "5s", "Tasks": [{%s}]}]}""";
        String main = script("main", "echo run; " + FOREVER, ", 'ShutdownDelay': '2s'");
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job(group.formatted(main)), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "run\n");
            fixture.client().restartAll(id).toCompletableFuture().get();
            AllocationUpdate delayed =
                    fixture.await(id, update -> events(update, "main").contains("Waiting for shutdown delay"));
            assertEquals(
                    "Waiting 7s before the task is stopped", message(delayed, "main", "Waiting for shutdown delay"));
            assertFalse(events(delayed, "main").contains("Killing"));
            fixture.advanceMs(7_000);
            fixture.awaitOutput(id, "main", "run\nrun\n");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCommandThatIsGivenUpLeavesNoProcess(boolean isLeftToNextClient) throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", FOREVER, "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            CompletableFuture<String> pid = new CompletableFuture<>();
            String script = "pid=$(sleep 600 > /dev/null & echo $!); echo $pid; sleep 600";
            ExecSession session = fixture.client()
                    .exec(
                            id,
                            "main",
                            new ExecCommand(List.of("sh", "-c", script), false),
                            (isError, bytes) -> pid.complete(new String(bytes, StandardCharsets.UTF_8).strip()))
                    .toCompletableFuture()
                    .get();
            ProcessHandle orphan = ProcessHandle.of(Long.parseLong(pid.get())).orElseThrow();
            if (isLeftToNextClient) {
                fixture.restart(() -> {});
            } else {
                session.kill();
            }
            Eventually.holds(
                    "the orphan has ended", () -> orphan.info().command().isEmpty());
        }
    }

    @Test
    void aCommandThatMustNotSeeTheMachineDoesNotJoinAnExposedTask() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", FOREVER, "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            CompletableFuture<ExecSession> session = fixture.client()
                    .exec(id, "main", new ExecCommand(List.of("true"), false), (isError, bytes) -> {}, false)
                    .toCompletableFuture();
            assertInstanceOf(
                    ExposedTaskException.class,
                    assertThrows(ExecutionException.class, session::get).getCause());
        }
    }

    @Test
    void settingTheClockForgivesNoRestart() throws Exception {
        String policy = ", 'RestartPolicy': {'Attempts': 1, 'Interval': '10m', 'Delay': '20s', 'Mode': 'fail'}";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", "exit 9", policy)), "web", Held.NONE);
            fixture.await(id, update -> update.tasks().get("main").restarts() == 1);
            fixture.wallOffsetMs.set(3_600_000);
            fixture.advanceMs(20_000);
            fixture.await(id, ClientStatus.FAILED);
        }
    }

    @Test
    void peopleRestartAndSignalTasks() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            String script = "trap 'echo again' HUP; echo run; " + FOREVER;
            AllocationId id = fixture.run(job("service", script("main", script, "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "run\n");
            fixture.client().signal(id, "main", "SIGHUP").toCompletableFuture().get();
            fixture.awaitOutput(id, "main", "run\nagain\n");
            fixture.client().restart(id, "").toCompletableFuture().get();
            fixture.awaitOutput(id, "main", "run\nagain\nrun\n");
            fixture.await(id, update -> update.tasks().get("main").restarts() == 1);
        }
    }

    @Test
    void aSuccessorWaitsUntilItsPortIsFree() throws Exception {
        Held port = new Held(List.of(new Held.Port("http", 20_002, 0, "", false)), List.of(), List.of(), 0);
        try (ClientFixture fixture = new ClientFixture(directory)) {
            String slow = "trap 'echo asked' TERM; echo run; " + FOREVER;
            AllocationId first = fixture.run(job("service", script("main", slow, "")), "web", port);
            fixture.awaitOutput(first, "main", "run\n");
            fixture.client().stop(first, "replaced");
            AllocationId second = fixture.run(job("service", script("main", FOREVER, "")), "web", port);
            AllocationId other = fixture.run(job("service", script("main", FOREVER, "")), "web", Held.NONE);
            fixture.await(other, ClientStatus.RUNNING);
            AllocationUpdate waiting = fixture.await(second, ClientStatus.PENDING);
            assertEquals(List.of("Received"), events(waiting, "main"));
            ClientUsage usage =
                    fixture.client().measureAll().toCompletableFuture().get();
            assertEquals(
                    List.of(second),
                    usage.allocations().stream()
                            .filter(allocation -> allocation.obstacle() == ClientUsage.Obstacle.BLOCKED)
                            .map(allocation -> allocation.assigned().id())
                            .toList());
            fixture.awaitOutput(first, "main", "run\nasked\n");
            fixture.advanceMs(5_000);
            fixture.await(first, ClientStatus.COMPLETE);
            fixture.await(second, ClientStatus.RUNNING);
        }
    }

    @Test
    void whatClientsCannotDoIsRefusedBeforeAnythingStarts() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    job(
                            "service",
                            script("main", "echo run", ""),
                            script("other", "echo run", ", 'Secrets': [{'Name': 'a'}]"),
                            script("third", "", ", 'Templates': [{'DestPath': 'x', 'EmbeddedTmpl': '{{ key `a` }}'}]")),
                    "web",
                    Held.NONE);
            AllocationUpdate refused = fixture.await(id, ClientStatus.FAILED);
            assertEquals(
                    "task other: Secrets needs secret providers, which clients do not have; remove it",
                    refused.description());
            assertEquals("", fixture.output(id, "main"));
        }
    }

    @Test
    void policiesChangeWhileATaskRuns() throws Exception {
        String deaf = "trap '' TERM; echo run; " + FOREVER;
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id =
                    fixture.run(job("service", script("main", deaf, ", 'KillTimeout': '1h'")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "run\n");
            Job newer = job("service", script("main", deaf, ", 'KillTimeout': '1s'"));
            fixture.run(new AssignedAllocation(id, new Slot(newer.key(), "web", 0), newer, 2, 0, Held.NONE, List.of()));
            fixture.client().stop(id, "");
            fixture.await(id, update -> events(update, "main").contains("Killing"));
            fixture.advanceMs(1_000);
            fixture.await(id, ClientStatus.COMPLETE);
            assertEquals("run\n", fixture.output(id, "main"));
        }
    }

    @Test
    void jobsMayWantToStopWithoutServers() throws Exception {
        Job job = job("""
                {
                  "ID": "shop",
                  "TaskGroups": [{
                    "Name": "web",
                    "Disconnect": { "StopOnClientAfter": "1m" },
                    "Tasks": [{
                      "Name": "main", "Driver": "raw_exec", "Config": { "command": "sleep", "args": ["1000"] }
                    }]
                  }]
                }
                """);
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job, "web", Held.NONE);
            AllocationId other = fixture.run(job("service", script("main", FOREVER, "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.await(other, ClientStatus.RUNNING);
            fixture.advanceMs(50_000);
            fixture.client().contacted();
            fixture.client().stats(id).toCompletableFuture().get();
            fixture.advanceMs(50_000);
            fixture.client().stats(id).toCompletableFuture().get();
            fixture.advanceMs(10_000);
            assertEquals(
                    "no server has answered for 60 s",
                    fixture.await(id, ClientStatus.COMPLETE).description());
            fixture.client().stats(other).toCompletableFuture().get();
        }
    }

    @Test
    void thePayloadOfADispatchedJobIsAFileOfItsTask() throws Exception {
        Job job = job("""
                {
                  "ID": "resize/dispatch-1", "Type": "batch", "ParentID": "resize", "Dispatched": true,
                  "Payload": "aGVsbG8g8J+Yigo=",
                  "TaskGroups": [{ "Name": "web", "Tasks": [{
                    "Name": "main", "Driver": "raw_exec",
                    "DispatchPayload": { "File": "in/order.txt" },
                    "Config": { "command": "cat", "args": ["local/in/order.txt"] }
                  }, {
                    "Name": "other", "Driver": "raw_exec", "Config": { "command": "ls", "args": ["local"] }
                  }] }]
                }
                """);
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job, "web", Held.NONE);
            fixture.await(id, ClientStatus.COMPLETE);
            assertEquals("hello \uD83D\uDE0A\n", fixture.output(id, "main"));
            assertEquals("", fixture.output(id, "other"));
        }
    }
}
