package dev.steppe.server;

import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.api.EngineConfig;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.SpecSettings;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Migrate;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Move;
import dev.steppe.planner.Past;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/**
 * An engine with the nodes a to d, and the steps that tests of moves repeat. The engine has a {@link Past}, its nodes
 * have been down, and adopted work runs for hours before it is moved.
 */
abstract class MoveScene {
    ManualEngine manual = new ManualEngine();

    @BeforeEach
    void register() {
        if (engine().view().nodes().isEmpty()) {
            manual.withPast();
            for (String nodeId : List.of("a", "b", "c", "d")) {
                manual.register(node(nodeId));
                manual.must(engine().down(nodeId));
            }
        }
        manual.register(node("a"), node("b"), node("c"), node("d"));
    }

    @AfterEach
    void close() {
        manual.close();
    }

    Engine engine() {
        return manual.engine;
    }

    /** Goes on with a new engine. */
    void open(EngineConfig.Builder config) {
        manual.close();
        manual = new ManualEngine(config);
        register();
    }

    /** A service whose moves stop first. */
    static Job single(String id, int count, Task task) {
        Job job = service(id, count, task);
        return job.withGroups(List.of(
                job.groups().get(0).withMeta(new TreeMap<>(Map.of(SpecSettings.MOVE_STOPS_FIRST.key(), "true")))));
    }

    /** The service with this {@code migrate.max_parallel}. */
    static Job movingAtOnce(int maxParallel, Job service) {
        TaskGroup group = service.groups().getFirst();
        GroupPolicies old = group.policies();
        Migrate migrate = new Migrate(maxParallel, Migrate.DEFAULT.health(), 10_000, 300_000);
        return service.withGroups(
                List.of(group.withPolicies(new GroupPolicies(old.reschedule(), migrate, old.disconnect(), 0, null))));
    }

    static Task sized(int cpuMhz) {
        return Task.of("run", "exec", cpuMhz, 100);
    }

    static Job only(String nodeId, Job job) {
        return job.withConstraints(List.of(new Constraint("${node.unique.id}", "=", nodeId)));
    }

    /** The first allocations of the job run on these nodes, and are healthy. Any others are placed, and pending. */
    void adopt(Job job, String... nodeIds) {
        manual.must(engine().adopt(IntStream.range(0, nodeIds.length)
                .mapToObj(i -> Assignment.of(job, "g", i, nodeIds[i]))
                .toList()));
        boolean isAtRest = nodeIds.length == job.totalCount()
                && engine().view().moves().isEmpty()
                && engine().queue().jobs().isEmpty();
        if (isAtRest) {
            manual.pass(Past.RUN_MS);
        }
    }

    Move move(String job, int ordinal, String toNodeId) {
        Allocation row = live(job, ordinal);
        return new Move(row.slot(), row.nodeId(), toNodeId);
    }

    /** The oldest live allocation of the name. */
    Allocation live(String job, int ordinal) {
        return manual.live(job).stream()
                .filter(row -> row.slot().equals(new Allocation.Slot(JobKey.of(job), "g", ordinal)))
                .findFirst()
                .orElseThrow();
    }

    List<Allocation> on(String nodeId) {
        return engine().view().allocationsOn(nodeId);
    }

    void startOn(String nodeId) {
        manual.report(on(nodeId), AllocationReport::running);
    }

    void failOn(String nodeId) {
        manual.report(on(nodeId), id -> AllocationReport.failed(id, "no such image"));
    }

    void rebalance(Move... moves) {
        manual.must(engine().rebalance(List.of(moves)));
    }

    String refusal(Move... moves) {
        return manual.refusal(engine().rebalance(List.of(moves)));
    }

    /** Lets time pass, with a duty cycle every five seconds. */
    void idle(Duration time) {
        for (long ms = 0; ms < time.toMillis(); ms += 5_000) {
            manual.pass(5_000);
        }
    }

    /** The states of the moves a second later. */
    String states() {
        manual.pass(1_000);
        return engine().view().moves().stream()
                .map(move -> move.state().name().toLowerCase(Locale.ROOT))
                .collect(Collectors.joining(" "));
    }

    String reason(int position) {
        return engine().view().moves().get(position).reason();
    }
}
