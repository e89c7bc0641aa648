package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.child.ChildServer;
import dev.steppe.processes.JavaCommand;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Three servers of a region, each a {@link ServerProcess} or a {@link SchedulingProcess}, and the commands that they
 * acknowledged.
 */
final class ServerChildren implements AutoCloseable {
    private static final long TIMEOUT_S = 120;

    private static final List<String> RESPONSES =
            List.of("status ", "has ", "level ", "job ", "rows ", "proposed ", "lead ", "stopped");

    private final Path directory;
    private final Class<?> main;
    private final String[] commonOptions;
    private final List<Integer> ports;
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final List<Child> children = new ArrayList<>();

    /** For each hash mark, the hashes that were printed there. */
    private final Map<Long, Set<String>> marks = new ConcurrentHashMap<>();

    /** Starts three {@link ServerProcess}es with {@code classPath}. Every JVM gets {@code commonOptions}. */
    ServerChildren(Path directory, String classPath, String... commonOptions) throws Exception {
        this(directory, classPath, ServerProcess.class, commonOptions);
    }

    ServerChildren(Path directory, String classPath, Class<?> main, String... commonOptions) throws Exception {
        this.directory = directory;
        this.main = main;
        this.commonOptions = commonOptions;
        ports = PortReservations.reservePairs(3);
        for (int member = 1; member <= 3; member++) {
            children.add(new Child(member, classPath));
        }
    }

    List<Integer> ports() {
        return ports;
    }

    int acknowledgedCount() {
        return acknowledged.size();
    }

    /** Waits until the servers have acknowledged {@code moreCount} more commands. */
    void awaitAcknowledged(int moreCount, String when) throws Exception {
        int least = acknowledged.size() + moreCount;
        await(() -> acknowledged.size() >= least, moreCount + " acknowledgements " + when);
    }

    /** Kills a server with SIGKILL and restarts it with {@code classPath}. */
    void replace(int member, String classPath, String... jvmOptions) throws Exception {
        children.get(member - 1).server.kill();
        children.set(member - 1, new Child(member, classPath, jvmOptions));
    }

    /** Sends a signal, such as {@code STOP}. */
    void signal(int member, String name) throws Exception {
        children.get(member - 1).server.signal(name);
    }

    /** Waits until all three have passed a hash mark that none had reached; their hashes must be equal at all marks. */
    void awaitCommonMark(String when) throws Exception {
        long reached = marks.keySet().stream().max(Long::compare).orElse(0L);
        await(() -> children.stream().allMatch(child -> child.lastMark > reached), "a hash mark " + when);
        marks.forEach((index, hashes) -> assertEquals(1, hashes.size(), "hashes at entry " + index + ": " + hashes));
    }

    /** The response of a server to a request; see {@link ServerProcess}. */
    String request(int member, String word) throws Exception {
        return children.get(member - 1).request(word);
    }

    /**
     * Stops the load, waits until all three have applied the same entries, and checks each for every acknowledged
     * command.
     */
    void verify() throws Exception {
        for (Child child : children) {
            child.request("stop");
        }
        await(
                () -> {
                    Set<String> states = new TreeSet<>();
                    for (Child child : children) {
                        String[] status = child.request("status").split(" ", -1);
                        states.add(status[2] + " " + status[3]);
                        states.add(status[3] + " " + status[2]);
                    }
                    return states.size() == 1;
                },
                "all servers to apply the same last entry");
        Set<String> hashes = new TreeSet<>();
        for (Child child : children) {
            hashes.add(child.request("status").split(" ", -1)[4]);
        }
        assertEquals(1, hashes.size(), "state hashes differ: " + hashes);
        for (String name : acknowledged) {
            for (Child child : children) {
                assertEquals("has " + name + " true", child.request("has " + name));
            }
        }
    }

    @Override
    public void close() {
        children.forEach(child -> child.server.kill());
    }

    /** A condition for {@link #await}. */
    interface Condition {
        boolean holds() throws Exception;
    }

    void await(Condition condition, String what) throws Exception {
        Eventually.holdsOnSlowSystem(what, () -> {
            for (Child child : children) {
                child.server.checkRunning();
            }
            return condition.holds();
        });
    }

    /** A server, and the meaning of its lines. */
    private final class Child {
        private final int member;
        private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
        private final ChildServer server;
        private volatile long lastMark;

        private Child(int member, String classPath, String... jvmOptions) throws IOException {
            this.member = member;
            ProcessBuilder program = JavaCommand.of(main)
                    .options("-Xmx256m")
                    .options(commonOptions)
                    .options(jvmOptions)
                    .classPath(classPath)
                    .arguments(directory.resolve("server-" + member), member)
                    .arguments(ports)
                    .builder();
            Path log = directory.resolve("server-" + member + ".err");
            server = ChildServer.start("server " + member, program, log, this::hear);
        }

        private boolean hear(String line) {
            if (line.startsWith("ack ")) {
                acknowledged.add(line.substring(4));
            } else if (line.startsWith("mark ")) {
                String[] words = line.split(" ", -1);
                long index = Long.parseLong(words[1]);
                marks.computeIfAbsent(index, unused -> ConcurrentHashMap.newKeySet())
                        .add(words[2]);
                lastMark = index;
            } else if (RESPONSES.stream().anyMatch(line::startsWith)) {
                responses.add(line);
            } else {
                return false;
            }
            return true;
        }

        private String request(String word) throws Exception {
            server.send(word);
            String response = responses.poll(TIMEOUT_S, TimeUnit.SECONDS);
            return response == null
                    ? "no answer from server " + member + " to " + word + "; it said: " + server.output()
                    : response;
        }
    }
}
