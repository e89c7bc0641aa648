package dev.steppe.rank.score;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.fail;

import dev.steppe.capacity.Occupancy;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Held;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.rank.PlainReading;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

final class PortAssignerTest {
    private static final int FIRST = 100;
    private static final int LAST = 109;
    private static final Node NODE = Node.of("n", "dc1", Resources.NONE).toBuilder()
            .equipment(Equipment.PLAIN.toBuilder()
                    .ports(new Equipment.Ports(FIRST, LAST, List.of(new Equipment.PortRange(103, 103))))
                    .networks(List.of(new NodeNetwork("host", "eth0", List.of(address("a", 105), address("b", 107)))))
                    .build())
            .build();

    private static NodeNetwork.Address address(String address, int reserved) {
        return new NodeNetwork.Address(
                NodeNetwork.DEFAULT_ALIAS, address, List.of(new Equipment.PortRange(reserved, reserved)));
    }

    @Property(tries = 300)
    void assignsTheSamePortsWhetherOrNotItKnowsTheUnusedNumbers(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        Occupancy taken = new Occupancy(NODE);
        List<Held> all = new ArrayList<>();
        for (int round = 0; round < 8; round++) {
            List<NetworkAsk.Port> requests = new ArrayList<>();
            for (int i = random.nextInt(1, 4); i > 0; i--) {
                int staticPort = random.nextInt(3) == 0 ? random.nextInt(FIRST, LAST + 1) : 0;
                requests.add(
                        new NetworkAsk.Port("p" + i, staticPort, 0, "", staticPort != 0 && random.nextInt(4) == 0));
            }
            int start = random.nextInt();
            IntPredicate isHeld = number -> all.stream().anyMatch(held -> held.hasPort(number));
            List<Held.Port> expected = new ArrayList<>();
            List<Held.Port> ports = new ArrayList<>();

            CodedReason missing =
                    new PortAssigner(NODE, isHeld, () -> taken, new PlainReading()).pick(requests, start, ports);

            assertEquals(
                    new PortAssigner(NODE, unused -> true, () -> taken, new PlainReading())
                            .pick(requests, start, expected),
                    missing);
            assertEquals(expected, ports);
            for (Held.Port port : ports) {
                Held held = new Held(List.of(port), List.of(), List.of(), 0);
                assertNull(taken.conflict(held));
                taken.take(held);
                all.add(held);
            }
        }
    }

    @Test
    void needsNoOccupancyWithoutACollision() {
        List<NetworkAsk.Port> requests =
                List.of(new NetworkAsk.Port("http", 0, 0, "", false), new NetworkAsk.Port("admin", 0, 0, "", false));
        List<Held.Port> ports = new ArrayList<>();

        new PortAssigner(NODE, number -> number == LAST, () -> fail("read the occupancy"), new PlainReading())
                .pick(requests, 0, ports);

        assertEquals(
                List.of(FIRST, FIRST + 1), ports.stream().map(Held.Port::number).toList());
    }
}
