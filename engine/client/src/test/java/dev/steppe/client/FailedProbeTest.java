package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static dev.steppe.client.ClientFixture.script;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.client.disk.DiskUsage;
import dev.steppe.client.network.AllocationNetworks;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a client cannot read, run or measure ends no task and deletes nothing. */
@StartsProcesses
final class FailedProbeTest {
    private static final String SCRIPT = "echo run; exec sleep 600";

    @TempDir
    private Path directory;

    /** Replaces a file by a link to itself, which not even root can read. Returns what puts the file back. */
    private Runnable makeUnreadable(Path file) {
        try {
            Path copy = Files.copy(file, directory.resolve("copy"));
            Files.move(Files.createSymbolicLink(directory.resolve("loop"), file), file, StandardCopyOption.ATOMIC_MOVE);
            return () -> assertTrue(copy.toFile().renameTo(file.toFile()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Path runFile(AllocationId id, String kind) {
        return directory.resolve("drivers/raw_exec/" + id + ".main.1." + kind);
    }

    private static AllocationId run(ClientFixture fixture, Job job) throws InterruptedException {
        AllocationId id = fixture.run(job, "web", Held.NONE);
        fixture.await(id, ClientStatus.RUNNING);
        fixture.awaitOutput(id, "main", "run\n");
        return id;
    }

    /** Waits until the client has found the task, and asserts that it is still the first run. */
    private static void assertUndisturbed(ClientFixture fixture, AllocationId id) throws Exception {
        fixture.advanceUntil(
                1_000,
                () -> fixture.client()
                        .stats(id)
                        .toCompletableFuture()
                        .handle((found, fault) -> fault == null
                                || !events(fixture, id, "Terminated").isEmpty())
                        .get(),
                Boolean::booleanValue);
        assertEquals(List.of(), events(fixture, id, "Terminated"));
        assertEquals(List.of(), events(fixture, id, "Killing"));
    }

    private static List<TaskEvent> events(ClientFixture fixture, AllocationId id, String type) {
        try {
            return fixture.await(id, update -> true).tasks().get("main").events().stream()
                    .filter(event -> event.type().equals(type))
                    .toList();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void aClientThatCannotReadARecordDoesNotStartAndLeavesTheTasks() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = run(fixture, job("service", script("main", SCRIPT, "")));
            fixture.restart(() -> {
                for (String name : List.of("assignment", "progress-1")) {
                    Runnable repair = makeUnreadable(directory.resolve("state/" + id + "/" + name));
                    try {
                        String message = assertThrows(OperatingFault.class, () -> new ClientFixture(directory).close())
                                .getMessage();
                        assertTrue(message.contains("the record state/" + id + " cannot be read"), message);
                    } finally {
                        repair.run();
                    }
                }
            });
            assertUndisturbed(fixture, id);
        }
    }

    @Test
    void aRunWhoseClaimCannotBeReadIsNoStray() throws Exception {
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = run(fixture, job("service", script("main", SCRIPT, "")));
            Runnable repair = makeUnreadable(runFile(id, "claim"));
            fixture.restart(() -> {});
            repair.run();
            assertUndisturbed(fixture, id);

            fixture.client().stop(id, "");
            fixture.await(id, ClientStatus.COMPLETE);
            assertEquals(
                    "15", events(fixture, id, "Terminated").get(0).details().get("signal"));
        }
    }

    @Test
    void aCheckThatCannotBeRunKeepsItsVerdictAndRestartsNothing() throws Exception {
        String service = ", 'Services': [{'Provider': 'nomad', 'Name': 'web', 'CheckRestart': {'Limit': 1}, 'Checks':"
                + " [{'Type': 'script', 'Command': 'true', 'Interval': '5s', 'Timeout': '1m'}]}]";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = run(fixture, job("service", script("main", SCRIPT, service)));
            fixture.awaitCheckAfter(id, 0);
            long passedMs = fixture.checkedMs(id);
            Runnable repair = makeUnreadable(runFile(id, "pid"));
            fixture.advanceMs(5_000);
            fixture.awaitCheckAfter(id, passedMs);
            CheckResult result =
                    fixture.client().checks(id).toCompletableFuture().get().get(0);
            repair.run();

            assertEquals(List.of(), events(fixture, id, "Restart Signaled"));
            assertTrue(result.passes() && result.output().startsWith("the check could not be run"), result::toString);
        }
    }

    @Test
    void aChangeScriptThatCannotBeRunIsRepeatedAndFailsNothing() throws Exception {
        String template = ", 'Templates': [{'DestPath': 'local/word', 'ChangeMode': 'script', 'Splay': 0,"
                + " 'EmbeddedTmpl': '{{ with nomadVar `nomad/jobs/shop` }}{{ .word }}{{ end }}',"
                + " 'ChangeScript': {'Command': 'touch', 'Args': ['local/seen'], 'FailOnError': true}}]";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            fixture.reports.variables(Map.of("nomad/jobs/shop", Map.of("word", "one")));
            AllocationId id = run(fixture, job("service", script("main", SCRIPT, template)));
            Runnable repair = makeUnreadable(runFile(id, "pid"));
            fixture.client().variablesChanged(id, Map.of("nomad/jobs/shop", Map.of("word", "two")));
            fixture.await(id, update -> update.toString().contains("the script touch"));
            repair.run();

            assertUndisturbed(fixture, id);
            fixture.advanceUntil(
                    10_000,
                    () -> Files.exists(fixture.directory(id).resolve("main/local/seen")),
                    Boolean::booleanValue);
        }
    }

    @Test
    void aWallClockThatIsSetAheadDoesNotUseUpTheRunDuration() throws Exception {
        Job job = job("{\"ID\": \"shop\", \"Type\": \"batch\", \"TaskGroups\": [{\"Name\": \"web\","
                + " \"MaxRunDuration\": \"1h\", \"Tasks\": [{" + script("main", SCRIPT, "") + "}]}]}");
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = run(fixture, job);
            fixture.advanceMs(TimeUnit.MINUTES.toMillis(30));
            fixture.wallOffsetMs.set(TimeUnit.DAYS.toMillis(1));
            fixture.restart(() -> {});
            fixture.restart(() -> {});
            assertUndisturbed(fixture, id);

            fixture.advanceMs(TimeUnit.MINUTES.toMillis(30));
            assertEquals(
                    "it ran as long as max_run_duration allows",
                    fixture.await(id, ClientStatus.FAILED).description());
        }
    }

    @Test
    void aNetworkThatCannotBeReadIsNotTakenForStale() throws IOException {
        Path namespace = Files.createDirectories(directory.resolve("shop")).resolve("namespace");
        Files.createSymbolicLink(namespace, namespace);
        AllocationNetworks networks = new AllocationNetworks(
                directory, ClientConfig.in(directory).settings().network(), false);
        assertThrows(IOException.class, () -> networks.restore(Set.of("shop")));
        assertTrue(networks.restore(Set.of()), "no allocation wants it");
    }

    @Test
    void aDiskThatCannotBeMeasuredIsNotShortOfRoom() throws InterruptedException {
        Path unreachable = directory.resolve("unreachable");
        assertFalse(DiskUsage.freeBytes(unreachable) < 1 << 20);
        assertEquals(new DiskUsage(Long.MAX_VALUE, 0, 0), DiskUsage.of(unreachable));
    }
}
