package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class JsonTextTest {
    private static final int DAMAGES_PER_FILE = 100;

    @Test
    void keepsTheOrderOfFieldsAndFindsDuplicatesInObjectsOfEverySize() throws JsonText.Refused {
        for (int count = 1; count < 2 * FieldMap.FIELDS_MAX; count++) {
            String fields = IntStream.range(0, count)
                    .mapToObj(number -> "\"f" + number + "\":" + (number == 0 ? "null" : number))
                    .collect(Collectors.joining(","));

            Json.Obj object = parse("{" + fields + ",\"Last\":true}");

            assertEquals("{" + fields + ",\"Last\":true}", object.text());
            assertEquals("Last", object.written("LAST"));
            JsonText.Refused refusal = assertThrows(JsonText.Refused.class, () -> parse("{" + fields + ",\"f0\":1}"));
            assertEquals("has the member \"f0\" twice; remove one", refusal.getMessage());
        }
    }

    @Test
    void readsEveryJobFileAlikeWithAndWithoutPlacesAlsoIfItIsDamaged() throws IOException {
        long seed = System.nanoTime();
        Random random = new Random(seed);
        List<Path> files;
        try (Stream<Path> all = Files.list(Path.of("src/test/resources/jobs"))) {
            files = all.filter(file -> file.toString().endsWith(".json"))
                    .sorted()
                    .toList();
        }
        assertFalse(files.isEmpty());
        for (Path file : files) {
            byte[] whole = Files.readAllBytes(file);
            byte[] document = whole;
            for (int i = 0; i < DAMAGES_PER_FILE && whole.length > 0; i++) {
                assertEquals(outcome(document, true), outcome(document, false), file + ", seed " + seed);
                document = whole.clone();
                document[random.nextInt(whole.length)] = (byte) random.nextInt();
            }
        }
    }

    private static Json.Obj parse(String text) throws JsonText.Refused {
        return (Json.Obj) JsonText.parse(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String outcome(byte[] document, boolean hasPlaces) {
        try {
            Json value = hasPlaces
                    ? JsonText.parse(document)
                    : JsonText.parseWithoutPlaces(document, JsonText.JOB_MAX_BYTES);
            return value instanceof Json.Obj object ? object.text() : value.kind();
        } catch (JsonText.Refused refusal) {
            return String.valueOf(refusal.getMessage());
        }
    }
}
