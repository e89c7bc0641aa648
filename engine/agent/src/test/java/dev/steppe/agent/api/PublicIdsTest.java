package dev.steppe.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class PublicIdsTest {
    private final PublicIds ids = new PublicIds("tokyo");

    @Test
    void findsTheRowOfAnId() {
        for (int i = 1; i < 1_000; i++) {
            AllocationId allocation = AllocationId.of(i % 7 + 1, i, i * 31);
            assertEquals(allocation, ids.allocation(ids.text(allocation)));
            long number = Evaluation.idAt(i * 1_000_003L, i);
            assertEquals(number, ids.evaluation(ids.evaluationText(number)));
            assertEquals(number, ids.deployment(ids.deploymentText(number)));
        }
    }

    @Test
    void isAUuidWhoseFirstDigitsDifferBetweenNeighbours() {
        Set<String> beginnings = new HashSet<>();
        for (int row = 0; row < 2_000; row++) {
            String text = ids.text(AllocationId.of(3, 5, row));
            assertEquals(text, UUID.fromString(text).toString());
            beginnings.add(text.substring(0, 8));
        }
        assertEquals(2_000, beginnings.size());
    }

    @Test
    void staysTheSameInEveryRelease() {
        assertEquals("865c74e8-9681-9e1a-b45e-7f9c9c0bed6f", ids.evaluationText(Evaluation.idAt(7, 0)));
        assertEquals("80976c74-9d14-e7d5-b6d6-f26b6bd13156", ids.text(AllocationId.of(1, 1, 0)));
        assertEquals("758cdf75-fee7-623e-e79f-c965d036953d", ids.nodeText("rack-7"));
    }

    @Test
    void knowsNoRowOfAnotherKindOrRegion() {
        String deployment = ids.deploymentText(Evaluation.idAt(7, 0));
        assertEquals(0, ids.evaluation(deployment));
        assertNull(ids.allocation(deployment));
        assertEquals(0, new PublicIds("osaka").deployment(deployment));
        for (String text :
                new String[] {"", "x", "web", deployment.substring(1), deployment.toUpperCase(Locale.ROOT)}) {
            assertEquals(0, ids.deployment(text), text);
        }
    }

    @Test
    void leavesTheIdsOfNodesThatHaveThatForm() {
        String own = ids.simulatedNode(1);
        assertEquals(own, ids.nodeText(own));
        assertNotEquals(ids.nodeText("n1"), ids.nodeText("n2"));
        assertNotEquals(ids.nodeText("n1"), new PublicIds("osaka").nodeText("n1"));
    }

    @Test
    void matchesABeginningOfAnyLength() {
        AllocationId allocation = AllocationId.of(2, 9, 4);
        String text = ids.text(allocation);
        for (int length = 0; length <= text.length(); length++) {
            assertTrue(IdPrefix.of(text.substring(0, length), ids).matches(allocation), text.substring(0, length));
        }
        String other = (text.charAt(0) == 'a' ? "b" : "a") + text.substring(1, 8);
        assertFalse(IdPrefix.of(other, ids).matches(allocation));
        assertTrue(IdPrefix.of(ids.nodeText("n1").substring(0, 12), ids).matchesNode("n1"));
        assertThrows(IllegalArgumentException.class, () -> IdPrefix.of("web", ids));
        assertThrows(IllegalArgumentException.class, () -> IdPrefix.of("0".repeat(33), ids));
    }
}
