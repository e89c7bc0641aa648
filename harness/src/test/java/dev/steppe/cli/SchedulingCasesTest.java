package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.cases.CaseTable;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/**
 * Runs every case in {@code src/test/resources/cases} through {@code steppe place}; then checks that every id of this
 * module passed, and prints the table of all ids.
 */
final class SchedulingCasesTest {
    private static final List<String> FILES =
            List.of("1-reconcile.txt", "2-service-batch.txt", "3-system.txt", "4-nodes.txt");

    @TempDir
    private Path directory;

    @TestFactory
    Stream<DynamicTest> answersAsTheRulesSay() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        for (String file : FILES) {
            CaseFile.tests(file, this::play).forEach(tests::add);
        }
        tests.add(DynamicTest.dynamicTest("no id is missing", () -> {
            CaseReport report = CaseReport.of(CaseTable.passed());
            System.out.println(report);
            assertEquals(List.of(), report.missing());
        }));
        return tests.stream();
    }

    private void play(List<CaseLine> lines) throws IOException {
        CaseWorld world = new CaseWorld();
        for (CaseLine line : lines) {
            if (!line.isExpectation()) {
                world.read(line.text());
            }
        }
        Path file = Files.writeString(directory.resolve("world.json"), world.text());
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine command =
                SteppeMain.commandLineFor("place").setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
        int exitCode = command.execute("place", "--world", file.toString(), "--explain", "--json");
        for (CaseLine line : lines) {
            if (line.word(0).equals("refused")) {
                assertEquals(1, exitCode, out.toString());
                assertTrue(err.toString().contains(line.expected()), err.toString());
                return;
            }
        }
        assertTrue(exitCode == 0 || exitCode == 2, exitCode + ": " + err);
        CaseAnswer response = new CaseAnswer(CaseWorld.JSON.readTree(out.toString()));
        for (CaseLine line : lines) {
            if (line.isExpectation()) {
                response.check(line);
            }
        }
        response.end();
    }
}
