package dev.steppe.client.process;

import dev.steppe.client.driver.DriverContext;
import dev.steppe.client.driver.DriverFault;
import dev.steppe.client.driver.TaskLaunch;
import dev.steppe.client.driver.TaskLimits;
import dev.steppe.client.driver.TaskOptions;
import dev.steppe.client.files.ConfinedDirectory;
import dev.steppe.client.process.ProcessDriver.Invocation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds out whether tasks can be isolated here, by running one. Capabilities, security modules, the kernel and the
 * versions of programs all have a part in that.
 */
final class IsolationProbe {
    private static final String SUCCESS = "isolated";
    /** Stands in for the supervisor, which also ends by killing the process group. */
    private static final String SUPERVISE = "\"$@\" 4> /dev/null; kill -s KILL 0";

    private IsolationProbe() {}

    /** Why tasks cannot be isolated; empty if they can. */
    static String obstacle(DriverContext context) {
        if (!TaskUser.isRoot()) {
            return "the client is not root";
        }
        for (String program : List.of("unshare", "nsenter", "mount", "env", "sleep")) {
            if (Programs.find(program, Programs.PATH).isEmpty()) {
                return "the program " + program + " is missing (install util-linux, mount and coreutils)";
            }
        }
        try {
            Path scratch = Files.createTempDirectory(context.directory(), "probe");
            try {
                String output = run(context, scratch);
                return output.equals(SUCCESS)
                        ? ""
                        : "a trial failed: " + output.lines().findFirst().orElse("without a message");
            } finally {
                ConfinedDirectory.of(scratch, path -> true).delete();
            }
        } catch (IOException | DriverFault e) {
            return "a trial failed: " + e.getMessage();
        }
    }

    private static String run(DriverContext context, Path scratch) throws IOException, DriverFault {
        Path task = scratch.resolve("task");
        Path nowhere = Path.of("/dev/null");
        TaskLaunch.Directories own = new TaskLaunch.Directories(task, task.resolve("alloc"), nowhere, nowhere);
        for (Path directory : List.of(own.local(), own.secrets(), own.tmp(), own.shared())) {
            Files.createDirectories(directory);
        }
        String user = TaskUser.withoutRights("exec", "");
        FileOwner.give(own, user);
        TaskLaunch launch = new TaskLaunch(
                "probe",
                "probe",
                "probe",
                user,
                TaskOptions.of(Map.of()),
                new TreeMap<>(),
                own,
                List.of(),
                List.of(),
                new TaskLimits(0, 0, List.of(), 0, 0));
        Invocation invocation = new Invocation(List.of("/bin/sh", "-c", "echo " + SUCCESS), false, false, "");
        TaskEntry entry = new TaskEntry(scratch, context.view().hiding(List.of(context.directory())));
        Isolation isolation = new Isolation(true, true, true, List.of());
        try (TaskEntry.Prepared prepared =
                entry.prepare(launch, invocation, TaskUser.named(user), isolation, List.of())) {
            List<String> words = new ArrayList<>(List.of("setsid", "/bin/sh", "-c", SUPERVISE, "probe"));
            words.addAll(prepared.command().words());
            Process process = TaskEntry.builder(words).redirectErrorStream(true).start();
            process.getOutputStream().close();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            SignalSender.waitFor(process);
            return output.strip();
        }
    }
}
