package dev.steppe.agent.routes.job;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.DriverPolicies;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class FleetTraitsTest {
    private static final Node SIMULATED = Node.of("node", "dc1", new Resources(1_000, 1_000, 1_000));

    private final StateStore store = new StateStore();
    private long index;

    private FleetTraits traitsWith(Node node) {
        store.tx().putNode(node, NodeStatus.READY, ++index);
        return FleetTraits.of(store.commit(index, index));
    }

    @Test
    void followsANodeThatFindsAndLosesConsul() {
        Node withConsul = SIMULATED.toBuilder()
                .attributes(new TreeMap<>(Map.of("consul.version", "1.20.0")))
                .build();
        for (int round = 0; round < 100; round++) { // More fleets than the table has places.
            assertFalse(traitsWith(SIMULATED).hasConsul());
            assertTrue(traitsWith(withConsul).hasConsul());
        }
    }

    @Test
    void followsANodeThatBeginsToListDrivers() {
        Equipment drivers = Equipment.PLAIN.toBuilder()
                .drivers(new TreeMap<>(Map.of("exec", true)))
                .build();
        assertTrue(traitsWith(SIMULATED).hasOtherNodes());
        assertFalse(traitsWith(SIMULATED.toBuilder().equipment(drivers).build()).hasOtherNodes());
    }

    private StateView viewWith(String node, String driver) {
        Equipment drivers = Equipment.PLAIN.toBuilder()
                .drivers(new TreeMap<>(Map.of(driver, true)))
                .build();
        Node added = Node.of(node, "dc1", new Resources(1_000, 1_000, 1_000)).toBuilder()
                .equipment(drivers)
                .build();
        store.tx().putNode(added, NodeStatus.READY, ++index);
        return store.commit(index, index);
    }

    @Test
    void readsThePoliciesOfASmallFleetAtEachChangeAndOfALargeOneAfterAPause() {
        FleetPolicies fleet = new FleetPolicies();
        DriverPolicies first = fleet.of("east", viewWith("first", "exec"), 0);
        DriverPolicies small = fleet.of("east", viewWith("second", "docker"), 0);
        assertNotSame(first, small);
        for (int i = 0; i < FleetPolicies.SMALL_FLEET_MAX; i++) {
            assertSame(small, fleet.of("east", viewWith("node-" + i, "exec"), 0));
        }
        StateView large = viewWith("last", "java");
        assertSame(small, fleet.of("east", large, FleetPolicies.LARGE_FLEET_PAUSE_NS - 1));
        assertNotSame(small, fleet.of("east", large, FleetPolicies.LARGE_FLEET_PAUSE_NS));
    }
}
