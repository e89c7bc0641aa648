package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.nodesOf;
import static dev.steppe.planner.PlannerFixture.onNode;
import static dev.steppe.planner.PlannerFixture.placesOf;
import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.PlannerFixture.withTask;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.each;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.reconcile.JobFixture;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What one plan takes of a quota and of the region's limits. */
final class PlanBudgetTest {
    private PlannerFixture region = new PlannerFixture();

    private static Job seated(Job job, int seatCount) {
        return withTask(job, task -> task.withLimit("seats", seatCount));
    }

    private static Job rolling(Job job, int maxParallel) {
        return each(job, group -> group.withUpdate(JobFixture.rolling(maxParallel)));
    }

    private static Job pinning(Job job) {
        return withTask(
                job, task -> Task.of("t", "exec", 0, 100).with(new TaskNeeds(1, 0, 0, List.of()), TaskLife.MAIN));
    }

    private static Node withCores(String id, int count, int coreMhz) {
        Equipment.Cores cores =
                new Equipment.Cores(IntStream.range(0, count).boxed().toList(), coreMhz);
        return Node.of(id, "dc1", new Resources(count * coreMhz, 10_000, 100_000)).toBuilder()
                .equipment(Equipment.PLAIN.toBuilder().cores(cores).build())
                .build();
    }

    private static Map<String, Integer> reasonsOf(PlanAttempt attempt) {
        return attempt.failures().get(0).exhaustedBy();
    }

    @Test
    void placesUpToTheQuotaAndNamesIt() {
        region.nodes(16);
        region.quota(QuotaLimit.of(2_000, 0));
        PlanAttempt attempt = region.attempt(service("web", 5, 1));

        assertEquals(2, nodesOf(attempt).size());
        assertEquals(3, attempt.failures().get(0).unplacedCount());
        assertEquals(Map.of("quota q: cpu exhausted (3000 needed > 2000 limit)", 0), reasonsOf(attempt));
        assertTrue(attempt.shortfall().lacksQuota());
    }

    @Test
    void aFullNodeIsNotBlamedOnTheQuota() {
        region.nodes(2);
        region.quota(QuotaLimit.of(9_000, 0));
        PlanAttempt attempt = region.attempt(service("web", 3, 1));

        assertEquals(Map.of("cpu", 1), reasonsOf(attempt));
        assertFalse(attempt.shortfall().lacksQuota());
    }

    @Test
    void stopsAndPredecessorsPassTheirQuotaOn() {
        region.nodes(16);
        region.quota(QuotaLimit.of(4_000, 0));
        region.run(Job.of("web", group("kept", 1, 2), group("dropped", 1, 2)));

        assertEquals(
                List.of("kept0 n0", "new0 n0"),
                placesOf(region.attempt(Job.of("web", group("kept", 1, 1), group("new", 2, 3)))));
    }

    @Test
    void aPredecessorThatStaysKeepsItsQuota() {
        region.nodes(16);
        region.quota(QuotaLimit.of(3_000, 0));
        region.run(service("web", 1, 2));

        assertEquals(List.of("new0 n0"), placesOf(region.attempt(Job.of("web", group("g", 1, 4), group("new", 3, 1)))));
    }

    @Test
    void aFailedPredecessorHasNoQuotaToPassOn() {
        region.nodes(16);
        region.quota(QuotaLimit.of(1_000, 0));
        Job job = service("web", 1, 1);
        region.report(region.run(job).get(0), ClientStatus.FAILED);
        region.run(service("other", 1, 1));
        region.world.pass(60_000);

        assertEquals(List.of(), nodesOf(region.attemptAgain(job)));
    }

    @Test
    void prefersANodeWhoseCoresTheQuotaAllows() {
        region.world.nodes(withCores("fast", 1, 3_000), withCores("slow", 8, 1_000));
        region.quota(QuotaLimit.of(2_500, 0));
        PlanAttempt attempt = region.attempt(pinning(service("web", 3, 1)));

        assertEquals(List.of("slow", "slow"), nodesOf(attempt));
        assertNotNull(attempt.failures().get(0).quotaShortage());
    }

