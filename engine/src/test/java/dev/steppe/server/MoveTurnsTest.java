package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static dev.steppe.server.ManualEngine.task;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.EngineAnswer;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.RebalanceGoal;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a stored move begins, and which moves an engine refuses or skips. */
final class MoveTurnsTest extends MoveScene {
    @Test
    void waitsForTheDeploymentOfItsJob() {
        manual.submit(Job.of("web", TaskGroup.of("g", 1, task())));
        rebalance(move("web", 0, "d"));
        assertEquals("waiting", states());

        manual.start("web");

        assertEquals("moving", states());
        assertEquals(List.of("a", "d"), manual.nodesOf("web"));
    }

    @Test
    void waitsForADrainOfItsGroup() {
        adopt(service("web", 2, task()), "c");
        manual.must(engine().drain("c", DrainSpec.withoutDeadline()));
        rebalance(move("web", 1, "d"));
        assertEquals("moving waiting", states(), "the drain moves first");
        assertEquals("an allocation of its group is on a draining node", reason(1));

        manual.start("web");
        assertEquals("moving", states());
        assertEquals(List.of(), on("c"));
    }

    @ParameterizedTest
    @CsvSource({"RUNNING, UNKNOWN", "RUNNING, UNHEALTHY", "PENDING, HEALTHY"})
    void waitsUntilTheRestOfItsGroupRunsAndIsHealthy(Allocation.ClientStatus status, Allocation.Health health) {
        Job web = service("web", 2, task());
        TaskGroup group = web.groups().get(0);
        manual.submit(web.withGroups(List.of(group, group.withName("other"))));
        Allocation rest = live("web", 1);
        manual.report(
                manual.live("web").stream().filter(row -> !row.equals(rest)).toList(), AllocationReport::running);
        manual.register(node("e"));
        rebalance(move("web", 0, "e"));

        manual.report(List.of(rest), id -> new AllocationReport(id, status, health));

        assertEquals("waiting", states());
    }

    @Test
    void holdsUpOnlyTheMovesThatNeedItAndSaysWhy() {
        adopt(service("slow", 2, task()), "a");
        adopt(service("same-target", 2, task()), "c", "c");
        adopt(service("into-source", 1, task()), "c");
        adopt(service("unrelated", 1, task()), "c");
        manual.register(node("e"));
        rebalance(
                move("slow", 0, "b"),
                move("same-target", 0, "b"),
                move("same-target", 1, "d"),
                move("into-source", 0, "a"),
                move("unrelated", 0, "e"));
        assertEquals("waiting moving waiting moving moving", states());
        assertEquals(
                "group g has 1 allocation that is moving, missing or not healthy, and migrate.max_parallel is 1",
                reason(0));

        manual.start("slow");

        assertEquals("moving moving waiting moving moving", states());
    }

    @Test
    void waitsUntilAnEarlierMoveHasFreedAPortOfItsTarget() {
        NetworkAsk port = new NetworkAsk("", List.of(new NetworkAsk.Port("http", 80, 0, "", false)));
        TaskGroup listening = TaskGroup.of("g", 1, task()).withNeeds(new GroupNeeds(port, List.of(), false, false));
        adopt(Job.of("leaving", listening), "b");
        adopt(Job.of("arriving", listening), "a");
        rebalance(move("leaving", 0, "c"), move("arriving", 0, "b"));
        assertEquals("moving waiting", states());
        assertEquals("another move has to leave node b first", reason(1));
        manual.start("leaving");
        assertEquals("allocations on node b have to end first", reason(1));

        manual.report(engine().view().stoppingOn("b"), AllocationReport::complete);

        assertEquals("done moving", states());
        assertEquals(List.of("a", "b"), manual.nodesOf("arriving"));
    }

    @Test
    void refusesANewPlanWhileMovesWaitAndThenForgetsThoseThatAreOver() {
        adopt(service("web", 3, task()), "a", "a", "a");
        rebalance(move("web", 0, "b"), move("web", 1, "c"));
        assertTrue(refusal(move("web", 2, "d")).contains("still waiting"));
        manual.must(engine().cancelMoves());
        assertEquals("moving skipped", states());

        rebalance(move("web", 2, "d"));

        assertEquals("moving waiting", states());
    }

