package dev.steppe.client.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.client.driver.TaskStats;
import dev.steppe.processes.StartsProcesses;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** What a task uses, without control groups. */
@StartsProcesses
final class SessionStatsTest {
    @Test
    void countsTheTimeOfChildrenThatHaveEnded() throws Exception {
        // The child computes until the kernel ends it, after one second of processor time.
        String script = "(ulimit -t 1; while :; do :; done) 2>/dev/null; echo $$; read end";
        Process shell = new ProcessBuilder("setsid", "--wait", "sh", "-c", script).start();
        try {
            long sessionId =
                    Long.parseLong(shell.inputReader(StandardCharsets.UTF_8).readLine());
            TaskStats stats = SessionStats.of(sessionId);
            assertTrue(stats.cpuTimeNs() > 500_000_000, stats.toString());
            assertTrue(stats.residentBytes() > 0 && stats.residentBytes() < 64 << 20, stats.toString());
        } finally {
            shell.getOutputStream().close();
        }
    }
}
