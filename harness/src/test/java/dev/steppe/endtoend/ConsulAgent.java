package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.transport.tcp.PortReservations;
import dev.steppe.waiting.Eventually;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The real Consul as the node {@code n1} on loopback. It keeps its data in memory, so a restart loses them. */
final class ConsulAgent implements AutoCloseable {
    private final String program;
    private final Path directory;
    private final int port;
    private final ApiClient api;
    private @Nullable Process process;

    /** Skips the test if neither {@code -Dconsul.cli} nor the PATH has the program. */
    ConsulAgent(Path directory) throws OperatingFault {
        program = Stream.concat(
                        Stream.of(System.getProperty("consul.cli", "")),
                        Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                                .map(place -> place + "/consul"))
                .filter(file -> !file.isEmpty() && Files.isExecutable(Path.of(file)))
                .findFirst()
                .orElse("");
        assumeTrue(!program.isEmpty(), "skipped: -Dconsul.cli= names no program consul, and the PATH has none");
        this.directory = directory;
        port = PortReservations.reserve(4);
        api = new ApiClient("http://" + address() + "/v1/");
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    /** Where it serves HTTPS if its configuration has certificates and names this port. */
    int tlsPort() {
        return port + 3;
    }

    /** For paths after {@code /v1/}. */
    ApiClient api() {
        return api;
    }

    /** Starts it with {@code more} in its configuration, and waits until it leads. */
    ConsulAgent start(String more) throws IOException {
        String config = """
                disable_update_check = true
                connect { enabled = false }
                ports { http = %d server = %d serf_lan = %d serf_wan = -1 dns = -1 grpc = -1 }
                """.formatted(port, port + 1, port + 2);
        process = command("agent", "-dev", "-bind=127.0.0.1", "-node=n1", "-hcl=" + config, "-hcl=" + more)
                .start();
        Eventually.holds("Consul leads; see " + log(), () -> {
            try {
                return api.get("status/leader").text().contains(":");
            } catch (IOException notListening) {
                return false;
            }
        });
        return this;
    }

    /** Runs another command of the program in the directory. */
    void run(String... arguments) throws IOException, InterruptedException {
        assertEquals(0, command(arguments).start().waitFor(), "see " + log());
    }

    private ProcessBuilder command(String... arguments) {
        List<String> words = new ArrayList<>(List.of(program));
        words.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(Redirect.appendTo(log()));
        builder.environment().keySet().removeIf(name -> name.startsWith("CONSUL_"));
        return builder;
    }

    private File log() {
        return directory.resolve("consul.log").toFile();
    }

    /** The names of the services of the agent, in order and each once. */
    List<String> serviceNames(String... headers) throws IOException, InterruptedException {
        return List.copyOf(new TreeSet<>(
                api.send("GET", "agent/services", "", headers).json().findValuesAsText("Service")));
    }

    /** As by {@code kill -9}. */
    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }
}
