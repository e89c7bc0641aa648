package dev.steppe.benchmarks.api;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures what many blocking queries and idle connections cost an agent: submits small jobs with and without them, in
 * turn, and compares how long their placement takes. Then it lets one change answer all blocking queries.
 */
@Command(
        description = "How long an agent takes to place a job with and without many blocking queries and idle"
                + " connections, and to answer all queries after one change. Expected: a ratio of about 1.",
        footer = "Generated: batch jobs of one allocation. The nodes are those of the agent.")
@Positional("--address")
public final class BlockingQueriesMain extends BenchmarkProgram {
    private static final long TIMEOUT_MS = 60_000;

    @Option(
            names = "--address",
            paramLabel = "URL",
            converter = AgentAddress.class,
            description = AgentAddress.DESCRIPTION)
    private String address = AgentAddress.DEFAULT;

    @Option(names = "--queries", paramLabel = "N", description = "Blocking queries.")
    @Range
    private int heldCount = 5_000;

    @Option(names = "--idle", paramLabel = "N", description = "Idle connections.")
    @Range(from = 0)
    private int idleCount = 2_000;

    @Option(names = "--turns", paramLabel = "N", description = "Turns with the queries, and as many without.")
    @Range
    private int turnCount = 6;

    @Option(names = "--jobs", paramLabel = "N", description = "Jobs of a turn.")
    @Range
    private int jobsPerTurn = 20;

    private int jobCount;

    BlockingQueriesMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new BlockingQueriesMain().launch(arguments);
    }

    @Override
    protected void measure() throws IOException, InterruptedException, OperatingFault {
        AgentClient agent = AgentClient.of(address, "", "");
        AgentAddress.requireNodes(agent);
        String watched = submit(agent);
        List<Double> alone = new ArrayList<>();
        List<Double> crowded = new ArrayList<>();
        place(agent, new ArrayList<>()); // Compiles the code on both sides.
        for (int turn = 0; turn < turnCount; turn++) {
            place(agent, alone);
            try (HeldConnections others = held(agent, "/v1/job/" + watched)) {
                for (int i = 0; i < idleCount; i++) {
                    others.open();
                }
                place(agent, crowded);
            }
        }
        printf(
                "ms until a job is placed, median: alone %.1f, with %,d held reads and %,d idle connections %.1f,"
                        + " ratio %.2f%n",
                median(alone), heldCount, idleCount, median(crowded), median(crowded) / median(alone));
        try (HeldConnections others = held(agent, "/v1/job/" + watched)) {
            long startNs = System.nanoTime();
            agent.put("/v1/job/" + watched + "/evaluate", "{}");
            double committedMs = ms(startNs);
            int answered = others.receive(heldCount, TIMEOUT_MS);
            if (answered == 0) {
                throw measuredNothing("the change answered no blocking query within " + TIMEOUT_MS + " ms");
            }
            printf(
                    "one change: committed after %.1f ms, %,d held reads answered after %.1f ms%n",
                    committedMs, answered, ms(startNs));
        }
    }

    /** Blocking queries that wait for the next change of what is at {@code path}. */
    private HeldConnections held(AgentClient agent, String path)
            throws IOException, InterruptedException, OperatingFault {
        HeldConnections others = new HeldConnections(agent.address());
        long index = settledIndex(agent, path);
        for (int i = 0; i < heldCount; i++) {
            others.sendRequest(path + "?wait=5m&index=" + index);
        }
        int early = others.receive(1, TimeUnit.SECONDS.toMillis(1));
        if (early > 0) {
            throw new IllegalStateException(path + " changes without this program: use an agent of your own");
        }
        return others;
    }

    /** The index of what is at {@code path}, once it has not changed for a second. */
    private static long settledIndex(AgentClient agent, String path)
            throws IOException, InterruptedException, OperatingFault {
        long index = 0;
        long next = agent.getText(path).index();
        while (next > index) {
            index = next;
            next = agent.getText(path + "?wait=1s&index=" + index).index();
        }
        return index;
    }

    private void place(AgentClient agent, List<Double> tookMs)
            throws IOException, InterruptedException, OperatingFault {
        for (int i = 0; i < jobsPerTurn; i++) {
            long startNs = System.nanoTime();
            String allocations = "/v1/job/" + submit(agent) + "/allocations";
            AgentClient.TextReply found = agent.getText(allocations);
            while (found.text().equals("[]")) {
                if (ms(startNs) > TIMEOUT_MS) {
                    throw measuredNothing(allocations + " stays empty; give the agent more nodes");
                }
                found = agent.getText(allocations + "?wait=10s&index=" + found.index());
            }
            tookMs.add(ms(startNs));
        }
    }

    /** Submits a job with one allocation; returns its id. */
    private String submit(AgentClient agent) throws IOException, InterruptedException, OperatingFault {
        String id = "held-" + ProcessHandle.current().pid() + "-" + jobCount++;
        agent.put("/v1/jobs", String.format(Locale.ROOT, """
            {"Job": {"ID": "%s", "Type": "batch", "TaskGroups": [{"Name": "g", "Tasks": [
             {"Name": "t", "Driver": "raw_exec", "Config": {"command": "/bin/sleep", "args": ["600"]},
              "Resources": {"CPU": 20, "MemoryMB": 16}}]}]}}
            """, id));
        return id;
    }

    private static double ms(long sinceNs) {
        return (System.nanoTime() - sinceNs) / 1e6;
    }

    private static double median(List<Double> figures) {
        List<Double> sorted = new ArrayList<>(figures);
        Collections.sort(sorted);
        return sorted.get(sorted.size() / 2);
    }
}
