package dev.steppe.claim;

import static dev.steppe.planner.PlannerFixture.node;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.PlannerFixture.withTask;
import static dev.steppe.planner.SteppedFleet.gpus;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Held;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.EverythingAsked;
import dev.steppe.planner.PlannerFixture;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Amounts are written as CPU, memory, disk, cores, thousandths of devices, and {@code mbit}. */
final class NodeAmountsTest {
    private static NodeAmounts amounts(String text, Integer... staticPorts) {
        long[] values =
                Arrays.stream(text.split(" +")).mapToLong(Long::parseLong).toArray();
        NamedAmounts named = NamedAmounts.of("mbit", values[5]);
        return new NodeAmounts(values[0], values[1], values[2], values[3], values[4], 0, List.of(staticPorts), named);
    }

    @ParameterizedTest
    @CsvSource({
        "1 2 3 4 5 6,       1 2 3 4 5 6, true",
        "1 2 3 4 5 6,       2 2 3 4 5 6, false",
        "1 2 3 4 5 6,       1 3 3 4 5 6, false",
        "1 2 3 4 5 6,       1 2 4 4 5 6, false",
        "1 2 3 4 5 6,       1 2 3 5 5 6, false",
        "1 2 3 4 5 6,       1 2 3 4 6 6, false",
        "1 2 3 4 5 6,       1 2 3 4 5 7, false",
        "-1 -1 -1 -1 -1 -1, 0 0 0 0 0 0, true",
    })
    void coverANeedUpToEachAmountThatItUses(String left, String need, boolean isCovered) {
        assertEquals(isCovered, amounts(left).covers(amounts(need)));
    }

    @Test
    void coverNoPortThatIsClaimed() {
        NodeAmounts left = amounts("1 1 1 1 1 1", 80);
        assertFalse(left.covers(amounts("0 0 0 0 0 0", 443, 80)));
        assertTrue(left.covers(amounts("0 0 0 0 0 0", 443)));
    }

    @Test
    void allHasPlentyOfEveryNameAlsoAfterASubtraction() {
        NodeAmounts some = amounts("1 2 3 4 5 6");
        assertTrue(NodeAmounts.ALL.minus(some).covers(some));
        assertEquals(some, NodeAmounts.ALL.min(some));
        assertEquals(some, some.min(NodeAmounts.ALL));
    }

    @Test
    void areCombinedByDimensionWithThePortsOfBoth() {
        NodeAmounts left = amounts("10 2 30 4 50 6", 80, 81);
        NodeAmounts right = amounts("3 20 5 40 7 60", 81, 82);
        assertEquals(amounts("13 22 35 44 57 66", 80, 81, 82), left.plus(right));
        assertEquals(amounts("7 -18 25 -36 43 -54", 80, 81, 82), left.minus(right));
        assertEquals(amounts("3 2 5 4 7 6", 80, 81, 82), left.min(right));
        assertEquals(amounts("30 6 90 12 150 18", 80, 81), left.times(3));
        assertEquals(left, left.times(1));
    }

    @ParameterizedTest
    @CsvSource({"9 9 9 0 0 0, false", "0 0 0 1 0 0, true", "0 0 0 0 1 0, true", "0 0 0 0 0 1, true"})
    void partsAreCoresDevicesAndNamedAmounts(String text, boolean hasParts) {
        assertEquals(hasParts, amounts(text).hasParts());
    }

    @Test
    void areReadByTheNamesOfTheirDimensions() {
        NodeAmounts some = amounts("1 2 3 4 5 6");
        NodeAmounts other = new NodeAmounts(0, 0, 0, 0, 0, 0, List.of(), NamedAmounts.of("devices", 7));

        List<String> dimensions = NodeAmounts.dimensionsOf(List.of(some, other));

        assertArrayEquals(new long[] {1, 2, 3, 4, 5, 0, 6}, some.toArray(dimensions));
        assertArrayEquals(new long[] {0, 0, 0, 0, 0, 7, 0}, other.toArray(dimensions));
    }

    @Test
    void aNodeThatLimitsItsAllocationsHasASlotForEach() {
        Equipment two = Equipment.PLAIN.toBuilder().allocationsMax(2).build();
        PlannerFixture region = new PlannerFixture();
        region.world.nodes(node("n0", 9).toBuilder().equipment(two).build());
        region.run(service("web", 1, 1));
        NodeAmounts need = NodeAmounts.withSlotOf(service("db", 1, 1).groups().get(0));

        assertEquals(1, NodeAmounts.freeWithSlotsOn(0, region.view()).fittingCount(need, 9));
    }

    @Test
    void fitAsOftenAsTheScarcestAmountAllows() {
        NodeAmounts left = amounts("10 10 10 0 0 0");
        assertEquals(3, left.fittingCount(amounts("1 3 1 0 0 0"), 9));
        assertEquals(2, left.fittingCount(amounts("1 3 1 0 0 0"), 2));
        assertEquals(1, left.fittingCount(amounts("1 1 1 0 0 0", 80), 9), "a static port exists once");
    }

