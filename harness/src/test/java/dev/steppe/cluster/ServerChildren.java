package dev.steppe.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Writer;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Three servers of a region, each a {@link ServerProcess}, and the commands that they acknowledged. */
final class ServerChildren implements AutoCloseable {
    private static final long PATIENCE_S = 120;

    private final Path directory;
    private final List<Integer> ports;
    private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
    private final List<Child> children = new ArrayList<>();

    /** Starts all three with {@code classPath}. */
    ServerChildren(Path directory, String classPath) throws Exception {
        this.directory = directory;
        ports = PortReservations.reservePairs(3);
        for (int member = 1; member <= 3; member++) {
            children.add(new Child(member, classPath));
        }
    }

    /** The class path of this process. */
    static String ownClassPath() {
        return System.getProperty("java.class.path");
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
    void replace(int member, String classPath) throws Exception {
        children.get(member - 1).kill();
        children.set(member - 1, new Child(member, classPath));
    }

    /** The answer of a server to a request; see {@link ServerProcess}. */
    String ask(int member, String word) throws Exception {
        return children.get(member - 1).ask(word);
    }

    /**
     * Stops the load, waits until all three have applied the same entries, and checks each for every acknowledged
     * command.
     */
    void verify() throws Exception {
        for (Child child : children) {
            child.ask("stop");
        }
        await(
                () -> {
                    Set<String> states = new TreeSet<>();
                    for (Child child : children) {
                        String[] status = child.ask("status").split(" ", -1);
                        states.add(status[2] + " " + status[3]);
                        states.add(status[3] + " " + status[2]);
                    }
                    return states.size() == 1;
                },
                "all servers to apply the same last entry");
        Set<String> hashes = new TreeSet<>();
        for (Child child : children) {
            hashes.add(child.ask("status").split(" ", -1)[4]);
        }
        assertEquals(1, hashes.size(), "state hashes differ: " + hashes);
        for (String name : acknowledged) {
            for (Child child : children) {
                assertEquals("has " + name + " true", child.ask("has " + name));
            }
        }
    }

    @Override
    public void close() {
        children.forEach(child -> child.process.destroyForcibly().onExit().join());
    }

    /** A condition for {@link #await}. */
    interface Condition {
        boolean holds() throws Exception;
    }

    void await(Condition condition, String what) throws Exception {
        Eventually.holds(what, () -> {
            for (Child child : children) {
                assertTrue(
                        child.process.isAlive(),
                        () -> "server " + child.member + " ended by itself; it said: " + child.tail);
            }
            return condition.holds();
        });
    }

    /** A server process. */
    private final class Child {
        private final int member;
        private final Process process;
        private final Writer in;
        private final BlockingQueue<String> answers = new LinkedBlockingQueue<>();
        private final List<String> tail = new CopyOnWriteArrayList<>();

        private Child(int member, String classPath) throws IOException {
            this.member = member;
            List<String> command = new ArrayList<>();
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            for (String flag : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
                if (!flag.startsWith("-javaagent") && !flag.startsWith("-agentlib")) {
                    command.add(flag);
                }
            }
            command.addAll(List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-cp"));
            command.add(classPath);
            command.add(ServerProcess.class.getName());
            command.add(directory.resolve("server-" + member).toString());
            command.add(Integer.toString(member));
            ports.forEach(port -> command.add(Integer.toString(port)));
            process = new ProcessBuilder(command).redirectErrorStream(true).start();
            in = process.outputWriter(StandardCharsets.UTF_8);
            Thread reader = new Thread(this::read, "server-" + member);
            reader.setDaemon(true);
            reader.start();
        }

        private void read() {
            try (BufferedReader out =
                    new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
                for (String line = out.readLine(); line != null; line = out.readLine()) {
                    hear(line);
                }
            } catch (IOException e) {
                answers.add("pipe broken: " + e);
            }
        }

        private void hear(String line) {
            if (line.startsWith("ack ")) {
                acknowledged.add(line.substring(4));
            } else if (line.startsWith("status ")
                    || line.startsWith("has ")
                    || line.startsWith("level ")
                    || line.equals("stopped")) {
                answers.add(line);
            } else {
                tail.add(line);
            }
        }

        private String ask(String word) throws Exception {
            in.write(word + "\n");
            in.flush();
            String answer = answers.poll(PATIENCE_S, TimeUnit.SECONDS);
            return answer == null ? "no answer from server " + member + " to " + word + "; it said: " + tail : answer;
        }

        /** Sends SIGKILL. Earlier output is still in the pipe and is read to its end. */
        private void kill() throws InterruptedException {
            process.destroyForcibly().waitFor();
        }
    }
}
