package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Plan;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One node with one device, which planners and apply give away only when its last user has ended. */
final class HeldUntilEndedTest {
    private static final Job FIRST = job("first");
    private static final Job SECOND = job("second");
    private static final Job TOO_BIG = job("too-big", 5_000);

    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    @Test
    void refusesAPlanThatWasMadeBeforeTheDeviceWasTaken() {
        EngineWorld world = new EngineWorld();
        world.nodes(node());
        Plan early = planner.attempt(world.submit(SECOND), world.view()).plan();
        assertNotNull(early);
        Allocation first = runAndStop(world);
        String refusal = world.commit(early).refusal();
        assertTrue(refusal.endsWith("device nvidia/gpu/l4 0 is not free"), refusal);
        world.report(first, ClientStatus.COMPLETE, Health.UNKNOWN);
        assertEquals("", world.commit(early).refusal());
    }

    @ParameterizedTest
    @EnumSource(SchedulerConfig.Algorithm.class)
    void holdsNothingBeforeLevel1(SchedulerConfig.Algorithm algorithm) {
        EngineWorld world = EngineWorld.atLevel0();
        world.apply(new Command.SetSchedulerConfig(
                new SchedulerConfig(algorithm, SchedulerConfig.DEFAULT.preemption(), false, false, false)));
        world.nodes(node());
        Allocation first = runAndStop(world);
        Planner other = new Planner(PlannerConfig.DEFAULT);
        assertNotNull(other.attempt(world.submit(SECOND), world.view()).plan());
        // This planner reads the node, finds no place, and so has no reason to read it again.
        assertNull(planner.attempt(world.submit(TOO_BIG), world.view()).plan());
        world.apply(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL));
        assertNull(planner.attempt(world.requestEvaluation(SECOND.key()), world.view())
                .plan());
        world.report(first, ClientStatus.COMPLETE, Health.UNKNOWN);
        assertNotNull(planner.attempt(world.requestEvaluation(SECOND.key()), world.view())
                .plan());
    }

    /** The first job's allocation, which runs although its job was stopped. */
    private Allocation runAndStop(EngineWorld world) {
        commit(world, world.submit(FIRST).id());
        Allocation first = world.live(FIRST.key()).get(0);
        world.heal(FIRST.key());
        world.apply(new Command.StopJob(FIRST.key()));
        commit(world, world.requestEvaluation(FIRST.key()).id());
        assertEquals(List.of(), world.live(FIRST.key()));
        return first;
    }

    private void commit(EngineWorld world, long evalId) {
        Plan plan = planner.attempt(world.evaluation(evalId), world.view()).plan();
        assertNotNull(plan);
        assertEquals("", world.commit(plan).refusal());
    }

    private static Job job(String id) {
        return job(id, 100);
    }

    private static Job job(String id, int cpuMhz) {
        DeviceAsk gpu = new DeviceAsk("gpu", 1, 0, List.of(), List.of());
        Task task = Task.of("task", "exec", cpuMhz, 100).with(new TaskNeeds(0, 0, 0, List.of(gpu)), TaskLife.MAIN);
        return Job.of(id, TaskGroup.of("group", 1, task).withUpdate(Update.NONE));
    }

    private static Node node() {
        DeviceGroup gpus =
                new DeviceGroup("nvidia", "gpu", "l4", List.of(new DeviceGroup.Instance("0", true)), new TreeMap<>());
        Equipment equipment = Equipment.PLAIN.toBuilder().devices(List.of(gpus)).build();
        return Node.of("node", "dc1", new Resources(1_000, 1_000, 100_000)).toBuilder()
                .equipment(equipment)
                .build();
    }
}
