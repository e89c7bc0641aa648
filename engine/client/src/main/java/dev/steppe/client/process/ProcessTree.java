package dev.steppe.client.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Kills a process with everything that it has started. Reads every process of the machine. */
final class ProcessTree {
    /** A variable with another value for each command beside a task, which even its daemons inherit. */
    static final String MARK = "STEPPE_COMMAND";

    private static final int KILL_ROUNDS = 10;
    /** Position after the name of the process. */
    private static final int SESSION = 3;

    private ProcessTree() {}

    /**
     * Kills {@code root}, its descendants, and the sessions that they lead. A process whose parent has ended is no
     * descendant any more, but stays in its session.
     */
    static void kill(ProcessHandle root) {
        kill(root, "");
    }

    /** Also kills the processes whose {@link #MARK} is {@code mark}, unless that is empty. */
    static void kill(ProcessHandle root, String mark) {
        List<ProcessHandle> victims =
                Stream.concat(Stream.of(root), root.descendants()).toList();
        Set<String> sessions = new HashSet<>(); // look-up only
        victims.forEach(process -> sessions.add(Long.toString(process.pid())));
        // New processes may appear meanwhile, hence the rounds.
        for (int round = 0; round < KILL_ROUNDS && !victims.isEmpty(); round++) {
            victims.forEach(ProcessHandle::destroyForcibly);
            victims = ProcessHandle.allProcesses()
                    .filter(process ->
                            sessions.contains(sessionOf(process)) || (!mark.isEmpty() && mark.equals(markOf(process))))
                    .toList();
        }
    }

    /** Empty if the process has none, has ended, or belongs to another user than a client that is not root. */
    static String markOf(ProcessHandle process) {
        try {
            String variables =
                    "\0" + Files.readString(Path.of("/proc/" + process.pid() + "/environ"), StandardCharsets.ISO_8859_1)
                            + "\0";
            int start = variables.indexOf("\0" + MARK + "=");
            return start < 0 ? "" : variables.substring(start + MARK.length() + 2, variables.indexOf('\0', start + 1));
        } catch (IOException unreadable) {
            return "";
        }
    }

    /** Empty if the process has ended. */
    private static String sessionOf(ProcessHandle process) {
        try {
            String line = Files.readString(Path.of("/proc/" + process.pid() + "/stat"), StandardCharsets.ISO_8859_1);
            String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
            return fields.length <= SESSION || fields[0].equals("Z") ? "" : fields[SESSION];
        } catch (IOException gone) {
            return "";
        }
    }
}
