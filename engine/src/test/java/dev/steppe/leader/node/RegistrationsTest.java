package dev.steppe.leader.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateStore;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RegistrationsTest {
    @ParameterizedTest
    @CsvSource({
        "a, READY, a, host, false",
        "a, READY, b, host, true",
        "a, DOWN, b, other, true",
        "a, DOWN, b, host, false",
        ", READY, b, host, false",
        "a, READY, , host, false"
    })
    void refusesAnotherInstanceOfANodeUnlessThatHasMoved(
            String storedInstance, NodeStatus status, String instance, String name, boolean isRefused) {
        StateStore store = new StateStore();
        store.tx().putNode(node("n1", "host", storedInstance), status, 1);

        Refusal refusal =
                ClonedNodes.refusal(List.of(node("n2", "new", "c"), node("n1", name, instance)), store.commit(1, 0));

        assertEquals(isRefused ? Refusal.of(RefusalCode.NODE_ID_IN_USE, "host") : null, refusal);
    }

    @Test
    void knowsANodeUntilItsLastRegistrationIsAnswered() {
        PendingRegistrations pending = new PendingRegistrations();
        List<Node> nodes = List.of(node("n1", "host", "a"));
        pending.begin(nodes);
        pending.begin(nodes);

        pending.end(nodes);
        assertTrue(pending.has("n1"));
        pending.end(nodes);
        assertFalse(pending.has("n1"));
    }

    private static Node node(String id, String name, String instance) {
        TreeMap<String, String> attributes =
                new TreeMap<>(instance == null ? Map.of() : Map.of(Node.INSTANCE_ATTRIBUTE, instance));
        return new Node(id, name, "dc1", "", attributes, new TreeMap<>(), new Resources(100, 100, 100));
    }
}
