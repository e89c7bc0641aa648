package dev.steppe.rank;

import static dev.steppe.model.reason.ReasonTexts.textOf;
import static dev.steppe.rank.RankWorld.ALL;
import static dev.steppe.rank.RankWorld.affinity;
import static dev.steppe.rank.RankWorld.group;
import static dev.steppe.rank.RankWorld.versionOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Preferences;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskLife.Phase;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeNetwork.Address;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.rank.preempt.PreemptionSearch;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Test cases K and V about ports, cores, devices and shortages; see {@code engine/docs/internals/invariants.md}, Test
 * cases.
 */
final class AssignmentCasesTest {
    private static final Resources BIG = new Resources(100_000, 100_000, 100_000);
    private static final SchedulerConfig OVERSUBSCRIBED = new SchedulerConfig(
            SchedulerConfig.DEFAULT.algorithm(), SchedulerConfig.DEFAULT.preemption(), true, false, false);

    @ParameterizedTest(name = "K13 only port {0} is free")
    @CsvSource({"100", "101", "109", "110"})
    void k13FindsTheOnlyFreeDynamicPort(int free) {
        RankWorld world = new RankWorld().node("a", BIG, ports(100, 110, NodeNetwork.HOST));
        for (int port = 100; port <= 110; port++) {
            if (port != free) {
                world.live("other", "g", "a", 1, held("", port, false));
            }
        }
        Wish request = world.request(versionOf(Job.of("web", asking(dynamic("http")))));
        PlacementChoice placementChoice = chosen(world, request);
        assertEquals(
                List.of(new Held.Port("http", free, free, "", false)),
                placementChoice.held().ports());
        Allocation placed = world.place(request, placementChoice);
        assertNull(world.search().choose(request, ALL));
        assertEquals("network: no free dynamic port", textOf(world.search().shortage(request, 0)));
        world.search().withdraw(placed);
        assertNotNull(world.search().choose(request, ALL));
    }

    @ParameterizedTest(name = "ports up to {0}")
    @CsvSource({"100, network: no free dynamic port", "30000, cpu"})
    void aFullNodeLacksPortsOnlyIfItsRangeIsUsedUp(int lastPort, String shortage) {
        RankWorld world = new RankWorld().node("a", BIG, ports(100, lastPort, NodeNetwork.HOST));
        world.live("other", "g", "a", 100_000, held("", 100, false));
        Wish request = world.request(versionOf(Job.of("web", asking(dynamic("http")))));
        assertEquals(shortage, textOf(world.search().shortage(request, 0)));
        assertEquals(
                shortage,
                textOf(world.search().shortages(request, new int[] {0}).at(0)));
    }

    @Test
    void k14TakesTheFirstAddressOfTheAliasWhereAStaticPortIsFree() {
        NodeNetwork two = new NodeNetwork(
                "host",
                "eth0",
                List.of(
                        new Address("public", "10.0.0.1", List.of()),
                        new Address("default", "10.0.0.2", List.of()),
                        new Address("public", "10.0.0.3", List.of())));
        RankWorld world = new RankWorld().node("a", BIG, ports(100, 110, two));
        world.live("other", "g", "a", 1, held("10.0.0.1", 80, false));
        NetworkAsk.Port http = new NetworkAsk.Port("http", 80, 8080, "public", false);
        Wish request = world.request(versionOf(Job.of("web", asking(http))));
        PlacementChoice placementChoice = chosen(world, request);
        assertEquals(
                List.of(new Held.Port("http", 80, 8080, "10.0.0.3", false)),
                placementChoice.held().ports());
        world.place(request, placementChoice);
        assertNull(world.search().choose(request, ALL));
        assertEquals(
                "network: reserved port collision http=80",
                textOf(world.search().shortage(request, 0)));

        NetworkAsk.Port anyway = new NetworkAsk.Port("http", 80, 0, "public", true);
        PlacementChoice shared = chosen(world, world.request(versionOf(Job.of("web2", asking(anyway)))));
        assertEquals(
                List.of(new Held.Port("http", 80, 0, "10.0.0.1", true)),
                shared.held().ports());
        NetworkAsk.Port lost = new NetworkAsk.Port("http", 80, 0, "private", false);
        assertEquals(
                "network: no address called private",
                textOf(world.search().shortage(world.request(versionOf(Job.of("web3", asking(lost)))), 0)));
    }

