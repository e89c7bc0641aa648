package dev.steppe.agent.routes.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.log.AgentLog;
import dev.steppe.agent.routing.Responses;
import dev.steppe.base.OperatingFault;
import dev.steppe.jobspec.JobReading;
import dev.steppe.jobspec.JobRequest;
import dev.steppe.model.job.StrategyFields;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** How an agent hosts a simulator; {@code PlacementApiTest} runs the real one. */
final class RehearsalRoutesTest {
    private static final System.Logger LOG = System.getLogger("dev.steppe");

    private static Rehearser.Scenario scenario() throws JobRequest.Malformed {
        String body = "{'Job': {'ID': 'j', 'TaskGroups': [{'Name': 'g', 'Tasks': [{'Name': 't', 'Driver': 'exec'}]}]}}";
        JobReading reading = JobRequest.read(body.replace('\'', '"').getBytes(StandardCharsets.UTF_8), "")
                .reading();
        return new Rehearser.Scenario(((JobReading.Accepted) reading).job(), List.of(), 1, 1);
    }

    @Test
    void refusesWithoutASimulator() throws Exception {
        RehearsalRoutes routes = new RehearsalRoutes(null, StrategyFields.NONE);
        Rehearser.Scenario scenario = scenario();
        assertEquals(
                501,
                assertThrows(RequestRefused.class, () -> routes.start(scenario)).status());
    }

    @Test
    void runsOneAtATimeAndMutesOnlyItsThread() throws Exception {
        CompletableFuture<Void> hasBegun = new CompletableFuture<>();
        CompletableFuture<Void> mayEnd = new CompletableFuture<>();
        Rehearser simulator = (scenario, isOverdue) -> {
            LOG.log(System.Logger.Level.WARNING, "rehearsal: simulated");
            hasBegun.complete(null);
            mayEnd.join();
            throw new OperatingFault("it does not fit");
        };
        RehearsalRoutes routes = new RehearsalRoutes(simulator, StrategyFields.NONE);
        Rehearser.Scenario scenario = scenario();
        List<String> lines = new CopyOnWriteArrayList<>();
        Runnable unfollow = AgentLog.follow(System.Logger.Level.WARNING, line -> lines.add(line.message()));
        try {
            CompletableFuture<?> first = routes.start(scenario).toCompletableFuture();
            hasBegun.join();
            LOG.log(System.Logger.Level.WARNING, "rehearsal: real");
            assertEquals(
                    429,
                    assertThrows(RequestRefused.class, () -> routes.start(scenario))
                            .status());
            mayEnd.complete(null);
            assertEquals(400, statusOf(first));
            assertEquals(400, statusOf(routes.start(scenario).toCompletableFuture()));
        } finally {
            unfollow.run();
        }
        assertEquals(
                List.of("rehearsal: real"),
                lines.stream().filter(line -> line.startsWith("rehearsal:")).toList());
    }

    private static int statusOf(CompletableFuture<?> refused) {
        return Responses.refused(assertThrows(CompletionException.class, refused::join))
                .status();
    }
}
