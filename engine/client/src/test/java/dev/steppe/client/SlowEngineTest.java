package dev.steppe.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.docker.FakeEngine;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client beside a container engine that pulls for ever, or responds only to pings. */
@StartsProcesses
final class SlowEngineTest {
    /** More than the client has workers. */
    private static final int TASKS = 12;

    private static final Job CONTAINER = ClientFixture.job("service", """
            "Name": "main", "Driver": "docker",
            "Config": {"image": "localhost/shop:1", "auth": {"username": "a", "password": "b"}}
            """);

    @TempDir
    private Path directory;

    private static List<AllocationId> runContainers(ClientFixture fixture) {
        List<AllocationId> ids = new ArrayList<>();
        for (int i = 0; i < TASKS; i++) {
            ids.add(fixture.run(CONTAINER, "web", Held.NONE));
        }
        return ids;
    }

    private static void runProcess(ClientFixture fixture) throws InterruptedException {
        Job job = ClientFixture.job("batch", ClientFixture.script("main", "true", ""));
        fixture.await(fixture.run(job, "web", Held.NONE), ClientStatus.COMPLETE);
    }

    private static void stop(ClientFixture fixture, List<AllocationId> ids) throws InterruptedException {
        for (AllocationId id : ids) {
            fixture.client().stop(id, "no longer wanted");
            fixture.await(id, ClientStatus.COMPLETE);
        }
    }

    private static boolean isPulling(AllocationUpdate update) {
        return update.tasks().values().stream()
                .flatMap(task -> task.events().stream())
                .anyMatch(event ->
                        event.type().equals("Driver") && event.message().equals("Downloading image localhost/shop:1"));
    }

    @Test
    void tasksShareAPullThatHoldsUpNothingAndEndsWithTheLastOfThem() throws Exception {
        try (FakeEngine engine = new FakeEngine(directory);
                ClientFixture fixture = new ClientFixture(directory.resolve("client"), engine.socket())) {
            engine.hangsAt = "/images/create";
            List<AllocationId> ids = runContainers(fixture);
            for (AllocationId id : ids) {
                fixture.await(id, SlowEngineTest::isPulling);
            }
            runProcess(fixture);
            stop(fixture, ids.subList(1, TASKS));
            Eventually.equal(1, engine.hangingCount::get);
            assertEquals(1, engine.count("/images/create"));
            stop(fixture, ids.subList(0, 1));
            Eventually.equal(0, engine.hangingCount::get);
        }
    }

    @Test
    void anEngineThatHangsHoldsUpNoOtherTaskAndNoStop() throws Exception {
        try (FakeEngine engine = new FakeEngine(directory);
                ClientFixture fixture = new ClientFixture(directory.resolve("client"), engine.socket())) {
            engine.hangsAt = "/";
            List<AllocationId> ids = runContainers(fixture);
            Eventually.equal(TASKS, engine.hangingCount::get);
            runProcess(fixture);
            stop(fixture, ids);
        }
    }

    @Test
    void aClientStartsWhileItsListOfContainersIsStillAwaited() throws Exception {
        try (FakeEngine engine = new FakeEngine(directory)) {
            engine.hangsAt = "/";
            try (ClientFixture fixture = new ClientFixture(directory.resolve("client"), engine.socket())) {
                Eventually.equal(2, engine.hangingCount::get); // That of its start, and that of the first sweep.
                assertTrue(fixture.client().node().equipment().drivers().containsKey("docker"));
                runProcess(fixture);
            }
        }
    }

    @Test
    void aContainerThatNoAllocationNeedsIsFoundLater() throws Exception {
        try (FakeEngine engine = new FakeEngine(directory);
                ClientFixture fixture = new ClientFixture(directory.resolve("client"), engine.socket())) {
            engine.hangsAt = "/images/create";
            AllocationId id = fixture.run(CONTAINER, "web", Held.NONE);
            fixture.await(id, SlowEngineTest::isPulling);
            engine.containers.add(Map.of("Id", "needed", "Labels", Map.of("steppe.run", id + ".main.1")));
            engine.containers.add(Map.of("Id", "stray", "Labels", Map.of("steppe.run", "z.main.1")));
            fixture.advanceUntil(60_000, () -> engine.count("/containers/stray/"), count -> count > 0);
            assertEquals(0, engine.count("/containers/needed/"));
        }
    }
}
