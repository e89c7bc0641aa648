package dev.steppe.rebalance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.command.Command;
import dev.steppe.feasible.PluginChecks;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Reschedule;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MoveObstacle;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.RebalanceGoal;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.Past;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The search on what only an engine's state has: nodes that are not ready, earlier versions, and ended rows. Work
 * begins on node a, the only node that is ready.
 */
final class AgedFleetTest {
    private static final Node A = EngineWorld.node("a", 1_000).withMeta("rack", "old");
    private static final Node B = EngineWorld.node("b", 1_000).withMeta("rack", "new");

    private final EngineWorld world = EngineWorld.withPast();

    @BeforeEach
    void register() {
        world.nodes(A);
    }

    private static Job web(int count) {
        return Job.of(
                "web", TaskGroup.of("g", count, Task.of("t", "exec", 200, 10)).withUpdate(Update.NONE));
    }

    private static Job batch(int count, int cpuMhz) {
        return Job.batch(
                "work",
                TaskGroup.of("g", count, Task.of("t", "exec", cpuMhz, 10)).withReschedule(Reschedule.NEVER));
    }

    private static Job inRack(String rack, Job job) {
        return job.withConstraints(List.of(new Constraint("${meta.rack}", "=", rack)));
    }

    private List<Allocation> run(Job job) {
        world.submit(job);
        settle();
        world.heal(job.key());
        world.pass(Past.RUN_MS);
        return world.live(job.key());
    }

    private void settle() {
        Past.plansOf(world.view(), EngineWorld.TERM).forEach(world::apply);
    }

    private MovePlan plan(RebalanceGoal goal) {
        return new Rebalancer(new PluginChecks(List.of()), view -> Claims.NONE).plan(world.view(), goal, 9);
    }

    private List<String> targets(RebalanceGoal goal) {
        return plan(goal).moves().stream().map(Move::toNodeId).toList();
    }

    @ParameterizedTest
    @EnumSource(names = {"DOWN", "INITIALIZING"})
    void evensOutOnlyOverTheNodesThatAreReady(NodeStatus away) {
        run(web(4));
        world.nodes(B);
        world.status(away, "b");
        assertEquals(List.of(), targets(RebalanceGoal.even()));
        assertTrue(plan(RebalanceGoal.even()).isComplete());

        world.status(NodeStatus.READY, "b");

        assertEquals(List.of("b", "b"), targets(RebalanceGoal.even()));
    }

    @Test
    void repairsNothingOnANodeUntilItIsReadyAgain() {
        run(inRack("old", web(1)));
        world.nodes(A.withMeta("rack", "other"), B.withMeta("rack", "old"));
        world.status(NodeStatus.INITIALIZING, "a");
        assertEquals(List.of("its node is not ready"), obstaclesToRepair());

        world.status(NodeStatus.READY, "a");

        assertEquals(List.of("b"), targets(RebalanceGoal.repair()));
    }

    @Test
    void leavesAnAllocationOfAnEarlierVersionToItsUpdate() {
        run(web(1));
        world.nodes(B);

        world.submit(inRack("new", web(1)));

        assertEquals(List.of(), plan(RebalanceGoal.repair()).obstacles());
        assertTrue(plan(RebalanceGoal.repair()).isComplete());
    }

    private List<String> obstaclesToRepair() {
        return plan(RebalanceGoal.repair()).obstacles().stream()
                .map(MoveObstacle::reason)
                .toList();
    }

    @Test
    void repairsNothingOfAJobThatIsStopped() {
        run(inRack("old", web(1)));
        world.nodes(A.withMeta("rack", "other"), B.withMeta("rack", "old"));

        world.apply(new Command.StopJob(web(1).key()));

        assertEquals(List.of(), obstaclesToRepair());
        assertTrue(plan(RebalanceGoal.repair()).isComplete());
    }

    @Test
    void movesNoReplacementWhileTheOriginalMayReconnect() {
        TaskGroup group = web(1).groups().get(0);
        Disconnect patient = new Disconnect(Past.AGE_MS, 0, true, Disconnect.Keep.BEST_SCORE);
        Job job =
                inRack("old", Job.of("web", group.withPolicies(group.policies().withDisconnect(patient))));
        Allocation original = run(job).get(0);
        world.nodes(B.withMeta("rack", "old"));
        world.status(NodeStatus.DISCONNECTED, "a");
        settle();
        world.live(job.key()).stream()
                .filter(row -> !row.id().equals(original.id()))
                .forEach(row -> world.report(row, ClientStatus.RUNNING, Health.HEALTHY));
        assertEquals(2, world.live(job.key()).size());

        world.nodes(B, EngineWorld.node("c", 1_000).withMeta("rack", "old"));

        assertEquals(List.of(), targets(RebalanceGoal.repair()));
        assertEquals(List.of("it runs beside another allocation of its name"), obstaclesToRepair());
    }

    private void assertLacks(int count, Job job) {
        String summary = plan(RebalanceGoal.roomFor(job)).summary();
        assertTrue(summary.contains("of the " + count + " allocations that"), summary);
    }

    @Test
    void makesRoomForFailedWorkButNotForWorkThatRunsOrHasSucceeded() {
        List<Allocation> rows = run(batch(4, 100));
        world.report(rows.get(0), ClientStatus.COMPLETE, Health.UNKNOWN);
        world.report(rows.get(1), ClientStatus.FAILED, Health.UNKNOWN);

        assertLacks(1, batch(4, 100));
    }

    @Test
    void makesRoomForAllOfAFinishedJobWhoseWorkChanges() {
        run(batch(3, 100)).forEach(row -> world.report(row, ClientStatus.COMPLETE, Health.UNKNOWN));
        assertLacks(0, batch(3, 100));

        assertLacks(3, Job.batch("work", TaskGroup.of("g", 3, Task.of("other", "docker", 100, 10))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void makesRoomForAllOfAStoppedJob(boolean hadFinished) {
        Job job = batch(3, 100);
        List<Allocation> rows = run(job);
        Runnable finish = () -> rows.forEach(row -> world.report(row, ClientStatus.COMPLETE, Health.UNKNOWN));
        if (hadFinished) {
            finish.run();
        }
        world.apply(new Command.StopJob(job.key()));
        settle();
        finish.run();

        assertLacks(3, job);
        assertEquals(3, run(job).size(), "that is what the engine places");
    }

    @Test
    void makesRoomForWorkThatHasSucceededJustBeforeItsStop() {
        Allocation last = run(batch(3, 100)).get(2);
        world.submit(batch(2, 100));
        List<Command> shrinking = Past.plansOf(world.view(), EngineWorld.TERM);
        world.report(last, ClientStatus.COMPLETE, Health.UNKNOWN);
        shrinking.forEach(world::apply);
        Allocation stopped = world.view().allocation(last.id());
        assertTrue(stopped.hasSucceeded() && stopped.isServerTerminal());

        assertLacks(1, batch(3, 100));
        assertEquals(3, run(batch(3, 100)).size(), "that is what the engine places");
    }
}
