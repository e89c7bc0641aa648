package dev.steppe.raft.log;

import static dev.steppe.raft.log.LogFixture.IDENTITY;
import static dev.steppe.raft.log.LogFixture.entries;
import static dev.steppe.raft.log.LogFixture.usable;
import static dev.steppe.raft.log.LogFixture.writeForced;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.processes.JavaCommand;
import dev.steppe.raft.storage.WriteStrategy;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A process that opens a log, prints its entries, adds two and closes it. */
final class AnotherProcess {
    private AnotherProcess() {}

    /** Arguments: the directory, and a strategy. Prints {@code refused}, or each entry that it found. */
    public static void main(String[] arguments) throws OperatingFault {
        if (!(FileDirectory.hold(Path.of(arguments[0])) instanceof DirectoryVerdict.Held held)) {
            System.out.println("refused");
            return;
        }
        RaftLog log = usable(LogRecovery.open(
                held.directory(),
                IDENTITY,
                config(WriteStrategy.valueOf(arguments[1])),
                LogFixture.ENTROPY,
                LogPosition.ORIGIN));
        entries(log).forEach(System.out::println);
        writeForced(log, 9, "theirs", "theirs too");
        log.close();
        held.directory().close();
    }

    static LogConfig config(WriteStrategy strategy) {
        return new LogConfig(1 << 20, 8_192, strategy);
    }

    /** Runs the process to its end; returns its output, line by line. */
    static List<String> open(Path directory, WriteStrategy strategy) throws IOException, InterruptedException {
        Process process = JavaCommand.of(AnotherProcess.class)
                .options("-Xmx64m")
                .arguments(directory, strategy.name())
                .builder()
                .redirectErrorStream(true)
                .start();
        String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertTrue(process.waitFor(60, TimeUnit.SECONDS), said);
        assertTrue(process.exitValue() == 0, said);
        return said.lines().toList();
    }
}
