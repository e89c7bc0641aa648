package dev.steppe.client.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.processes.StartsProcesses;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A command that people run beside a task. */
@StartsProcesses
final class ProcessExecSessionTest {
    /** On a busy machine, the terminal may be created seconds after the process. */
    @Test
    void resizesATerminalThatAppearsLate() throws Exception {
        assumeTrue(Programs.find("script", Programs.PATH).isPresent(), "script creates the terminal");
        String command = "until [ \"$(stty size)\" = \"31 97\" ]; do sleep 0.02; done; exit 7";
        Process process =
                new ProcessBuilder("sh", "-c", "sleep 2; exec script -qefc '" + command + "' /dev/null").start();
        ProcessExecSession session = new ProcessExecSession(process, "", (isError, bytes) -> {});
        try {
            session.resize(31, 97);
            assertEquals(7, session.exit().toCompletableFuture().get(30, TimeUnit.SECONDS));
        } finally {
            session.kill();
        }
    }
}
