package dev.steppe.rank.preempt;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.Victims;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Runs {@code cases/preemption.txt}, which explains its syntax. */
final class PreemptionCasesTest {
    @TestFactory
    Stream<DynamicTest> playsEachCase() throws IOException {
        return CaseFile.tests("preemption.txt", lines -> new Play().play(lines));
    }

    /** One node. */
    private static final class Play {
        private final Neighbourhood neighbours = new Neighbourhood();
        private final Map<AllocationId, String> names = new HashMap<>();
        private Node node = Neighbourhood.node(Resources.NONE, 0, 0, 0);
        private String answer = "";

        void play(List<CaseLine> lines) {
            for (CaseLine line : lines) {
                switch (line.word(0)) {
                    case "node" ->
                        node = Neighbourhood.node(
                                amounts(line, 1_000),
                                number(line, "cores", 0),
                                number(line, "gpu", 0),
                                number(line, "fpga", 0));
                    case "asks" -> answer = answer(line);
                    case "" -> line.check(answer);
                    default -> settle(line);
                }
            }
        }

        private void settle(CaseLine line) {
            List<Held.Port> ports = numbers(line, "ports").stream()
                    .map(port -> new Held.Port("p", port, 0, "", false))
                    .toList();
            List<Held.Device> devices = new ArrayList<>();
            for (String kind : List.of("gpu", "fpga")) {
                List<String> instances =
                        numbers(line, kind).stream().map(String::valueOf).toList();
                if (!instances.isEmpty()) {
                    devices.add(new Held.Device("t", "v/t/" + kind, instances, number(line, "share", 0)));
                }
            }
            Allocation allocation = neighbours.add(
                    line.has("own") ? Neighbourhood.OWN : JobKey.of(line.word(0)),
                    amounts(line, 0),
                    new Held(ports, numbers(line, "cores"), devices, 0),
                    number(line, "prio", 50),
                    number(line, "most", 0),
                    number(line, "gone", 0));
            names.put(allocation.id(), line.word(0));
        }

        private String answer(CaseLine line) {
            List<NetworkAsk.Port> ports = numbers(line, "ports").stream()
                    .map(port -> new NetworkAsk.Port("p" + port, port, 0, "", false))
                    .toList();
            List<DeviceAsk> devices = new ArrayList<>();
            if (number(line, "gpu", 0) + number(line, "share", 0) > 0) {
                devices.add(request("v/t/gpu", number(line, "gpu", 0), number(line, "share", 0)));
            }
            if (number(line, "any", 0) > 0) {
                devices.add(request("v/t", number(line, "any", 0), 0));
            }
            TaskGroup group = Neighbourhood.group(amounts(line, 0), number(line, "cores", 0), devices, ports);
            Victims victims = neighbours.victims(node, number(line, "prio", 50), group);
            if (victims == null) {
                return neighbours.haveCapacity(node, group) ? "nobody" : "no way";
            }
            return String.join(
                    " ",
                    victims.allocations().stream()
                            .map(allocation -> names.get(allocation.id()))
                            .toList());
        }

        private static DeviceAsk request(String name, int count, int thousandths) {
            return new DeviceAsk(name, count, thousandths, List.of(), List.of());
        }

        private static Resources amounts(CaseLine line, int otherwise) {
            return new Resources(
                    number(line, "cpu", otherwise), number(line, "memory", otherwise), number(line, "disk", otherwise));
        }

        private static int number(CaseLine line, String key, int otherwise) {
            List<Integer> numbers = numbers(line, key);
            return numbers.isEmpty() ? otherwise : numbers.get(0);
        }

        private static List<Integer> numbers(CaseLine line, String key) {
            return line.words().stream()
                    .filter(word -> word.startsWith(key + "="))
                    .flatMap(word -> Stream.of(word.substring(key.length() + 1).split(",", -1)))
                    .map(Integer::valueOf)
                    .toList();
        }
    }
}
