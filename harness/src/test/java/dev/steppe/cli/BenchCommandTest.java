package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.steppe.processes.StartsProcesses;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@StartsProcesses
final class BenchCommandTest {
    @TempDir
    private Path directory;

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... arguments) {
        out.getBuffer().setLength(0);
        return CommandRun.execute(out, err, List.of(arguments));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--only log,disk       | --only: a part is log, decisions, c1m, small_jobs, backlog, knee, region or tasks, not disk",
                "--only log --nomad sh | --nomad is for the part region: add it to --only",
                "--nomad /             | --nomad: / is no program: name the file of nomad",
                "--runs 0              | --runs must be 1 to 100, not 0",
                "--compare a b --quick | --compare runs nothing: leave out --quick",
            })
    void rejectsBadArguments(String arguments, String message) {
        assertEquals(64, run(("bench " + arguments).split(" ", -1)));
        assertEquals(message + " (see steppe bench --help)", err.toString().strip());
    }

    @Test
    @Tag("extended")
    void writesAReportThatEqualsItself() throws Exception {
        String report = directory.toString();
        assertEquals(
                0, run("bench", "--quick", "--only", "small-jobs,log", "--json", "--report", report), err::toString);
        JsonNode document = new ObjectMapper().readTree(out.toString());
        assertEquals(
                document,
                new ObjectMapper().readTree(directory.resolve("report.json").toFile()));
        assertEquals(
                List.of("Replicated log", "Small jobs"), document.get("parts").findValuesAsText("title"));
        assertTrue(Files.readString(directory.resolve("report.md")).contains("    steppe load --jobs 50000 --count 1"));
        for (String command : List.of("bench", "load")) {
            assertEquals(0, run(command, "--compare", report, report));
            assertTrue(out.toString().startsWith("No difference: of 3 main figures"), out::toString);
        }
    }
}
