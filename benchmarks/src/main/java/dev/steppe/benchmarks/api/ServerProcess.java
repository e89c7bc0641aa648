package dev.steppe.benchmarks.api;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A server of Steppe or Nomad in a process of its own, on loopback, with an empty directory that goes with it. A
 * program is a {@code steppe.jar}, the launcher {@code steppe} of a package, or {@code nomad}.
 */
final class ServerProcess implements AutoCloseable {
    /** Those that the launcher gives an agent. */
    private static final String JVM_FLAGS = "-XX:+UseG1GC -XX:MaxInlineLevel=6 -XX:InlineSmallCode=800"
            + " -XX:FreqInlineSize=100 -Xms32m -XX:+UseTransparentHugePages";

    private static final String STEPPE_SERVER = "server { enabled = true }\n";
    private static final String NOMAD_SERVER = """
            server {
              enabled = true
              bootstrap_expect = 1
            }
            advertise {
              http = "127.0.0.1"
              rpc = "127.0.0.1"
              serf = "127.0.0.1"
            }
            consul {
              auto_advertise = false
              server_auto_join = false
              client_auto_join = false
            }
            disable_update_check = true
            """;

    private static final long START_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(90);
    private static final long POLL_MS = 50;
    private static final int FIRST_PORT = 24_646;
    private static final int PORT_COUNT = 300;

    private final Path directory;
    private final Process process;
    private final AgentCalls calls;

    private ServerProcess(Path directory, int port, List<String> command) throws IOException {
        this.directory = directory;
        calls = new AgentCalls("http://127.0.0.1:" + port);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    /** The only server of a region without nodes; returns when it leads. */
    static ServerProcess withoutNodes(Path program) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("steppe-submissions");
        int port = freePort();
        String settings = String.format(Locale.ROOT, """
                bind_addr = "127.0.0.1"
                data_dir = "%s"
                ports {
                  http = %d
                  rpc = %d
                  serf = %d
                }
                """, directory.resolve("data"), port, port + 1, port + 2);
        Path config = Files.writeString(
                directory.resolve("agent.hcl"), settings + (program.endsWith("nomad") ? NOMAD_SERVER : STEPPE_SERVER));
        return start(directory, port, command(program, "agent", "--config", config.toString()));
    }

    /** A development agent of Steppe, whose simulated nodes run each allocation to its end. */
    static ServerProcess withNodes(Path program, int nodeCount) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("steppe-submissions");
        int port = freePort();
        List<String> command = command(program, "agent", "--dev", "--no-client", "--nodes=" + nodeCount);
        command.addAll(List.of("--http=" + port, "--dir=" + directory.resolve("data")));
        return start(directory, port, command);
    }

    private static List<String> command(Path program, String... arguments) {
        List<String> command = new ArrayList<>();
        if (program.toString().endsWith(".jar")) {
            command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
            String flags = JVM_FLAGS + " " + System.getenv().getOrDefault("STEPPE_JAVA_OPTIONS", "") + " -jar";
            command.addAll(List.of(flags.split(" +", -1)));
        }
        command.add(program.toString());
        command.addAll(List.of(arguments));
        return command;
    }

    /** The first of three free ports in a row, below those that the kernel gives to connections. */
    private static int freePort() throws IOException {
        for (int port = FIRST_PORT; port < FIRST_PORT + PORT_COUNT; port += 3) {
            if (IntStream.range(port, port + 3).allMatch(ServerProcess::isFree)) {
                return port;
            }
        }
        throw new IOException("no ports are free from " + FIRST_PORT + " on");
    }

    private static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    private static ServerProcess start(Path directory, int port, List<String> command)
            throws IOException, InterruptedException {
        ServerProcess server = new ServerProcess(directory, port, command);
        try {
            server.awaitLeader();
            return server;
        } catch (IOException | InterruptedException fault) {
            server.close();
            throw fault;
        }
    }

    private void awaitLeader() throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        while (!hasLeader()) {
            if (!process.isAlive() || System.nanoTime() - startNs > START_TIMEOUT_NS) {
                throw new IOException("the server did not start: " + Files.readString(directory.resolve("log")));
            }
            Thread.sleep(POLL_MS);
        }
    }

    private boolean hasLeader() throws InterruptedException {
        try {
            return calls.get("/v1/status/leader").text().contains(":");
        } catch (IOException notYet) {
            return false;
        }
    }

    AgentCalls calls() {
        return calls;
    }

    long pid() {
        return process.pid();
    }

    /** Processor time of all threads so far, those of compiler and collector included. */
    long processorNs() {
        return process.info().totalCpuDuration().orElseThrow().toNanos();
    }

    @Override
    public void close() throws IOException {
        process.destroyForcibly().onExit().join();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
