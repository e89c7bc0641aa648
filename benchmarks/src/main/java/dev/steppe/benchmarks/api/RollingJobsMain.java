package dev.steppe.benchmarks.api;

import java.io.IOException;
import java.util.Locale;

/**
 * Gives an agent 20 jobs with 50 allocations each, then rolls out new versions of four of them, two allocations at a
 * time, until it is ended. Meanwhile {@code wrk} can read.
 *
 * <p>{@code java -cp benchmarks/target/benchmarks.jar dev.steppe.benchmarks.api.RollingJobsMain [ADDRESS]}, with an
 * agent as for {@link BlockingQueriesMain}.
 */
public final class RollingJobsMain {
    private static final int JOB_COUNT = 20;
    private static final int ROLLING_COUNT = 4;

    private RollingJobsMain() {}

    /** Takes the address of the agent. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        AgentCalls agent = new AgentCalls(arguments.length == 0 ? BlockingQueriesMain.ADDRESS : arguments[0]);
        long version = System.currentTimeMillis(); // Another one than those that the agent may have.
        roll(agent, JOB_COUNT, version);
        System.out.println("all jobs run; new versions follow");
        while (true) {
            version++;
            roll(agent, ROLLING_COUNT, version);
        }
    }

    /** Rolls out a version of the first {@code count} jobs; returns when it runs everywhere. */
    private static void roll(AgentCalls agent, int count, long version) throws IOException, InterruptedException {
        long[] submitted = new long[count];
        for (int job = 0; job < count; job++) {
            submitted[job] = submit(agent, job, version);
        }
        for (int job = 0; job < count; job++) {
            awaitDeployment(agent, job, submitted[job]);
        }
    }

    private static long submit(AgentCalls agent, int job, long version) throws IOException, InterruptedException {
        AgentCalls.Reply reply = agent.put("/v1/jobs", String.format(Locale.ROOT, """
            {"Job": {"ID": "web-%1$02d", "Type": "service", "TaskGroups": [{"Name": "app", "Count": 50,
             "Update": {"MaxParallel": 2, "HealthCheck": "task_states", "MinHealthyTime": 100000000,
              "HealthyDeadline": 15000000000, "ProgressDeadline": 20000000000},
             "Tasks": [{"Name": "main", "Driver": "raw_exec", "Env": {"VERSION": "%2$d"},
              "Config": {"command": "/bin/sleep", "args": ["600"]}, "Resources": {"CPU": 20, "MemoryMB": 16}}]}]}}
            """, job, version));
        return reply.index();
    }

    private static void awaitDeployment(AgentCalls agent, int job, long afterIndex)
            throws IOException, InterruptedException {
        String path = String.format(Locale.ROOT, "/v1/job/web-%02d/deployment", job);
        AgentCalls.Reply latest = agent.get(path);
        while (latest.index() <= afterIndex || !latest.text().contains("\"Status\":\"successful\"")) {
            latest = agent.get(path + "?wait=10s&index=" + latest.index());
        }
    }
}