    @Test
    void neverAssignsOnePortTwice() {
        RankWorld world = new RankWorld().node("a", BIG, ports(100, 101, NodeNetwork.HOST));
        NetworkAsk.Port fixed = new NetworkAsk.Port("fixed", 100, 0, "", false);
        Wish request = world.request(versionOf(Job.of("web", asking(fixed, dynamic("http")))));
        assertEquals(
                List.of(100, 101),
                chosen(world, request).held().ports().stream()
                        .map(Held.Port::number)
                        .toList());
        assertNull(world.search()
                .choose(world.request(versionOf(Job.of("web2", asking(fixed, dynamic("a"), dynamic("b"))))), ALL));
    }

    @Test
    void k15AssignsTheLowestFreeCoresAndTheirCpu() {
        RankWorld world = new RankWorld().node("a", new Resources(8_000, 8_000, 0), cores(2_000, 0, 1, 2, 3));
        world.live("other", "g", "a", 2_000, new Held(List.of(), List.of(0), List.of(), 0));
        Wish request = world.request(versionOf(Job.of("web", withNeeds(100, new TaskNeeds(2, 0, 0, List.of())))));
        PlacementChoice placementChoice = chosen(world, request);
        assertEquals(List.of(1, 2), placementChoice.held().cores());
        assertEquals(new Resources(4_000, 100, 0), placementChoice.resources());
        world.place(request, placementChoice);
        assertNull(world.search().choose(request, ALL));
        assertEquals("cores", textOf(world.search().shortage(request, 0)));
    }

    @Test
    void k15CoresNeedTheirSharesToo() {
        RankWorld world = new RankWorld().node("a", new Resources(8_000, 8_000, 0), cores(2_000, 0, 1, 2, 3));
        world.live("other", "g", "a", 5_000, Held.NONE);
        Wish request = world.request(versionOf(Job.of("web", withNeeds(100, new TaskNeeds(2, 0, 0, List.of())))));
        assertNull(world.search().choose(request, ALL));
        assertEquals("cpu", textOf(world.search().shortage(request, 0)));
    }

    @ParameterizedTest(name = "K16 weights {0} {1}")
    @CsvSource({"0, 0, , slow", "50, 0, 1000000, fast", "-50, 0, 0, slow", "30, -10, 750000, fast"})
    void k16ScoresDeviceAffinitiesOnlyIfTheyHaveWeights(int fast, int slow, @Nullable Integer term, String model) {
        RankWorld world = new RankWorld().node("a", BIG, devices(gpus("slow", "s0", "s1"), gpus("fast", "f0", "f1")));
        DeviceAsk deviceRequest = new DeviceAsk(
                "gpu",
                2,
                0,
                List.of(),
                fast == 0
                        ? List.of()
                        : slow == 0
                                ? List.of(affinity("${device.model}", "fast", fast))
                                : List.of(
                                        affinity("${device.model}", "fast", fast),
                                        affinity("${device.model}", "slow", slow)));
        Wish request =
                world.request(versionOf(Job.of("web", withNeeds(100, new TaskNeeds(0, 0, 0, List.of(deviceRequest))))));
        PlacementChoice placementChoice = chosen(world, request);
        assertEquals(
                "nvidia/gpu/" + model, placementChoice.held().devices().get(0).group());
        int binpack = world.term("binpack", request, "a");
        assertEquals(term == null ? 0 : term, world.term("devices", request, "a"));
        assertEquals(term == null ? binpack : (binpack + term) / 2.0, placementChoice.score(), 0.5);
    }

