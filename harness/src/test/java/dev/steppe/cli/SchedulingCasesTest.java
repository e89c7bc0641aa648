package dev.steppe.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.cases.CaseFile;
import dev.steppe.cases.CaseLine;
import dev.steppe.cases.CaseTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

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
        CommandRun run = CommandRun.of("place", "--world", file, "--explain", "--json");
        for (CaseLine line : lines) {
            if (line.word(0).equals("refused")) {
                run.isRefused(1, line.expected());
                return;
            }
        }
        assertTrue(run.exitCode() == 0 || run.exitCode() == 2, run::toString);
        CaseAnswer response = new CaseAnswer(CaseWorld.JSON.readTree(run.out()));
        for (CaseLine line : lines) {
            if (line.isExpectation()) {
                response.check(line);
            }
        }
        response.end();
    }
}
