package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.api.Placements;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.rollout.DeploymentStatus;
import dev.steppe.waiting.Eventually;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class EmbeddedEngineTest {
    private static final JobKey KEY = JobKey.of("hello");

    @TempDir
    private Path directory;

    private static Set<Thread> threads() {
        return Thread.getAllStackTraces().keySet();
    }

    /** Threads of earlier tests may end at any time, so only those that are not among {@code before} count. */
    private static List<String> steppeThreadsSince(Set<Thread> before) {
        return threads().stream()
                .filter(thread -> !before.contains(thread))
                .map(Thread::getName)
                .filter(name -> name.startsWith("steppe"))
                .toList();
    }

    @Test
    void invokedStartsNoThread() throws Exception {
        Set<Thread> before = threads();
        try (Engine engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build())) {
            ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
            ServerFixture.drive(engine, engine.submit(ServerFixture.job(KEY, 3)));
            Placements placements = ServerFixture.drive(engine, engine.settled(KEY));
            assertEquals(3, placements.running().size());
            assertEquals(List.of(), steppeThreadsSince(before));
        }
    }

    @ParameterizedTest
    @EnumSource(
            value = EngineThreads.class,
            names = {"DEDICATED", "SHARED"})
    void closeEndsEveryThread(EngineThreads threads) throws Exception {
        Set<Thread> before = threads();
        try (Engine engine = Engine.open(
                EngineConfig.builder().directory(directory).threads(threads).build())) {
            assertEquals(3, ServerFixture.placeThree(engine, KEY).running().size());
            assertNotEquals(List.of(), steppeThreadsSince(before), "it has threads of its own");
        }
        assertEquals(List.of(), steppeThreadsSince(before));
    }

    @Test
    void twoEnginesInOneProcessDoNotTouch() throws Exception {
        try (Engine first = Engine.open(EngineConfig.builder()
                        .directory(directory.resolve("one"))
                        .build());
                Engine second = Engine.open(EngineConfig.builder()
                        .directory(directory.resolve("two"))
                        .build())) {
            ServerFixture.placeThree(first, KEY);
            second.register(ServerFixture.node("m1")).join();
            assertTrue(second.view().job(KEY).isEmpty());
            assertTrue(first.view().node("m1").isEmpty());
            assertThrows(
                    OperatingFault.class,
                    () -> Engine.open(EngineConfig.builder()
                            .directory(directory.resolve("one"))
                            .build()));
        }
    }

    @Test
    void healthMakesADeploymentSuccessfulAndItsVersionStable() throws Exception {
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            for (Allocation allocation : ServerFixture.placeThree(engine, KEY).running()) {
                engine.report(
                                allocation.nodeId(),
                                List.of(new AllocationReport(
                                        allocation.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY)))
                        .join();
            }
            Eventually.equal(
                    DeploymentStatus.SUCCESSFUL,
                    () -> engine.view().deployments(KEY).get(0).status());
            assertTrue(engine.view().job(KEY).orElseThrow().stable());
        }
    }

    @Test
    void tellsWhichAllocationMustEndBeforeTheNextOneStarts() throws Exception {
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            engine.register(ServerFixture.node("n1")).join();
            engine.submit(withPort("a")).join();
            Allocation first = engine.settled(KEY).join().running().get(0);
            report(engine, first, Allocation.ClientStatus.RUNNING);
            engine.submit(withPort("b")).join();
            Allocation second = engine.settled(KEY).join().running().get(0);
            assertEquals(List.of(first.id()), engine.view().startsAfter(second.id()));
            report(engine, first, Allocation.ClientStatus.COMPLETE);
            assertEquals(List.of(), engine.view().startsAfter(second.id()));
        }
    }

    private static void report(Engine engine, Allocation row, Allocation.ClientStatus client) {
        engine.report(row.nodeId(), List.of(new AllocationReport(row.id(), client, Allocation.Health.HEALTHY)))
                .join();
    }

    private static Job withPort(String release) {
        NetworkAsk port = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 80, 0, "", false)));
        TaskGroup group = ServerFixture.job(KEY, 1).groups().get(0);
        Task task = Task.of("web", "exec", 100, 100).withEnv(new TreeMap<>(Map.of("RELEASE", release)));
        return Job.of(
                KEY.id(),
                TaskGroup.of("web", 1, task)
                        .withUpdate(Update.NONE)
                        .with(group.preferences(), group.policies(), new GroupNeeds(port, List.of(), false, false)));
    }

    /** No client reports again, as nothing happened to its allocations. */
    @Test
    void aDeploymentThatOnlyUpdatesHealthyAllocationsInPlaceEndsByItself() throws Exception {
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            for (Allocation allocation : ServerFixture.placeThree(engine, KEY).running()) {
                engine.report(
                                allocation.nodeId(),
                                List.of(new AllocationReport(
                                        allocation.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY)))
                        .join();
            }
            Eventually.value(() -> engine.view().job(KEY).orElseThrow(), job -> job.stable());
            Constraint inPlace = new Constraint("${node.datacenter}", Constraint.Operator.EQUAL, "dc1");
            engine.submit(ServerFixture.job(KEY, 3).withConstraints(List.of(inPlace)))
                    .join();
            Eventually.value(() -> engine.view().job(KEY).orElseThrow(), job -> job.version() == 1 && job.stable());
            assertEquals(3, engine.settled(KEY).join().running().size());
        }
    }

    @Test
    void lostMachineIsReplaced() throws Exception {
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            Placements before = ServerFixture.placeThree(engine, KEY);
            String lost = before.running().get(0).nodeId();
            engine.down(lost).join();
            Placements after = engine.settled(KEY).join();
            assertEquals(3, after.running().size());
            assertTrue(after.running().stream()
                    .noneMatch(allocation -> allocation.nodeId().equals(lost)));
        }
    }

    @Test
    void heartbeatOfAMachineThatWasCollectedIsRefusedUntilItRegistersAgain() throws Exception {
        try (Engine engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build())) {
            ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
            assertInstanceOf(EngineAnswer.Accepted.class, engine.heartbeat("n1"));
            ServerFixture.drive(engine, engine.down("n1"));
            assertTrue(engine.collect());
            ServerFixture.driveUntil(
                    engine::doWork, () -> engine.view().node("n1").isEmpty());
            assertEquals(
                    new EngineAnswer.Refused("node n1 is not registered; register it again"), engine.heartbeat("n1"));
            CompletableFuture<EngineAnswer> registered = engine.register(ServerFixture.node("n1"));
            assertInstanceOf(EngineAnswer.Accepted.class, engine.heartbeat("n1"), "it is on its way");
            ServerFixture.drive(engine, registered);
            assertInstanceOf(EngineAnswer.Accepted.class, engine.heartbeat("n1"));
        }
    }

    /** The log is not applied yet. */
    @Test
    void heartbeatRightAfterARestartIsAccepted() throws Exception {
        EngineConfig config = EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .build();
        try (Engine engine = Engine.open(config)) {
            ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
        }
        try (Engine engine = Engine.open(config)) {
            assertTrue(engine.view().node("n1").isEmpty());
            assertInstanceOf(EngineAnswer.Accepted.class, engine.heartbeat("n1"));
        }
    }

    @Test
    void stopStopsAll() throws Exception {
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            ServerFixture.placeThree(engine, KEY);
            engine.stop(KEY).join();
            assertEquals(List.of(), engine.settled(KEY).join().running());
        }
    }

    @Test
    void whatDoesNotFitHasAReason() throws Exception {
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            engine.register(ServerFixture.node("n1")).join();
            engine.submit(ServerFixture.job(KEY, 9)).join();
            Placements placements = engine.settled(KEY).join();
            assertEquals(8, placements.running().size());
            assertEquals(1, placements.failures().get(0).unplacedCount());
            assertEquals(1, placements.failures().get(0).reasons().get("cpu"));
            engine.register(ServerFixture.node("n2")).join(); // New capacity wakes the blocked evaluation.
            Eventually.equal(9, () -> engine.settled(KEY).join().running().size());
        }
    }

    @Test
    void unknownRegionIsRefusedWithAMessage() throws Exception {
        try (Engine engine =
                Engine.open(EngineConfig.builder().directory(directory).build())) {
            EngineAnswer response =
                    engine.submit(ServerFixture.twoRegionJob(KEY)).join();
            EngineAnswer.Refused refused = assertInstanceOf(EngineAnswer.Refused.class, response);
            assertTrue(refused.sentence().contains("other"), refused.sentence());
            assertTrue(engine.view().job(KEY).isEmpty());
        }
    }
}
