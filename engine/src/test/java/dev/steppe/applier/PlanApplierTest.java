package dev.steppe.applier;

import static dev.steppe.reconcile.JobFixture.group;
import static dev.steppe.reconcile.JobFixture.rolling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.InvariantBroken;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.PlanSize;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.Shard;
import dev.steppe.reconcile.JobFixture;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** IDs in comments are those of the test cases in {@code engine/docs/internals/invariants.md}. */
final class PlanApplierTest {
    private final EngineWorld world = new EngineWorld();
    private final Sink sink = new Sink();

    @Test
    void putsManyPlansIntoOneEntry() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 10_000));
        List<Plan> plans = List.of(plan("a", 2), plan("b", 3));
        applier.offer(1, plans.get(0));
        applier.offer(2, plans.get(1));
        applier.flush();
        assertEquals(
                List.of(2),
                sink.entries.stream().map(entry -> entry.plans().size()).toList());
        commitNext(applier);
        assertEquals(new PlanAnswer.Committed(world.view().index(), 2), sink.responses.get(1L));
        assertEquals(new PlanAnswer.Committed(world.view().index(), 3), sink.responses.get(2L));
    }

    /** Case A12. */
    @Test
    void seesThePlansInFlight() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 500));
        Plan first = plan("a", 1);
        Plan second = plan("b", 1);
        applier.offer(1, first);
        applier.offer(2, second);
        applier.flush();
        assertTrue(sink.responses.isEmpty(), "only apply knows the verdict");
        commitNext(applier);
        assertEquals(new PlanAnswer.Committed(world.view().index(), 1), sink.responses.get(1L));
        PlanAnswer.Refused refused = assertInstanceOf(PlanAnswer.Refused.class, sink.responses.get(2L));
        assertEquals(world.view().index(), refused.refreshIndex());
        assertTrue(refused.reason().contains("n1 refused: cpu 500+500 > 500"), refused.reason());
    }

    @Test
    void countsThePlansInFlightTowardsTheirQuota() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 10_000));
        for (Command.WriteKeyValues.Write write : List.of(
                Quota.TABLE.put("q", Quota.of(QuotaLimit.of(500, 0)), Command.ANY_INDEX),
                Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX))) {
            world.apply(new Command.WriteKeyValues(List.of(write)));
        }
        List<Plan> plans = List.of(plan("a", 1), plan("b", 1));
        applier.offer(1, plans.get(0));
        applier.offer(2, plans.get(1));
        applier.flush();
        commitNext(applier);
        assertEquals(
                new PlanAnswer.Refused(world.view().index(), "quota q: cpu exhausted (1000 needed > 500 limit)"),
                sink.responses.get(2L));
    }

    @Test
    void respondsToALostRaceWithTheIndexOfItsEntry() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 500));
        List<Plan> plans = List.of(plan("a", 1), plan("b", 1));
        applier.offer(1, plans.get(0));
        applier.flush();
        commitNext(applier);
        applier.offer(2, plans.get(1));
        applier.flush();
        commitNext(applier);
        assertEquals(
                world.view().index(),
                assertInstanceOf(PlanAnswer.Refused.class, sink.responses.get(2L))
                        .refreshIndex());
    }

    @Test
    void refusesASecondPlanOfAJobInFlight() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 10_000));
        Plan plan = plan("a", 1);
        applier.offer(1, plan);
        applier.offer(2, plan);
        applier.flush();
        commitNext(applier);
        assertInstanceOf(PlanAnswer.Committed.class, sink.responses.get(1L));
        assertInstanceOf(PlanAnswer.Refused.class, sink.responses.get(2L));
        applier.offer(3, plan);
        applier.flush();
        commitNext(applier);
        assertInstanceOf(PlanAnswer.Refused.class, sink.responses.get(3L), "the placement index moved");
    }

    /** Case A04. */
    @Test
    void commitsTheRowsThatHold() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 1_000));
        Plan plan = plan("a", 2);
        world.commit(plan("b", 1));
        applier.offer(1, plan);
        applier.flush();
        commitAbove(applier, 10);
        PlanAnswer.Partial partial = assertInstanceOf(PlanAnswer.Partial.class, sink.responses.get(1L));
        assertEquals(1, partial.placedCount());
        assertEquals(1, partial.refusedCount());
        assertEquals(world.view().index(), partial.index());
    }

    @Test
    void proposesNoEntryThatIsLongerThanTheLogAllows() {
        world.nodes(EngineWorld.node("n1", 20_000));
        List<Plan> plans = List.of(plan("a", 1), plan("b", 1), plan("c", 1), plan("d", 1), plan("e", 40));
        int twoPlansBytes = (int) (2 * PlanSize.of(plans.get(0)) + PlanSize.ENTRY_BYTES);
        PlanApplier applier = applier(new ApplierConfig(256, 4_096, 1).withBytesMax(twoPlansBytes));
        int offeredCount = 0;
        while (offeredCount < 4 && applier.hasCapacity()) {
            applier.offer(offeredCount, plans.get(offeredCount));
            offeredCount++;
        }
        applier.flush();
        assertEquals(4, offeredCount);
        assertEquals(2, sink.entries.getFirst().plans().size());
        commitAbove(applier, 10);
        applier.flush();
        assertEquals(2, sink.entries.getFirst().plans().size());
        applier.offer(4, plans.get(4));
        PlanAnswer.Refused refused = assertInstanceOf(PlanAnswer.Refused.class, sink.responses.get(4L));
        assertTrue(refused.reason().endsWith("may have at most " + twoPlansBytes), refused.reason());
    }

    @Test
    void freesWhatAPlanInFlightStops() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 500));
        world.commit(plan("a", 1));
        world.apply(new Command.StopJob(job("a", 1).key()));
        Plan stop = planner()
                .attempt(world.requestEvaluation(job("a", 1).key()), world.view())
                .plan();
        assertNotNull(stop);
        world.nodes(EngineWorld.node("n2", 500));
        Plan place = onNode(plan("b", 1), "n1", 1);
        applier.offer(1, stop);
        applier.offer(2, place);
        applier.flush();
        commitAbove(applier, 10);
        assertInstanceOf(PlanAnswer.Committed.class, sink.responses.get(1L));
        assertInstanceOf(PlanAnswer.Committed.class, sink.responses.get(2L));
    }

    @Test
    void commitsAPlanThoughTheOutcomeOfTheLastComesLate() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 1_000));
        List<Plan> plans = List.of(plan("a", 1), plan("b", 1));
        applier.offer(1, plans.get(0));
        applier.flush();
        Command.CommitPlans entry = sink.entries.remove();
        CommandOutcome outcome = world.apply(entry);
        applier.offer(2, plans.get(1));
        applier.flush();
        commitNext(applier);
        applier.judged(entry, outcome, world.view());
        assertInstanceOf(PlanAnswer.Committed.class, sink.responses.get(1L));
        assertInstanceOf(PlanAnswer.Committed.class, sink.responses.get(2L));
    }

    @Test
    void takesAnswersInAnyOrder() {
        PlanApplier applier = applier(new ApplierConfig(1, 100, 2));
        world.nodes(EngineWorld.node("n1", 1_000));
        List<Plan> plans = List.of(plan("a", 1), plan("b", 1), plan("c", 1));
        applier.offer(1, plans.get(0));
        applier.offer(2, plans.get(1));
        applier.offer(3, plans.get(2));
        Command.CommitPlans first = sink.entries.remove();
        applier.dropped(sink.entries.remove());
        assertEquals(new PlanAnswer.Unknown(), sink.responses.get(2L));
        applier.judged(first, world.apply(first), world.view());
        assertInstanceOf(PlanAnswer.Committed.class, sink.responses.get(1L));
        applier.flush();
        commitNext(applier);
        assertInstanceOf(PlanAnswer.Committed.class, sink.responses.get(3L));
        assertThrows(InvariantBroken.class, () -> applier.dropped(first));
    }

    @Test
    void answersWhatWasInFlightAsUnknownWhenTheTermChanges() {
        PlanApplier applier = applier(new ApplierConfig(1, 100, 1));
        world.nodes(EngineWorld.node("n1", 1_000));
        List<Plan> plans = List.of(plan("a", 1), plan("b", 1), plan("c", 1));
        applier.offer(1, plans.get(0));
        applier.offer(2, plans.get(1));
        assertFalse(applier.hasCapacity(), "one entry is under way, one is full");
        Command.CommitPlans entry = sink.entries.remove();
        applier.changeTerm(2);
        assertEquals(new PlanAnswer.Unknown(), sink.responses.get(1L));
        assertEquals(new PlanAnswer.Unknown(), sink.responses.get(2L));
        applier.judged(entry, world.apply(entry), world.view());
        applier.dropped(entry);
        applier.offer(3, plans.get(2));
        assertEquals(2, sink.entries.peek().term());
        assertEquals(1, sink.entries.remove().plans().get(0).sequence());
        assertThrows(InvariantBroken.class, () -> applier.changeTerm(1));
    }

    @Test
    void givesBackWhatTheLogDidNotTake() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 500));
        List<Plan> plans = List.of(plan("a", 1), plan("b", 1));
        applier.offer(1, plans.get(0));
        applier.flush();
        applier.offer(2, plans.get(1));
        Command.CommitPlans entry = sink.entries.remove();
        applier.dropped(entry);
        assertEquals(new PlanAnswer.Unknown(), sink.responses.get(1L));
        applier.flush();
        commitNext(applier);
        assertInstanceOf(PlanAnswer.Committed.class, sink.responses.get(2L));
        assertThrows(InvariantBroken.class, () -> applier.dropped(entry));
    }

    @Test
    void answersThePlansOfARefusedEntry() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 500));
        Plan plan = plan("a", 1);
        applier.changeTerm(9);
        applier.offer(1, plan);
        applier.flush();
        Command.CommitPlans entry = sink.entries.remove();
        applier.judged(entry, world.apply(entry), world.view());
        PlanAnswer.Refused refused = assertInstanceOf(PlanAnswer.Refused.class, sink.responses.get(1L));
        assertTrue(refused.reason().contains("term"), refused.reason());
    }

    @Test
    void boundsAnEntryByPlansAndRows() {
        PlanApplier applier = applier(new ApplierConfig(2, 5, 2));
        world.nodes(EngineWorld.node("n1", 100_000));
        List<Plan> plans = List.of(plan("a", 1), plan("b", 1), plan("c", 6), plan("d", 4), plan("e", 1));
        applier.offer(1, plans.get(0));
        applier.offer(2, plans.get(1));
        applier.offer(3, plans.get(2));
        assertEquals(2, sink.entries.size());
        applier.offer(4, plans.get(3));
        applier.offer(5, plans.get(4));
        assertFalse(applier.hasCapacity());
        assertThrows(InvariantBroken.class, () -> applier.offer(6, plans.get(4)));
        commitNext(applier);
        applier.flush();
        assertTrue(applier.hasCapacity());
        assertEquals(2, sink.entries.size());
        long last = 0;
        for (Command.CommitPlans.Numbered numbered : sink.entries.getLast().plans()) {
            assertTrue(numbered.sequence() > last);
            last = numbered.sequence();
        }
        assertEquals(5, last);
    }

    /** A stop that holds is progress, although nothing is placed. */
    @Test
    void respondsPartiallyIfOnlyTheStopsHold() {
        PlanApplier applier = applier(ApplierConfig.DEFAULT);
        world.nodes(EngineWorld.node("n1", 500));
        world.commit(plan("a", 1));
        Job update = JobFixture.job("a", group("web", 1, rolling(0), "b"));
        Plan plan = planner().attempt(world.submit(update), world.view()).plan();
        assertEquals(List.of(1, 1), List.of(plan.stops().size(), plan.places().size()));
        applier.offer(1, onNode(plan, "gone", 1));
        applier.flush();
        commitAbove(applier, 10);
        PlanAnswer.Partial partial = assertInstanceOf(PlanAnswer.Partial.class, sink.responses.get(1L));
        assertEquals(List.of(0, 1), List.of(partial.placedCount(), partial.refusedCount()));
    }

    private PlanApplier applier(ApplierConfig config) {
        PlanApplier applier = new PlanApplier(config, sink);
        applier.changeTerm(EngineWorld.TERM);
        return applier;
    }

    /** Applies the oldest entry, and passes its outcome to the applier. */
    private void commitNext(PlanApplier applier) {
        Command.CommitPlans entry = sink.entries.remove();
        applier.judged(entry, world.apply(entry), world.view());
    }

    /** The same after plans were committed by others: the applier's sequence numbers must be above theirs. */
    private void commitAbove(PlanApplier applier, long above) {
        Command.CommitPlans entry = sink.entries.remove();
        List<Command.CommitPlans.Numbered> raised = new ArrayList<>();
        entry.plans()
                .forEach(numbered ->
                        raised.add(new Command.CommitPlans.Numbered(numbered.sequence() + above, numbered.plan())));
        CommandOutcome.PlansJudged outcome = assertInstanceOf(
                CommandOutcome.PlansJudged.class, world.apply(new Command.CommitPlans(entry.term(), raised)));
        List<CommandOutcome.PlanOutcome> lowered = new ArrayList<>();
        outcome.plans()
                .forEach(plan -> lowered.add(new CommandOutcome.PlanOutcome(
                        plan.sequence() - above,
                        plan.placedCount(),
                        plan.refusedCount(),
                        plan.refusal(),
                        plan.isPartial(),
                        plan.refusedPlaces())));
        applier.judged(entry, new CommandOutcome.PlansJudged(outcome.index(), lowered), world.view());
    }

    private Plan plan(String id, int count) {
        Plan plan =
                planner().attempt(world.submit(job(id, count)), world.view()).plan();
        assertNotNull(plan);
        return plan;
    }

    private static Job job(String id, int count) {
        return JobFixture.job(id, group("web", count, rolling(0), "a"));
    }

    private static Planner planner() {
        return new Planner(new PlannerConfig(Shard.WHOLE, 100, 10));
    }

    private static Plan onNode(Plan plan, String nodeId, long specIndex) {
        Plan.Place row = plan.places().get(0);
        Plan.Place moved = new Plan.Place(
                row.group(),
                row.ordinal(),
                nodeId,
                specIndex,
                row.jobVersion(),
                row.inDeployment(),
                row.previous(),
                row.score());
        return new Plan(
                plan.evalId(),
                plan.job(),
                plan.basis(),
                plan.allAtOnce(),
                List.of(moved),
                plan.stops(),
                plan.updates(),
                plan.deployment());
    }

    /** Records the output of the applier. */
    private static final class Sink implements ApplierOutput {
        final ArrayDeque<Command.CommitPlans> entries = new ArrayDeque<>();
        final SortedMap<Long, PlanAnswer> responses = new TreeMap<>();

        @Override
        public void propose(Command.CommitPlans entry) {
            entries.add(entry);
        }

        @Override
        public void close(String nodeId, int refusalCount) {
            throw new AssertionError("nobody asked for nodes to be closed: " + nodeId);
        }

        @Override
        public void answer(long ticket, PlanAnswer response) {
            assertTrue(responses.put(ticket, response) == null, "answered twice");
        }
    }
}