    @Test
    void takesDevicesOfOneGroupAndOnlyHealthyFreeOnes() {
        DeviceGroup mixed = new DeviceGroup(
                "nvidia",
                "gpu",
                "t4",
                List.of(
                        new DeviceGroup.Instance("0", true),
                        new DeviceGroup.Instance("1", false),
                        new DeviceGroup.Instance("2", true),
                        new DeviceGroup.Instance("3", true)),
                new TreeMap<>());
        RankWorld world = new RankWorld().node("a", BIG, devices(gpus("one", "x"), mixed));
        world.live("other", "g", "a", 1, device("nvidia/gpu/t4", "0", 0));
        Wish two = world.request(versionOf(Job.of("web", withNeeds(100, gpu(2, 0)))));
        PlacementChoice placementChoice = chosen(world, two);
        assertEquals(
                List.of(new Held.Device("t", "nvidia/gpu/t4", List.of("2", "3"), 0)),
                placementChoice.held().devices());
        world.place(two, placementChoice);
        assertEquals(ReasonCode.DEVICES_IN_USE.reason(), world.search().shortage(two, 0));
    }

    @Test
    void placesFractionsWhereTheLeastIsLeftOver() {
        RankWorld world = new RankWorld().node("a", BIG, devices(gpus("t4", "0", "1", "2", "3")));
        world.live("other", "g", "a", 1, device("nvidia/gpu/t4", "1", 300));
        world.live("other", "g", "a", 1, device("nvidia/gpu/t4", "2", 500));
        world.live("other", "g", "a", 1, device("nvidia/gpu/t4", "3", 0));
        assertEquals(List.of("2"), instances(world, gpu(0, 500)));
        assertEquals(List.of("1"), instances(world, gpu(0, 501)));
        assertEquals(List.of("0"), instances(world, gpu(0, 701)));
        assertEquals(List.of("0"), instances(world, gpu(1, 0)));
        assertNull(world.search().choose(world.request(versionOf(Job.of("two", withNeeds(100, gpu(2, 0))))), ALL));
    }

    @Test
    void choosesTheNodeWithTheBetterDevice() {
        RankWorld world = new RankWorld()
                .node("full", new Resources(200, 200, 0), devices(gpus("slow", "0")))
                .node("empty", BIG, devices(gpus("fast", "0")));
        DeviceAsk deviceRequest =
                new DeviceAsk("gpu", 1, 0, List.of(), List.of(affinity("${device.model}", "fast", 100)));
        Wish request =
                world.request(versionOf(Job.of("web", withNeeds(200, new TaskNeeds(0, 0, 0, List.of(deviceRequest))))));
        assertEquals(500_000, world.term("normalized-score", request, "full"));
        assertEquals("empty", chosen(world, request).node().node().id());
    }

    @ParameterizedTest(name = "V31 oversubscription {0}, most {1} -> {2}")
    @CsvSource({"false, 500, 0", "true, 500, 510", "true, -1, -1", "true, 0, 0", "false, -1, 0"})
    void s31RecordsMemoryMaxWhereItIsAllowed(boolean isAllowed, int mostMb, int expected) {
        RankWorld world = new RankWorld().node("a", 1_000).config(isAllowed ? OVERSUBSCRIBED : SchedulerConfig.DEFAULT);
        Wish request = world.request(versionOf(Job.of("web", withNeeds(100, new TaskNeeds(0, mostMb, 10, List.of())))));
        PlacementChoice placementChoice = chosen(world, request);
        assertEquals(expected, placementChoice.held().memoryMaxMb());
        assertEquals(110, placementChoice.resources().memoryMb(), "the maximum is not part of the request");
    }

