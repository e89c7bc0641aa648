package dev.steppe.api;

import static dev.steppe.api.PlanningFixture.job;
import static dev.steppe.api.PlanningFixture.nodes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.PlannedWork;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.offline.BatchPlanner;
import dev.steppe.offline.OfflineRegion;
import dev.steppe.offline.PlanningSize;
import dev.steppe.search.fleet.EmbedderTerms;
import dev.steppe.search.fleet.FleetSearch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What planning keeps in memory, and its refusal if that does not fit. {@code SmallHeapTest} gives it a small heap. */
final class PlanningHeapTest {
    /** Ten nodes take 100 allocations. */
    @ParameterizedTest
    @CsvSource({"50000, false, 100, 100", "90, false, 90, 90", "101, true, 0, 0", "100, true, 100, 100"})
    void searchesOnlyForAsManyAllocationsAsTheFleetCouldTake(
            int count, boolean isGang, int itemCount, int placedCount) {
        List<Integer> itemCounts = new ArrayList<>();
        PlannedWork work = Planning.builder(nodes(10))
                .effort(1)
                .placementCost("items", 1, inventory -> {
                    itemCounts.add(inventory.allocationCount());
                    return (allocation, node) -> 0;
                })
                .build()
                .place(List.of(job("huge", count, 100).withAllAtOnce(isGang)));

        assertEquals(List.of(itemCount), itemCounts);
        assertEquals(placedCount, work.assignments().size());
        assertEquals(count == placedCount, work.isComplete());
    }

    @Test
    void theAmpleHeapHasANumberForEachNodeAndEachNamedAmount() {
        List<Node> nodes = nodes(1_000).stream()
                .map(node -> node.withAmount("of-" + node.id(), 1))
                .toList();

        long addedBytes = PlanningSize.of(nodes, List.of(), List.of()).ampleBytes()
                - PlanningSize.of(nodes(1_000), List.of(), List.of()).ampleBytes();

        assertTrue(addedBytes >= 1_000L * 1_000 * Long.BYTES, addedBytes + " bytes");
    }

    @Test
    void asksForTheRoomOfItsSearchBeforeThatBegins() {
        List<Long> askedBytes = new ArrayList<>();
        OfflineRegion region =
                new OfflineRegion(nodes(10), Set.of(), SchedulerConfig.Algorithm.BINPACK, new TreeMap<>());
        BatchPlanner planner = new BatchPlanner(
                List.of(),
                new PluginChecks(List.of()),
                EmbedderTerms.NONE,
                new FleetSearch.Defaults(0, 1),
                askedBytes::add);

        planner.place(region, List.of(job("first", 80, 100), job("second", 50_000, 100)), null);

        assertEquals(PlanningSize.leastOfSearch(180, 100), Collections.max(askedBytes));
    }

    @Test
    void countsTheAllocationsThatRunOrCouldBePlaced() {
        Job running = job("running", 3, 100);
        List<Job> jobs = List.of(job("huge", 50_000, 100), job("agent", 1, 100).withType(JobType.SYSTEM));

        assertEquals(
                new PlanningSize(10, 3, 3 + 100 + 10, 1),
                PlanningSize.of(nodes(10), PlanningFixture.on(running, 0, 1, 2), jobs));
    }

    @ParameterizedTest
    @ValueSource(strings = {"place", "place with a goal", "rebalance", "rearrange"})
    void namesTheHeapToGiveWhenItRunsOutOfMemory(String entrance) {
        Planning planning = Planning.builder(nodes(2))
                .running(PlanningFixture.on(job("running", 2, 100), 0, 1))
                .loadCost("greedy", 1, inventory -> {
                    throw new OutOfMemoryError();
                })
                .build();
        List<Job> jobs = List.of(job("new", 0, 100));
        RebalanceGoal goal = RebalanceGoal.compact();

        String message = assertThrows(IllegalArgumentException.class, () -> {
                    switch (entrance) {
                        case "place" -> planning.place(jobs);
                        case "place with a goal" -> planning.place(jobs, goal);
                        case "rebalance" -> planning.rebalance(goal, 1);
                        default -> planning.rearrange(goal, 1);
                    }
                })
                .getMessage();

        assertTrue(
                message.matches(
                        "planning up to 2 allocations on 2 nodes does not fit the heap of \\d+ MiB: give Java -Xmx\\d+m, .*"),
                message);
    }
}
