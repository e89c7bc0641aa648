package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineAnswer.Accepted;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.EngineView;
import dev.steppe.api.Gauge;
import dev.steppe.api.Launch;
import dev.steppe.feasible.FeasibleWorld;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.volume.Volume;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EngineRequestsTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path directory;

    private Engine engine;

    @BeforeEach
    void open() throws Exception {
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build());
    }

    @AfterEach
    void close() {
        engine.close();
    }

    private <T> T drive(CompletableFuture<T> response) {
        return ServerFixture.drive(engine, response);
    }

    @Test
    void registersAWholeFleetOrNoneOfIt() {
        List<Node> fleet = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            fleet.add(ServerFixture.node("n" + i));
        }
        fleet.add(Node.of("n 1000", "dc1", new Resources(4_000, 8_192, 0)));
        EngineAnswer.Refused refused = assertInstanceOf(EngineAnswer.Refused.class, drive(engine.register(fleet)));
        assertTrue(refused.sentence().startsWith("node 1000 of 1001: Nodes[0].ID has U+0020"), refused.sentence());
        assertEquals(List.of(), engine.view().nodes());

        assertInstanceOf(Accepted.class, drive(engine.register(fleet.subList(0, 1_000))));
        assertEquals(
                fleet.subList(0, 1_000),
                engine.view().nodes().stream().map(row -> row.node()).toList());
    }

    @Test
    void submitsOnlyIfNobodyElseChangedTheJob() {
        assertInstanceOf(Accepted.class, drive(engine.submit(ServerFixture.job(KEY, 1), 0)));
        long read = engine.view().job(KEY).orElseThrow().indexes().jobModifyIndex();
        assertInstanceOf(Accepted.class, drive(engine.submit(ServerFixture.job(KEY, 2), read)));
        EngineAnswer.Refused late =
                assertInstanceOf(EngineAnswer.Refused.class, drive(engine.submit(ServerFixture.job(KEY, 3), read)));
        assertTrue(late.sentence().endsWith("read it again"), late.sentence());
        assertEquals(1, engine.view().job(KEY).orElseThrow().version());
        assertInstanceOf(
                EngineAnswer.Refused.class,
                engine.submit(ServerFixture.job(KEY, 3), -1).join());
        assertInstanceOf(
                EngineAnswer.Refused.class,
                engine.submit(ServerFixture.twoRegionJob(KEY), 0).join());
    }

    @Test
    void keepsANodePoolUntilItIsDeleted() {
        NodePool pool = new NodePool("gpu", "", SchedulerConfig.Algorithm.SPREAD, null);
        assertInstanceOf(Accepted.class, drive(engine.putNodePool(pool)));
        assertEquals(List.of(pool), engine.view().nodePools());
        assertInstanceOf(Accepted.class, drive(engine.deleteNodePool("gpu")));
        assertEquals(List.of(), engine.view().nodePools());
        assertInstanceOf(EngineAnswer.Refused.class, drive(engine.deleteNodePool("gpu")));
    }

    @Test
    void aJobWaitsInTheMetricsUntilItsVolumeIsRegistered() {
        Equipment equipment = FeasibleWorld.storage(Map.of("data", new Equipment.HostVolume(false, "v1")), Map.of());
        drive(engine.register(
                ServerFixture.node("n1").toBuilder().equipment(equipment).build()));
        Job job = ServerFixture.job(KEY, 1);
        TaskGroup group = job.groups().get(0);
        VolumeAsk mount = new VolumeAsk("data", VolumeAsk.Kind.HOST, "data", false, "", "", false, true);
        group = group.withNeeds(new GroupNeeds(group.needs().network(), List.of(mount), false, false));
        drive(engine.submit(job.withGroups(List.of(group))));
        drive(engine.settled(KEY));
        assertEquals(1, sumOf("steppe_queue_jobs"));

        List<Volume.Mode> modes = List.of(new Volume.Mode("single-node-writer", "file-system"));
        Volume volume = new Volume(
                "default", "v1", Volume.Kind.HOST, "data", "n1", true, true, true, modes, List.of(), List.of());
        assertInstanceOf(Accepted.class, drive(engine.putVolume(volume)));
        Eventually.equal(1.0, () -> {
            drive(engine.settled(KEY));
            return sumOf("steppe_allocations");
        });
        assertEquals(1, sumOf("steppe_raft_leader"));
        assertEquals(1, engine.view().volumes().get(0).claims().size());
        assertInstanceOf(EngineAnswer.Refused.class, drive(engine.deleteVolume("default", "v1")));
    }

    private double sumOf(String name) {
        return engine.metrics().stream()
                .filter(gauge -> gauge.name().equals(name))
                .mapToDouble(Gauge::value)
                .sum();
    }

    @Test
    void launchNamesTheChild() {
        Job parent = ServerFixture.job(KEY, 1)
                .withLineage(new Lineage(
                        null,
                        new Lineage.Parameterized(Lineage.PayloadRule.OPTIONAL, List.of("branch"), List.of()),
                        "",
                        false));
        drive(engine.submit(parent));
        Launch launch = drive(engine.launch(KEY, new TreeMap<>(Map.of("branch", "main")), new byte[0]));
        Job child = engine.view().job(launch.job()).orElseThrow().spec();
        assertEquals("main", child.meta().get("branch"));
        assertEquals(KEY.id(), child.lineage().parentId());

        Launch refused = drive(engine.launch(KEY, new TreeMap<>(), new byte[0]));
        assertInstanceOf(EngineAnswer.Refused.class, refused.answer());
        assertTrue(assertThrows(IllegalStateException.class, refused::job)
                .getMessage()
                .contains("branch"));
    }

    @Test
    void viewFindsRowsByTheirIds() {
        drive(engine.register(ServerFixture.node("n1")));
        drive(engine.submit(ServerFixture.job(KEY, 2)));
        List<Allocation> running = drive(engine.settled(KEY)).running();
        EngineView view = engine.view();
        assertEquals(running.get(1), view.allocation(running.get(1).id()).orElseThrow());
        Evaluation evaluation = view.evaluations(KEY).get(0);
        assertEquals(evaluation, view.evaluation(evaluation.id()).orElseThrow());
        assertEquals(view.deployments(KEY), view.openDeployments());
        assertEquals(List.of(view.job(KEY).orElseThrow()), view.jobs());
        assertTrue(view.evaluation(1).isEmpty() && view.deployment(1).isEmpty());
        assertThrows(IndexOutOfBoundsException.class, () -> view.nodes().get(1));
    }

    @Test
    void explainsAmountsThatWereProbablyMeantInOtherUnits() {
        assertEquals(
                "node m has 4 MHz of CPU: if cores are meant, write Resources.cores(4)",
                AmountCheck.ofNode(Node.of("m", "dc", new Resources(4, 16, 100))));
        assertEquals(
                "node m has 16 MiB of memory: if GiB are meant, write memoryGib(16)",
                AmountCheck.ofNode(Node.of("m", "dc", Resources.cores(4).memoryMib(16))));
        assertEquals(
                "task t of job default/hello requests 2 MHz of CPU: if cores are meant, write Resources.cores(2)",
                AmountCheck.ofJob(Job.of(KEY.id(), TaskGroup.of("g", 1, Task.of("t", "docker", 2, 512)))));
        assertEquals(
                "", AmountCheck.ofNode(Node.of("m", "dc", Resources.cores(4).memoryGib(16))));
        assertEquals("", AmountCheck.ofJob(ServerFixture.job(KEY, 1)));
    }
}
