package dev.steppe.client.process;

import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Ends the runs whose files were deleted or damaged, by an operator or a power cut. No client could follow or stop
 * them. Their shims are recognized by the command line, which names the driver's directory.
 */
final class StrayRuns {
    private static final System.Logger LOG = System.getLogger(StrayRuns.class.getName());
    private static final int COMMAND_LINE_MAX_BYTES = 16_384;

    private StrayRuns() {}

    /** Called before the driver of {@code directory} starts anything. */
    static void remove(Path directory, ControlGroups groups) {
        try {
            for (String runId : RunFiles.started(directory)) {
                RunFiles files = new RunFiles(directory, runId);
                if (files.isBeyondUse()) {
                    LOG.log(Level.WARNING, "the files of {0} are damaged, so the run is given up", runId);
                    ProcessSignals.killAll(groups, runId);
                    files.delete();
                }
            }
        } catch (IOException e) {
            LOG.log(Level.WARNING, "damaged files in " + directory + " cannot be removed", e);
        }
        ProcessHandle.allProcesses().forEach(process -> {
            String runId = runOf(process, directory);
            if (!runId.isEmpty() && !new RunFiles(directory, runId).isClaimed()) {
                LOG.log(Level.WARNING, "{0} is killed, since the client has no record of it", runId);
                ProcessTree.kill(process);
                ProcessSignals.killAll(groups, runId);
            }
        });
    }

    /** The run of which {@code process} is the shim; empty if it is no shim of this directory. */
    private static String runOf(ProcessHandle process, Path directory) {
        Path own = Path.of("/proc", Long.toString(process.pid()));
        try (InputStream line = Files.newInputStream(own.resolve("cmdline"))) {
            String[] words = new String(line.readNBytes(COMMAND_LINE_MAX_BYTES), StandardCharsets.UTF_8).split("\0", 4);
            String prefix = directory + "/";
            boolean isShim = words.length == 4
                    && words[1].equals(prefix + TaskShim.SCRIPT)
                    && words[2].startsWith(prefix)
                    && words[2].indexOf('/', prefix.length()) < 0;
            // A client in a container on this machine may use the same path for another directory.
            return isShim && pidNamespace(own).equals(pidNamespace(Path.of("/proc/self")))
                    ? words[2].substring(prefix.length())
                    : "";
        } catch (IOException goneOrForeign) {
            return "";
        }
    }

    private static Path pidNamespace(Path process) throws IOException {
        return Files.readSymbolicLink(process.resolve("ns/pid"));
    }
}
