package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.Plan;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which devices planners assign and apply accepts at each apply level. */
final class DeviceLevelTest {
    private final Planner planner = new Planner(PlannerConfig.DEFAULT);

    @Test
    void givesDevicesOfSeveralModelsFromLevel1On() {
        EngineWorld world = EngineWorld.atLevel0();
        world.nodes(node(devices("a10", 1), devices("l4", 1)));
        Evaluation evaluation = world.submit(job(request("nvidia/gpu", 2)));
        assertEquals(0, placed(world, evaluation));
        world.apply(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL));
        assertEquals(1, placed(world, evaluation));
        assertEquals(
                List.of(held("a10", "0"), held("l4", "0")),
                world.live(evaluation.job()).get(0).held().devices());
    }

    @Test
    void leavesWhatOnlyALaterRequestCanUseFromLevel1On() {
        EngineWorld world = EngineWorld.atLevel0();
        world.nodes(node(devices("h100", 2), devices("l4", 2)));
        Evaluation evaluation = world.submit(job(request("gpu", 2), request("nvidia/gpu/h100", 2)));
        assertEquals(0, placed(world, evaluation), "level 0 would refuse it");
        world.apply(new Command.RaiseLevel(ApplyRule.NEWEST_LEVEL));
        assertEquals(1, placed(world, evaluation));
    }

    /** The planner must find devices on the nodes that the rules of level 0 accept. */
    @Test
    void givesOneModelEachAtLevel0InAnyOrder() {
        EngineWorld world = EngineWorld.atLevel0();
        world.nodes(node(devices("l4", 2), devices("h100", 3)));
        assertEquals(1, placed(world, world.submit(job(request("gpu", 2), request("nvidia/gpu/h100", 2)))));
    }

    @Test
    void refusesAtLevel0DevicesOfSeveralModelsThatAnotherBuildGave() {
        Job job = job(request("nvidia/gpu", 2));
        EngineWorld newest = new EngineWorld();
        newest.nodes(node(devices("a10", 1), devices("l4", 1)));
        Plan plan = planner.attempt(newest.submit(job), newest.view()).plan();
        assertNotNull(plan);
        EngineWorld first = EngineWorld.atLevel0();
        first.nodes(node(devices("a10", 1), devices("l4", 1)));
        first.submit(job);
        first.commit(plan);
        assertEquals(List.of(), first.live(job.key()));
    }

    @Test
    void refusesDevicesThatWereNotRequested() {
        assertTrue(isAccepted(held("a10", "0"), held("l4", "0")));
        assertTrue(isAccepted(held("l4", "0", "1")), "of one model");
        assertTrue(!isAccepted(held("a10", "0")), "too few");
        assertTrue(!isAccepted(held("a10", "0"), held("l4", "0", "1")), "too many");
        assertTrue(!isAccepted(held("l4", "0"), held("l4", "1")), "one model twice");
        assertTrue(!isAccepted(held("a10", "0"), held("t4", "0")), "not on the node");
        assertTrue(!isAccepted(held("l4", "0", "1"), held("a10")), "nothing of another model");
        assertTrue(!isAccepted(), "nothing at all");
    }

    private boolean isAccepted(Held.Device... devices) {
        EngineWorld world = new EngineWorld();
        world.nodes(node(devices("a10", 1), devices("l4", 2)));
        Job job = job(request("nvidia/gpu", 2));
        Plan plan = planner.attempt(world.submit(job), world.view()).plan();
        assertNotNull(plan);
        Plan.Place place = plan.places().get(0);
        Plan.Place other = new Plan.Place(
                place.group(),
                place.ordinal(),
                place.nodeId(),
                place.nodeSpecIndex(),
                place.jobVersion(),
                place.inDeployment(),
                place.previous(),
                place.score(),
                new Held(List.of(), List.of(), List.of(devices), 0),
                place.canary(),
                place.rescheduled());
        world.commit(new Plan(
                plan.evalId(),
                plan.job(),
                plan.basis(),
                plan.allAtOnce(),
                List.of(other),
                plan.stops(),
                plan.updates(),
                plan.deployment()));
        return !world.live(job.key()).isEmpty();
    }

    /** The number of allocations of the job after its evaluation. */
    private int placed(EngineWorld world, Evaluation evaluation) {
        Plan plan = planner.attempt(evaluation, world.view()).plan();
        if (plan != null) {
            assertEquals("", world.commit(plan).refusal());
        }
        List<Allocation> live = world.live(evaluation.job());
        return live.size();
    }

    private static Held.Device held(String model, String... instances) {
        return new Held.Device("task", "nvidia/gpu/" + model, Arrays.asList(instances), 0);
    }

    private static DeviceAsk request(String name, int count) {
        return new DeviceAsk(name, count, 0, List.of(), List.of());
    }

    private static Job job(DeviceAsk... requests) {
        Task task = Task.of("task", "exec", 100, 100).with(new TaskNeeds(0, 0, 0, List.of(requests)), TaskLife.MAIN);
        return Job.of("job", TaskGroup.of("group", 1, task));
    }

    private static DeviceGroup devices(String model, int count) {
        List<DeviceGroup.Instance> instances = IntStream.range(0, count)
                .mapToObj(number -> new DeviceGroup.Instance(Integer.toString(number), true))
                .toList();
        return new DeviceGroup("nvidia", "gpu", model, instances, new TreeMap<>());
    }

    private static Node node(DeviceGroup... devices) {
        Equipment plain = Equipment.PLAIN;
        Equipment equipment = new Equipment(
                plain.drivers(),
                plain.cores(),
                List.of(devices),
                plain.networks(),
                plain.ports(),
                plain.volumes(),
                plain.plugins(),
                0);
        return new Node(
                "node",
                "node",
                "dc1",
                "",
                new TreeMap<>(),
                new TreeMap<>(),
                new Resources(1_000, 1_000, 100_000),
                "default",
                equipment);
    }
}
