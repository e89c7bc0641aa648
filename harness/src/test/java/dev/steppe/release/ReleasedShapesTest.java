package dev.steppe.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Record patterns and exhaustive switches over the API of the last release compile against this build.
 * {@link ApiShapes} printed {@code shapes-LEVEL.txt} in that release.
 */
final class ReleasedShapesTest {
    @Test
    void releasedRecordsEnumsAndSealedTypesKeepTheirMembers() throws IOException, ClassNotFoundException {
        Map<String, String> present = ApiShapes.ofApi();
        List<String> changes = new ArrayList<>();
        for (String line : releasedLines()) {
            String[] typeAndShape = line.split(" ", 2);
            String shape = present.getOrDefault(typeAndShape[0], "no record, enum or sealed type of the API");
            if (!shape.equals(typeAndShape[1])) {
                changes.add("\n" + typeAndShape[0] + "\n  was " + typeAndShape[1] + "\n  is  " + shape);
            }
        }
        assertEquals(List.of(), changes, "a released type keeps its shape: put new values into a class");
    }

    private static List<String> releasedLines() throws IOException {
        String name = "shapes-" + Release.ALL.indexOf(Release.NEWEST) + ".txt";
        try (InputStream file = ReleasedShapesTest.class.getResourceAsStream(name)) {
            assertNotNull(file, "the last release has no " + name);
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
    }
}
