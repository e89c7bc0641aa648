package dev.steppe.model.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.placement.TaskStatesPacker.Phase;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compact task states stand for exactly one text. */
final class PackedTaskStatesTest {
    private static final String RUNNING = """
            {"web":{"State":"running","Failed":false,"Restarts":0,"LastRestart":null,\
            "StartedAt":"2027-01-15T08:00:00Z","FinishedAt":null,"Events":[\
            {"Type":"Received","Time":1799999999960000000,"DisplayMessage":"Task received by client","Details":{}},\
            {"Type":"Task Setup","Time":1799999999962000000,"DisplayMessage":"Building Task Directory","Details":{}},\
            {"Type":"Started","Time":1800000000000000000,"DisplayMessage":"Task started by client","Details":{}}]}}""";

    private static final String UNUSUAL = """
            {"a":{"State":"pending","Failed":false,"Restarts":2,"LastRestart":"1970-01-01T00:00:00.005Z",\
            "StartedAt":null,"FinishedAt":null,"Events":[\
            {"Type":"Alloc Stopped","Time":4000000,"DisplayMessage":"\\"é\\n\\u001F","Details":{"signal":"9"}}],\
            "NetworkStatus":{},"Registrations":["]"]},\
            "b":{"State":"dead","Failed":true,"Restarts":0,"LastRestart":null,"StartedAt":null,"FinishedAt":null,\
            "Events":[]}}""";

    @Test
    void keepsTheGoldenBytesOfATaskThatRuns() {
        assertGolden("0102" + "06776562" + "0100" + "0081c0e285e36800" + "024f" + "0304" + "044c" + "00", RUNNING);
    }

    @Test
    void keepsTheGoldenBytesOfUnusualEvents() {
        assertGolden(
                "013d" + "027b7d" + "055b225d225d"
                        + "0261" + "0002" + "0b0000" + "0119010a22c3a90a1f011f0239" + "00"
                        + "0262" + "0600" + "000000" + "00",
                UNUSUAL);
    }

    private static void assertGolden(String hex, String json) {
        assertEquals(
                hex,
                HexFormat.of()
                        .formatHex(PackedTaskStates.ofJson(Opaque.of(json)).bytes()));
        PackedTaskStates read = PackedTaskStates.wrap(HexFormat.of().parseHex(hex));
        assertEquals(json, read.text());
        assertEquals(Opaque.of(json).lengthBytes(), read.jsonBytes());
    }

    /** Stored states would change their meaning with these lists. */
    @Test
    void keepsTheMeaningOfEveryCode() {
        String events = TaskEventCodes.EVENTS.stream()
                .map(event -> Opaque.of(event.beforeTime).text()
                        + Opaque.of(event.afterTime).text())
                .collect(Collectors.joining());

        assertEquals(List.of(-826_754_761, -565_883_072), List.of(events.hashCode(), TaskEventCodes.WORDS.hashCode()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            "Events":[            | "Paused":"","Events":[
            "Restarts":0          | "Restarts": 0
            "Restarts":0          | "Restarts":00
            "running"             | "asleep"
            08:00:00Z             | 08:00:00.000000001Z
            08:00:00Z             | noon
            1800000000000000000   | 1800000000000000001
            1800000000000000000   | 18000000000000000000
            "web"                 | "w\\u0065b"
            "web"                 | "w\\qb"
            ]}}                   | ]}}}
            ]}}                   | ]
            """)
    void keepsAnotherSpellingAsItIs(String usual, String other) {
        Opaque json = Opaque.of(RUNNING.replace(usual, other));

        PackedTaskStates packed = PackedTaskStates.ofJson(json);

        assertFalse(packed.isCompact());
        assertEquals(json, packed.json());
        assertEquals(json.lengthBytes(), packed.jsonBytes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void answersSummariesAlikeInBothForms(boolean isCompact) {
        assertEquals(List.of(false, false, false, false), summary(RUNNING, isCompact));
        assertEquals(List.of(true, true, true, true), summary(UNUSUAL, isCompact));
        assertEquals(List.of(false, true, true, true), summary(UNUSUAL.replace("dead", "running"), isCompact));
        assertEquals(List.of(false, false, true, true), summary(UNUSUAL.replace("pending", "dead"), isCompact));
    }

    private static List<Boolean> summary(String json, boolean isCompact) {
        PackedTaskStates states =
                isCompact ? PackedTaskStates.ofJson(Opaque.of(json)) : PackedTaskStates.verbatim(Opaque.of(json));
        assertEquals(isCompact, states.isCompact());
        return List.of(states.isWaiting(), states.mayAwaitRestart(), states.mayBeStopped(), states.hasRegistrations());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 9, 10, 1_000, -1, 253_402_300_800_000L, 1_000_000_000_000_000_000L, Long.MAX_VALUE})
    void countsTheLengthOfAnyNumberAndTime(long value) {
        PackedTaskStates states = new TaskStatesPacker()
                .task("t", Phase.DEAD, false, value)
                .times(0, value, 0)
                .event("Event", value, "", Map.of())
                .pack();

        assertTrue(states.text().contains("\"Restarts\":" + value + ","), states.text());
        assertTrue(states.text().endsWith("\"Details\":{}}]}}"), states.text());
    }

    @Test
    void readsDamagedBytesAsSomeTextOrAsNone() {
        byte[] whole = PackedTaskStates.ofJson(Opaque.of(UNUSUAL)).bytes();
        Random random = new Random(72);
        for (int round = 0; round < 5_000; round++) {
            byte[] bytes = Arrays.copyOf(whole, 1 + random.nextInt(whole.length + 3));
            bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
            PackedTaskStates states = PackedTaskStates.wrap(bytes);

            assertEquals(Math.max(0, states.jsonBytes()), states.json().lengthBytes(), "seed 72, round " + round);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "02", // another form
                "0102", // a summary that does not agree
                "0100" + "0262" + "0200" + "000000", // no end of the events
                "0100" + "0262" + "0300" + "000000" + "00", // no such phase
                "0100" + "0262" + "0200" + "000000" + "7f0000", // no such event
                "0100" + "7f" + "0200" + "000000" + "00", // no such word
                "0100" + "7e62" // a text beyond the end
            })
    void findsMalformedBytes(String hex) {
        assertEquals(-1, PackedTaskStates.wrap(HexFormat.of().parseHex(hex)).jsonBytes());
    }
}
