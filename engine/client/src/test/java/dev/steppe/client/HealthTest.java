package dev.steppe.client;

import static dev.steppe.client.ClientFixture.job;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.steppe.client.health.HealthTracker;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.policy.HealthSource;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When an allocation is healthy. */
@StartsProcesses
final class HealthTest {
    private static final Update POLICY = Update.DEFAULT.toBuilder()
            .minHealthyTimeMs(10)
            .healthyDeadlineMs(100)
            .build();

    @TempDir
    private Path directory;

    @Test
    void itMustBeWellWithoutABreak() {
        HealthTracker tracker = new HealthTracker(POLICY, 0, Health.UNKNOWN);
        assertEquals(95, tracker.observe(false, true, false, 5));
        assertEquals(10, tracker.observe(true, true, false, 20));
        assertEquals(71, tracker.observe(true, false, false, 29), "a check fails");
        assertEquals(10, tracker.observe(true, true, false, 31));
        assertEquals(1, tracker.observe(true, true, false, 40));
        assertEquals(Health.UNKNOWN, tracker.health());
        assertEquals(-1, tracker.observe(true, true, false, 41));
        assertEquals(Health.HEALTHY, tracker.health());
        tracker.observe(false, false, true, 42);
        assertEquals(Health.HEALTHY, tracker.health(), "it is decided once");
    }

    @Test
    void itIsUnhealthyAfterAFailureOrTheDeadline() {
        HealthTracker failed = new HealthTracker(POLICY, 0, Health.UNKNOWN);
        failed.observe(true, true, true, 1);
        assertEquals(Health.UNHEALTHY, failed.health());
        HealthTracker late = new HealthTracker(POLICY, 0, Health.UNKNOWN);
        assertEquals(5, late.observe(true, true, false, 95));
        late.observe(true, true, false, 100);
        assertEquals(Health.UNHEALTHY, late.health());
    }

    @Test
    void checksDoNotCountWhereTaskStatesDecide() {
        Update policy = POLICY.toBuilder().health(HealthSource.TASK_STATES).build();
        HealthTracker tracker = new HealthTracker(policy, 0, Health.UNKNOWN);
        tracker.observe(true, false, false, 0);
        tracker.observe(true, false, false, 10);
        assertEquals(Health.HEALTHY, tracker.health());
        HealthTracker manual =
                new HealthTracker(POLICY.toBuilder().health(HealthSource.MANUAL).build(), 0, Health.UNKNOWN);
        assertEquals(-1, manual.observe(true, true, true, 1_000));
        assertEquals(Health.UNKNOWN, manual.health());
    }

    @Test
    void theMigrateBlockDecidesOutsideADeploymentAsFarAsItIsSet() {
        Job job = job("""
                {
                  "ID": "shop",
                  "Update": { "HealthCheck": "manual", "MinHealthyTime": "1s", "HealthyDeadline": "2m" },
                  "TaskGroups": [{
                    "Name": "web",
                    "Migrate": { "MinHealthyTime": "30s" },
                    "Tasks": [{ "Name": "main", "Driver": "raw_exec", "Config": { "command": "true" } }]
                  }]
                }
                """);
        Allocation.Slot slot = new Allocation.Slot(job.key(), "web", 0);
        AllocationId id = AllocationId.of(1, 1, 0);
        Update update = job.groups().get(0).update();

        assertEquals(update, new AssignedAllocation(id, slot, job, 0, 7, Held.NONE, List.of()).healthRules());
        assertEquals(
                update.toBuilder()
                        .health(HealthSource.CHECKS)
                        .minHealthyTimeMs(30_000)
                        .build(),
                new AssignedAllocation(id, slot, job, Held.NONE).healthRules());
    }

