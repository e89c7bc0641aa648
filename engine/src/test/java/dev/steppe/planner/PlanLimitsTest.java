package dev.steppe.planner;

import static dev.steppe.planner.PlannerFixture.planOf;
import static dev.steppe.planner.PlannerFixture.service;
import static dev.steppe.planner.SteppedFleet.awaited;
import static dev.steppe.planner.SteppedFleet.batch;
import static dev.steppe.planner.SteppedFleet.gang;
import static dev.steppe.planner.SteppedFleet.group;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.placement.Waiting;
import dev.steppe.rank.Shard;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A plan takes as many changes as fit, to the byte and the row, and leaves the rest to the next plan. */
final class PlanLimitsTest {
    private static final Job WEB = service("web", 3, 1);

    private final PlannerFixture region = new PlannerFixture();

    /** Makes changes of one kind due. */
    enum Changes {
        NEW_GROUPS,
        REPLACEMENTS,
        UPDATES_IN_PLACE,
        STOPS,
        MARKS,
        EVICTIONS
    }

    private Evaluation cause(Changes changes) {
        region.allowPreemption();
        region.nodes(8);
        region.run(awaited(WEB, false));
        switch (changes) {
            case NEW_GROUPS -> {
                return region.world.submit(Job.of("new", group("first", 2, 1), group("second", 2, 1)));
            }
            case EVICTIONS -> {
                return region.world.submit(batch("high", 90, 4, 2));
            }
            case REPLACEMENTS -> region.world.submit(service("web", 3, 2));
            case UPDATES_IN_PLACE -> region.world.submit(WEB.withPriority(60));
            case STOPS -> region.write(new Command.StopJob(WEB.key()));
            case MARKS -> region.world.status(NodeStatus.DISCONNECTED, "n0");
        }
        return region.world.requestEvaluation(WEB.key());
    }

    private PlanAttempt within(int rowsMax, long bytesMax, Evaluation evaluation) {
        return new Planner(new PlannerConfig(Shard.WHOLE, rowsMax, (int) bytesMax, 10))
                .attempt(evaluation, region.view());
    }

    private static int changeCount(PlanAttempt attempt) {
        Plan plan = planOf(attempt);
        return Math.max(plan.places().size(), plan.stops().size())
                + plan.updates().size()
                + plan.marks().size();
    }

    @ParameterizedTest
    @EnumSource
    void oneByteLessPutsOffOneChange(Changes changes) {
        Evaluation evaluation = cause(changes);
        PlanAttempt whole = region.planner.attempt(evaluation, region.view());
        long sizeBytes = PlanSize.of(planOf(whole));
        PlanAttempt shorter = within(100, sizeBytes - 1, evaluation);

        assertEquals(whole, within(100, sizeBytes, evaluation));
        assertEquals(changeCount(whole) - 1, changeCount(shorter));
        assertTrue(shorter.hasMore());
    }

    @ParameterizedTest
    @CsvSource({"REPLACEMENTS, 3, 1", "REPLACEMENTS, 4, 2", "UPDATES_IN_PLACE, 2, 2", "STOPS, 2, 2", "MARKS, 1, 3"})
    void aReplacementTakesTwoRowsAndAMarkNone(Changes changes, int rowsMax, int changeCount) {
        assertEquals(changeCount, changeCount(within(rowsMax, 100_000, cause(changes))));
    }

    @ParameterizedTest
    @CsvSource({"2, 1, 0", "3, 2, 0", "4, 2, 1"})
    void stopsComeFirstThenUpdatesThenPlacements(int rowsMax, int updateCount, int placeCount) {
        region.nodes(8);
        region.run(WEB);
        Evaluation evaluation = region.world.submit(Job.of("web", group("g", 2, 1), group("new", 2, 1)));
        Plan plan = planOf(within(rowsMax, 100_000, evaluation));

        assertEquals(
                List.of(1, updateCount, placeCount),
                List.of(
                        plan.stops().size(),
                        plan.updates().size(),
                        plan.places().size()));
    }

    @Test
    void notesThatAReplacementFoundNoNodeOnlyIfTheMarkFits() {
        region.nodes(1);
        Job job = service("web", 1, 1);
        Allocation failed = region.run(job).get(0);
        region.report(failed, ClientStatus.FAILED);
        region.run(service("filler", 1, 1));
        region.world.pass(60_000);
        Evaluation evaluation = region.world.requestEvaluation(job.key());
        PlanAttempt whole = region.planner.attempt(evaluation, region.view());
        long sizeBytes = PlanSize.of(planOf(whole));

        assertEquals(
                List.of(new Plan.Mark(failed.id(), Plan.MarkKind.FOUND_NO_NODE, 0)),
                planOf(whole).marks());
        assertEquals(whole, within(100, sizeBytes, evaluation));
        assertNull(within(100, sizeBytes - 1, evaluation).plan());
        assertEquals(whole.failures(), within(100, sizeBytes - 1, evaluation).failures());
        region.commit(whole);
        assertNull(region.attemptAgain(job).plan(), "it is noted once");
    }

    @ParameterizedTest
    @CsvSource({"1, false, ''", "3, true, '; ask for fewer allocations, or leave out AllAtOnce'"})
    void whatCannotBeSplitFailsWithItsLength(int count, boolean allAtOnce, String advice) {
        region.nodes(8);
        Job job = service("web", count, 1).withAllAtOnce(allAtOnce);
        Evaluation evaluation = region.world.submit(job);
        PlanAttempt whole = region.planner.attempt(evaluation, region.view());
        long sizeBytes = PlanSize.of(planOf(whole));
        long rowBytes = sizeBytes - PlanSize.ofFrame(job.key(), Plan.DeploymentChange.NONE, 0);
        PlanAttempt refused = within(1, sizeBytes - 1, evaluation);

        assertEquals(whole, within(1, sizeBytes, evaluation));
        assertNull(refused.plan());
        assertFalse(refused.hasMore());
        assertEquals(Waiting.FOR_CALM, refused.waiting());
        assertEquals(
                "the plan may take " + rowBytes + " bytes of the log, and an entry has room for " + (rowBytes - 1)
                        + advice,
                refused.failures().get(0).reasons().firstKey());
    }

    @Test
    void theStopsOfAGangAreSplit() {
        region.nodes(8);
        region.run(gang(WEB));
        region.write(new Command.StopJob(WEB.key()));

        assertEquals(2, changeCount(within(2, 100_000, region.world.requestEvaluation(WEB.key()))));
    }

    @Test
    void eachLimitIsAtLeastOne() {
        PlannerConfig least = new PlannerConfig(Shard.WHOLE, 1, 1, 1);

        assertEquals(least, least.withEntryBytes(0));
        assertEquals(
                new PlannerConfig(new Shard(1, 2), 1, 9, 1),
                least.withEntryBytes(PlanSize.ENTRY_BYTES + 9).at(1, 2));
        assertThrows(IllegalArgumentException.class, () -> new PlannerConfig(Shard.WHOLE, 0, 1, 1));
        assertThrows(IllegalArgumentException.class, () -> new PlannerConfig(Shard.WHOLE, 1, 0, 1));
        assertThrows(IllegalArgumentException.class, () -> new PlannerConfig(Shard.WHOLE, 1, 1, 0));
    }
}
