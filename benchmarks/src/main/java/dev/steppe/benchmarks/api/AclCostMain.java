package dev.steppe.benchmarks.api;

import dev.steppe.agent.config.AgentConfigReader;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.console.TemporaryDirectories;
import dev.steppe.meter.ProcessorMeter;
import dev.steppe.meter.Usage;
import dev.steppe.server.ServerWorld;
import dev.steppe.transport.tcp.PortReservations;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures what ACLs cost reads and submissions. Two servers run in this JVM, so that both use the same compiled code:
 * one without ACLs, and one that gets a client token with each request. They take turns, and the threads of the API are
 * metered; the threads of the log and the scheduler, which ACLs do not concern, would only dilute the ratio.
 */
@Command(
        description = "What ACLs cost reads and submissions: two servers in this JVM take turns, one without ACLs"
                + " and one with a client token on each request. Expected: no ratio of times above 1.05.",
        footer = "Generated: batch jobs of one task, on servers without nodes.")
@Positional("--directory")
public final class AclCostMain extends BenchmarkProgram {
    private static final int CONNECTIONS = 25;
    private static final int READS_PER_TURN = 500;
    private static final int SUBMISSIONS_PER_TURN = 200;
    private static final long POLL_MS = 50;
    private static final String USER_AGENT = "User-Agent: AclCostMain";
    private static final String POLICY = """
        {"Name": "own", "Rules": "namespace \\"default\\" { policy = \\"write\\" }"}
        """;
    private static final String TOKEN = """
        {"Type": "client", "Policies": ["own"]}
        """;
    private static final String JOB = """
        {"Job": {"ID": "job-NUMBER", "Type": "batch", "TaskGroups": [{"Name": "g", "Tasks": [
         {"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/true"}}]}]}}
        """;

    @Option(names = "--directory", paramLabel = "DIR", description = "Where the servers' data are kept during the run.")
    private Path parent = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(
            names = "--turns",
            paramLabel = "N",
            description = "Measured turns of each server, for each kind of request.")
    @Range(to = 100_000)
    private int turnCount = 301;

    @Option(names = "--warm-ups", paramLabel = "N", description = "Unmeasured turns before them.")
    @Range(from = 0, to = 100_000)
    private int warmUpCount = 60;

    private record Clients(Client plain, Client guarded) {}

    private record Request(String method, String path, String body) {}

    /** What one request of a turn has cost on average. */
    private record Cost(double processorUs, double elapsedUs, double allocatedBytes) {}

    /** Two turns, one right after the other; the server that begins alternates. */
    private record Pair(Cost without, Cost with) {}

    AclCostMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new AclCostMain().launch(arguments);
    }

    @Override
    protected void measure() throws IOException, InterruptedException, OperatingFault {
        Path directory = Files.createTempDirectory(parent, "steppe-acl-").toAbsolutePath();
        TemporaryDirectories.add(directory);
        try (AgentProcess off = start(directory, "");
                AgentProcess on = start(directory, "acl { enabled = true }");
                Client plain = new Client(off.address());
                Client guarded = new Client(on.address())) {
            guarded.secret = clientSecret(AgentClient.of(on.address(), "", ""));
            run(plain, guarded);
        } finally {
            TemporaryDirectories.delete(directory);
        }
    }

    private static AgentProcess start(Path directory, String acl)
            throws IOException, InterruptedException, OperatingFault {
        int port = PortReservations.reserve(2);
        Path file = Files.writeString(
                directory.resolve(port + ".hcl"),
                String.format(Locale.ROOT, """
        data_dir = "%s"
        ports { http = %d }
        server {
          enabled = true
          members = { "1" = "127.0.0.1:%d" }
        }
        %s
        """, directory.resolve("data-" + port), port, port + 1, acl));
        AgentProcess agent = AgentProcess.start(
                AgentConfigReader.read(List.of(file), Map.of(), Map.of()).config(), ServerWorld.real());
        while (!agent.isReady()) {
            Thread.sleep(POLL_MS);
        }
        return agent;
    }

    private static String clientSecret(AgentClient agent) throws OperatingFault, InterruptedException {
        AgentClient manager = agent.withToken(
                agent.put("/v1/acl/bootstrap", "").path("SecretID").asText());
        manager.put("/v1/acl/policy/own", POLICY);
        return manager.put("/v1/acl/token", TOKEN).path("SecretID").asText();
    }

    private void run(Client plain, Client guarded) throws IOException {
        IntFunction<Request> submission =
                number -> new Request("PUT", "/v1/jobs", JOB.replace("NUMBER", Integer.toString(number)));
        for (int number = -10; number < 0; number++) {
            plain.send(submission.apply(number));
            guarded.send(submission.apply(number));
        }
        Clients both = new Clients(plain, guarded);
        compare(both, "shared read of a job", READS_PER_TURN, number -> new Request("GET", "/v1/job/job--1", ""));
        compare(
                both,
                "computed read of a job",
                READS_PER_TURN,
                number -> new Request("GET", "/v1/job/job--1/scale", ""));
        compare(
                both,
                "computed list of all namespaces",
                READS_PER_TURN,
                number -> new Request("GET", "/v1/jobs?namespace=*&per_page=" + (number + 100), ""));
        compare(both, "submission", SUBMISSIONS_PER_TURN, submission);
    }

    private void compare(Clients both, String name, int count, IntFunction<Request> request) throws IOException {
        List<Pair> pairs = new ArrayList<>();
        for (int turn = -warmUpCount; turn < turnCount; turn++) {
            int firstNumber = (turn + warmUpCount) * count;
            boolean isPlainFirst = turn % 2 == 0;
            Cost first = measure(isPlainFirst ? both.plain() : both.guarded(), firstNumber, count, request);
            Cost second = measure(isPlainFirst ? both.guarded() : both.plain(), firstNumber, count, request);
            if (turn >= 0) {
                pairs.add(isPlainFirst ? new Pair(first, second) : new Pair(second, first));
            }
        }
        println(name);
        report("processor time, us", pairs, Cost::processorUs);
        report("elapsed time, us", pairs, Cost::elapsedUs);
        report("allocated bytes", pairs, Cost::allocatedBytes);
    }

    /** Prints the median for one request on each side, and the quartiles of the ratios within the pairs. */
    private void report(String name, List<Pair> pairs, ToDoubleFunction<Cost> figure) {
        double[] without = sorted(pairs, pair -> figure.applyAsDouble(pair.without()));
        double[] with = sorted(pairs, pair -> figure.applyAsDouble(pair.with()));
        double[] ratios =
                sorted(pairs, pair -> figure.applyAsDouble(pair.with()) / figure.applyAsDouble(pair.without()));
        printf(
                "  %-18s %,9.1f without ACLs, %,9.1f with them: x %.3f (quartiles %.3f, %.3f)%n",
                name,
                without[turnCount / 2],
                with[turnCount / 2],
                ratios[turnCount / 2],
                ratios[turnCount / 4],
                ratios[3 * turnCount / 4]);
    }

    private static double[] sorted(List<Pair> pairs, ToDoubleFunction<Pair> figure) {
        return pairs.stream().mapToDouble(figure).sorted().toArray();
    }

    private Cost measure(Client client, int firstNumber, int count, IntFunction<Request> request) throws IOException {
        ProcessorMeter.Sample before = ProcessorMeter.OWN.sample();
        long startNs = System.nanoTime();
        for (int i = 0; i < count; i += CONNECTIONS) {
            client.sendOnAll(firstNumber + i, request);
        }
        long elapsedNs = System.nanoTime() - startNs;
        Usage used = ProcessorMeter.OWN
                .sample()
                .since(before)
                .of(thread -> thread.contains("api") || thread.startsWith("vert.x"));
        return new Cost(used.cpuNs() / 1e3 / count, elapsedNs / 1e3 / count, (double) used.allocatedBytes() / count);
    }

    /** Connections to one server, each with one request at a time. */
    private static final class Client implements AutoCloseable {
        private final URI address;
        private final List<LoadConnection> connections = new ArrayList<>();
        private final ByteBuffer buffer = LoadConnection.newBuffer();
        private String secret = "";

        Client(String address) throws IOException {
            this.address = URI.create(address);
            for (int i = 0; i < CONNECTIONS; i++) {
                connections.add(new LoadConnection(this.address));
            }
        }

        void send(Request request) throws IOException {
            connections.get(0).send(bytesOf(request));
            connections.get(0).await(buffer);
        }

        /** Sends a request on every connection, and waits for the responses. */
        void sendOnAll(int firstNumber, IntFunction<Request> request) throws IOException {
            for (int i = 0; i < CONNECTIONS; i++) {
                connections.get(i).send(bytesOf(request.apply(firstNumber + i)));
            }
            for (LoadConnection connection : connections) {
                connection.await(buffer);
            }
        }

        private ByteBuffer bytesOf(Request request) {
            String[] headers = secret.isEmpty()
                    ? new String[] {USER_AGENT}
                    : new String[] {USER_AGENT, "X-Nomad-Token: " + secret};
            return ByteBuffer.wrap(
                    LoadConnection.request(address, request.method(), request.path(), request.body(), headers));
        }

        @Override
        public void close() throws IOException {
            for (LoadConnection connection : connections) {
                connection.close();
            }
        }
    }
}
