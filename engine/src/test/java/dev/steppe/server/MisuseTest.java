package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.api.EngineConfig;
import dev.steppe.api.EngineFault;
import dev.steppe.api.EngineThreads;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Invalid arguments are refused at the call, and the engine continues. */
@SuppressWarnings({"NullAway", "DataFlowIssue"}) // These are the misuses under test.
final class MisuseTest {
    private static final JobKey KEY = JobKey.of("a");

    @TempDir
    private Path directory;

    private final ConcurrentLinkedQueue<EngineFault> faults = new ConcurrentLinkedQueue<>();
    private Engine engine;

    /** A call with a null argument, and the expected message. */
    private record Mistake(String message, Executable call) {}

    @BeforeEach
    void open() throws Exception {
        engine = Engine.open(EngineConfig.builder()
                .directory(directory)
                .threads(EngineThreads.INVOKED)
                .onFault(faults::add)
                .build());
        ServerFixture.drive(engine, engine.register(ServerFixture.node("n1")));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @TestFactory
    Stream<DynamicTest> refusesEachNullAtTheCallAndGoesOn() {
        return mistakes()
                .map(mistake -> DynamicTest.dynamicTest(mistake.message(), () -> {
                    NullPointerException refusal = assertThrows(NullPointerException.class, mistake.call());
                    assertEquals(mistake.message() + " must not be null", refusal.getMessage());
                    assertInstanceOf(
                            EngineAnswer.Accepted.class,
                            ServerFixture.drive(engine, engine.register(ServerFixture.node("n1"))));
                    assertEquals(List.of(), List.copyOf(faults));
                }));
    }

    private Stream<Mistake> mistakes() {
        return Stream.of(
                new Mistake("config", () -> Engine.open(null)),
                new Mistake(
                        "directory",
                        () -> EngineConfig.builder().directory(null).build()),
                new Mistake(
                        "region",
                        () -> EngineConfig.builder()
                                .directory(directory)
                                .region(null)
                                .build()),
                new Mistake(
                        "threads",
                        () -> EngineConfig.builder()
                                .directory(directory)
                                .threads(null)
                                .build()),
                new Mistake("node", () -> engine.register((Node) null)),
                new Mistake("nodeId", () -> engine.heartbeat(null)),
                new Mistake("nodeId", () -> engine.down(null)),
                new Mistake("job", () -> engine.submit(null)),
                new Mistake("job", () -> engine.submit(null, 0)),
                new Mistake("job", () -> engine.explain(null)),
                new Mistake("nodes", () -> engine.register((List<Node>) null)),
                new Mistake("nodes[0]", () -> engine.register(Collections.singletonList(null))),
                new Mistake("parent", () -> engine.launch(null, new TreeMap<>(), new byte[0])),
                new Mistake("job", () -> engine.promote(null)),
                new Mistake("groups[0]", () -> engine.promote(KEY, (String) null)),
                new Mistake("job", () -> engine.pause(null)),
                new Mistake("job", () -> engine.resume(null)),
                new Mistake("job", () -> engine.fail(null)),
                new Mistake("allocation", () -> engine.setHealth(null, Allocation.Health.HEALTHY)),
                new Mistake("health", () -> engine.setHealth(new AllocationId(1, 1), null)),
                new Mistake("listener", () -> engine.watch(null, Runnable::run)),
                new Mistake("executor", () -> engine.watch(change -> {}, null)),
                new Mistake("request", () -> Engine.retrying(null)),
                new Mistake("job", () -> engine.stop(null)),
                new Mistake("job", () -> engine.stop(null, true)),
                new Mistake("job", () -> engine.scale(null, "g", 1)),
                new Mistake("group", () -> engine.scale(KEY, null, 1)),
                new Mistake("job", () -> engine.revert(null, 1)),
                new Mistake("meta", () -> engine.dispatch(KEY, null, new byte[0])),
                new Mistake("payload", () -> engine.dispatch(KEY, new TreeMap<>(), null)),
                new Mistake("job", () -> engine.evaluate(null, false)),
                new Mistake("nodeId", () -> engine.setEligibility(null, NodeRow.Eligibility.ELIGIBLE)),
                new Mistake("eligibility", () -> engine.setEligibility("n1", null)),
                new Mistake("nodeId", () -> engine.drain(null, DrainSpec.atOnce())),
                new Mistake("spec", () -> engine.drain("n1", (DrainSpec) null)),
                new Mistake("deadline", () -> engine.drain("n1", (Duration) null)),
                new Mistake("nodeId", () -> engine.cancelDrain(null, true)),
                new Mistake("config", () -> engine.configure(null)),
                new Mistake(
                        "SchedulerConfig.algorithm",
                        () -> engine.configure(new SchedulerConfig(null, null, false, false, false))),
                new Mistake("reports", () -> engine.report("n1", null)),
                new Mistake("reports[0]", () -> engine.report("n1", Collections.singletonList(null))),
                new Mistake("nodeId", () -> engine.report(null, List.of())),
                new Mistake(
                        "AllocationReport.id",
                        () -> engine.report("n1", List.of(new AllocationReport(null, null, null)))),
                new Mistake("job", () -> engine.settled(null)),
                new Mistake("nodeId", () -> engine.view().node(null)),
                new Mistake("job", () -> engine.view().job(null)),
                new Mistake("id", () -> engine.findCollected(null)),
                new Mistake("Node.name", () -> {
                    TreeMap<String, String> none = new TreeMap<>();
                    engine.register(new Node("x", null, "dc", null, none, none, null));
                }),
                new Mistake("Node.capacity", () -> engine.register(Node.of("x", "dc", (Resources) null))),
                new Mistake("Job.name", () -> {
                    Job good = ServerFixture.job(KEY, 1);
                    engine.submit(good.withName(null));
                }),
                new Mistake(
                        "Job.groups[1]",
                        () -> engine.submit(
                                Job.of("a").withGroups(Arrays.asList(group(Task.of("t", "docker", 500, 100)), null)))),
                new Mistake("Task.driver", () -> engine.submit(jobOf(group(Task.of("t", null, 500, 100))))),
                new Mistake(
                        "Constraint.left",
                        () -> engine.submit(jobOf(group(Task.of("t", "docker", 500, 100))
                                .withConstraints(List.of(new Constraint(null, "=", "x")))))),
                new Mistake(
                        "TaskGroup.update",
                        () -> engine.submit(
                                jobOf(group(Task.of("t", "docker", 500, 100)).withUpdate(null)))),
                new Mistake("Task.env[A]", () -> {
                    TreeMap<String, String> env = new TreeMap<>();
                    env.put("A", null);
                    engine.submit(jobOf(group(Task.of("t", "docker", 500, 100).withEnv(env))));
                }));
    }

    private static Job jobOf(TaskGroup group) {
        return Job.of("a", group);
    }

    private static TaskGroup group(Task task) {
        return TaskGroup.of("g", 1, task);
    }

    @Test
    void refusesASecondDriverWithAMessage() throws Exception {
        ConcurrentLinkedQueue<Throwable> thrown = new ConcurrentLinkedQueue<>();
        Thread second = new Thread(engine::doWork, "second");
        second.setUncaughtExceptionHandler((thread, cause) -> thrown.add(cause));
        second.start();
        second.join();
        assertEquals(
                "the agents of local-1 are driven by another thread than second:"
                        + " only the thread that drove them first may drive them",
                thrown.remove().getMessage());
        assertNotNull(ServerFixture.drive(engine, engine.register(ServerFixture.node("n1"))));
    }
}
