package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Cluster;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineThreads;
import dev.steppe.base.OperatingFault;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.raft.api.Member;
import dev.steppe.rank.Scorer;
import dev.steppe.rank.Wish;
import dev.steppe.state.proposal.ProposedState;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An engine as the unit tests of an embedder use it. */
final class InMemoryEngineTest {
    private static final Job JOB = job("web", 500);

    private Instant now = Instant.parse("2027-03-01T00:00:00Z");
    private final EngineConfig.Builder config =
            EngineConfig.builder().inMemory().threads(EngineThreads.INVOKED).clock(() -> now);

    private static Job job(String id, int cpuMhz) {
        return Job.of(
                id,
                TaskGroup.of("web", 1, Task.of("server", "docker", cpuMhz, 256)).withUpdate(Update.NONE));
    }

    private Engine open(String... nodeIds) throws OperatingFault {
        Engine engine = Engine.open(config.build());
        engine.register(Stream.of(nodeIds)
                .map(id -> Node.of(id, "dc1", new Resources(4_000, 8_192, 100_000)))
                .toList());
        engine.runUntilIdle();
        return engine;
    }

    private void pass(Duration time, Engine engine) {
        now = now.plus(time);
        engine.runUntilIdle();
    }

    private static List<Allocation> live(Engine engine, Job job) {
        engine.runUntilIdle();
        return engine.view().allocations(job.key()).stream()
                .filter(allocation -> !allocation.isTerminal())
                .toList();
    }

    private static void end(Engine engine, Allocation allocation, Allocation.ClientStatus status) {
        engine.report(
                allocation.nodeId(), List.of(new AllocationReport(allocation.id(), status, Allocation.Health.UNKNOWN)));
    }

    @Test
    void playsADayOfRetriesByItsClock() throws OperatingFault {
        try (Engine engine = open("n1", "n2")) {
            engine.submit(JOB);
            List<Integer> startsS = new ArrayList<>();
            for (int timeS = 0; timeS < 86_400; timeS += 30) {
                for (Allocation allocation : live(engine, JOB)) {
                    startsS.add(timeS);
                    end(engine, allocation, Allocation.ClientStatus.FAILED);
                    engine.runUntilIdle();
                }
                pass(Duration.ofSeconds(30), engine);
            }
            assertEquals(
                    List.of(0, 30, 90, 210, 450, 930, 1_890, 3_810, 7_410, 11_010),
                    startsS.stream().limit(10).toList());
            assertEquals(30, startsS.size());
        }
    }

    @Test
    void marksASilentNodeDownByItsClock() throws OperatingFault {
        config.heartbeats(Duration.ofSeconds(10));
        try (Engine engine = open("beating", "silent")) {
            for (int i = 0; i < 200; i++) {
                engine.heartbeat("beating");
                pass(Duration.ofSeconds(5), engine);
            }
            assertEquals(
                    List.of(NodeStatus.READY, NodeStatus.DOWN),
                    engine.view().nodes().stream().map(NodeRow::status).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void placesAndExplainsWithItsOwnScorer(String favourite) throws OperatingFault {
        config.planners(2).scorer(new Scorer() {
            @Override
            public String name() {
                return "favourite";
            }

            @Override
            public int score(Wish request, NodeRow node, ProposedState proposal) {
                return node.node().id().equals(favourite) ? 1_000_000 : -1_000_000;
            }
        });
        try (Engine engine = open("n1", "n2", "n3")) {
            var explained = engine.explain(JOB);
            engine.runUntilIdle();
            assertEquals(
                    favourite,
                    explained.join().groups().get(0).placements().get(0).nodeId());
            engine.submit(JOB);
            assertEquals(favourite, live(engine, JOB).get(0).nodeId());
        }
    }

    @Test
    void plannersAndQueueShareItsOwnCheck() throws OperatingFault {
        config.check((node, job, group) -> node.datacenter().equals("dc1") ? null : "not licensed");
        try (Engine engine = open("licensed")) {
            Job first = job("first", 3_000).withType(JobType.BATCH);
            Job second = job("second", 3_000).withType(JobType.BATCH);
            engine.register(Node.of("empty", "dc2", new Resources(4_000, 8_192, 100_000)));
            engine.setReservation(ReservationConfig.after(Duration.ofMinutes(1)));
            engine.submit(first);
            engine.submit(second);
            assertEquals(List.of(), live(engine, second));
            var explained = engine.explain(second);
            pass(Duration.ofMinutes(2), engine);
            assertFalse(explained.join().isComplete());
            assertEquals(
                    List.of("licensed"),
                    engine.queue().of(second.key()).orElseThrow().reserved().nodeIds());

            end(engine, live(engine, first).get(0), Allocation.ClientStatus.COMPLETE);
            assertEquals("licensed", live(engine, second).get(0).nodeId());
        }
    }

    @Test
    void runsOnThreadsOfItsOwn() throws OperatingFault {
        EngineConfig threaded = EngineConfig.builder().inMemory().build();
        assertNull(threaded.directory());
        try (Engine engine = Engine.open(threaded)) {
            engine.register(ServerFixture.node("n1")).join();
            engine.submit(JOB).join();
            assertEquals(1, engine.settled(JOB.key()).join().running().size());
        }
    }

    @Test
    void copiesKeepEverySetting() {
        EngineConfig all = config.planners(3)
                .heartbeats(Duration.ofSeconds(7))
                .check((node, job, group) -> null)
                .maxLevel(2)
                .build();
        assertEquals(all, all.toBuilder().region("east").region("local").build());
        assertEquals(7_000, all.heartbeatMs());
    }

    @Test
    void refusesWhatNeedsADiskOrRealTime() {
        Cluster cluster = Cluster.member(1, List.of(new Member(1, "127.0.0.1", 4_647)));
        config.threads(EngineThreads.SHARED).cluster(cluster);
        assertRefused("an in-memory engine cannot have a directory, cluster or history");
        config.directory(Path.of("data"));
        assertRefused("leave out clock()");
        assertThrows(IllegalStateException.class, EngineConfig.builder()::build);
        assertThrows(IllegalArgumentException.class, () -> config.heartbeats(Duration.ofNanos(5)));
    }

    private void assertRefused(String part) {
        String message =
                assertThrows(IllegalArgumentException.class, config::build).getMessage();
        assertTrue(message.contains(part), message);
    }
}
