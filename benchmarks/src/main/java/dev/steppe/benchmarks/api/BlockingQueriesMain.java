package dev.steppe.benchmarks.api;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures what 5,000 blocking queries and 2,000 idle connections cost an agent: submits small jobs with and without
 * them, in turn, and compares how long their placement takes. Then it lets one change answer all blocking queries.
 *
 * <p>{@code java -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.api.BlockingQueriesMain [ADDRESS]}, with
 * {@code steppe agent --dev --nodes 200 --no-client} at that address, by default {@value #ADDRESS}. Expected: a ratio
 * of about 1.
 */
public final class BlockingQueriesMain {
    static final String ADDRESS = "http://127.0.0.1:4646";
    private static final int HELD_COUNT = 5_000;
    private static final int IDLE_COUNT = 2_000;
    private static final int TURNS = 6;
    private static final int JOBS_PER_TURN = 20;
    private static final long TIMEOUT_MS = 60_000;

    private final AgentCalls agent;
    private int jobCount;

    private BlockingQueriesMain(AgentCalls agent) {
        this.agent = agent;
    }

    /** Takes the address of the agent. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        new BlockingQueriesMain(new AgentCalls(arguments.length == 0 ? ADDRESS : arguments[0])).run();
    }

    private void run() throws IOException, InterruptedException {
        String watched = submit();
        List<Double> alone = new ArrayList<>();
        List<Double> crowded = new ArrayList<>();
        place(new ArrayList<>()); // Compiles the code on both sides.
        for (int turn = 0; turn < TURNS; turn++) {
            place(alone);
            try (OpenConnections others = held("/v1/job/" + watched)) {
                for (int i = 0; i < IDLE_COUNT; i++) {
                    others.open();
                }
                place(crowded);
            }
        }
        System.out.printf(
                Locale.ROOT,
                "ms until a job is placed, median: alone %.1f, with %,d held reads and %,d idle connections %.1f,"
                        + " ratio %.2f%n",
                median(alone),
                HELD_COUNT,
                IDLE_COUNT,
                median(crowded),
                median(crowded) / median(alone));
        try (OpenConnections others = held("/v1/job/" + watched)) {
            long startNs = System.nanoTime();
            agent.put("/v1/job/" + watched + "/evaluate", "{}");
            double committedMs = ms(startNs);
            int answered = others.receive(HELD_COUNT, TIMEOUT_MS);
            System.out.printf(
                    Locale.ROOT,
                    "one change: committed after %.1f ms, %,d held reads answered after %.1f ms%n",
                    committedMs,
                    answered,
                    ms(startNs));
        }
    }

    /** Blocking queries that wait for the next change of what is at {@code path}. */
    private OpenConnections held(String path) throws IOException, InterruptedException {
        OpenConnections others = new OpenConnections(agent.address());
        long index = settledIndex(path);
        for (int i = 0; i < HELD_COUNT; i++) {
            others.sendRequest(path + "?wait=5m&index=" + index);
        }
        int early = others.receive(1, TimeUnit.SECONDS.toMillis(1));
        if (early > 0) {
            throw new IllegalStateException(path + " changes without this program: use an agent of your own");
        }
        return others;
    }

    /** The index of what is at {@code path}, once it has not changed for a second. */
    private long settledIndex(String path) throws IOException, InterruptedException {
        long index = 0;
        long next = agent.get(path).index();
        while (next > index) {
            index = next;
            next = agent.get(path + "?wait=1s&index=" + index).index();
        }
        return index;
    }

    private void place(List<Double> tookMs) throws IOException, InterruptedException {
        for (int i = 0; i < JOBS_PER_TURN; i++) {
            long startNs = System.nanoTime();
            String allocations = "/v1/job/" + submit() + "/allocations";
            AgentCalls.Reply found = agent.get(allocations);
            while (found.text().equals("[]")) {
                found = agent.get(allocations + "?wait=10s&index=" + found.index());
            }
            tookMs.add(ms(startNs));
        }
    }

    /** Submits a job with one allocation; returns its id. */
    private String submit() throws IOException, InterruptedException {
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
