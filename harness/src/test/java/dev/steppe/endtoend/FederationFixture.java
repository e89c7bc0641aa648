package dev.steppe.endtoend;

import dev.steppe.agent.dev.ApiClient;
import dev.steppe.agent.dev.RolloutRows;
import dev.steppe.agent.process.AgentProcess;
import dev.steppe.base.OperatingFault;
import dev.steppe.cli.CommandRun;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** The addresses and settings of regions with one server each, which all name each other. A restart keeps them. */
public final class FederationFixture {
    /** Lets the agent of a server run processes too. */
    static final String CLIENT = """
            client {
              enabled = true
              options = { "driver.raw_exec.enable" = "1", "driver.allowlist" = "raw_exec" }
            }
            """;

    private static final String SERVER = """
            region = "%s"
            server {
              enabled = true
              members = { "1" = "%s:%d" }
              %s
            }
            """;
    private static final String OTHER_REGION = """
            other_region "%1$s" {
              members = { "1" = "%2$s:%3$d" }
              http    = "%2$s:%4$d"
            }
            """;
    private static final int PORTS_OF_REGION = 4;

    private final String host;
    private final List<String> regions;
    private final int firstPort;

    public FederationFixture(String... regions) throws OperatingFault {
        this("127.0.0.1", List.of(regions));
    }

    /** The agents must be bound to {@code host}. */
    FederationFixture(String host, List<String> regions) throws OperatingFault {
        this.host = host;
        this.regions = regions;
        firstPort = LocalAgents.firstOf(PORTS_OF_REGION * regions.size());
    }

    int serverPort(String region) {
        return firstPort + PORTS_OF_REGION * regions.indexOf(region);
    }

    int httpPort(String region) {
        return serverPort(region) + 2;
    }

    public String address(String region) {
        return "http://" + host + ":" + httpPort(region);
    }

    public ApiClient api(String region) {
        return new ApiClient(address(region));
    }

    /** What the file of a region's server needs beside its HTTP port, with {@code settings} in its server block. */
    String server(String region, String settings) {
        return SERVER.formatted(region, host, serverPort(region), settings)
                + regions.stream()
                        .filter(other -> !other.equals(region))
                        .map(other -> OTHER_REGION.formatted(other, host, serverPort(other), httpPort(other)))
                        .collect(Collectors.joining());
    }

    /** Starts a region's server with further {@code blocks}, and waits until it is ready. */
    public AgentProcess start(LocalAgents agents, String region, String blocks) throws OperatingFault, IOException {
        AgentProcess agent = agents.start(region, httpPort(region), server(region, "") + blocks);
        LocalAgents.ready(agent);
        return agent;
    }

    /** Waits until each region reaches all others. Before that, a job of several regions may be refused. */
    public void awaitLinks() {
        for (String region : regions) {
            ApiClient api = api(region);
            Eventually.equal(
                    Collections.nCopies(regions.size(), "alive"),
                    () -> api.await("/v1/agent/members").path("Members").findValuesAsText("Status"));
        }
    }

    /** Runs a command against a region. Its words are separated by blanks. */
    public CommandRun steppe(String region, String line) {
        return CommandRun.merged(line.split(" ", -1), "--address", address(region));
    }

    /** Waits until a region shows the rollout of the job with these {@link RolloutRows}. */
    void awaitRows(String region, String job, String... rows) {
        ApiClient api = api(region);
        Eventually.equal(List.of(rows), () -> RolloutRows.of(api.await("/v1/rollout/" + job)));
    }
}