    @Test
    void checksAskTheTasks() throws Exception {
        AtomicInteger status = new AtomicInteger(503);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/up", exchange -> {
            exchange.sendResponseHeaders(status.get(), -1);
            exchange.close();
        });
        server.start();
        Job job = job("""
                {
                  "ID": "shop",
                  "Update": { "MinHealthyTime": "10s", "HealthyDeadline": "5m" },
                  "TaskGroups": [{
                    "Name": "web",
                    "Networks": [{ "DynamicPorts": [{ "Label": "http" }] }],
                    "Services": [{
                      "Name": "shop",
                      "PortLabel": "http",
                      "Checks": [
                        { "Name": "port", "Type": "tcp", "Interval": "5s", "Timeout": "1m" },
                        { "Name": "page", "Type": "http", "Path": "/up/${NOMAD_JOB_ID}",
                          "Interval": "5s", "Timeout": "1m" },
                        { "Name": "file", "Type": "script", "Command": "test", "Args": ["-e", "up"],
                          "Interval": "5s", "Timeout": "1m" }
                      ]
                    }],
                    "Tasks": [{
                      "Name": "main", "Driver": "raw_exec", "Config": { "command": "sleep", "args": ["1000"] }
                    }]
                  }]
                }
                """);
        int number = server.getAddress().getPort();
        Held port = new Held(List.of(new Held.Port("http", number, 0, "127.0.0.1", false)), List.of(), List.of(), 0);
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(job, "web", port);
            AllocationUpdate first = fixture.await(
                    id,
                    update -> update.checks().size() == 3
                            && update.checks().stream().allMatch(check -> check.timeMs() > 0));
            assertEquals(
                    List.of(true, false, false),
                    first.checks().stream().map(CheckResult::passes).toList());
            assertTrue(first.checks().get(1).output().endsWith("/up/shop: 503"), first.toString());

            Files.createFile(fixture.directory(id).resolve("main/up"));
            status.set(200);
            fixture.advanceMs(5_000);
            fixture.await(
                    id,
                    update ->
                            update.checks().stream().filter(CheckResult::passes).count() == 3);
            assertEquals(Health.UNKNOWN, fixture.await(id, ClientStatus.RUNNING).health());
            fixture.advanceMs(10_000);
            fixture.await(id, update -> update.health() == Health.HEALTHY);
        } finally {
            server.stop(0);
        }
    }

    /** A service whose check is a script: it fails, warns or passes as the file {@code state} says. */
    private static Job watched(String restart) {
        return job("""
                {
                  "ID": "shop",
                  "TaskGroups": [{
                    "Name": "web",
                    "RestartPolicy": { "Attempts": 1, "Interval": "1h", "Delay": "20s", "Mode": "fail" },
                    "Services": [{
                      "Name": "shop",
                      "CheckRestart": RESTART,
                      "Checks": [{
                        "Name": "state", "Type": "script", "Interval": "5s", "Timeout": "1m",
                        "Command": "sh", "Args": ["-c", "exit $(cat $NOMAD_ALLOC_DIR/data/state)"]
                      }]
                    }],
                    "Tasks": [{
                      "Name": "main", "Driver": "raw_exec", "Config": { "command": "sleep", "args": ["1000"] }
                    }]
                  }]
                }
                """.replace("RESTART", restart));
    }

    /** Lets the check answer once more. */
    private static void check(ClientFixture fixture, AllocationId id, String... exitCodes) throws Exception {
        for (String exitCode : exitCodes) {
            Files.writeString(fixture.directory(id).resolve("alloc/data/state"), exitCode);
            long beforeMs = fixture.checkedMs(id);
            fixture.advanceMs(5_000);
            fixture.awaitCheckAfter(id, beforeMs);
        }
    }

    /** Whether a task was told to restart. */
    private static boolean isRestarted(AllocationUpdate update) {
        return update.tasks().get("main").events().stream()
                .anyMatch(event -> event.type().equals("Restart Signaled"));
    }

    @Test
    void aCheckThatKeepsFailingRestartsItsTaskAsThePolicySays() throws Exception {
        String settings = "{ \"Limit\": 2, \"Grace\": \"11s\", \"IgnoreWarnings\": true }";
        try (ClientFixture fixture = new ClientFixture(directory)) {
            AllocationId id = fixture.run(watched(settings), "web", Held.NONE);
            fixture.await(id, ClientStatus.RUNNING);
            fixture.awaitCheckAfter(id, 0);
            check(fixture, id, "2", "2"); // Within the grace period.
            check(fixture, id, "2", "0", "2", "1", "2"); // Never two in a row; 1 is a warning.
            assertFalse(isRestarted(fixture.await(id, update -> true)));
            check(fixture, id, "2");
            AllocationUpdate paused =
                    fixture.await(id, update -> update.tasks().get("main").restarts() == 1);
            assertTrue(
                    paused.tasks().get("main").events().stream()
                            .anyMatch(event -> event.message().contains("\"state\" has failed 2 times in a row")),
                    paused.toString());
            fixture.advanceMs(20_000);
            fixture.await(id, update -> update.tasks().get("main").phase() == TaskState.Phase.RUNNING);
            check(fixture, id, "2", "2"); // Another grace period.
            assertEquals(ClientStatus.RUNNING, fixture.await(id, update -> true).status());
            check(fixture, id, "2", "2");
            fixture.await(id, ClientStatus.FAILED); // Its restarts are used up.
        }
    }
}
