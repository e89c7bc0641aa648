package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ReplayGpusCommandTest {
    private static final Path TRACE = Path.of("src/test/resources/traces/gpu-jobs.csv");

    @TempDir
    private Path directory;

    private static CommandRun replay(Path trace, Object... options) {
        return CommandRun.of("replay", "gpus", trace, "--nodes", 2, options);
    }

    /** The gang comes in minute 2, and starts when the job of minute 200 has run for 600 minutes. */
    @Test
    void withoutReservationsAGangWaitsForAllLaterJobs() throws IOException {
        JsonNode document = replay(
                        TRACE, "--json", "--tenants", "--setting", "reserve-after=never,reserve-by-priority=false")
                .document(0);

        assertEquals(5, document.path("jobs").asInt());
        assertEquals(1, document.path("tooWideJobs").asInt());
        assertEquals(798 * 60, document.at("/runs/0/maxWaitS").asInt());
        assertEquals(
                List.of("1", "2", "4", "8", "16"), document.at("/runs/0/widths").findValuesAsText("gpus"));
        assertEquals(List.of("speech", "vision"), document.at("/runs/0/tenants").findValuesAsText("tenant"));
    }

    @Test
    void playsOnlyTheSelectedRows() throws IOException {
        JsonNode document = replay(TRACE, "--json", "--setting", "default", "--first", 2, "--every", 3)
                .document(0);

        assertEquals(List.of("1", "8"), document.at("/runs/0/widths").findValuesAsText("gpus"));
    }

    /** Each job needs both nodes for a minute, so the third waits from second 40 to second 120. */
    @Test
    void spreadsTheJobsOfOneMinuteOverItsSeconds() throws IOException {
        Path trace = Files.writeString(
                directory.resolve("t.csv"), "gpus,submit_minute,run_minutes\n" + "16,0,1\n".repeat(3));

        JsonNode document = replay(trace, "--json", "--setting", "default").document(0);

        assertEquals(80, document.at("/runs/0/maxWaitS").asInt());
    }

    @Test
    void printsWhatFailuresHaveCost() {
        String text = replay(TRACE, "--setting", "default", "--failure-days", 1, "--seed", 5)
                .endedWith(0)
                .out();

        assertTrue(text.contains("with failures of seed 5") && text.contains("lost GPU hours"), text);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--setting        | share-half-life=1h | add --tenants",
                "--repair-minutes | 5                  | add --failure-days",
                "--seed           | 5                  | add --failure-days",
                "--every          | 0                  | --every must be at least 1"
            })
    void refusesAnOptionThatWouldHaveNoMeaning(String option, String value, String message) {
        replay(TRACE, option, value).isRefused(64, message);
    }

    @Test
    void refusesTenantsThatTheTableLacks() throws IOException {
        Path trace = Files.writeString(directory.resolve("t.csv"), "gpus,submit_minute,run_minutes\n1,0,5\n");

        replay(trace, "--tenants").isRefused(64, "names no tenant");
    }

    @Test
    void refusesABadRowAndASelectionWithoutJobs() throws IOException {
        Path bad = Files.writeString(directory.resolve("bad.csv"), Files.readString(TRACE) + "vision,0,5,5\n");

        replay(bad).isRefused(1, "line 8");
        replay(TRACE, "--first", 7).isRefused(1, "has 6 rows, and none is selected");
        replay(TRACE, "--first", 6).isRefused(1, "raise --nodes or --gpus-per-node");
    }
}
