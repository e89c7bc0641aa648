package dev.steppe.fuzz;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.code_intelligence.jazzer.junit.FuzzTest;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.base.OperatingFault;
import dev.steppe.place.PlaceDocument;
import dev.steppe.place.WorldPlanning;
import dev.steppe.place.world.World;
import dev.steppe.place.world.WorldReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Arbitrary bytes as the world of {@code steppe place}: rejected with a message, or answered, and twice in the same
 * way.
 *
 * <p>To fuzz: {@code JAZZER_FUZZ=1 mvn -pl harness -am test -Dtest=WorldDocumentFuzzTest
 * -Dsurefire.failIfNoSpecifiedTests=false}.
 */
@Tag("campaign")
final class WorldDocumentFuzzTest {
    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** Inputs beside those of the corpus. */
    static List<byte[]> worlds() throws IOException {
        return List.of(
                Files.readAllBytes(Path.of("src/test/resources/worlds/whole.json")),
                Files.readAllBytes(Path.of("src/test/resources/dev/steppe/fuzz/fleet.json")));
    }

    @MethodSource("worlds")
    @FuzzTest(maxDuration = "3m")
    void isRefusedWithAReasonOrAnswered(byte @Nullable [] document) throws Exception {
        World world;
        try {
            world = WorldReader.read(document == null ? new byte[0] : document);
        } catch (WorldReader.Refused refusal) {
            assertFalse(String.valueOf(refusal.getMessage()).isBlank());
            return;
        }
        String response;
        try {
            response = new PlaceDocument(world, WorldPlanning.result(world, true)).text();
        } catch (OperatingFault contradiction) {
            assertFalse(String.valueOf(contradiction.getMessage()).isBlank());
            return;
        }
        assertEquals("steppe/place/v1", MAPPER.readTree(response).path("schema").asText());
        assertEquals(response, new PlaceDocument(world, WorldPlanning.result(world, true)).text(), "asked again");
    }
}
