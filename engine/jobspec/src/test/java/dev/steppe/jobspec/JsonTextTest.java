package dev.steppe.jobspec;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingSupplier;

final class JsonTextTest {
    private static final int DAMAGES_PER_FILE = 100;

    @Test
    void keepsTheOrderOfFieldsAndFindsDuplicatesInObjectsOfEverySize() throws JsonText.Refused {
        for (int count = 1; count < 2_000; count += 1 + count / 8) {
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
                assertEqualRequests(document, file + ", seed " + seed);
                document = whole.clone();
                document[random.nextInt(whole.length)] = (byte) random.nextInt();
            }
        }
    }

    @Test
    @Tag("campaign")
    void indexesValuesOfEveryKindAsTheParserReadsThem() {
        String sample = """
                {"a": [0, -1.5e+3, 2E-1, true, false, null, {}, [ ]], "": "é€😀", "b": {"a": null, "c": ""},
                \t"c": "\\"\\\\\\/\\b\\f\\n\\r\\t\\u0800\\u00e9"}\r
                """;
        byte[] whole = sample.getBytes(StandardCharsets.UTF_8);
        assertNotNull(JsonIndex.of(whole));
        for (int at = 0; at < whole.length; at++) {
            assertReadAlike(Arrays.copyOf(whole, at));
            for (int other = Byte.MIN_VALUE; other <= Byte.MAX_VALUE; other++) {
                byte[] damaged = whole.clone();
                damaged[at] = (byte) other;
                assertReadAlike(damaged);
            }
        }
    }

    @Test
    void leavesDocumentsBeyondTheLimitsOfTheIndexToTheParser() {
        for (int size : new int[] {30, 31, 32, 999, 1_000, 1_001, 16_382, 16_383, 60_000}) {
            Stream.of(
                            "[".repeat(size) + "1" + "]".repeat(size),
                            "1".repeat(size),
                            "[" + "0,".repeat(size - 1) + "0]",
                            "{\"" + "n".repeat(size) + "\":1}",
                            "{\"Aa\":1,\"BB\":2}")
                    .forEach(value -> assertReadAlike(("{\"a\":" + value + "}").getBytes(StandardCharsets.UTF_8)));
        }
    }

    private static void assertReadAlike(byte[] document) {
        assertEquals(outcome(document, true), outcome(document, false), () -> Arrays.toString(document));
    }

    /** Equal jobs have equal hashes. */
    private static void assertEqualRequests(byte[] document, String context) {
        String text = new String(document, StandardCharsets.ISO_8859_1);
        byte[] body =
                text.contains("\"Job\"") ? document : ("{\"Job\":" + text + "}").getBytes(StandardCharsets.ISO_8859_1);
        ThrowingSupplier<JobRequest> indexed = () -> new JobRequestReader().read(JobBody.of(body), "");
        try {
            assertEquals(JobRequest.read(body, ""), assertDoesNotThrow(indexed, context), context);
        } catch (JobRequest.Malformed expected) {
            assertEquals(
                    expected.getMessage(),
                    assertThrows(JobRequest.Malformed.class, indexed::get, context)
                            .getMessage());
        }
    }

    private static Json.Obj parse(String text) throws JsonText.Refused {
        return (Json.Obj) JsonText.parseWithoutPlaces(text.getBytes(StandardCharsets.UTF_8), JsonText.JOB_MAX_BYTES);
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
