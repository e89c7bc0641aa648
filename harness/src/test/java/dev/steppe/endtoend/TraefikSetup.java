package dev.steppe.endtoend;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.cli.CommandRun;
import dev.steppe.waiting.Eventually;
import java.io.File;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** A server, clients that run real processes, and the real Traefik, which follows their catalog. */
final class TraefikSetup implements AutoCloseable {
    private static final String CLIENT = """
            region = "%s"
            client {
              enabled           = true
              servers           = ["127.0.0.1:%d"]
              network_interface = "lo"
              min_dynamic_port  = %d
              max_dynamic_port  = %d
              %s
            }
            plugin "raw_exec" { config { enabled = true } }
            """;
    /** The arguments after the port are those of {@link WebBackend}. */
    private static final String BACKEND = """
            {'command': '%s', 'args': ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx32m',
              '-Dsun.net.httpserver.nodelay=true', '-cp', '%s', '%s', '${NOMAD_PORT_http}', '%s', '%s']}
            """;

    private static final int PORTS_OF_CLIENT = 8;

    private final String traefik = program("traefik");
    private final List<Process> programs = new ArrayList<>();
    private final Path directory;
    private final LocalAgents agents;
    private final String region;
    private final int port;
    private final AgentProcess server;

    /** Starts the server. Skips the test if Traefik is not installed. */
    TraefikSetup(Path directory) throws Exception {
        this(directory, new FederationFixture("global"), "global");
    }

    /** The same as one region of a federation. */
    TraefikSetup(Path directory, FederationFixture federation, String region) throws Exception {
        this.directory = directory;
        this.region = region;
        agents = new LocalAgents(directory);
        port = federation.serverPort(region);
        String settings = federation.server(region, "list_only_passing_services = true");
        server = agents.start("server", federation.httpPort(region), settings);
    }

    /** The path of a program; skips the test if there is none. */
    static String program(String name) {
        String found = System.getProperty(
                name + ".cli",
                Stream.of(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                        .map(entry -> Path.of(entry, name))
                        .filter(Files::isExecutable)
                        .map(Path::toString)
                        .findFirst()
                        .orElse(""));
        Assumptions.assumeFalse(found.isEmpty(), "put " + name + " on the PATH, or name it with -D" + name + ".cli");
        return found;
    }

    /** The {@code Config} of a task that runs a {@link WebBackend}, with single quotes. */
    static String backend(String body, String startMs) throws Exception {
        Path classes = Path.of(WebBackend.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return BACKEND.formatted(java, classes, WebBackend.class.getName(), body, startMs);
    }

    String address() {
        return server.address();
    }

    ApiClient api() {
        return LocalAgents.ready(server);
    }

    /** Starts a client with further settings. */
    void join(String name, String settings) throws Exception {
        int first = LocalAgents.firstOf(PORTS_OF_CLIENT);
        LocalAgents.ready(
                agents.start(name, CLIENT.formatted(region, port, first, first + PORTS_OF_CLIENT - 1, settings)));
    }

    /** Starts Traefik, and returns its URL once it routes {@code /}. */
    String startTraefik() throws Exception {
        String front = "127.0.0.1:" + LocalAgents.firstOf(1);
        start(
                "traefik.log",
                traefik,
                "--global.checkNewVersion=false",
                "--global.sendAnonymousUsage=false",
                "--accessLog.format=json",
                "--accessLog.filters.statusCodes=300-599",
                "--entryPoints.web.address=" + front,
                "--providers.providersThrottleDuration=100ms",
                "--providers.file.filename=" + defaultCertificate(),
                "--providers.nomad.endpoint.address=" + server.address(),
                "--providers.nomad.exposedByDefault=false",
                "--providers.nomad.watch=true");
        ApiClient balancer = new ApiClient("http://" + front);
        Eventually.holds("Traefik listens", () -> isListening(balancer));
        return "http://" + front;
    }

    /** Without one, Traefik makes an RSA key before it applies each change, which takes seconds on a busy machine. */
    private Path defaultCertificate() throws IOException {
        Path tls = directory.resolve("tls");
        CommandRun.of(List.of("tls", "create", "--dir", tls.toString())).endedWith(0);
        return Files.writeString(
                directory.resolve("certificate.toml"),
                "[tls.stores.default.defaultCertificate]\ncertFile = '%s'\nkeyFile = '%s'\n"
                        .formatted(tls.resolve("operator.pem"), tls.resolve("operator-key.pem")));
    }

    /** Has the time and the backend of each failed request. */
    String traefikLog() throws IOException {
        return Files.readString(directory.resolve("traefik.log"));
    }

    private static boolean isListening(ApiClient balancer) throws Exception {
        try {
            return balancer.get("/").status() == 200;
        } catch (ConnectException notYet) {
            return false;
        }
    }

    /** Starts a program that ends with the setup at the latest. */
    Process start(String log, String... command) throws IOException {
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(log).toFile())
                .start();
        programs.add(process);
        return process;
    }

    @Override
    public void close() {
        programs.forEach(process -> process.destroyForcibly().onExit().join());
        try {
            agents.close();
        } finally {
            TaskProcesses.kill(directory);
        }
    }
}
