package dev.steppe.client.docker;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.docker.EngineClient.Request;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The processes of a command in a container, which the engine's API cannot end. They are known by a variable that even
 * the command's daemons inherit. Any thread.
 *
 * @param container its full id
 * @param mark the variable, as {@code NAME=VALUE}
 */
record CommandProcesses(EngineClient engine, String container, String mark) {
    private static final long RESPONSE_MAX_MS = 10_000;
    private static final long LOOK_NS = 20_000_000;
    private static final int KILL_ROUNDS = 10;
    /** Positions in {@code /proc/PID/stat}, after the name of the process. */
    private static final int PARENT = 1;

    private static final int SESSION = 3;
    private static final List<List<String>> SHELLS = List.of(List.of("/bin/sh"), List.of("/bin/busybox", "sh"));
    /** Tells the output of the script from that of an engine that cannot start the shell. */
    private static final String SCRIPT_RAN = "steppe:killed";
    /** Needs no program but the shell, whose {@code read} drops the null characters between variables. */
    private static final String SCRIPT = """
            for round in 1 2 3; do
              found=
              for process in /proc/[0-9]*; do
                while read -r text || [ -n "$text" ]; do
                  case $text in *"$0"*) found="$found ${process#/proc/} -${process#/proc/}";; esac
                  text=
                done < "$process/environ"
              done
              kill -STOP $found
              kill -KILL $found
            done 2> /dev/null
            echo %s
            """.formatted(SCRIPT_RAN);

    /** For a command that is about to start. */
    static CommandProcesses in(EngineClient engine, String container) {
        return new CommandProcesses(engine, container, "STEPPE_COMMAND=" + UUID.randomUUID());
    }

    /** Kills the command {@code execId} and all that it has started. */
    void kill(String execId) throws IOException {
        long pid = awaitStart(execId).path("Pid").asLong();
        // An engine in another pid namespace or a virtual machine has processes that the client does not see.
        if (Files.getAttribute(Path.of("/proc/self/task"), "unix:uid").equals(0)
                && !members().isEmpty()) {
            killFromMachine(pid);
        } else {
            killFromInside();
        }
    }

    private JsonNode awaitStart(String execId) throws IOException {
        long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(RESPONSE_MAX_MS);
        while (true) {
            JsonNode state = engine.call(Request.get("/exec/" + execId + "/json"), RESPONSE_MAX_MS);
            // Podman forgets the pid of a command that has ended.
            if (state.path("Pid").asLong() > 0
                    || state.path("CanRemove").asBoolean()
                    || state.path("ExitCode").asInt() != 0
                    || System.nanoTime() - endNs > 0) {
                return state;
            }
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    /** Parents come first, so that no script goes on with its next line. New processes may appear, hence the rounds. */
    private void killFromMachine(long pid) {
        Set<String> killed = new HashSet<>(); // look-up only
        if (pid > 0) {
            killed.add(Long.toString(pid));
        }
        for (int round = 0; round < KILL_ROUNDS; round++) {
            List<ProcessHandle> victims = members().stream()
                    .filter(process -> belongs(process, killed))
                    .toList();
            if (victims.isEmpty()) {
                return;
            }
            List<ProcessHandle> descendants =
                    victims.stream().flatMap(ProcessHandle::descendants).toList();
            victims.forEach(process -> killed.add(Long.toString(process.pid())));
            victims.forEach(ProcessHandle::destroyForcibly);
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

    /** A command leads a session, in which a process stays that has lost its parent and cleared its variables. */
    private boolean belongs(ProcessHandle process, Set<String> killed) {
        String line = text(process, "stat");
        String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
        return fields.length > SESSION
                && !fields[0].equals("Z")
                && (killed.contains(Long.toString(process.pid()))
                        || killed.contains(fields[PARENT])
                        || killed.contains(fields[SESSION])
                        || text(process, "environ").contains(mark));
    }

    private List<ProcessHandle> members() {
        return ProcessHandle.allProcesses()
                .filter(process -> {
                    String groups = text(process, "cgroup");
                    // Podman's monitor has a group that is named after the container as well.
                    return groups.contains(container) && !groups.contains("conmon-" + container);
                })
                .toList();
    }

    /** Empty if the process has ended. */
    private static String text(ProcessHandle process, String file) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid(), file), StandardCharsets.ISO_8859_1);
        } catch (IOException gone) {
            return "";
        }
    }

    /** Runs a script as the user of the command. */
    void killFromInside() throws IOException {
        IOException failure = new IOException("the container has no shell");
        for (List<String> shell : SHELLS) {
            List<String> words = new ArrayList<>(shell);
            words.addAll(List.of("-c", SCRIPT, mark));
            Request create =
                    Request.post("/containers/" + container + "/exec", Map.of("Cmd", words, "AttachStdout", true));
            String execId = engine.call(create, RESPONSE_MAX_MS).path("Id").asText();
            try {
                Request start = Request.post("/exec/" + execId + "/start", Map.of("Detach", false));
                if (new String(engine.download(start, RESPONSE_MAX_MS), StandardCharsets.UTF_8).contains(SCRIPT_RAN)) {
                    return;
                }
            } catch (EngineClient.Refused e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }
}
