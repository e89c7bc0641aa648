package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.leader.Lease;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.EvaluationRun.Step;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.Shard;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Planners, applier and apply take their steps in an order drawn from a seed; views and outcomes come late. */
final class PlacementInterleavingTest {
    @Test
    void placesAllOfTheLoadWhateverTheOrder() {
        for (long seed = 1; seed <= 2; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            LoadRegion region = new LoadRegion(ApplierConfig.DEFAULT);
            LoadFixture.fill(region);
            List<Queue> plannerQueues = plannerQueues(seed == 1, 2);
            for (int i = 0; region.broker().trackedCount() > 0 || !region.isLogEmpty(); i++) {
                assertTrue(i < 2_000_000, () -> "never done: " + region.counters());
                step(region, plannerQueues, random);
            }
            LoadFixture.check(region);
            System.out.println("load, seed " + seed + ": " + region.counters());
        }
    }

    @Property(tries = 60, seed = "20261218")
    void leavesNoJobWithoutAnAnswer(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        LoadRegion region = new LoadRegion(new ApplierConfig(3, 20, 1 + random.nextInt(3)));
        List<Queue> plannerQueues = plannerQueues(random.nextBoolean(), 3);
        for (int i = 0; i < 400; i++) {
            if (random.nextInt(8) == 0) {
                disturb(region, plannerQueues, random);
            }
            step(region, plannerQueues, random);
        }
        finish(region, plannerQueues, random);
        for (int i = 0; i < 6; i++) {
            checkAnswered(region.view(), JobKey.of("job" + i));
        }
    }

    private static List<Queue> plannerQueues(boolean sharded, int count) {
        List<Queue> plannerQueues = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Shard shard = sharded ? new Shard(i, count) : Shard.WHOLE;
            plannerQueues.add(new Queue(new Planner(new PlannerConfig(shard, sharded ? 4_096 : 7, 16))));
        }
        return plannerQueues;
    }

    private static void step(LoadRegion region, List<Queue> plannerQueues, SplittableRandom random) {
        Queue queue = plannerQueues.get(random.nextInt(plannerQueues.size()));
        switch (random.nextInt(6)) {
            case 0 -> queue.view = region.view();
            case 1, 2 -> queue.step(region);
            case 3 -> region.listen();
            case 4 -> region.flush();
            default -> region.applyNext();
        }
    }

    private static void disturb(LoadRegion region, List<Queue> plannerQueues, SplittableRandom random) {
        JobKey key = JobKey.of("job" + random.nextInt(6));
        int number = random.nextInt(12);
        String node = "n" + number;
        switch (random.nextInt(9)) {
            case 0, 1 -> region.write(new Command.SubmitJob(randomJob(random, key), Command.ANY_INDEX, 0));
            case 2 -> region.write(new Command.StopJob(key));
            case 3, 4 ->
                region.write(new Command.RegisterNodes(List.of(EngineWorld.node(node, 1_000 + 500 * (number % 4)))));
            case 5 -> region.write(new Command.SetNodeStatus(List.of(node), NodeStatus.DOWN));
            case 6 -> region.pass(random.nextInt(90_000));
            case 7 -> heal(region);
            default -> {
                if (random.nextInt(4) == 0) {
                    region.changeTerm(random.nextBoolean());
                    plannerQueues.forEach(Queue::drop);
                }
            }
        }
    }

    private static void heal(LoadRegion region) {
        for (int i = 0; i < 6; i++) {
            for (Allocation allocation : region.view().allocationsOfJob(JobKey.of("job" + i))) {
                region.write(new Command.ReportAllocations(
                        allocation.nodeId(),
                        List.of(new Command.ReportAllocations.Report(
                                allocation.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY))));
            }
        }
    }

    private static Job randomJob(SplittableRandom random, JobKey key) {
        TaskGroup group = JobFixture.group(
                "web", random.nextInt(7), JobFixture.rolling(random.nextInt(3)), "r" + random.nextInt(2));
        return JobFixture.job(key.id(), group);
    }

    /** Without further disturbances, and as time passes, no evaluation stays pending. */
    private static void finish(LoadRegion region, List<Queue> plannerQueues, SplittableRandom random) {
        int quietCount = 0;
        for (int round = 0; quietCount < 50; round++) {
            assertTrue(round < 2_000, () -> "somebody asks for ever: " + region.counters());
            for (int i = 0; i < 200; i++) {
                step(region, plannerQueues, random);
            }
            quietCount = isQuiet(region, plannerQueues) ? quietCount + 1 : 0;
            region.pass(10_000);
        }
    }

    private static boolean isQuiet(LoadRegion region, List<Queue> plannerQueues) {
        boolean isIdle = plannerQueues.stream().allMatch(queue -> queue.lease == null);
        return isIdle
                && region.isLogEmpty()
                && region.broker().readyCount() == 0
                && region.broker().nextDeadlineMs() == Long.MAX_VALUE;
    }

    /** PL4: all allocations run, or a blocked evaluation gives the reason, or an update waits for health. */
    private static void checkAnswered(StateView view, JobKey key) {
        JobVersion job = view.job(key);
        if (job == null) {
            return;
        }
        List<Evaluation> open = new ArrayList<>();
        for (Evaluation evaluation : view.evaluationsOfJob(key)) {
            if (!evaluation.status().isTerminal()) {
                assertEquals(Evaluation.Status.BLOCKED, evaluation.status());
                open.add(evaluation);
            }
        }
        assertTrue(open.size() <= 1, "two blocked evaluations of one job");
        long live = view.allocationsOfJob(key).stream()
                .filter(allocation -> !allocation.isTerminal()
                        && view.node(allocation.nodeId()).isReady())
                .count();
        int wanted = job.stopped() ? 0 : job.spec().totalCount();
        assertTrue(live <= wanted, "more run than are wanted");
        assertTrue(live == wanted || !open.isEmpty(), () -> live + " of " + wanted + " and nobody asks: " + key);
    }

    /** One planner, stepped by the test. */
    private static final class Queue {
        private final Planner planner;
        private @Nullable StateView view;
        private @Nullable Lease lease;
        private @Nullable EvaluationRun run;
        private @Nullable Step step;

        Queue(Planner planner) {
            this.planner = planner;
        }

        /** Its leader is gone: the lease belongs to another planner now. */
        void drop() {
            lease = null;
            run = null;
            step = null;
        }

        void step(LoadRegion region) {
            if (view == null) {
                view = region.view();
            }
            if (lease == null) {
                take(region);
            } else if (step instanceof Step.Await) {
                step = run.plan(view);
            } else if (step instanceof Step.Conclude end) {
                region.conclude(lease.evaluation(), end);
                drop();
            } else if (step instanceof Step.Submit submit && region.hasCapacity()) {
                step = null;
                Lease mine = lease;
                region.offer(submit.plan(), response -> answered(region, mine, response));
            }
        }

        private void take(LoadRegion region) {
            Lease taken = region.lease();
            if (taken != null) {
                lease = taken;
                run = new EvaluationRun(planner, taken.evaluation(), taken.waitIndex());
                step = new Step.Await(taken.waitIndex());
            }
        }

        private void answered(LoadRegion region, Lease requested, PlanAnswer response) {
            if (lease == null || lease.token() != requested.token()) {
                return;
            }
            step = LoadRegion.step(run, response);
            if (step == null) {
                region.broker().nack(requested.evaluation().id(), requested.token(), region.nowMs());
                drop();
            }
        }
    }
}
