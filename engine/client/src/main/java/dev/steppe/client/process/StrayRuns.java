package dev.steppe.client.process;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/**
 * Ends runs whose files were deleted or damaged, by an operator or a power cut. No client could follow or stop them.
 * Their processes are recognized by the pipes that they write to, which are named in the driver's directory. Reads
 * every process of the machine.
 */
final class StrayRuns {
    private static final System.Logger LOG = System.getLogger(StrayRuns.class.getName());
    /** The parent of each task that a release without a {@link Supervisor} has started. */
    private static final String SHIM_SCRIPT = "task-shim.sh";

    private static final String DELETED = " (deleted)";
    private static final int COMMAND_LINE_MAX_BYTES = 16_384;

    private StrayRuns() {}

    /** Kills the runs without a claim. Called before the driver of {@code directory} starts anything. */
    static void remove(Path directory, ControlGroups groups) {
        kill(directory, runId -> !new RunFiles(directory, runId).isClaimed(), groups);
    }

    static void kill(Path directory, Predicate<String> isStray, ControlGroups groups) {
        Path real = realPath(directory);
        ProcessHandle.allProcesses().forEach(process -> {
            String runId = runOf(Path.of("/proc", Long.toString(process.pid())), directory, real);
            if (!runId.isEmpty() && isStray.test(runId)) {
                LOG.log(Level.WARNING, "{0} is killed, since the client has no record of it", runId);
                ProcessTree.kill(process);
                SignalSender.killAll(groups, runId);
            }
        });
    }

    private static Path realPath(Path directory) {
        try {
            return directory.toRealPath();
        } catch (IOException deleted) {
            return directory;
        }
    }

    /** Empty if the process belongs to no run of this directory. */
    private static String runOf(Path process, Path directory, Path real) {
        try {
            String runId = runOfPipes(process, real);
            runId = runId.isEmpty() ? runOfShim(process, directory) : runId;
            // A client in a container on this machine may use the same path for another directory.
            return runId.isEmpty() || pidNamespace(process).equals(pidNamespace(Path.of("/proc/self"))) ? runId : "";
        } catch (IOException goneOrForeign) {
            return "";
        }
    }

    private static String runOfPipes(Path process, Path directory) throws IOException {
        for (String descriptor : List.of("fd/1", "fd/2")) {
            Path link = process.resolve(descriptor);
            Path target = Files.isSymbolicLink(link) ? Files.readSymbolicLink(link) : link;
            String name = String.valueOf(target.getFileName()).replace(DELETED, "");
            if (directory.equals(target.getParent()) && RunFiles.isPipe(name)) {
                return RunFiles.runOf(name);
            }
        }
        return "";
    }

    private static String runOfShim(Path process, Path directory) throws IOException {
        try (InputStream line = Files.newInputStream(process.resolve("cmdline"))) {
            String[] words = new String(line.readNBytes(COMMAND_LINE_MAX_BYTES), StandardCharsets.UTF_8).split("\0", 4);
            String prefix = directory + "/";
            boolean isShim = words.length == 4
                    && words[1].equals(prefix + SHIM_SCRIPT)
                    && words[2].startsWith(prefix)
                    && words[2].indexOf('/', prefix.length()) < 0;
            return isShim ? words[2].substring(prefix.length()) : "";
        }
    }

    private static Path pidNamespace(Path process) throws IOException {
        return Files.readSymbolicLink(process.resolve("ns/pid"));
    }
}
