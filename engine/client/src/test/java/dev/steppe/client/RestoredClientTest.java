package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.disk.FileTree;
import dev.steppe.client.machine.RecordDirectory;
import dev.steppe.jobspec.Jackson;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.JavaCommand;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client finds after another one that was killed, or whose files were damaged. */
@StartsProcesses
final class RestoredClientTest {
    private static final String SCRIPT = "trap 'exit 0' TERM; echo run; while :; do sleep 0.05; done";

    @TempDir
    private Path directory;

    /** Cuts off the end of each file with this name. */
    private static void tear(Path directory, String name) {
        try (Stream<Path> files = Files.walk(directory.resolve("state"))) {
            for (Path file : files.filter(file -> file.endsWith(name)).toList()) {
                byte[] bytes = Files.readAllBytes(file);
                Files.write(file, Arrays.copyOf(bytes, bytes.length - 7));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A client in a process of its own. */
    static final class KilledClient {
        private KilledClient() {}

        public static void main(String[] arguments) throws Exception {
            ReportLog reports = new ReportLog();
            ClientConfig config =
                    ClientConfig.in(Path.of(arguments[0])).withDriver("raw_exec", Map.of("enabled", "true"));
            ClientRuntime client = ClientRuntime.open(config, Node.of("n1", "dc1", new Resources(0, 0, 0)), reports);
            AllocationId id = new AllocationId(1, 1);
            var job = job("service", script("main", SCRIPT, ""));
            client.run(new AssignedAllocation(id, new Slot(job.key(), "web", 0), job, Held.NONE));
            reports.await(id, update -> update.status() == ClientStatus.RUNNING);
            System.out.println("running");
            Thread.currentThread().join();
        }
    }

    @Test
    void tasksOfAKilledClientAreFoundAndNotStartedAgain() throws Exception {
        Process killed = JavaCommand.of(KilledClient.class)
                .arguments(directory)
                .builder()
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader lines = killed.inputReader()) {
            assertEquals("running", lines.readLine());
        } finally {
            killed.destroyForcibly().waitFor();
        }
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = new AllocationId(1, 1);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "run\n");
            fixture.client().stop(id, "");
            AllocationUpdate ended = fixture.await(id, ClientStatus.COMPLETE);
            assertEquals(
                    "0", ended.tasks().get("main").events().get(4).details().get("exit_code"));
            assertEquals("run\n", fixture.output(id, "main"));
        }
    }

