package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.Placements;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.runtime.ThreadLayout;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Jobs whose plans are longer than an entry of the log may be. */
final class EntryLimitTest {
    private static final int GPUS_OF_NODE = 64;
    private static final int GPUS_OF_ALLOCATION = 8;
    private static final int ALLOCATION_COUNT = 3_200;
    /** Only reached if the test fails. */
    private static final long TIMEOUT_S = 60;

    @TempDir
    private Path directory;

    @Test
    @Tag("system")
    void placesInPartsWhatIsTooLongForOneEntry() throws OperatingFault {
        ServerWorld world = ServerWorld.real();
        try (Engine engine = new EmbeddedEngine(
                ServerFixture.server(directory, ThreadLayout.DEDICATED, world),
                new OpenRequests(EngineConfig.builder().directory(directory).build()),
                world.wallClock(),
                new ChangeFeed("local", false))) {
            register(engine);
            engine.submit(job("whole", true)).join();
            Placements whole = settled(engine, "whole");
            assertEquals(0, whole.running().size());
            String reason = whole.failures().get(0).reasons().firstKey();
            assertTrue(reason.endsWith("ask for fewer allocations, or leave out AllAtOnce"), reason);

            engine.submit(job("parts", false)).join();
            assertEquals(ALLOCATION_COUNT, settled(engine, "parts").running().size());
        }
    }

    private static Placements settled(Engine engine, String jobId) {
        return engine.settled(JobKey.of(jobId))
                .orTimeout(TIMEOUT_S, TimeUnit.SECONDS)
                .join();
    }

    private static void register(Engine engine) {
        List<CompletableFuture<EngineAnswer>> responses = new ArrayList<>();
        for (int i = 0; i < ALLOCATION_COUNT * GPUS_OF_ALLOCATION / GPUS_OF_NODE; i++) {
            responses.add(engine.register(node("n" + i)));
        }
        responses.forEach(response -> assertInstanceOf(EngineAnswer.Accepted.class, response.join()));
    }

    /** A node with GPUs, whose ids have the usual length. */
    private static Node node(String id) {
        List<DeviceGroup.Instance> gpus = IntStream.range(0, GPUS_OF_NODE)
                .mapToObj(
                        number -> new DeviceGroup.Instance("GPU-6f0f6d1c-2a3b-4c5d-8e9f-%012d".formatted(number), true))
                .toList();
        Equipment plain = Equipment.PLAIN;
        return new Node(
                id,
                id,
                "dc1",
                "",
                new TreeMap<>(),
                new TreeMap<>(),
                new Resources(64_000, 64_000, 100_000),
                Job.DEFAULT_POOL,
                new Equipment(
                        plain.drivers(),
                        plain.cores(),
                        List.of(new DeviceGroup("nvidia", "gpu", "h100", gpus, new TreeMap<>())),
                        List.of(NodeNetwork.HOST),
                        plain.ports(),
                        plain.volumes(),
                        plain.plugins(),
                        0));
    }

    private static Job job(String id, boolean allAtOnce) {
        TaskNeeds needs =
                new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", GPUS_OF_ALLOCATION, 0, List.of(), List.of())));
        Task task = Task.of("train", "exec", 1_000, 1_000).with(needs, TaskLife.MAIN);
        return Job.of(id, TaskGroup.of("web", ALLOCATION_COUNT, task)).withAllAtOnce(allAtOnce);
    }
}