    @Test
    void evictsForCoresOnANodeThatTheQuotaCanAllow() {
        region.allowPreemption();
        region.world.nodes(withCores("fast", 1, 3_000), withCores("slow", 8, 1_000));
        region.quota(QuotaLimit.of(2_000, 0));
        region.run(batch("low", 10, 2, 1).withConstraints(List.of(new Constraint("${node.unique.id}", "=", "slow"))));
        PlanAttempt attempt = region.attempt(pinning(batch("high", 90, 3, 1)));

        assertEquals(List.of("slow", "slow"), nodesOf(attempt));
        assertEquals(2, planOf(attempt).evictions().size());
        region.commit(attempt);
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 1"})
    void evictsForAQuotaFromLevel3On(int level, int placedCount) {
        region = new PlannerFixture(level);
        region.allowPreemption();
        region.nodes(16);
        region.quota(QuotaLimit.of(2_000, 0));
        region.run(batch("low", 10, 1, 2));

        assertEquals(
                placedCount, nodesOf(region.attempt(batch("high", 90, 2, 2))).size());
    }

    @Test
    void evictsNothingForAQuotaWithoutANode() {
        region.allowPreemption();
        region.nodes(16);
        region.quota(QuotaLimit.of(2_000, 0));
        region.run(batch("low", 10, 1, 2));

        assertNull(region.attempt(batch("high", 90, 1, 2).withConstraints(onNode("=", "none")))
                .plan());
    }

    @Test
    void groupsShareALimitAndNameIt() {
        region.nodes(16);
        region.write(RegionLimits.put("seats", 7));
        PlanAttempt attempt = region.attempt(seated(Job.of("web", group("a", 2, 1), group("b", 3, 1)), 2));

        assertEquals(List.of("a0 n0", "a1 n0", "b0 n0"), placesOf(attempt));
        assertEquals(Map.of("limit seats", 0), reasonsOf(attempt));
        assertEquals(2, attempt.failures().get(0).unplacedCount());
    }

    @ParameterizedTest
    @CsvSource({"2, 2", "3, 1", "4, 0"})
    void aSuccessorNeedsOnlyWhatItsPredecessorLacksOfALimit(int seatCount, int placedCount) {
        region.nodes(16);
        region.write(RegionLimits.put("seats", 5));
        region.run(seated(service("web", 2, 1), 2));

        assertEquals(
                placedCount,
                nodesOf(region.attempt(seated(service("web", 2, 2), seatCount))).size());
    }

    @Test
    void aMigrationInheritsALimitThatANewSiblingLacks() {
        region.nodes(16);
        region.write(RegionLimits.put("seats", 1));
        Job job = seated(service("web", 2, 1), 1);
        region.migrate(region.run(job).get(0));

        assertEquals(List.of("g0 n0"), placesOf(region.attemptAgain(job)));
    }

    /** Two allocations run, the next version wants five, and three may be placed at a time or be lacking. */
    @ParameterizedTest
    @CsvSource({"2, 9, 2", "4, 9, 1", "5, 9, 0", "9, 2, 2", "9, 4, 1", "9, 5, 0"})
    void onlyNewAllocationsThatTheBudgetsAdmitTakeTurnsOfAnUpdate(int quotaCores, int seatCount, int replacedCount) {
        region.nodes(16);
        region.quota(QuotaLimit.of(quotaCores * 1_000, 0));
        region.write(RegionLimits.put("seats", seatCount));
        List<Allocation> running = region.run(seated(service("web", 2, 1), 1));
        Job next = each(seated(service("web", 5, 1), 1), group -> group.withDiskMb(500));
        assertEquals(List.of(), planOf(region.attempt(rolling(next, 3))).stops());

        running.forEach(row -> region.world.report(row, Allocation.ClientStatus.RUNNING, Allocation.Health.UNHEALTHY));

        assertEquals(
                replacedCount, planOf(region.attempt(rolling(next, 3))).stops().size());
    }

    @ParameterizedTest
    @CsvSource({"2, 9, true", "9, 2, true", "3, 3, false"})
    void plansInFlightUseUpBudgets(int quotaCores, int seatCount, boolean waits) {
        region.nodes(16);
        region.quota(QuotaLimit.of(quotaCores * 1_000, 0));
        region.write(RegionLimits.put("seats", seatCount));
        Job foreign = service("foreign", 4, 1).named(new JobKey("other", "foreign"), "foreign");
        List<EvaluationRun> runs = Stream.of(foreign, seated(service("a", 2, 1), 1), seated(service("b", 1, 1), 1))
                .map(job -> EvaluationRun.pipelined(region.planner, region.world.submit(job), 0))
                .toList();

        assertInstanceOf(Step.Submit.class, runs.get(0).plan(region.view()));
        assertInstanceOf(Step.Submit.class, runs.get(1).plan(region.view()));
        assertEquals(waits, runs.get(2).plan(region.view()) instanceof Step.Await);
    }

    @Test
    void reservedCoresTakeTheCpuOfTheirOwnNode() {
        region.world.nodes(withCores("slow", 1, 1_000), withCores("fast", 2, 3_000));
        TaskGroup pinned = pinning(service("web", 2, 1)).groups().get(0);

        assertEquals(
                List.of("g0 slow", "g1 fast"), placesOf(region.attempt(Job.of("web", pinned, group("rest", 1, 4)))));
    }
}
