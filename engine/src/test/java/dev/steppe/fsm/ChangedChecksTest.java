package dev.steppe.fsm;

import static dev.steppe.state.StateSamples.job;
import static dev.steppe.state.StateSamples.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.feasible.FeasibilityCheck;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The checks of embedders bind planners, and changing them does not change the past. */
final class ChangedChecksTest {
    private static final Job WEB = job("web", 1, 1_000);
    private static final Job NEXT = WEB.withPlace(List.of("dc*"), WEB.meta());
    private static final Node MOVED = node("n1", "dc2", new Resources(4_000, 4_000, 100_000));
    private static final FeasibilityCheck NOWHERE = (node, job, group) -> "barred";
    private static final FeasibilityCheck NOT_IN_DC2 =
            (node, job, group) -> node.datacenter().equals("dc2") ? "barred" : null;

    /** Tells the nodes of a family apart without declaring it. */
    private static final FeasibilityCheck NOT_ON_N1 = barring("n1");

    private final List<String> warnings = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private ReplayAudit audit;
    private FsmWorld world;

    private static FeasibilityCheck barring(String nodeId) {
        return (node, job, group) -> node.id().equals(nodeId) ? "barred" : null;
    }

    private void replayAt(int level, FeasibilityCheck... checks) {
        audit = new ReplayAudit(() -> new PluginChecks(List.of(checks)), warnings::add, losses::add);
        audit.replaysUpTo(Long.MAX_VALUE);
        world = new FsmWorld(StateStore.ofEmptyLog(), audit);
        world.apply(new Command.RaiseLevel(level));
        world.nodes(node("n1", 4_000), node("n2", 4_000));
    }

    private List<String> lossesAtTheEnd() {
        audit.replaysUpTo(world.index());
        world.view();
        assertEquals(!losses.isEmpty(), audit.isInDoubt());
        return losses;
    }

    private Plan plan(long evalId, FeasibilityCheck... checks) {
        Planner planner = new Planner(PlannerConfig.DEFAULT, List.of(), new PluginChecks(List.of(checks)));
        return planner.attempt(world.state().evaluation(evalId), world.view()).plan();
    }

    private Plan planOn(long evalId, String nodeId) {
        return world.plan(evalId, WEB.key(), world.freshPlaces(WEB, nodeId), List.of(), FsmWorld.creation(WEB));
    }

    @Test
    void applyRunsNoCheckFromLevel3On() {
        replayAt(3, (node, job, group) -> {
            throw new AssertionError("called by apply");
        });
        world.runAll(WEB, "n1");
        world.commitFully(plan(world.submit(NEXT)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void plannerNeverChoosesARefusedNodeOfAFamily(String barred) {
        replayAt(3);
        Plan plan = plan(world.submit(job("web", 8, 1_000)), barring(barred));
        assertTrue(plan.places().stream().noneMatch(place -> place.nodeId().equals(barred)), plan::toString);
    }

    /** At level 2 the check refuses the update, as it did when the log was written. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void refusesAnUpdateWhoseNodeChangedAfterTheCheck(int level) {
        replayAt(level, NOT_IN_DC2);
        world.runAll(WEB, "n1");
        long evalId = world.submit(NEXT);
        Plan outdated = plan(evalId, NOT_IN_DC2);
        assertEquals(level == 3, outdated.updates().get(0).nodeSpecIndex() != 0);
        world.nodes(MOVED);
        assertEquals(1, world.commit(outdated).refusedCount());

        Plan again = plan(evalId, NOT_IN_DC2);
        assertEquals("n2", again.places().get(0).nodeId());
        world.commitFully(again);
        assertEquals(List.of(), lossesAtTheEnd());
    }

    @Test
    void keepsOldRowsThatPassedLaxerChecks() {
        replayAt(2, NOWHERE);
        world.runAll(WEB, "n1");
        world.commitFully(plan(world.submit(NEXT)));
        assertEquals(List.of(), lossesAtTheEnd());
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("are kept"), warnings::toString);
    }

    @Test
    void repeatsARefusalToWhichTheLeaderReacted() {
        replayAt(2, NOT_ON_N1);
        long evalId = world.submit(WEB);
        assertEquals(0, world.commit(planOn(evalId, "n1")).placedCount());
        assertTrue(audit.isInDoubt());
        world.commit(
                world.plan(evalId, WEB.key(), world.freshPlaces(WEB, "n1"), List.of(), Plan.DeploymentChange.NONE));
        assertEquals(List.of(), lossesAtTheEnd());
    }

    @Test
    void stopsAtARefusalThatTheLogDoesNotShow() {
        replayAt(2, NOT_ON_N1);
        world.commit(planOn(world.submit(WEB), "n1"));
        assertEquals(
                List.of("the replay of entry 4 refuses job " + WEB.key()
                        + " on node n1 (barred), and the log shows no such refusal at the time"),
                lossesAtTheEnd());
    }

    /** Without the check that refused the first plan, the second one is outdated. */
    @Test
    void stopsWhenARemovedCheckDropsAReportedAllocation() {
        replayAt(2);
        long evalId = world.submit(WEB);
        Plan second = planOn(evalId, "n2");
        world.commitFully(planOn(evalId, "n1"));
        AllocationId id = AllocationId.of(FsmWorld.TERM, world.commit(second).sequence(), 0);
        assertFalse(audit.isInDoubt(), "a lost race is no loss");
        world.report(
                StateSamples.allocation(id, WEB, 0, "n2", 1),
                Allocation.ClientStatus.RUNNING,
                Allocation.Health.UNKNOWN);
        assertTrue(lossesAtTheEnd().get(0).endsWith("has reported that allocation, " + id), losses::toString);
    }
}
