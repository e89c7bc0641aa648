package dev.steppe.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.agent.config.AgentConfigReader.Reading;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EventConfigTest {
    @TempDir
    private Path directory;

    private Reading read(String settings) throws Exception {
        String text = "data_dir = \"d\"\nserver {\nenabled = true\n" + settings + "\n}";
        Files.writeString(directory.resolve("a.hcl"), text);
        return AgentConfigReader.read(List.of(directory), Map.of(), Map.of());
    }

    @Test
    void readsTheSizeAndNomadsSwitch() throws Exception {
        Reading reading = read("event_buffer_mb = 3\nenable_event_broker = false");
        assertEquals(new EventConfig(false, 3), reading.config().server().events());
        assertEquals(List.of(), reading.warnings());
    }

    @Test
    void warnsOfACountOfEventsAndOfASizeBeyondTheHeap() throws Exception {
        Reading reading = read("event_buffer_size = 100\nevent_buffer_mb = 1000000");
        String warnings = reading.warnings().toString();
        assertTrue(warnings.contains("set server.event_buffer_mb instead"), warnings);
        int bufferMb = reading.config().server().events().bufferMb();
        assertTrue(warnings.contains("is lowered to " + bufferMb + ","), warnings);
    }
}
