package dev.steppe.api;

import static dev.steppe.api.PlanningFixture.job;
import static dev.steppe.api.PlanningFixture.jobs;
import static dev.steppe.api.PlanningFixture.nodes;
import static dev.steppe.api.PlanningFixture.on;
import static dev.steppe.api.PlanningFixture.preferring;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.PlannedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The order in which {@link Planning} places jobs, what its search leaves alone, and the input that it refuses. */
final class PlacingRulesTest {
    private static final Job LICENSED = Job.of(
            "licensed", TaskGroup.of("g", 2, Task.of("run", "exec", 10, 10).withLimit("nuke", 1)));

    /** Fills two nodes, but not if the largest jobs come first. */
    private static final List<Job> TIGHT = jobs(400, 400, 300, 300, 300, 300);

    /** Enough for a few allocations. */
    private static Planning.Builder searching(int nodeCount) {
        return Planning.builder(nodes(nodeCount)).effort(1);
    }

    private static String placed(Planning.Builder builder, Job... jobs) {
        return builder.build().place(List.of(jobs)).assignments().toString();
    }

    private static String refusal(Planning.Builder builder, Job... jobs) {
        return assertThrows(IllegalArgumentException.class, () -> placed(builder, jobs))
                .getMessage();
    }

    private static Job gang(int count, int cpuMhz) {
        return job("gang", count, cpuMhz).withAllAtOnce(true);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void placesAnImportantJobRatherThanALargerOneOrSeveralOthers(int effort) {
        Planning.Builder planning = Planning.builder(nodes(1)).effort(effort);
        Job urgent = job("urgent", 1, 600).withPriority(51);
        assertEquals("[urgent.g[0] on n0]", placed(planning, job("large", 1, 900), urgent));
        assertEquals("[urgent.g[0] on n0]", placed(planning, job("several", 2, 500), urgent));
    }

    @Test
    void placesTheLargestJobsFirst() {
        assertTrue(Planning.builder(nodes(2))
                .effort(0)
                .build()
                .place(jobs(300, 300, 700, 700))
                .isComplete());
    }

    @Test
    void placesSystemJobsAndGangsBeforeLargerJobs() {
        Job large = job("large", 1, 950);
        assertEquals(
                "[agent.g[0] on n0]",
                placed(searching(1), large, job("agent", 1, 100).withType(JobType.SYSTEM)));
        assertEquals("[gang.g[0] on n0, gang.g[1] on n0]", placed(searching(1), large, gang(2, 100)));
    }

    @Test
    void placesNoPartOfAGang() {
        PlannedWork work = searching(2).build().place(List.of(gang(3, 600)));
        assertEquals(List.of(), work.assignments());
        assertEquals(Set.of(JobKey.of("gang")), work.failures().keySet());
    }

    @Test
    void savesNoNodeAgainstAnAffinity() {
        assertEquals(
                "[a.g[0] on n1, b.g[0] on n2]",
                placed(searching(3), preferring("r1", job("a", 1, 10)), preferring("r2", job("b", 1, 10))));
    }

    @Test
    void savesNoNodeWhenItSpreads() {
        Planning planning =
                searching(3).algorithm(SchedulerConfig.Algorithm.SPREAD).build();
        assertEquals(3, planning.place(jobs(10, 10, 10)).usedNodeCount());
    }

    @Test
    void givesALeavingNodeNoWork() {
        assertEquals("[web.g[0] on n1]", placed(searching(2).leaving(List.of("n0")), job("web", 2, 600)));
    }

    @Test
    void searchesForATightArrangementOnlyOnTheNodesThatStay() {
        List<Node> nodes = new ArrayList<>(nodes(2));
        nodes.add(Node.of("large", "dc1", new Resources(3_000, 3_000, 100_000)));
        Planning planning =
                Planning.builder(nodes).leaving(List.of("large")).effort(1).build();
        assertTrue(planning.place(TIGHT).isComplete());
    }

    @Test
    void searchesForRoomForTheMoreImportantJobFirst() {
        List<Job> jobs = new ArrayList<>(TIGHT);
        jobs.add(job("low", 1, 250).withPriority(10));
        assertEquals(
                Set.of(JobKey.of("low")),
                searching(2).build().place(jobs).failures().keySet());
    }

    @Test
    void searchesWithinWhatACheckOfNeighboursAllows() {
        Set<Job> friends = Set.of(TIGHT.get(0), TIGHT.get(3), TIGHT.get(4));
        Planning planning = Planning.builder(nodes(3))
                .neighbourCheck((node, job, group, others) -> {
                    boolean meetsFirst = job.equals(TIGHT.get(0))
                            || others.stream().anyMatch(other -> other.job().equals(TIGHT.get(0)));
                    boolean areFriends =
                            friends.contains(job) && others.stream().allMatch(other -> friends.contains(other.job()));
                    return meetsFirst && !areFriends ? "j0 runs only beside its friends" : null;
                })
                .build();
        assertEquals(2, planning.place(TIGHT).usedNodeCount());
    }

    @Test
    void evictsNoRunningWork() {
        Planning.Builder full = searching(1).running(on(job("low", 1, 600).withPriority(10), 0));
        assertEquals("[]", placed(full, job("urgent", 1, 600).withPriority(90)));
    }

    @Test
    void countsTheRunningWorkAgainstALimit() {
        assertEquals("[]", placed(searching(1).limit("nuke", 1).running(on(LICENSED, 0)), LICENSED));
        assertEquals(
                "the running work holds 2 of the limit nuke, of which 1 are free; raise the limit",
                refusal(searching(1).limit("nuke", 1).running(on(LICENSED, 0, 0))));
    }

    @Test
    void refusesJobsThatItCannotPlaceAsAnEngineWould() {
        Job web = job("web", 1, 10);
        assertEquals("job default/web is listed twice; list it once", refusal(searching(1), web, web));
        assertTrue(refusal(searching(1), LICENSED).contains("the limit \"nuke\", which does not exist"));
        assertTrue(refusal(searching(1), web.withPriority(0)).startsWith("job default/web: "));
        assertTrue(refusal(searching(1), web.withType(JobType.BATCH).afterEndOf("other"))
                .endsWith("submit it to an engine"));
        assertTrue(refusal(searching(1).running(on(web, 0)), job("web", 1, 20))
                .contains("differs from its running work in more than higher counts"));
    }

    @Test
    void refusesRunningWorkThatCannotBeTrue() {
        List<Assignment> mixed =
                List.of(Assignment.of(job("web", 2, 10), "g", 0, "n0"), Assignment.of(job("web", 2, 20), "g", 1, "n0"));
        assertTrue(refusal(searching(1).running(mixed)).contains("runs with two specifications"));
        Job fast = Job.of(
                "fast", TaskGroup.of("g", 2, Task.of("run", "exec", 10, 10).withAmount("mbit", 600)));
        assertTrue(refusal(searching(1).running(on(fast, 0, 0))).startsWith("fast.g[1] does not fit on node n0"));
        assertEquals(
                "the leaving node n7 is unknown; list it among the nodes",
                refusal(searching(1).leaving(List.of("n7"))));
    }

    @Test
    void takesThePortsOfRunningWorkAsTheyAreGiven() {
        NetworkAsk anyPort = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 0, 0, "", false)));
        Job web = Job.of(
                "web", job("web", 2, 10).groups().get(0).withNeeds(new GroupNeeds(anyPort, List.of(), false, false)));
        List<Assignment> placed = searching(1).build().place(List.of(web)).assignments();
        assertEquals("[]", placed(searching(1).running(placed), web));

        Assignment first = placed.get(0);
        List<Assignment> clashing = List.of(first, placed.get(1).withHeld(first.held()));
        assertTrue(refusal(searching(1).running(clashing)).contains("is not free"));
    }
}