    @Test
    void movesNothingOfAHeldJob() {
        adopt(service("web", 2, task()), "a", "a");
        manual.must(engine().hold(JobKey.of("web")));

        String reason = "web.g[0] cannot be moved: its job is held, and would start no successor";
        assertEquals(reason, manual.refusal(engine().move(live("web", 0).id())));
        assertEquals(reason, refusal(move("web", 0, "b")));
        assertEquals(
                List.of(),
                manual.done(engine().planMoves(RebalanceGoal.even(), 9)).moves());
        assertEquals(List.of("a", "a"), manual.nodesOf("web"));
    }

    @Test
    void skipsAWaitingMoveWhenItsJobIsHeld() {
        adopt(service("web", 2, task()), "a");
        rebalance(move("web", 0, "d"));

        manual.must(engine().hold(JobKey.of("web")));

        assertEquals("skipped", states());
        assertEquals(
                "its job is held, and would start no successor",
                engine().view().moves().get(0).reason());
    }

    @Test
    void movesNeitherTheServingVersionNorTheCanaryOfAnUnfinishedUpdate() {
        Update canary = Update.DEFAULT.withCanary(1, false);
        adopt(Job.of("web", TaskGroup.of("g", 1, task()).withUpdate(canary)), "a");
        manual.submit(Job.of(
                "web", TaskGroup.of("g", 1, Task.of("run", "exec", 200, 100)).withUpdate(canary)));

        assertEquals(
                Collections.nCopies(2, "web.g[0] cannot be moved: an update of its job is not finished"),
                manual.live("web").stream()
                        .map(row -> manual.refusal(engine().move(row.id())))
                        .toList());
    }

    @Test
    void movesASingleAllocationAtOnceWhateverItsGroupCanSpare() {
        adopt(service("web", 2, task()), "a");
        manual.must(engine().move(live("web", 0).id(), "d"));
        assertEquals("d", live("web", 0).nodeId());
    }

    @Test
    void stopsNothingIfOtherWorkTakesTheTargetOfAForcedMove() {
        adopt(service("web", 1, task()), "a");
        List<Allocation> before = manual.live("web");
        Job filler = batch("filler", 1, Task.of("run", "exec", 8_000, 100))
                .withConstraints(List.of(new Constraint("${node.unique.id}", "=", "d")));
        CompletableFuture<EngineAnswer> move = engine().move(live("web", 0).id(), "d");
        manual.submit(filler.withPriority(90));
        manual.must(move);

        assertEquals(List.of("d"), manual.nodesOf("filler"));
        assertEquals(before, manual.live("web"));
        assertEquals("skipped", states());
        assertEquals("node d refuses it (cpu)", reason(0));
    }

    @Test
    void refusesAllMovesOfAPlanIfOneIsInvalid() {
        adopt(service("web", 2, task()), "a", "a");
        adopt(batch("work", 1, task()), "a");
        adopt(service("agent", 1, task()).withType(JobType.SYSTEM), "a");
        Move valid = move("web", 0, "b");

        assertTrue(refusal(valid, move("web", 0, "c")).endsWith("it is listed twice"));
        assertTrue(refusal(valid, move("web", 1, "a")).endsWith("it is on that node already"));
        assertTrue(refusal(valid, move("web", 1, "nowhere")).contains("nowhere"));
        assertTrue(refusal(valid, move("work", 0, "b")).contains("only services"));
        assertTrue(refusal(valid, move("agent", 0, "b")).endsWith("its job runs on every node"));
        assertTrue(manual.refusal(engine().rebalance(Collections.nCopies(10_000, valid)))
                .endsWith("it is listed twice"));
        assertTrue(manual.refusal(engine().rebalance(Collections.nCopies(10_001, valid)))
                .contains("10001 moves"));
        assertEquals("", states());
    }
}
