package dev.steppe.endtoend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.dev.ApiClient;
import dev.steppe.processes.StartsProcesses;
import dev.steppe.waiting.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Rollouts over a region of this build, "new", and a region whose agent is the program of release 1.1.0, "old". Each
 * test has a job of its own, whose task has the name of its release in its environment.
 */
@Tag("system")
@StartsProcesses
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class MixedFederationTest {
    private static final Path RELEASE =
            Path.of(System.getProperty("steppe.releases", "../../shared/compat"), "3a3724e04", "steppe.jar");
    private static final String NEW = "new";
    private static final String OLD = "old";
    private static final String JOB = """
            job "%s" {
              multiregion {
                strategy {
                  max_parallel = 1
                  %s
                }
                region "%s" {}
                region "%s" {}
              }
              update {
                auto_revert      = true
                min_healthy_time = "100ms"
              }
              task "main" {
                driver = "raw_exec"
                env { RELEASE = "%s" }
                config {
                  command = "sleep"
                  args    = ["600"]
                }
                resources {
                  cpu    = 20
                  memory = 16
                }
              }
            }
            """;
    private static final String APPROVAL = "approval = \"first\"";

    @TempDir
    private static Path directory;

    private static AgentFixture releasedAgents;
    private static LocalAgents presentAgents;
    private static FederationFixture federation;
    private static RunningAgent oldAgent;

    /** A job that is rolled out in {@code first}, and then in the other region. */
    private record Job(String id, String first) {
        String second() {
            return otherThan(first);
        }

        void submit(String region, String release, String strategy) throws IOException {
            federation
                    .steppe(region, "job run -detach " + file(release, strategy))
                    .endedWith(0);
        }

        Path file(String release, String strategy) throws IOException {
            String content = JOB.formatted(id, strategy, first, second(), release);
            return Files.writeString(directory.resolve(id + ".nomad"), content);
        }

        void approve(String region) {
            federation
                    .steppe(region, "rollout release " + id + " --only " + first)
                    .endedWith(0);
        }

        /** Both regions must show that both have succeeded, and run the release. */
        void awaitSuccess(String release) throws Exception {
            for (String region : List.of(NEW, OLD)) {
                awaitStatus(region, "successful", "successful");
                awaitRunning(region, release);
            }
        }

        void awaitApproval(String release) throws Exception {
            awaitRunning(first, release);
            for (String region : List.of(NEW, OLD)) {
                awaitStatus(region, "running", "pending");
                federation
                        .api(region)
                        .await(
                                "/v1/rollout/" + id,
                                rollout -> rollout.at("/Regions/0/WaitsFor")
                                        .asText()
                                        .contains("approval"));
            }
        }

        void awaitStatus(String region, String... statuses) throws Exception {
            federation
                    .api(region)
                    .await(
                            "/v1/rollout/" + id,
                            rollout -> rollout.path("Regions")
                                    .valueStream()
                                    .map(part -> part.path("Status").asText())
                                    .toList()
                                    .equals(List.of(statuses)));
        }

        void awaitRunning(String region, String release) {
            ApiClient api = federation.api(region);
            Eventually.equal(List.of(release), () -> releases(api, "running"));
        }

        /** The releases of a region's allocations that have this status, sorted. */
        List<String> releases(ApiClient api, String status) throws Exception {
            List<String> releases = new ArrayList<>();
            for (JsonNode row : api.await("/v1/job/" + id + "/allocations")) {
                if (row.path("ClientStatus").asText().equals(status)) {
                    JsonNode allocation =
                            api.read("/v1/allocation/" + row.path("ID").asText());
                    releases.add(allocation
                            .at("/Job/TaskGroups/0/Tasks/0/Env/RELEASE")
                            .asText());
                }
            }
            return releases.stream().sorted().toList();
        }
    }

    @BeforeAll
    static void startRegions() throws Exception {
        assumeTrue(Files.exists(RELEASE), "no jar of the release at " + RELEASE);
        releasedAgents = AgentFixture.ofJar(directory, RELEASE);
        presentAgents = new LocalAgents(directory);
        federation = new FederationFixture(releasedAgents.host(), List.of(NEW, OLD));
        String port = "ports { http = %d }\n".formatted(federation.httpPort(OLD));
        oldAgent = releasedAgents.start(OLD, port + federation.server(OLD, "") + FederationFixture.CLIENT);
        String address = "bind_addr = \"%s\"\n".formatted(releasedAgents.host());
        federation.start(presentAgents, NEW, address + FederationFixture.CLIENT);
        oldAgent.ready();
        federation.awaitLinks();
    }

    @AfterAll
    static void stopRegions() {
        if (releasedAgents != null) {
            presentAgents.close();
            releasedAgents.close();
            assertEquals(List.of(), presentAgents.halts());
        }
    }

    @ParameterizedTest
    @CsvSource({"new, old", "old, new"})
    void aCorrectionSupersedesAVersionThatAwaitsItsApproval(String receiver, String first) throws Exception {
        Job job = new Job("corrected-" + receiver + "-" + first, first);
        String other = otherThan(receiver);
        job.submit(receiver, "stable", APPROVAL);
        job.awaitApproval("stable");
        job.approve(other);
        job.awaitSuccess("stable");

        job.submit(receiver, "bad", APPROVAL);
        job.awaitApproval("bad");
        job.submit(other, "corrected", APPROVAL);
        job.awaitApproval("corrected");
        job.awaitRunning(job.second(), "stable");
        job.approve(receiver);
        job.awaitSuccess("corrected");
        assertEquals(List.of("stable"), job.releases(federation.api(job.second()), "complete"));
    }

    @ParameterizedTest
    @ValueSource(strings = {NEW, OLD})
    void aRevertNeedsNoApprovalUnlessTheOldRegionReceivesIt(String first) throws Exception {
        Job job = new Job("reverted-" + first, first);
        job.submit(OLD, "stable", APPROVAL);
        job.awaitApproval("stable");
        job.approve(OLD);
        job.awaitSuccess("stable");

        job.submit(OLD, "bad", APPROVAL);
        job.awaitApproval("bad");
        federation.steppe(NEW, "job revert -detach " + job.id() + " 0").endedWith(0);
        job.awaitSuccess("stable");

        job.submit(NEW, "worse", APPROVAL);
        job.awaitApproval("worse");
        federation.steppe(OLD, "job revert -detach " + job.id() + " 0").endedWith(0);
        job.awaitApproval("stable");
        job.approve(NEW);
        job.awaitSuccess("stable");
        assertEquals(List.of(), job.releases(federation.api(job.second()), "complete"));
    }

    @Test
    void theOldRegionCatchesUpAfterItWasDeferred() throws Exception {
        Job job = new Job("deferred", NEW);
        job.submit(NEW, "stable", "");
        job.awaitSuccess("stable");

        oldAgent.kill();
        try {
            federation
                    .steppe(NEW, "job run --defer old " + job.file("next", ""))
                    .endedWith(0);
            job.awaitStatus(NEW, "successful", "deferred");
            job.awaitRunning(NEW, "next");
        } finally {
            oldAgent = releasedAgents.start(OLD).ready();
        }
        job.awaitRunning(OLD, "next");
        job.awaitStatus(NEW, "successful", "successful");
        job.awaitStatus(OLD, "successful", "successful");

        job.submit(OLD, "last", "");
        job.awaitSuccess("last");
    }

    private static String otherThan(String region) {
        return region.equals(OLD) ? NEW : OLD;
    }
}