    @Test
    void aStopGoesOnAfterARestart() throws Exception {
        String deaf = "trap 'echo asked' TERM; echo run; while :; do sleep 0.05; done";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", deaf, "")), "web", Held.NONE);
            fixture.awaitOutput(id, "main", "run\n");
            fixture.client().stop(id, "replaced");
            fixture.awaitOutput(id, "main", "run\nasked\n");
            fixture.restart(() -> {});
            fixture.awaitOutput(id, "main", "run\nasked\nasked\n");
            fixture.advanceMs(5_000);
            assertEquals("replaced", fixture.await(id, ClientStatus.COMPLETE).description());
        }
    }

    private static void write(Path file, String text) {
        try {
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void nothingIsStartedWhileTheTaskCannotBeLookedFor() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", SCRIPT, "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "run\n");
            Path file = directory.resolve("drivers/raw_exec/" + id + ".main.1.pid");
            Path copy = Files.copy(file, directory.resolve("identity"));
            Path loop = Files.createSymbolicLink(directory.resolve("unreadable"), file);
            fixture.restart(() -> assertTrue(loop.toFile().renameTo(file.toFile())));
            fixture.advanceMs(10_000);
            assertTrue(copy.toFile().renameTo(file.toFile()));
            fixture.advanceUntil(
                    10_000,
                    () -> fixture.client()
                            .stats(id)
                            .toCompletableFuture()
                            .handle((found, fault) -> Optional.ofNullable(fault))
                            .get(),
                    Optional::isEmpty);
            assertEquals(
                    0,
                    fixture.await(id, ClientStatus.RUNNING).tasks().get("main").restarts());
            assertEquals("run\n", fixture.output(id, "main"));
        }
    }

    @Test
    void anOlderRecordIsEnough() throws Exception {
        for (String torn : List.of("progress-0", "progress-1")) {
            Path own = Files.createDirectory(directory.resolve(torn));
            try (ClientFixture fixture = new ClientFixture(own)) {
                AllocationId id = fixture.run(job("service", script("main", SCRIPT, "")), "web", Held.NONE);
                fixture.await(id, ClientStatus.RUNNING);
                fixture.awaitOutput(id, "main", "run\n");
                fixture.restart(() -> tear(own, torn));
                fixture.await(id, ClientStatus.RUNNING);
                assertEquals("run\n", fixture.output(id, "main"));
            }
        }
    }

    @Test
    void withoutAnyProgressTheTaskIsStillNotStartedTwice() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", SCRIPT, "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitOutput(id, "main", "run\n");
            fixture.restart(() -> {
                tear(directory, "progress-0");
                tear(directory, "progress-1");
            });
            fixture.await(id, ClientStatus.RUNNING);
            assertEquals("run\n", fixture.output(id, "main"));
        }
    }

    @Test
    void tasksWithoutAnAssignmentAreKilledAndReported() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", script("main", SCRIPT, "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.restart(() -> tear(directory, "assignment"));
            AllocationUpdate lost = fixture.await(id, ClientStatus.FAILED);
            assertEquals("the client's record of it is damaged, so it was stopped", lost.description());
            assertEquals(Outcome.LOST, lost.ending());
            try (Stream<Path> left = Files.list(directory.resolve("drivers/raw_exec"))) {
                assertTrue(left.noneMatch(file -> file.toString().endsWith(".claim")), "a task still runs");
            }
            fixture.confirm(id);
            assertEquals(
                    Set.of(),
                    fixture.client().allocations().toCompletableFuture().get());
        }
    }

    /** A process that a file of the first run of the task {@code main} names. */
    private ProcessHandle process(AllocationId id, String kind) throws IOException {
        String identity = Files.readString(directory.resolve("drivers/raw_exec/" + id + ".main.1." + kind));
        return ProcessHandle.of(Long.parseLong(identity.split(" ", 3)[1])).orElseThrow();
    }

    private static void awaitEnd(ProcessHandle process) {
        // An ended process that nobody has reaped has no command any more.
        Eventually.holds(process + " has ended", () -> process.info().command().isEmpty());
    }

    private static AllocationId runWithoutRestarts(ClientFixture fixture) throws Exception {
        String policy = ", 'RestartPolicy': {'Attempts': 0, 'Mode': 'fail'}";
        AllocationId id = fixture.run(job("service", script("main", SCRIPT, policy)), "web", Held.NONE);
        fixture.await(id, ClientStatus.RUNNING);
        fixture.awaitOutput(id, "main", "run\n");
        return id;
    }

    private static void assertStartsWhenConfirmed(ClientFixture fixture, AllocationId id) throws Exception {
        fixture.await(id, update -> update.tasks().get("main").restarts() == 1);
        fixture.advanceMs(600_000);
        Path second = fixture.directory(id).resolve("../../drivers/raw_exec/" + id + ".main.2.claim");
        fixture.restart(() -> assertFalse(Files.exists(second), "it was started without a server"));
        fixture.confirm(id);
        fixture.advanceUntil(15_000, () -> fixture.output(id, "main"), "run\nrun\n"::equals);
    }

    @Test
    void aTaskThatVanishedWaitsForAServerAndLosesNoAttempt() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = runWithoutRestarts(fixture);
            List<ProcessHandle> processes = List.of(process(id, "claim"), process(id, "pid"));
            fixture.restart(() -> processes.forEach(process -> {
                process.destroyForcibly();
                awaitEnd(process);
            }));
            assertStartsWhenConfirmed(fixture, id);
        }
    }

    @Test
    void aTaskThatAShutdownEndedWaitsForAServerAndLosesNoAttempt() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = runWithoutRestarts(fixture);
            Path exit = directory.resolve("drivers/raw_exec/" + id + ".main.1.exit");
            ProcessHandle task = process(id, "pid");
            fixture.restart(() -> {
                task.destroy();
                Eventually.holds("the exit is recorded", () -> Files.exists(exit));
                recordAnotherBoot();
            });
            assertStartsWhenConfirmed(fixture, id);
        }
    }

    @Test
    void afterARebootATaskThatCannotBeLookedForIsNotRegistered() throws Exception {
        String main = script("main", SCRIPT, ", 'Services': [{'Provider': 'nomad', 'Name': 'web'}]");
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("service", main), "web", Held.NONE);
            fixture.await(id, update -> update.registrations().size() == 1);
            Path file = directory.resolve("drivers/raw_exec/" + id + ".main.1.pid");
            Path copy = Files.copy(file, directory.resolve("identity"));
            Path loop = Files.createSymbolicLink(directory.resolve("unreadable"), file);
            fixture.restart(() -> {
                assertTrue(loop.toFile().renameTo(file.toFile()));
                recordAnotherBoot();
            });
            AllocationUpdate unreachable = fixture.await(id, update -> true);
            assertTrue(copy.toFile().renameTo(file.toFile()));
            assertEquals(List.of(), unreachable.registrations());
        }
    }

    @Test
    void aRebootExcusesOnlyTheRunOfAPoststopTaskThatItEnded() throws Exception {
        Path end = directory.resolve("end");
        String last = script(
                "last",
                "echo run; until rm " + end + " 2>/dev/null; do sleep 0.05; done; exit 1",
                ", 'Lifecycle': {'Hook': 'poststop'}, 'RestartPolicy': {'Attempts': 0, 'Mode': 'fail'}");
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("batch", script("main", "true", ""), last), "web", Held.NONE);
            fixture.awaitOutput(id, "last", "run\n");
            fixture.restart(() -> {
                write(end, "");
                recordAnotherBoot();
            });
            fixture.awaitOutput(id, "last", "run\nrun\n");

            fixture.restart(() -> write(end, ""));

            fixture.await(id, ClientStatus.FAILED);
            assertEquals("run\nrun\n", fixture.output(id, "last"));
        }
    }

    private void recordAnotherBoot() {
        try {
            AllocationStore store = new AllocationStore(new RecordDirectory(directory.resolve("state")));
            AllocationStore.Stored stored = store.load().get(0);
            AllocationProgress was = stored.progress();
            store.save(
                    stored.assignment(),
                    new AllocationProgress(
                            false, "", was.health(), 0, was.tasks(), "earlier", false, null, true, null, 0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aTaskWhoseDriverFilesAreEmptyIsKilledAndStartedOnce() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = runWithoutRestarts(fixture);
            ProcessHandle task = process(id, "pid");
            fixture.restart(() -> List.of("claim", "pid")
                    .forEach(kind -> write(directory.resolve("drivers/raw_exec/" + id + ".main.1." + kind), "")));
            awaitEnd(task);
            assertStartsWhenConfirmed(fixture, id);
        }
    }

    @Test
    void theTasksOfAWipedDirectoryAreKilled() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = runWithoutRestarts(fixture);
            ProcessHandle task = process(id, "pid");
            fixture.restart(() -> List.of("state", "drivers", "allocations")
                    .forEach(name -> FileTree.delete(directory.resolve(name))));
            fixture.forget(id);
            awaitEnd(task);
        }
    }

    @Test
    void withoutAnyProgressALaterRunIsTakenOver() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = runWithoutRestarts(fixture);
            fixture.client().restart(id, "").toCompletableFuture().get();
            fixture.awaitOutput(id, "main", "run\nrun\n");
            fixture.restart(() -> {
                tear(directory, "progress-0");
                tear(directory, "progress-1");
            });
            fixture.await(id, ClientStatus.RUNNING);
            try (Stream<Path> files = Files.list(directory.resolve("drivers/raw_exec"))) {
                assertEquals(
                        List.of(id + ".main.2.claim"),
                        files.map(file -> file.getFileName().toString())
                                .filter(name -> name.endsWith(".claim"))
                                .toList());
            }
        }
    }

    @Test
    void aDirectoryHasOneClient() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            OperatingFault refusal = assertThrows(OperatingFault.class, () -> new ClientFixture(directory));
            assertEquals(
                    "another client uses the directory " + directory + "; stop it, or choose another directory",
                    refusal.getMessage());
            fixture.restart(() -> {});
        }
    }

    @Test
    void aForgottenAllocationLeavesNothing() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job("batch", script("main", "exit 0", "")), "web", Held.NONE);
            fixture.await(id, ClientStatus.COMPLETE);
            fixture.forget(id);
            Eventually.equal(0L, () -> {
                try (Stream<Path> left = Files.list(directory.resolve("state"))) {
                    return left.count();
                }
            });
            fixture.restart(() -> {});
            assertEquals(
                    Set.of(),
                    fixture.client().allocations().toCompletableFuture().get());
        }
    }

    /** Removes a field that an earlier release did not write. */
    private void recordWithout(String field) {
        try {
            AllocationStore store = new AllocationStore(new RecordDirectory(directory.resolve("state")));
            AllocationStore.Stored stored = store.load().get(0);
            ObjectNode record = Jackson.MAPPER.valueToTree(stored.progress());
            assertTrue(record.remove(field).asBoolean());
            store.save(stored.assignment(), Jackson.MAPPER.treeToValue(record, AllocationProgress.class));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void anAllocationOfAnEarlierReleaseKeepsTheNodesPortInItsVariables() throws Exception {
        String service = ", 'Services': [{'Name': 'a', 'Provider': 'nomad', 'PortLabel': 'http',"
                + " 'Tags': ['${NOMAD_PORT_http}']}]";
        Held held = new Held(List.of(new Held.Port("http", 21_000, 80, "127.0.0.1", false)), List.of(), List.of(), 0);
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(
                    ClientFixture.job("service", ClientFixture.script("main", SCRIPT, service)), "web", held);
            fixture.awaitOutput(id, "main", "run\n");
            assertEquals(List.of("80"), tags(fixture, id));
            fixture.restart(() -> {});
            assertEquals(List.of("80"), tags(fixture, id));

            fixture.restart(() -> recordWithout("hasNomadAddresses"));
            assertEquals(List.of("21000"), tags(fixture, id));
            fixture.restart(() -> {});
            assertEquals(List.of("21000"), tags(fixture, id));
        }
    }

    private static List<String> tags(ClientFixture fixture, AllocationId id) throws InterruptedException {
        return fixture.await(id, update -> !update.registrations().isEmpty())
                .registrations()
                .get(0)
                .tags();
    }
}
