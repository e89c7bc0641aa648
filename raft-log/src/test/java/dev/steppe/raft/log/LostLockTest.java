package dev.steppe.raft.log;

import static dev.steppe.raft.log.LogFixture.IDENTITY;
import static dev.steppe.raft.log.LogFixture.entries;
import static dev.steppe.raft.log.LogFixture.writeForced;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.directories.MemoryTempDirs;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.raft.log.RecoveryVerdict.OpenLog;
import dev.steppe.raft.storage.WriteStrategy;
import dev.steppe.raft.storage.file.DirectoryVerdict;
import dev.steppe.raft.storage.file.FileDirectory;
import dev.steppe.raft.storage.file.ReadOnlyDirectory;
import java.io.File;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Two processes and one directory. With POSIX locks a process loses its lock by reading the lock file. */
@StartsProcesses
final class LostLockTest {
    private static final WriteStrategy ANY = WriteStrategy.POSITIONAL;

    @TempDir(factory = MemoryTempDirs.class)
    private Path parent;

    @Test
    void keepsItsLockWhenThisProcessOpensOtherFiles() throws Exception {
        OpenLog open = open(ANY);
        writeForced(open.log(), 1, "mine");
        for (int i = 0; i < 3; i++) {
            assertTrue(FileDirectory.hold(data()) instanceof DirectoryVerdict.InUse);
            assertThrows(OperatingFault.class, () -> ReadOnlyDirectory.open(data()));
        }
        try (URLClassLoader another = new URLClassLoader(classPath(), ClassLoader.getPlatformClassLoader())) {
            Class<?> copy = another.loadClass(FileDirectory.class.getName());
            for (int i = 0; i < 3; i++) {
                Object verdict = copy.getMethod("hold", Path.class).invoke(null, data());
                assertEquals("InUse", verdict.getClass().getSimpleName());
            }
            assertEquals(List.of("refused"), AnotherProcess.open(data(), ANY));
            open.close();
            assertEquals(List.of("1:mine"), AnotherProcess.open(data(), ANY));
        }
    }

    @ParameterizedTest
    @EnumSource
    void losesNothingThatTheOlderProcessAcknowledged(WriteStrategy strategy) throws Exception {
        OpenLog open = open(strategy);
        Files.readAllBytes(data().resolve("lock"));
        ExecutorService threads = Executors.newSingleThreadExecutor();
        Future<List<String>> theirs = threads.submit(() -> AnotherProcess.open(data(), strategy));
        List<String> acknowledged = new ArrayList<>();
        OperatingFault fault = assertThrows(OperatingFault.class, () -> {
            while (!theirs.isDone() || acknowledged.isEmpty()) {
                String text = "mine " + acknowledged.size();
                writeForced(open.log(), 1, text);
                acknowledged.add("1:" + text);
            }
            writeForced(open.log(), 1, "too late");
        });
        assertTrue(fault.getMessage().contains("another process opened " + data()), fault::getMessage);
        List<String> found = theirs.get();
        assertEquals(acknowledged, found.subList(0, Math.min(acknowledged.size(), found.size())));
        threads.shutdown();
        assertThrows(OperatingFault.class, () -> open.hardStateFile().store(5, 2, QuarantineReason.NONE));
        open.close();
        List<String> all = new ArrayList<>(found);
        all.addAll(List.of("9:theirs", "9:theirs too"));
        OpenLog again = open(strategy);
        assertEquals(all, entries(again.log()));
        again.close();
    }

    /** An operator may delete the lock file as a leftover, and perhaps all other files. */
    @Test
    void stopsOnceItsFilesWereReplacedByAnotherProcess() throws Exception {
        OpenLog open = open(ANY);
        writeForced(open.log(), 1, "mine");
        try (Stream<Path> files = Files.walk(data())) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.delete(file);
            }
        }
        assertEquals(List.of(), AnotherProcess.open(data(), ANY));
        OperatingFault fault = assertThrows(OperatingFault.class, open.log()::prepareNext);
        assertTrue(fault.getMessage().contains("another process opened " + data()), fault::getMessage);
        open.close();
        OpenLog again = open(ANY);
        assertEquals(List.of("9:theirs", "9:theirs too"), entries(again.log()));
        again.close();
    }

    private Path data() {
        return parent.resolve("data");
    }

    private OpenLog open(WriteStrategy strategy) throws OperatingFault {
        DirectoryVerdict verdict = FileDirectory.hold(data());
        assertTrue(verdict instanceof DirectoryVerdict.Held, verdict::toString);
        FileDirectory directory = ((DirectoryVerdict.Held) verdict).directory();
        return LogFixture.clean(LogRecovery.open(
                directory, IDENTITY, AnotherProcess.config(strategy), LogFixture.ENTROPY, LogPosition.ORIGIN));
    }

    private static URL[] classPath() throws MalformedURLException {
        List<URL> urls = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        return urls.toArray(URL[]::new);
    }
}