    @Test
    void aGroupNeedsItsExclusiveStaticPortsAndTheCpuOfItsCores() {
        NetworkAsk network = new NetworkAsk(
                "",
                List.of(
                        new NetworkAsk.Port("fixed", 80, 0, "", false),
                        new NetworkAsk.Port("shared", 81, 0, "", true),
                        new NetworkAsk.Port("dynamic", 0, 0, "", false)));
        Task task = Task.of("t", "exec", 0, 64)
                .with(new TaskNeeds(2, 0, 0, List.of(new DeviceAsk("gpu", 1, 0, List.of(), List.of()))), TaskLife.MAIN)
                .withAmount("mbit", 7);
        NodeAmounts need =
                NodeAmounts.of(TaskGroup.of("g", 1, task).withNeeds(new GroupNeeds(network, List.of(), false, false)));
        EngineWorld world = new EngineWorld();
        world.nodes(EverythingAsked.node("n0"));

        assertEquals(amounts("0 64 300 2 1000 7", 80).plus(dynamicPorts(1)), need);
        assertEquals(amounts("2000 64 300 2 1000 7", 80).plus(dynamicPorts(1)), need.on(0, world.view()));
    }

    @Test
    void anAllocationFreesWholeDevicesAndShares() {
        List<Held.Device> devices = List.of(
                new Held.Device("t", "acme/gpu/g", List.of("0", "1"), 0),
                new Held.Device("t", "acme/gpu/g", List.of("2"), 250));
        Held held = new Held(List.of(), List.of(4, 5, 6), devices, 0, NamedAmounts.of("mbit", 7), NamedAmounts.NONE);
        assertEquals(amounts("1 2 3 3 2250 7"), NodeAmounts.of(new Resources(1, 2, 3), held));
    }

    @Test
    void aNodeHasFreeWhatIsHealthyAndNotHeld() {
        List<DeviceGroup.Instance> instances = List.of(
                new DeviceGroup.Instance("0", true),
                new DeviceGroup.Instance("1", true),
                new DeviceGroup.Instance("2", false));
        Equipment equipment = Equipment.PLAIN.toBuilder()
                .cores(new Equipment.Cores(List.of(0, 1, 2, 3), 1_000))
                .devices(List.of(new DeviceGroup("acme", "gpu", "g", instances, new TreeMap<>())))
                .build();
        PlannerFixture region = new PlannerFixture();
        region.world.nodes(
                node("n0", 4).toBuilder().equipment(equipment).build().withAmount("mbit", 10));
        region.run(withTask(gpus(service("web", 1, 1), 0, 400), task -> task.withAmount("mbit", 3)));

        assertEquals(
                amounts("3000 9900 99700 4 1600 7").plus(dynamicPorts(Integer.MAX_VALUE)),
                NodeAmounts.freeOn(0, region.view()));
    }

    @Test
    void aNarrowRangeLacksOnlyThePortsThatAreHeldInItAloneOnTheDefaultNetwork() {
        Equipment narrow = Equipment.PLAIN.toBuilder()
                .ports(new Equipment.Ports(100, 109, List.of()))
                .build();
        String address = narrow.networks().get(0).addresses().get(0).address();
        List<Held.Port> ports = List.of(
                new Held.Port("first", 100, 0, address, false),
                new Held.Port("last", 109, 0, address, false),
                new Held.Port("outside", 110, 0, address, false),
                new Held.Port("shared", 101, 0, address, true),
                new Held.Port("elsewhere", 102, 0, "192.0.2.1", false));
        Node node = node("n0", 4).toBuilder().equipment(narrow).build();

        assertEquals(
                8,
                NodeAmounts.partsOf(node, List.of(Held.NONE.withParts(ports, List.of(), List.of())))
                        .dynamicPortCount());
    }

    private static NodeAmounts dynamicPorts(long count) {
        return new NodeAmounts(0, 0, 0, 0, 0, count, List.of(), NamedAmounts.NONE);
    }

    /** Of 4,000 MHz, 10,000 MiB, 100,000 MiB and 100 mbit, 1,000, 9,900, 99,700 and 80 are free. */
    @ParameterizedTest
    @CsvSource({
        "1000 9900 99700 0 0 80,      0",
        "2000 0 0 0 0 0,         500000",
        "4000 10000 0 0 0 100,   750000",
        "4001 0 0 0 0 0,             -1",
        "0 10000 0 0 0 0,         10000",
        "0 10001 0 0 0 0,            -1",
        "0 0 100000 0 0 0,         3000",
        "0 0 100001 0 0 0,           -1",
        "0 0 0 0 0 100,          200000",
        "0 0 0 0 0 101,              -1",
    })
    void theLackIsTheLargestMissingShareOnAReadyNodeThatIsLargeEnough(String need, long millionths) {
        PlannerFixture region = new PlannerFixture();
        region.world.nodes(
                node("down", 9).withAmount("mbit", 900), node("busy", 4).withAmount("mbit", 100));
        region.world.status(NodeStatus.DOWN, "down");
        region.run(withTask(service("web", 1, 3), task -> task.withAmount("mbit", 20)));

        assertEquals(millionths, amounts(need).lackOn(1, region.view()));
        assertEquals(-1, amounts(need).lackOn(0, region.view()));
    }
}
