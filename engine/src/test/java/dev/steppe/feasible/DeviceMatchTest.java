package dev.steppe.feasible;

import static dev.steppe.feasible.FeasibleWorld.constraint;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Device requests ({@code engine/docs/reference/feasibility.md#choice-of-devices}); F13 is a case of
 * {@code engine/docs/internals/invariants.md#test-cases}.
 */
final class DeviceMatchTest {
    private static final DeviceGroup T4 = devices("nvidia", "gpu", "t4", "a", "b", "-c");
    private static final DeviceGroup MI = devices("amd", "gpu", "mi/50", "d");

    @ParameterizedTest(name = "1.3.3: {0} is {1}")
    @CsvSource({
        "gpu, true",
        "nvidia/gpu, true",
        "nvidia/gpu/t4, true",
        "fpga, false",
        "amd/gpu, false",
        "nvidia/gpu/t40, false",
        "nvidia, false",
        "'', false"
    })
    void readsNames(String name, boolean expected) {
        assertEquals(
                expected,
                DeviceMatch.of(request(name, 1), ConditionParser.NEWEST).isMetBy(T4));
    }

    @Test
    void takesTheRestOfANameAsTheModel() {
        assertTrue(DeviceMatch.of(request("amd/gpu/mi/50", 1), ConditionParser.NEWEST)
                .isMetBy(MI));
    }

    @ParameterizedTest(name = "6.7: {0} {1} {2} is {3}")
    @CsvSource(delimiter = '|', textBlock = """
            ${device.model}        | =  | t4        | true
            ${device.vendor}       | =  | nvidia    | true
            ${device.type}         | != | gpu       | false
            ${device.attr.memory}  | >= | 10 GiB    | true
            ${device.attr.memory}  | =  | 11264MiB  | true
            ${device.attr.memory}  | >  | 11 GB     | true
            ${device.attr.memory}  | >= | 12 GiB    | false
            ${device.attr.memory}  | <  | 12 GHz    | false
            ${device.attr.memory}  | != | 12 GHz    | false
            ${device.attr.memory}  | >= | 1         | false
            ${device.attr.memory}  | <  | 1 EiB     | true
            ${device.attr.memory}  | >  | 1e-99999999999 B | false
            1e-99999999999         | =  | 1e-99999999999 | true
            ${device.attr.power}   | <  | 0.1 kW    | true
            ${device.attr.power}   | =  | 70000 mW  | true
            ${device.attr.rate}    | >= | 1 GB/s    | true
            ${device.attr.rate}    | >= | 1 GB      | false
            ${device.attr.cores}   | >= | 2560.0    | true
            ${device.attr.cores}   | <  | 1e4       | true
            ${device.attr.ecc}     | =  | true      | true
            ${device.attr.ecc}     | =  | T         | true
            ${device.attr.ecc}     | != | false     | true
            ${device.attr.ecc}     | >  | false     | false
            ${device.attr.ecc}     | =  | yes       | false
            ${device.attr.bus}     | <  | zzz       | false
            ${device.attr.bus}     | =  | PCIe      | true
            ${device.attr.none}    | != | x         | true
            ${device.attr.none}    | != | ${device.attr.nor} | false
            ${device.attr.none}    | =  | ${device.attr.nor} | false
            ${device.attr.none}    | is_not_set | '' | true
            ${device.attr.bus}     | is_set     | '' | true
            ${device.attr.driver}  | version    | >= 470.1, < 471 | true
            ${device.attr.driver}  | semver     | ~> 470 | false
            ${device.attr.bus}     | regexp     | ^PCI | true
            ${device.attr.modes}   | set_contains | b, a | true
            ${device.attr.modes}   | set_contains_any | c, a | true
            ${attr.kernel.name}    | is_set     | '' | false
            """)
    void comparesByTypeAndUnit(String left, String operator, String right, boolean expected) {
        DeviceMatch match =
                DeviceMatch.of(request("gpu", 1, constraint(left, operator, right)), ConditionParser.NEWEST);
        assertEquals(expected, match.isMetBy(T4));
    }

    @Test
    void f13RestrictsInstancesByTheirIds() {
        DeviceMatch match = DeviceMatch.of(
                request("gpu", 1, constraint("${device.ids}", "set_contains", "b, c")), ConditionParser.NEWEST);
        assertTrue(match.isMetBy(T4));
        assertFalse(match.isMetBy(MI));
        assertEquals(
                List.of("b"),
                T4.instances().stream()
                        .filter(match::allows)
                        .map(DeviceGroup.Instance::id)
                        .toList(),
                "c is not healthy");
        Constraint both = constraint("${device.ids}", "set_contains", "a,b");
        Constraint constraint = constraint("${device.ids}", "set_contains", "a");
        assertTrue(areMet(T4, request("gpu", 2, both)));
        assertFalse(areMet(T4, request("gpu", 2, constraint)));
        assertTrue(areMet(T4, request("gpu", 1, constraint)));
    }

    @Test
    void requiresEnoughHealthyInstancesForAllTasks() {
        assertTrue(areMet(T4, request("gpu", 2)));
        assertFalse(areMet(T4, request("gpu", 3)), "one of three is not healthy");
        assertTrue(areMet(T4, request("gpu", 1), request("nvidia/gpu", 1)));
        assertFalse(areMet(T4, request("gpu", 1), request("nvidia/gpu", 2)));
        assertTrue(areMet(T4, request("gpu", 3), MI), "several groups together");
        DeviceAsk share = new DeviceAsk("gpu", 0, 600, List.of(), List.of());
        assertTrue(areMet(T4, share, share));
        DeviceGroup failing = new DeviceGroup(
                "nvidia",
                "gpu",
                "l4",
                List.of(new DeviceGroup.Instance("x", false), new DeviceGroup.Instance("y", true)),
                new TreeMap<>());
        assertTrue(areMet(failing, request("gpu", 1)), "only the first one is not healthy");
        assertFalse(areMet(failing, request("gpu", 2)));
        assertFalse(areMet(MI, share, share), "one device never fits both");
        assertFalse(areMet(MI, request("gpu", 1), share));
    }

    @Test
    void weighsAffinities() {
        DeviceAsk request = new DeviceAsk(
                "gpu",
                1,
                0,
                List.of(),
                List.of(
                        new Affinity(constraint("${device.vendor}", "=", "nvidia"), 60),
                        new Affinity(constraint("${device.attr.memory}", ">", "8 GiB"), -20),
                        new Affinity(constraint("${device.vendor}", "=", "amd"), 50)));
        assertEquals(40, DeviceMatch.of(request, ConditionParser.NEWEST).matchedWeight(T4));
    }

    private static boolean areMet(DeviceGroup there, DeviceAsk request, DeviceGroup too) {
        return DeviceRequirements.of(group(request), ConditionParser.NEWEST).areMetBy(node(List.of(there, too)));
    }

    private static boolean areMet(DeviceGroup there, DeviceAsk... requests) {
        return DeviceRequirements.of(group(requests), ConditionParser.NEWEST).areMetBy(node(List.of(there)));
    }

    private static Node node(List<DeviceGroup> devices) {
        return FeasibleWorld.node("n", Map.of(), FeasibleWorld.equipment(Map.of(), devices, List.of(NodeNetwork.HOST)));
    }

    private static TaskGroup group(DeviceAsk... requests) {
        List<Task> tasks = new ArrayList<>();
        for (DeviceAsk request : requests) {
            tasks.add(Task.of("t" + tasks.size(), "exec", 1, 10).withNeeds(new TaskNeeds(0, 0, 0, List.of(request))));
        }
        return FeasibleWorld.group("g").withTasks(tasks);
    }

    private static DeviceAsk request(String name, int count, Constraint... constraints) {
        return new DeviceAsk(name, count, 0, List.of(constraints), List.of());
    }

    /** A hyphen before an id marks an unhealthy device. */
    private static DeviceGroup devices(String vendor, String type, String name, String... ids) {
        List<DeviceGroup.Instance> instances = new ArrayList<>();
        for (String id : ids) {
            instances.add(new DeviceGroup.Instance(id.replace("-", ""), !id.startsWith("-")));
        }
        TreeMap<String, String> attributes = new TreeMap<>(Map.of(
                "memory", "11 GiB",
                "power", "70 W",
                "rate", "1.5 GB/s",
                "cores", "2560",
                "ecc", "true",
                "bus", "PCIe",
                "driver", "470.82.1",
                "modes", "a,b"));
        return new DeviceGroup(vendor, type, name, instances, attributes);
    }
}
