package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.gang;
import static dev.steppe.queue.QueueWorld.node;
import static dev.steppe.queue.QueueWorld.withGpus;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Where a job with devices reserves by their count, and where only its planner can tell. */
final class DeviceReservationTest {
    private final QueueWorld world = new QueueWorld();

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void countsWholeDevicesOfModelsThatAllSuit() {
        world.register(nodeWith(model("acme", true), model("other", true)));
        world.run(withGpus(batch("running", 2, 1), 1), withGpus(batch("waiting", 1, 1), 2));

        assertTrue(doAmountsDecide());
    }

    @Test
    void countsTheDevicesOfAGangInOneRack() {
        world.register(nodeWith(model("acme", true)).withMeta("rack", "r"));
        Job gang = gang(withGpus(batch("waiting", 1, 1), 1)).withTopology(Topology.require("${meta.rack}"));
        world.run(withGpus(batch("running", 1, 1), 1), gang);

        assertTrue(doAmountsDecide());
    }

    @Test
    void doesNotCountBesideAModelThatTheJobCannotUse() {
        world.register(nodeWith(model("acme", true), model("other", true)));
        world.run(withGpus(batch("running", 2, 1), 1), waiting(new DeviceAsk("acme/gpu", 1, 0, List.of(), List.of())));

        assertFalse(doAmountsDecide());
    }

    @Test
    void doesNotCountForAShareOfADevice() {
        world.register(nodeWith(model("acme", true)));
        world.run(withGpus(batch("running", 1, 1), 1), waiting(new DeviceAsk("gpu", 0, 600, List.of(), List.of())));

        assertFalse(doAmountsDecide());
    }

    @Test
    void doesNotCountBesideAShareOfADevice() {
        world.register(nodeWith(model("acme", true)));
        world.run(
                asking(batch("running", 1, 1), new DeviceAsk("gpu", 0, 600, List.of(), List.of())),
                withGpus(batch("waiting", 1, 1), 1));

        assertFalse(doAmountsDecide());
    }

    @Test
    void doesNotCountForAJobThatNamesItsDevices() {
        world.register(nodeWith(model("acme", true)));
        Constraint named = new Constraint("${device.ids}", "set_contains", "acme-0");
        world.run(withGpus(batch("running", 1, 1), 1), waiting(new DeviceAsk("gpu", 1, 0, List.of(named), List.of())));

        assertFalse(doAmountsDecide());
    }

    @Test
    void doesNotCountOnADeviceThatHasFailedInUse() {
        world.register(nodeWith(model("acme", true), model("other", true)));
        world.run(withGpus(batch("running", 2, 1), 1), withGpus(batch("waiting", 1, 1), 1));
        world.register(nodeWith(model("acme", true), model("other", false)));

        assertFalse(doAmountsDecide());
    }

    private boolean doAmountsDecide() {
        StateView view = world.view();
        assertEquals(1, world.blocked().size());
        CapacityMatcher.Indexes indexes = new CapacityMatcher.Indexes();
        Accounts accounts = new Accounts(new Calendar(view, indexes.evictions()), /* hasShares= */ false);
        DemandReader reader = new DemandReader(view, accounts, PluginChecks.installed(), indexes.unsettled());
        Waiter waiter = new Waiter(world.blocked().get(0), view, 0);
        waiter.demands = reader.demandsOf(waiter, view);
        assertTrue(reader.isPlainButForDevices(waiter));
        return reader.doAmountsDecide(waiter, List.of(world.ordinalOf("n")), view);
    }

    private static Job waiting(DeviceAsk request) {
        return asking(batch("waiting", 1, 1), request);
    }

    private static Job asking(Job job, DeviceAsk request) {
        TaskGroup group = job.groups().get(0);
        Task task = group.tasks().get(0);
        TaskNeeds needs = new TaskNeeds(0, 0, 0, List.of(request));
        return job.withGroups(List.of(group.withTasks(List.of(task.with(needs, task.life())))));
    }

    private static DeviceGroup model(String vendor, boolean isHealthy) {
        return new DeviceGroup(
                vendor, "gpu", "g1", List.of(new DeviceGroup.Instance(vendor + "-0", isHealthy)), new TreeMap<>());
    }

    private static Node nodeWith(DeviceGroup... models) {
        return node("n", 16).toBuilder()
                .equipment(Equipment.PLAIN.toBuilder().devices(List.of(models)).build())
                .build();
    }
}
