package dev.steppe.benchmarks.api;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.fixture.BenchmarkProgram;
import dev.steppe.benchmarks.fixture.Positional;
import dev.steppe.console.Range;
import dev.steppe.model.job.JobRules;
import java.io.IOException;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Keeps an agent busy with rolling updates, so that {@code wrk} reads a state that changes. */
@Command(
        description = "Gives an agent services, and then rolls out new versions of some, two allocations at a time."
                + " It measures nothing itself: meanwhile a tool such as wrk reads from the agent.",
        footer = "Generated: services whose tasks sleep. The nodes are those of the agent.")
@Positional("--address")
public final class RollingJobsMain extends BenchmarkProgram {
    @Option(
            names = "--address",
            paramLabel = "URL",
            converter = AgentAddress.class,
            description = AgentAddress.DESCRIPTION)
    private String address = AgentAddress.DEFAULT;

    @Option(names = "--jobs", paramLabel = "N", description = "Services.")
    @Range(to = SIZE_MAX)
    private int jobCount = 20;

    @Option(names = "--job-size", paramLabel = "N", description = "Allocations of a service.")
    @Range(to = JobRules.COUNT_MAX)
    private int jobSize = 50;

    @Option(
            names = "--rolling",
            paramLabel = "N",
            description = "Services that get new versions; all, if there are fewer.")
    @Range
    private int rollingCount = 4;

    @Option(
            names = "--versions",
            paramLabel = "N",
            description = "New versions, after which the program ends; 0 for no end.")
    @Range(from = 0)
    private int versionCount;

    RollingJobsMain() {}

    /** See {@code --help}. */
    public static void main(String[] arguments) {
        new RollingJobsMain().launch(arguments);
    }

    @Override
    protected void measure() throws IOException, InterruptedException, OperatingFault {
        AgentClient agent = AgentClient.of(address, "", "");
        AgentAddress.requireNodes(agent);
        long version = System.currentTimeMillis(); // Another one than those that the agent may have.
        roll(agent, jobCount, version);
        println("all jobs run; new versions follow");
        for (long rolled = 1; versionCount == 0 || rolled <= versionCount; rolled++) {
            roll(agent, Math.min(rollingCount, jobCount), version + rolled);
        }
    }

    /** Rolls out a version of the first {@code count} jobs; returns when it runs everywhere. */
    private void roll(AgentClient agent, int count, long version)
            throws IOException, InterruptedException, OperatingFault {
        long[] submitted = new long[count];
        for (int job = 0; job < count; job++) {
            submitted[job] = submit(agent, job, version);
        }
        for (int job = 0; job < count; job++) {
            awaitDeployment(agent, job, submitted[job]);
        }
    }

    private long submit(AgentClient agent, int job, long version)
            throws IOException, InterruptedException, OperatingFault {
        JsonNode response = agent.put("/v1/jobs", String.format(Locale.ROOT, """
            {"Job": {"ID": "web-%1$02d", "Type": "service", "TaskGroups": [{"Name": "app", "Count": %3$d,
             "Update": {"MaxParallel": 2, "HealthCheck": "task_states", "MinHealthyTime": 100000000,
              "HealthyDeadline": 15000000000, "ProgressDeadline": 20000000000},
             "Tasks": [{"Name": "main", "Driver": "raw_exec", "Env": {"VERSION": "%2$d"},
              "Config": {"command": "/bin/sleep", "args": ["600"]}, "Resources": {"CPU": 20, "MemoryMB": 16}}]}]}}
            """, job, version, jobSize));
        return response.path("JobModifyIndex").asLong();
    }

    private static void awaitDeployment(AgentClient agent, int job, long afterIndex)
            throws IOException, InterruptedException, OperatingFault {
        String path = String.format(Locale.ROOT, "/v1/job/web-%02d/deployment", job);
        AgentClient.TextReply latest = agent.getText(path);
        while (latest.index() <= afterIndex || !latest.text().contains("\"Status\":\"successful\"")) {
            if (latest.index() > afterIndex && latest.text().contains("\"Status\":\"failed\"")) {
                throw new IOException(path + " has failed: give the agent more nodes, or lower --jobs or --job-size");
            }
            latest = agent.getText(path + "?wait=10s&index=" + latest.index());
        }
    }
}
