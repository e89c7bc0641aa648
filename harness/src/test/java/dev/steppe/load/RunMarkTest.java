package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.junit.jupiter.api.Test;

final class RunMarkTest {
    @Test
    void knowsANamespaceByItsMetaWhateverItsDescription() {
        ObjectNode row =
                JsonNodeFactory.instance.objectNode().put("Name", RunMark.of(1).name("shop"));
        assertTrue(RunMark.ANY.isOnSetting(row.put("Description", RunMark.DESCRIPTION)));
        assertFalse(RunMark.ANY.isOnSetting(row.put("Description", "edited")));
        row.putObject("Meta").put(RunMark.META_KEY, "true");
        assertTrue(RunMark.ANY.isOnSetting(row));
        assertFalse(RunMark.ANY.isOnSetting(row.put("Name", "shop")));
    }
}
