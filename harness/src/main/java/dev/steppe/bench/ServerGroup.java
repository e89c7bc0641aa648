package dev.steppe.bench;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.child.ChildServer;
import dev.steppe.model.retention.Retention;
import dev.steppe.transport.tcp.PortReservations;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three server processes of Steppe or of Nomad on the loopback interface. They end with this JVM, even if it is killed.
 * Owned by one thread.
 */
public final class ServerGroup implements AutoCloseable {
    /** The setting {@code server.warm_up} as a variable, which builds without it ignore. */
    public static final String WARM_UP_VARIABLE = "STEPPE_SERVER_WARM_UP";

    static final int SERVER_COUNT = 3;

    /** Each server has consecutive ports for HTTP, for its log, and for gossip or requests. */
    private static final int PORT_COUNT = 3;

    private static final String COMMON = """
            name      = "server-%d"
            bind_addr = "127.0.0.1"
            log_level = "warn"
            ports {
              http = %d
              rpc  = %d
              serf = %d
            }
            """;
    private static final String STEPPE = """
            server {
              enabled = true
              id      = %d
              members = { "1" = "127.0.0.1:%d", "2" = "127.0.0.1:%d", "3" = "127.0.0.1:%d" }
            %s}
            """;

    private static final String RETENTION = """
              job_gc_interval         = "%dms"
              eval_gc_threshold       = "%dms"
              batch_eval_gc_threshold = "%dms"
              job_gc_threshold        = "%dms"
              deployment_gc_threshold = "%dms"
            """;
    /** Nothing listens at the address of Consul, which Nomad would otherwise look for at its default port. */
    private static final String NOMAD = """
            disable_update_check = true
            advertise {
              http = "127.0.0.1"
              rpc  = "127.0.0.1"
              serf = "127.0.0.1"
            }
            limits { http_max_conns_per_client = 0 }
            consul {
              address          = "127.0.0.1:%d"
              auto_advertise   = false
              server_auto_join = false
              client_auto_join = false
            }
            server {
              enabled          = true
              bootstrap_expect = 3
              server_join {
                retry_join     = ["127.0.0.1:%d"]
                retry_interval = "1s"
              }
            }
            """;

    private final Path directory;
    private final int firstPort;
    private final List<ChildServer> servers = new ArrayList<>();

    /** Starts nothing yet. */
    public ServerGroup(Path directory) throws OperatingFault {
        this.directory = directory;
        firstPort = PortReservations.reserve(SERVER_COUNT * PORT_COUNT + 1);
    }

    /** Starts Steppe's agent with the flags of this JVM. It warms up, unless the environment forbids that. */
    void start(Retention retention) throws IOException {
        startEach(
                () -> ForkRunner.java(System.getProperty("java.class.path"), List.of(Fork.STEPPE_MAIN)),
                false,
                text(
                        RETENTION,
                        retention.intervalMs(),
                        retention.evaluationMs(),
                        retention.batchMs(),
                        retention.jobMs(),
                        retention.deploymentMs()));
    }

    /** Starts the agent of the program that {@code command} runs, without a warm-up. */
    public void start(List<String> command, boolean isNomad) throws IOException {
        Supplier<ProcessBuilder> program = () -> {
            ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(command));
            builder.environment().put(WARM_UP_VARIABLE, "false");
            return builder;
        };
        startEach(program, isNomad, "");
    }

    private void startEach(Supplier<ProcessBuilder> program, boolean isNomad, String settings) throws IOException {
        for (int server = 0; server < SERVER_COUNT; server++) {
            Path home = Files.createDirectories(home(server));
            int port = httpPort(server);
            String own = !isNomad
                    ? text(STEPPE, server + 1, httpPort(0) + 1, httpPort(1) + 1, httpPort(2) + 1, settings)
                    : text(NOMAD, httpPort(SERVER_COUNT), httpPort(0) + 2);
            Path config = home.resolve("agent.hcl");
            Files.writeString(config, text(COMMON, server + 1, port, port + 1, port + 2) + own);
            ProcessBuilder builder = program.get();
            builder.command()
                    .addAll(List.of(
                            "agent",
                            "-config",
                            config.toString(),
                            "-data-dir",
                            home.resolve("data").toString()));
            // The settings of the user's own cluster must not reach these servers.
            builder.environment()
                    .keySet()
                    .removeIf(name -> Stream.of("NOMAD_", "CONSUL_", "VAULT_").anyMatch(name::startsWith));
            if (!isNomad) {
                builder.environment().put("CONSUL_HTTP_ADDR", "off");
                builder.environment().putIfAbsent("MALLOC_ARENA_MAX", "2"); // as the launcher does
            }
            ChildServer child = ChildServer.start("server " + (server + 1), builder, home.resolve("output"));
            servers.add(child);
            child.endWithThisJvm();
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotations are not a dependency.
    private static String text(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    private Path home(int server) {
        return directory.toAbsolutePath().resolve("server-" + (server + 1));
    }

    int httpPort(int server) {
        return firstPort + server * PORT_COUNT;
    }

    /** The address of the leader's API; fails unless the leader responds and the region has all its voters. */
    public String leader() throws OperatingFault, InterruptedException {
        String leader = leaderKnownTo(0);
        JsonNode peers = AgentClient.of(address(0), "", "").read("/v1/status/peers");
        for (int server = 0; server < SERVER_COUNT && peers.size() == SERVER_COUNT; server++) {
            // A server can win an election before its API listens.
            if (leader.endsWith(":" + (httpPort(server) + 1)) && leader.equals(leaderKnownTo(server))) {
                return address(server);
            }
        }
        throw new OperatingFault("the servers have not elected a leader");
    }

    private String leaderKnownTo(int server) throws OperatingFault, InterruptedException {
        return AgentClient.of(address(server), "", "").read("/v1/status/leader").asText();
    }

    private String address(int server) {
        return "http://127.0.0.1:" + httpPort(server);
    }

    /** The addresses of all servers' APIs. */
    List<String> addresses() {
        return IntStream.range(0, SERVER_COUNT).mapToObj(this::address).toList();
    }

    /** The process of the server whose API has this address. */
    public long pidAt(String address) {
        return servers.get((URI.create(address).getPort() - firstPort) / PORT_COUNT)
                .pid();
    }

    /** Fails if a server has ended, with the last line that it printed. */
    public void check() throws OperatingFault, IOException {
        for (int server = 0; server < servers.size(); server++) {
            if (servers.get(server).hasEndedByItself()) {
                throw new OperatingFault(servers.get(server).describeEnd()
                        + ForkRunner.lastLine(home(server).resolve("output")));
            }
        }
    }

    /** The processor time of the servers' processes so far. */
    public long cpuNs() {
        return servers.stream().mapToLong(ChildServer::processorNs).sum();
    }

    @Override
    public void close() {
        servers.forEach(ChildServer::kill);
    }
}
