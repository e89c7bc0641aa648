package dev.steppe.benchmarks.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Measures what real tasks cost a client, with agents that it starts in turn. Needs root.
 *
 * <p>{@code java -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.api.TasksMain MEASURE DRIVER PROGRAM...}.
 * {@code DRIVER} is {@code raw_exec} or {@code exec}; for programs see {@link ServerProcess}. The measures:
 *
 * <ul>
 *   <li>{@code rate}: batch jobs of 100 tasks that run {@code /bin/true}, one after the other, each from its submission
 *       until all its tasks are complete, at one agent that is server and client;
 *   <li>{@code memory}: an agent that is only a client, with its helper processes, while 100 tasks sleep.
 * </ul>
 *
 * <p>{@code -Djobs} changes the number of batch jobs.
 */
public final class TasksMain {
    private static final int TASK_COUNT = 100;
    private static final int JOB_COUNT = Integer.getInteger("jobs", 7);
    private static final long SETTLE_MS = 3_000;
    private static final long POLL_MS = 10;
    private static final long JOB_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);
    private static final String SLEEP_S = "3601";
    private static final double KIB_PER_MIB = 1_024;

    private TasksMain() {}

    /** Takes the measure, the driver, and the programs. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        if (arguments.length < 3) {
            throw new IllegalArgumentException("usage: rate|memory raw_exec|exec STEPPE_JAR|STEPPE|NOMAD...");
        }
        for (String program : Arrays.copyOfRange(arguments, 2, arguments.length)) {
            System.out.println(program);
            switch (arguments[0]) {
                case "rate" -> rate(Path.of(program), arguments[1]);
                case "memory" -> memory(Path.of(program), arguments[1]);
                default -> throw new IllegalArgumentException(arguments[0] + ": write rate or memory");
            }
        }
    }

    private static void rate(Path program, String driver) throws IOException, InterruptedException {
        try (ServerProcess agent = ServerProcess.withClient(program)) {
            awaitNode(agent.calls());
            Thread.sleep(SETTLE_MS);
            double[] rates = new double[JOB_COUNT];
            for (int i = 0; i < JOB_COUNT; i++) {
                long processorNs = agent.processorNs();
                long startNs = System.nanoTime();
                agent.calls().put("/v1/jobs", job("true-" + i, "batch", driver, "/bin/true", ""));
                awaitAll(agent.calls(), "true-" + i, "Complete");
                rates[i] = TASK_COUNT * 1e9 / (System.nanoTime() - startNs);
                double agentMs = (agent.processorNs() - processorNs) / 1e6 / TASK_COUNT;
                System.out.printf(
                        Locale.ROOT,
                        "  %6.1f tasks/s, %4.1f ms of the agent's processor time each%n",
                        rates[i],
                        agentMs);
            }
            Arrays.sort(rates);
            System.out.printf(Locale.ROOT, "  %6.1f tasks/s, median%n", rates[JOB_COUNT / 2]);
        }
    }

    private static void memory(Path program, String driver) throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.withoutNodes(program);
                ServerProcess client = ServerProcess.clientOf(server, program)) {
            awaitNode(server.calls());
            server.calls().put("/v1/jobs", job("sleep", "service", driver, "/bin/sleep", '"' + SLEEP_S + '"'));
            try {
                awaitAll(server.calls(), "sleep", "Running");
                Thread.sleep(SETTLE_MS);
                List<ProcessHandle> processes = client.processes().stream()
                        .filter(process ->
                                !Arrays.equals(process.info().arguments().orElse(null), new String[] {SLEEP_S}))
                        .toList();
                System.out.printf(
                        Locale.ROOT,
                        "  %d processes: PSS %.0f MiB, RSS %.0f MiB; the agent alone: PSS %.0f MiB%n",
                        processes.size(),
                        sumMib(processes, "Pss:"),
                        sumMib(processes, "Rss:"),
                        sumMib(ProcessHandle.of(client.pid()).stream().toList(), "Pss:"));
            } finally {
                server.calls().delete("/v1/job/sleep");
                awaitAll(server.calls(), "sleep", "Complete");
            }
        }
    }

    private static double sumMib(List<ProcessHandle> processes, String field) throws IOException {
        long sumKib = 0;
        for (ProcessHandle process : processes) {
            for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/smaps_rollup"))) {
                if (line.startsWith(field)) {
                    sumKib += Long.parseLong(
                            line.substring(field.length()).replace("kB", "").strip());
                }
            }
        }
        return sumKib / KIB_PER_MIB;
    }

    private static String job(String id, String type, String driver, String command, String arguments) {
        return String.format(Locale.ROOT, """
                {"Job": {"ID": "%s", "Type": "%s", "TaskGroups": [{"Name": "g", "Count": %d,
                 "EphemeralDisk": {"SizeMB": 10}, "Update": {"MaxParallel": 0},
                 "Tasks": [{"Name": "t", "Driver": "%s", "Config": {"command": "%s", "args": [%s]},
                  "LogConfig": {"MaxFiles": 2, "MaxFileSizeMB": 1}, "Resources": {"CPU": 10, "MemoryMB": 32}}]}]}}
                """, id, type, TASK_COUNT, driver, command, arguments);
    }

    private static void awaitNode(AgentCalls server) throws IOException, InterruptedException {
        await(server, "/v1/nodes", "\"Status\":\"ready\"");
    }

    private static void awaitAll(AgentCalls server, String job, String status)
            throws IOException, InterruptedException {
        await(server, "/v1/job/" + job + "/summary", "\"" + status + "\":" + TASK_COUNT);
    }

    private static void await(AgentCalls server, String path, String text) throws IOException, InterruptedException {
        long startNs = System.nanoTime();
        AgentCalls.Reply latest = server.get(path);
        while (!latest.text().contains(text)) {
            if (System.nanoTime() - startNs > JOB_TIMEOUT_NS) {
                throw new IOException(path + " never showed " + text + ": " + latest.text());
            }
            Thread.sleep(POLL_MS);
            latest = server.get(path + "?wait=1s&index=" + latest.index());
        }
    }
}