    @ParameterizedTest(name = "V32 sidecar {0}")
    @CsvSource({"false, 1000, true", "false, 999, false", "true, 1600, true", "true, 1599, false"})
    void s32CountsTheMostThatPhasesTake(boolean isSidecar, int capacity, boolean fits) {
        RankWorld world = new RankWorld().node("a", new Resources(capacity, 1_000, 0), Equipment.PLAIN);
        TaskGroup group = group(1, 1)
                .withTasks(List.of(
                        task("before", 1_000, new TaskLife(Phase.PRESTART, isSidecar, false, 0)),
                        task("main", 600, TaskLife.MAIN),
                        task("after", 800, new TaskLife(Phase.POSTSTOP, false, false, 0))));
        Wish request = world.request(versionOf(Job.of("web", group)));
        assertEquals(fits, world.search().choose(request, ALL) != null);
        assertEquals(fits ? null : "cpu", textOf(world.search().shortage(request, 0)));
    }

    @Test
    void respectsTheMaximumNumberOfAllocations() {
        Equipment plain = Equipment.PLAIN;
        Equipment two = new Equipment(
                plain.drivers(),
                plain.cores(),
                plain.devices(),
                plain.networks(),
                plain.ports(),
                plain.volumes(),
                plain.plugins(),
                2);
        RankWorld world =
                new RankWorld().node("a", new Resources(1_000, 1_000, 0), two).node("b", 9_000);
        Allocation first = world.live("other", "g", "a", 1, Held.NONE);
        world.live("other", "g", "a", 1, Held.NONE);
        Wish request = world.request(versionOf(Job.of("web", group(1, 100))));
        assertEquals("max allocation exceeded", textOf(world.search().shortage(request, 0)));
        assertEquals("b", chosen(world, request).node().node().id());
        world.search().stop(first);
        assertNull(world.search().shortage(request, 0));
        assertEquals("a", chosen(world, request).node().node().id());
        world.search().keep(first);
        assertEquals("b", chosen(world, request).node().node().id());
    }

    @Test
    void reportsTheFirstShortageInOrder() {
        RankWorld world = new RankWorld()
                .node("cpu", new Resources(99, 99, 99), Equipment.PLAIN)
                .node("memory", new Resources(100, 99, 99), Equipment.PLAIN)
                .node("disk", new Resources(100, 100, 99), Equipment.PLAIN);
        TaskGroup group = TaskGroup.of("g", 1, Task.of("t", "exec", 100, 100));
        Wish request = world.request(versionOf(Job.of("web", group)));
        for (String node : List.of("cpu", "memory", "disk")) {
            assertEquals(node, textOf(world.search().shortage(request, world.ordinal(node))));
            assertTrue(world.search().scores(request, world.ordinal(node)).isEmpty());
        }
        NetworkAsk.Port lost = new NetworkAsk.Port("http", 80, 0, "private", false);
        Wish ports = world.request(versionOf(Job.of("web2", asking(lost))));
        assertEquals("network: no address called private", textOf(world.search().shortage(ports, 0)));
    }

    @Test
    void preemptsTheLeastImportantOnlyIfNoNodeFits() {
        RankWorld world = new RankWorld().node("a", 1_000).node("b", 1_000).node("c", 1_000);
        for (String node : List.of("a", "b", "c")) {
            int priority = node.equals("b") ? 10 : 20;
            world.put(withPriority("on-" + node, priority));
            world.live("on-" + node, "g", node, 950, held("", 80, false));
        }
        world.victims(new PreemptionSearch(new PlainReading()));
        NetworkAsk.Port http = new NetworkAsk.Port("http", 80, 0, "", false);
        Job job = Job.of("web", asking(http));
        assertNull(world.search().choose(world.request(versionOf(job)), ALL));
        Wish request = world.request(versionOf(job), Wish.Where.ANYWHERE, true);
        PlacementChoice placementChoice = chosen(world, request);
        assertEquals("b", placementChoice.node().node().id());
        assertEquals(world.proposal().liveOn(1), placementChoice.victims());
        assertEquals(999_943, world.term("preemption", request, "b"), 1);
        assertEquals(placementChoice.score(), world.term("normalized-score", request, "b"));
        Wish only = world.request(versionOf(job), Wish.Where.only("c"), true);
        assertEquals("c", chosen(world, only).node().node().id());

        placementChoice.victims().forEach(world.search()::stop);
        world.place(request, placementChoice);
        Wish small = world.request(versionOf(Job.of("small", group(1, 10))), Wish.Where.ANYWHERE, true);
        assertEquals(List.of(), chosen(world, small).victims(), "it fits without preemption");
    }

