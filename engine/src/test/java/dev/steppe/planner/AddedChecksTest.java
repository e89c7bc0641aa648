package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.nodesOf;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.service;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.feasible.NeighbourCheck;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.EvaluationRun.Step;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a planner does for the checks of embedders, which apply does not run. Both nodes are of one family. */
final class AddedChecksTest {
    private static final Job WEB = service("web", 2, 1);

    private PlannerFixture region = new PlannerFixture();

    private static Planner refusing(String nodeId) {
        FeasibilityCheck check = (node, job, group) -> node.id().equals(nodeId) ? "unwanted" : null;
        return new Planner(PlannerConfig.DEFAULT, List.of(), new PluginChecks(List.of(check)));
    }

    private void registerTwins() {
        region.world.nodes(EngineWorld.node("a", 1_000), EngineWorld.node("b", 1_000));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checksEachNodeOnceACheckTellsTwinsApart(boolean isQueued) {
        registerTwins();
        Evaluation evaluation = region.world.submit(WEB);
        Planner planner = refusing("b");
        PlanAttempt attempt = isQueued
                ? planner.attempt(evaluation, region.view(), Claims.NONE, QueuePosition.LAST)
                : planner.attempt(evaluation, region.view());

        assertEquals(List.of("a"), nodesOf(attempt));
        assertEquals(Map.of("unwanted", 1), attempt.failures().get(0).filteredBy());
    }

    @Test
    void countsTheWorkOfBothSearches() {
        registerTwins();
        Evaluation evaluation = region.world.submit(WEB);
        Planner once = refusing("none");
        Planner twice = refusing("b");
        assertEquals(List.of(0L, 0L), List.of(once.visitedNodeCount(), once.copiedNodeCount()));
        once.attempt(evaluation, region.view());
        twice.attempt(evaluation, region.view());

        assertTrue(once.visitedNodeCount() > 0 && twice.visitedNodeCount() > once.visitedNodeCount());
        assertEquals(2, once.copiedNodeCount());
        assertEquals(4, twice.copiedNodeCount());
    }

    @Test
    void updatesInPlaceOnlyWhereTheCheckAgrees() {
        registerTwins();
        List<Allocation> running = region.run(WEB);
        Evaluation evaluation = region.world.submit(WEB.withPriority(60));
        Plan plan = planOf(refusing("b").attempt(evaluation, region.view()));

        assertEquals(
                List.of(running.get(0).id()),
                plan.updates().stream().map(Plan.InPlace::id).toList());
    }

    @ParameterizedTest
    @CsvSource({"3, true, true", "3, false, false", "2, true, false"})
    void bindsAnUpdateToTheNodeThatItHasChecked(int level, boolean hasChecks, boolean isBound) {
        region = new PlannerFixture(level);
        registerTwins();
        region.run(WEB);
        Evaluation evaluation = region.world.submit(WEB.withPriority(60));
        Planner planner = hasChecks ? refusing("none") : region.planner;

        assertEquals(
                isBound ? region.view().node("a").specIndex() : 0,
                planOf(planner.attempt(evaluation, region.view()))
                        .updates()
                        .get(0)
                        .nodeSpecIndex());
    }

    @Test
    void aCheckOfNeighboursWaitsForThePlansInFlight() {
        registerTwins();
        NeighbourCheck check = (node, job, group, neighbours) -> null;
        Planner planner = new Planner(PlannerConfig.DEFAULT, List.of(), new PluginChecks(List.of(check)));
        EvaluationRun first = EvaluationRun.pipelined(planner, region.world.submit(service("first", 1, 1)), 0);
        EvaluationRun second = EvaluationRun.pipelined(planner, region.world.submit(service("second", 1, 1)), 0);

        assertInstanceOf(Step.Submit.class, first.plan(region.view()));
        assertFalse(second.isNewEnough(region.view()));
        first.abandoned();
        assertTrue(second.isNewEnough(region.view()));
    }
}
