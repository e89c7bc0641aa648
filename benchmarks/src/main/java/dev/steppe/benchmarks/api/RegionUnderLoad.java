package dev.steppe.benchmarks.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.bench.ServerGroup;
import dev.steppe.meter.ProcessorMeter;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Three servers of one program, with the simulated nodes and the readers that load them. Owned by one thread. */
final class RegionUnderLoad implements AutoCloseable {
    /** The id of the first job of the first loop. */
    static final String FIRST_JOB = SubmissionLoop.PLACEHOLDER.replace('#', '0') + "-0-0";

    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(180);
    private static final long POLL_MS = 100;

    private final Path program;
    private final ServerGroup group;
    private final List<LoadConnection> readers = new ArrayList<>();
    private final AtomicInteger endedCount = new AtomicInteger();
    private @Nullable Process nodes;
    private String address = "";
    private String pool = "";
    private int loopCount;

    /** Starts nothing yet. */
    RegionUnderLoad(Path program, Path directory) throws OperatingFault {
        this.program = program;
        group = new ServerGroup(directory);
    }

    /** Returns when a server leads. */
    void start() throws Exception {
        group.start(MeasuredAgent.command(program), program.endsWith("nomad"));
        findLeader();
    }

    /** Later loops go to the server that leads now. */
    void findLeader() throws Exception {
        address = await("a leader", group::leader);
    }

    /**
     * The nodes are those of {@code load} of {@code simulator}, which also follows the events of its few jobs. Programs
     * differ in what their nodes report, so a comparison needs the same simulator for all.
     */
    void addNodes(Path simulator, int count) throws Exception {
        nodes = command(
                        simulator,
                        "load --profile steady --clients --rate 10 --seconds 3000 --warm-up 0 --nodes " + count)
                .start();
        AgentClient api = AgentClient.of(address, "", "");
        pool = await("the nodes", () -> {
            JsonNode jobs = new JsonMapper().readTree(api.text("/v1/jobs?per_page=1"));
            return jobs.path(0).path("NodePool").asText();
        });
    }

    /** A command of the program for the leader, without output. */
    ProcessBuilder command(String line) {
        return command(program, line);
    }

    private ProcessBuilder command(Path client, String line) {
        ProcessBuilder builder =
                new ProcessBuilder(MeasuredAgent.command(client, (line + " --address " + address).split(" ", -1)));
        builder.environment().keySet().removeIf(name -> name.startsWith("NOMAD_"));
        return builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }

    private String await(String what, Callable<String> source) throws Exception {
        String reason = "";
        for (long startNs = System.nanoTime(); System.nanoTime() - startNs < TIMEOUT_NS; Thread.sleep(POLL_MS)) {
            group.check();
            try {
                String found = source.call();
                if (!found.isEmpty()) {
                    return found;
                }
            } catch (OperatingFault | IOException notYet) {
                reason = ": " + notYet.getMessage();
            }
        }
        throw new IOException("waited in vain for " + what + reason);
    }

    /** Submits {@code jobCount} jobs in each request, for the simulated nodes if there are any. */
    SubmissionLoop loop(SubmissionKind kind, int jobCount) {
        StringBuilder jobs = new StringBuilder();
        for (int i = 0; i < jobCount; i++) {
            jobs.append(kind.body(SubmissionLoop.PLACEHOLDER + "-" + loopCount + "-" + i))
                    .append('\n');
        }
        loopCount++;
        String body = pool.isEmpty()
                ? jobs.toString()
                : jobs.toString()
                        .replace("\"NodePool\":null", "\"NodePool\":\"" + pool + "\"")
                        .replace("\"docker\"", "\"steppe-load\"");
        return new SubmissionLoop(address, jobCount == 1 ? "/v1/jobs" : "/v1/jobs/bulk", body);
    }

    /** Whether the program takes several jobs in a request. */
    boolean hasBulkRoute() throws OperatingFault, InterruptedException {
        return AgentClient.of(address, "", "").text("/v1/openapi.json").contains("/v1/jobs/bulk");
    }

    /** Accepting a job is only a part of its cost. */
    void awaitEvaluations() throws Exception {
        AgentClient api = AgentClient.of(address, "", "");
        await(
                "the evaluations",
                () -> api.text("/v1/evaluations?status=pending&per_page=1").startsWith("[]") ? "none" : "");
    }

    /** Requests {@code path} on so many connections, and discards the responses. */
    void startReaders(int count, String path) throws IOException {
        for (int i = 0; i < count; i++) {
            LoadConnection reader = new LoadConnection(URI.create(address));
            readers.add(reader);
            reader.sendGet(path);
            new Thread(() -> discard(reader), "reader").start();
        }
    }

    private void discard(LoadConnection reader) {
        try {
            reader.await(LoadConnection.newBuffer());
            endedCount.incrementAndGet();
        } catch (IOException broken) {
            if (reader.isOpen()) { // The server has ended the response.
                endedCount.incrementAndGet();
            }
        }
    }

    /** Returns how many responses had ended. */
    int stopReaders() throws IOException {
        int count = endedCount.get();
        for (LoadConnection reader : readers) {
            reader.close();
        }
        readers.clear();
        endedCount.set(0);
        return count;
    }

    /** The processor time of all servers, including their compilers and garbage collectors. */
    long processorNs() {
        return group.cpuNs();
    }

    ProcessorMeter leaderMeter() throws IOException {
        return MeasuredAgent.meterOf(group.pidAt(address));
    }

    @Override
    public void close() throws IOException {
        if (nodes != null) {
            nodes.destroyForcibly().onExit().join();
        }
        group.close();
        stopReaders();
    }
}