    private static Job withPriority(String id, int priority) {
        Job job = Job.of(id, group(1, 1));
        return Job.of(id)
                .withKey(job.key())
                .withPriority(priority)
                .withDatacenters(job.datacenters())
                .withConstraints(job.constraints())
                .withMeta(job.meta())
                .withGroups(job.groups())
                .withOpaque(job.opaque());
    }

    private static List<String> instances(RankWorld world, TaskNeeds needs) {
        Wish request = world.request(versionOf(Job.of("web" + needs.hashCode(), withNeeds(100, needs))));
        return chosen(world, request).held().devices().get(0).instances();
    }

    private static PlacementChoice chosen(RankWorld world, Wish request) {
        PlacementChoice placementChoice = world.search().choose(request, ALL);
        assertNotNull(placementChoice);
        return placementChoice;
    }

    private static NetworkAsk.Port dynamic(String label) {
        return new NetworkAsk.Port(label, 0, -1, "", false);
    }

    private static TaskGroup asking(NetworkAsk.Port... ports) {
        GroupNeeds needs = new GroupNeeds(new NetworkAsk("", List.of(ports)), List.of(), false, false);
        return group(10, 100).with(Preferences.NONE, GroupPolicies.OF_SERVICE, needs);
    }

    private static TaskGroup withNeeds(int amount, TaskNeeds needs) {
        int cpuMhz = needs.coreCount() > 0 ? 0 : amount;
        return group(10, amount)
                .withTasks(List.of(Task.of("t", "exec", cpuMhz, amount).with(needs, TaskLife.MAIN)));
    }

    private static Task task(String name, int cpuMhz, TaskLife life) {
        return Task.of(name, "exec", cpuMhz, 10).with(TaskNeeds.NONE, life);
    }

    private static TaskNeeds gpu(int count, int thousandths) {
        return new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", count, thousandths, List.of(), List.of())));
    }

    private static Held held(String address, int port, boolean shared) {
        return new Held(List.of(new Held.Port("p", port, 0, address, shared)), List.of(), List.of(), 0);
    }

    private static Held device(String group, String instance, int thousandths) {
        return new Held(List.of(), List.of(), List.of(new Held.Device("t", group, List.of(instance), thousandths)), 0);
    }

    private static DeviceGroup gpus(String model, String... ids) {
        List<DeviceGroup.Instance> instances =
                Arrays.stream(ids).map(id -> new DeviceGroup.Instance(id, true)).toList();
        return new DeviceGroup("nvidia", "gpu", model, instances, new TreeMap<>());
    }

    private static Equipment ports(int first, int last, NodeNetwork network) {
        return equipment(Equipment.Cores.NONE, List.of(), network, new Equipment.Ports(first, last, List.of()));
    }

    private static Equipment cores(int coreMhz, Integer... ids) {
        return equipment(
                new Equipment.Cores(List.of(ids), coreMhz), List.of(), NodeNetwork.HOST, Equipment.Ports.DEFAULT);
    }

    private static Equipment devices(DeviceGroup... groups) {
        return equipment(Equipment.Cores.NONE, List.of(groups), NodeNetwork.HOST, Equipment.Ports.DEFAULT);
    }

    private static Equipment equipment(
            Equipment.Cores cores, List<DeviceGroup> devices, NodeNetwork network, Equipment.Ports ports) {
        return new Equipment(
                new TreeMap<>(), cores, devices, List.of(network), ports, new TreeMap<>(), new TreeMap<>(), 0);
    }
}
