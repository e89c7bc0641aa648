package dev.steppe.keyvalue;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.fsm.AllTables;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.move.StoredMove;
import dev.steppe.pipeline.RunOutcomes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every table against its golden file, which has one row in each line: the key, a space, the value. */
final class TablesTest {
    private static final String HEX = "0x";

    static List<KeyValueTable<?, ?>> tables() {
        return AllTables.ALL;
    }

    private static List<KeyValue> golden(KeyValueTable<?, ?> table) throws IOException {
        return golden(table, ".rows");
    }

    private static List<KeyValue> golden(KeyValueTable<?, ?> table, String ending) throws IOException {
        String name = "/keyvalue/" + String.join("-", table.prefix().split("/")) + ending;
        try (InputStream file = TablesTest.class.getResourceAsStream(name)) {
            assertNotNull(file, "a table needs the golden file " + name);
            return new String(file.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.split(" ", 2))
                    .map(row -> new KeyValue(row[0], value(row[1]), 1, 1))
                    .toList();
        }
    }

    private static Opaque value(String text) {
        return text.startsWith(HEX)
                ? Opaque.of(HexFormat.of().parseHex(text.substring(HEX.length())))
                : Opaque.of(text);
    }

    private static <V> V first(KeyValueTable<?, V> table) throws IOException {
        return table.decode(golden(table).get(0));
    }

    private static Namespace namespace(String json) {
        return Namespace.TABLE.decode(new KeyValue("namespace/team", Opaque.of(json), 1, 1));
    }

    /** Equal bytes are also what lets servers of the release read what this build writes. */
    @ParameterizedTest
    @MethodSource("tables")
    <K, V> void writesGoldenRowsAsTheyWereRead(KeyValueTable<K, V> table) throws IOException {
        assertFalse(golden(table).isEmpty());
        for (KeyValue row : golden(table)) {
            K key = Objects.requireNonNull(table.keyOf(row.key()), row.key());
            Write write = table.put(key, table.decode(row), 0);
            assertEquals(row.key(), write.key());
            assertEquals(row.value().text(), write.value().text());
            assertEquals(row.value(), write.value());
        }
    }

    @Test
    void writesReasonsAsLevel4DidWhileARegionIsAtThatLevel() throws IOException {
        for (KeyValue row : golden(StoredMove.TABLE, ".level-4.rows")) {
            assertEquals(row.value(), StoredMove.TABLE.decode(row).encodeAt(4));
        }
        for (KeyValue row : golden(RunOutcomes.TABLE, ".level-4.rows")) {
            assertEquals(row.value(), RunOutcomes.encodeAt(RunOutcomes.TABLE.decode(row), 4));
        }
    }

    @Test
    void readsTheFieldsThatTheReleaseWrote() throws IOException {
        assertEquals(
                new Namespace(
                        "Caf\u00e9 \"one\" " + Character.toString(0x1F600),
                        new Namespace.AllowList(List.of("exec", "raw_exec"), List.of("docker")),
                        new Namespace.AllowList(List.of("host"), List.of("bridge")),
                        new TreeMap<>(Map.of("owner", "ops"))),
                first(Namespace.TABLE));
        assertEquals(
                new VolumeDetails("", 1_024, new TreeMap<>(Map.of("mode", "0755")), "/srv"),
                first(VolumeDetails.TABLE));
        assertEquals(
                new AutopilotConfig(true, "5s", 250, 3, "10s", new AutopilotConfig.Unsupported(false, false, false)),
                first(AutopilotConfig.TABLE));
        assertEquals(20_000, first(VariableLock.TABLE).ttlMs());
        assertEquals(Map.of("cmd", "/bin/false"), first(JobSource.TABLE).variableFlags());
        List<ScalingEvent> events = first(ScalingHistory.TABLE).groups().getOrDefault("web", List.of());
        assertEquals(
                List.of(0, ScalingEvent.NO_COUNT),
                events.stream().map(ScalingEvent::count).toList());
        assertEquals("{\"load\":0.25,\"by\":[\"cpu\"]}", events.get(0).metaJson());
    }

    @Test
    void noPrefixBeginsWithAnother() {
        for (KeyValueTable<?, ?> table : AllTables.ALL) {
            assertEquals(
                    List.of(table),
                    AllTables.ALL.stream()
                            .filter(other -> other.prefix().startsWith(table.prefix()))
                            .toList());
        }
    }

    @Test
    void keysOfJobsKeepSlashesAndPercentSigns() {
        JobSource.Key key = new JobSource.Key(new JobKey("team", "shop/periodic-1%2F"), 7);
        assertEquals("submission/team/shop%2Fperiodic-1%252F/7", JobSource.TABLE.storedKey(key));
        assertEquals(key, JobSource.TABLE.keyOf(JobSource.TABLE.storedKey(key)));
        assertNull(JobSource.TABLE.keyOf("submission/team/shop/latest"));
        assertNull(JobSource.TABLE.keyOf("scaling/team/shop/7"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "shop/periodic-1", "50%", "%2F"})
    void readsTheKeyOfAJobOnlyAsItIsWritten(String id) {
        JobKey job = new JobKey("team", id);
        String stored = RunOutcomes.TABLE.storedKey(job);
        assertEquals(job, RunOutcomes.TABLE.keyOf(stored));
        assertNull(RunOutcomes.TABLE.keyOf(stored + "7"));
        assertNull(RunOutcomes.TABLE.keyOf(stored.replace("team", "100%")));
    }

    @Test
    void ignoresUnknownFieldsOfAnyDepth() {
        String deep = "[".repeat(50_000) + "]".repeat(50_000);
        assertEquals(Namespace.UNRESTRICTED, namespace("{\"Later\" : " + deep + ", \"Meta\": null}"));
    }

    @Test
    void refusesALaterVersion() {
        assertEquals(Namespace.UNRESTRICTED, namespace("{\"$version\":1}"));
        assertEquals(
                "the stored value of namespace/team cannot be read: it has version 2, and this build knows versions"
                        + " up to 1; start a newer build",
                assertThrows(UnreadableRow.class, () -> namespace("{\"$version\":2}"))
                        .getMessage());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[]",
                "{",
                "{} {}",
                "{\"Description\":1}",
                "{\"Meta\":{\"a\":[]}}",
                "{\"Capabilities\":{\"DisabledTaskDrivers\":[null]}}",
                "{\"$version\":99999999999999999999}"
            })
    void refusesMalformedValues(String json) {
        assertThrows(UnreadableRow.class, () -> namespace(json));
    }

    @Test
    void keepsTheNewestTwentyEventsOfAGroupAndFewerIfTheyAreLarge() {
        ScalingHistory history = ScalingHistory.EMPTY;
        for (int count = 0; count < 25; count++) {
            history = history.with("web", new ScalingEvent(count, 0, false, "", "", 0, ScalingEvent.Effect.NONE));
        }
        List<ScalingEvent> events = history.groups().getOrDefault("web", List.of());
        assertEquals(
                List.of(20, 24, 5),
                List.of(events.size(), events.get(0).count(), events.get(19).count()));
        ScalingEvent large = new ScalingEvent(1, 0, false, "x".repeat(499_000), "", 0, ScalingEvent.Effect.NONE);
        assertEquals(
                5,
                history.with("api", large)
                        .groups()
                        .getOrDefault("web", List.of())
                        .size());
    }
}
