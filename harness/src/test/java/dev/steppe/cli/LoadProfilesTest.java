package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the profiles that measure one operation, too small to measure speed. */
@Tag("system")
final class LoadProfilesTest {
    @TempDir
    private Path directory;

    private CommandRun load(String options) {
        String[] common = "load --quiet --seed 7 --replicas 1 --warm-up 0 --report".split(" ", -1);
        return CommandRun.of(common, directory, options.split(" ", -1));
    }

    @Test
    void jobsRequireNoPlatformThatASmallFleetLacks() {
        CommandRun run = load("--nodes 1 --jobs 20 --count 1");
        assertEquals(0, run.exitCode(), run.err() + run.out());
    }

    /** Runs a profile; its text and its page both name {@code operation}. */
    private JsonNode measure(String options, String operation) throws IOException {
        CommandRun run = load(options);
        assertEquals(0, run.exitCode(), run.err() + run.out());
        assertTrue(run.out().contains("each " + operation), run.out());
        assertTrue(Files.readString(directory.resolve("report.html")).contains("Each " + operation));
        JsonNode document =
                new ObjectMapper().readTree(directory.resolve("load.json").toFile());
        assertTrue(document.at("/operation/leaderCpuUs").asDouble() > 0, document.toString());
        assertTrue(document.at("/operation/leaderBytes").asLong() > 0, document.toString());
        return document;
    }

    @Test
    void endsJobsOnAFullFleetAtAFewEntriesEach() throws IOException {
        JsonNode document =
                measure("--profile backlog --nodes 5 --waiting 100 --jobs 10", "job that ends while 100 wait");
        assertEquals(10, document.at("/operation/count").asInt());
        assertEquals(10, document.get("placed").asInt());
        double logEntries = document.at("/operation/logEntries").asDouble();
        assertTrue(logEntries >= 2 && logEntries <= 3, "entries: " + logEntries);
    }

    @Test
    void rollsWholeServicesWhileOthersStayOpen() throws IOException {
        JsonNode document = measure(
                "--profile services --nodes 5 --deployments 4 --count 3 --jobs 5 --layout invoked",
                "health report while 4 deployments are open");
        assertEquals(6, document.at("/operation/count").asInt());
        assertEquals(12, document.get("placed").asInt());
        assertFalse(document.get("operation").has("apiBytes"));
    }

    @Test
    void submitsOneJobAtATimeThroughHttp() throws IOException {
        JsonNode document = measure("--profile single --nodes 40 --jobs 8 --via http", "job through HTTP");
        assertTrue(document.at("/operation/logEntries").asDouble() >= 2, "no two jobs share an entry");
        assertTrue(document.at("/operation/apiBytes").asLong() > 0);
    }

    /** Stages are timed only for a job whose name was known before it was submitted. */
    @ParameterizedTest
    @CsvSource({"protocol, dispatch", "http, dispatch through HTTP"})
    void timesEveryDispatchedChild(String via, String operation) throws IOException {
        JsonNode document = measure("--profile dispatch --nodes 40 --jobs 20 --via " + via, operation);
        assertEquals(20, document.get("placed").asInt());
        assertEquals(20, document.at("/stages/9/count").asInt());
    }

    @Test
    @Tag("extended")
    void countsEachMixedJobAsWhatBecameOfIt() throws IOException {
        JsonNode document = measure("--profile mixed --nodes 9 --jobs 300 --closed 8 --durability unforced", "job");
        JsonNode mixed = document.get("mixed");
        int[] counts = Stream.of("placed", "waitingForQuota", "waitingForNodes", "periodic")
                .mapToInt(result -> mixed.get(result).asInt())
                .toArray();
        assertEquals(300, IntStream.of(counts).sum(), mixed::toString);
        assertTrue(IntStream.of(counts).allMatch(count -> count > 0), mixed::toString);
        assertTrue(mixed.get("updates").asInt() > 0, mixed::toString);
        assertEquals(3, mixed.get("nodeEvents").asInt());
        assertTrue(mixed.get("leftOut").isEmpty());
        assertFalse(document.has("unplaced"));
    }

    @Test
    void submitsMixedJobsThroughHttpWithoutCsiVolumes() throws IOException {
        JsonNode document = measure("--profile mixed --nodes 9 --jobs 40 --via http", "job through HTTP");
        assertEquals("[\"csi_volumes\"]", document.at("/mixed/leftOut").toString());
    }

    @Test
    void failsIfTheServicesDoNotFit() {
        CommandRun run = load("--profile services --nodes 1 --deployments 1 --count 1000");
        assertEquals(1, run.exitCode());
        assertTrue(run.err().contains("run it with more --nodes"), run.err());
    }

    @ParameterizedTest
    @CsvSource({
        "--waiting 5, add --profile backlog",
        "--profile backlog --deployments 5, add --profile services",
        "--profile backlog --count 2, leave out --count",
        "--profile services --clients, leave out --clients",
        "--profile mixed --count 2, leave out --count",
        "--profile mixed --seconds 2, add --rate",
        "--profile single --rate 5, one operation at a time",
        "--profile dispatch --arrivals none.csv, leave out --arrivals"
    })
    void refusesOptionsThatTheProfileWouldIgnore(String options, String advice) {
        CommandRun run = load(options);
        assertEquals(64, run.exitCode());
        assertTrue(run.err().contains(advice), run.err());
    }
}
