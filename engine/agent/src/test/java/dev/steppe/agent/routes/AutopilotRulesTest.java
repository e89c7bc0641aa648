package dev.steppe.agent.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.http.RequestRefused;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The autopilot configuration in requests. */
final class AutopilotRulesTest {
    @Test
    void namesWhatIsWrongWithARule() {
        Map.of(
                        "LastContactThreshold", "LastContactThreshold must be a duration such as 200ms or 10s",
                        "MaxTrailingLogs", "MaxTrailingLogs must be a number from 0",
                        "CleanupDeadServers", "CleanupDeadServers must be true or false")
                .forEach((name, message) -> assertEquals(
                        message,
                        assertThrows(
                                        RequestRefused.class,
                                        () -> AutopilotRules.of(JsonNodeFactory.instance
                                                .objectNode()
                                                .put(name, "often")))
                                .message()));
    }
}
