package dev.steppe.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.processes.StartsProcesses;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The scripts of CI let nothing pass unseen. */
@StartsProcesses
@EnabledOnOs(OS.LINUX)
class CiScriptsTest {
    @TempDir
    Path directory;

    private record Run(int exitCode, String output) {}

    private Run run(String... command) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment()
                .put("STEPPE_LONG_PASSES", directory.resolve("passes").toString());
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        return new Run(process.waitFor(), output.strip());
    }

    private Run judgeSkipOf(String testClass, String method) throws IOException, InterruptedException {
        Path report = Files.writeString(directory.resolve("report.xml"), """
                <testsuite><testcase classname="dev.steppe.%s(system)" name="%s"><skipped message="no tool"/></testcase></testsuite>
                """.formatted(testClass, method));
        return run("../.ci/skips", report.toString());
    }

    @Test
    void aCommandThatHangsFails() throws Exception {
        assertEquals(
                new Run(124, "[ERROR] Timed out after 1 s: sleep 500"), run("../.ci/bounded", "1", "sleep", "500"));
    }

    @Test
    void aCommandKeepsItsExitCodeAndLeavesNoProcess() throws Exception {
        Run run = run("../.ci/bounded", "500", "sh", "-c", "setsid sleep 500 & echo $!; exit 3");

        assertEquals(3, run.exitCode());
        assertFalse(ProcessHandle.of(Long.parseLong(run.output())).isPresent());
    }

    @Test
    void aSkipOutsideTheListFails() throws Exception {
        assertEquals(
                new Run(1, "[ERROR] VaultTest#logsIn was skipped, and is not in .ci/allowed-skips: no tool"),
                judgeSkipOf("VaultTest", "logsIn"));
        assertEquals(new Run(0, ""), judgeSkipOf("RealContainerTest", "aUserInANamespaceOfItsOwnReadsItsSecrets"));
    }

    @Test
    void aTestOfATraceMayBeSkippedOnlyWhereTheTraceIsMissing() throws Exception {
        boolean hasTraces = Files.exists(Path.of("../../shared/data"));

        assertEquals(hasTraces ? 1 : 0, judgeSkipOf("VmReplayTest", "replays").exitCode());
    }

    @Test
    void propertiesThatOnlyAnotherTestRunsAreNoLongTest() throws Exception {
        String names = run("../.ci/long", "--list", "effort:").output();

        assertTrue(names.contains(":FixedPointTest"), names);
        assertFalse(names.contains(":ScaledTriesTest"), names);
    }

    @Test
    void theLongTestThatPassedLongestAgoComesFirst() throws Exception {
        List<String> names = run("../.ci/long", "--list")
                .output()
                .lines()
                .map(line -> line.substring("never\t".length()))
                .toList();
        assertTrue(names.size() > 2, names::toString);
        Files.write(
                directory.resolve("passes"),
                List.of(
                        "2027-01-01T00:00:00Z a " + names.get(0),
                        "2027-01-02T00:00:00Z b " + names.get(1),
                        "2027-01-03T00:00:00Z c " + names.get(0)));

        List<String> order = run("../.ci/long", "--list").output().lines().toList();

        assertEquals("never\t" + names.get(2), order.get(0));
        assertEquals(
                List.of("2027-01-02T00:00:00Z\t" + names.get(1), "2027-01-03T00:00:00Z\t" + names.get(0)),
                order.subList(order.size() - 2, order.size()));
    }
}
