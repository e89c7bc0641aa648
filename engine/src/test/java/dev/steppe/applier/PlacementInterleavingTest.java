package dev.steppe.applier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.effort.Effort;
import dev.steppe.effort.ScaledTries;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EngineWorld;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.rank.Shard;
import dev.steppe.reconcile.JobFixture;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The agents of a region work in an order that a seed or their threads decide, so views and outcomes come late. */
final class PlacementInterleavingTest {
    // The load takes about three fifths of its fleet.
    private static final int NODES_PER_JOB = 10;
    private static final int JOB_COUNT = Effort.times(20);
    private static final int COUNT_PER_JOB = 100;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("effort")
    void placesAllOfTheLoadWhateverTheOrder(boolean isSharded) {
        SplittableRandom random = new SplittableRandom(1);
        try (CheckedRegion region = open(2, isSharded, 4_096)) {
            placeLoad(region, () -> region.step(random));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("system")
    @Tag("effort")
    void placesAllOfTheLoadWithAThreadForEachPlanner(boolean isSharded) {
        try (CheckedRegion region = open(2, isSharded, 4_096)) {
            AtomicReference<Throwable> failure = new AtomicReference<>();
            List<AgentRunner> runners = region.planners().stream()
                    .map(planner -> new AgentRunner(new YieldingIdleStrategy(), failure::set, null, planner))
                    .toList();
            runners.forEach(AgentRunner::startOnThread);
            try {
                placeLoad(region, () -> {
                    assertNull(failure.get());
                    region.settleWithoutPlanners();
                    Thread.yield();
                });
            } finally {
                runners.forEach(AgentRunner::close);
            }
        }
    }

    @Property(tries = 15, seed = "20261218")
    @ScaledTries
    void leavesNoJobWithoutAnAnswer(@ForAll long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        try (CheckedRegion region = open(3, random.nextBoolean(), random.nextBoolean() ? 4_096 : 7)) {
            for (int i = 0; i < 1_200; i++) {
                if (random.nextInt(24) == 0) {
                    disturb(region, random);
                }
                region.step(random);
            }
            // Longer than the follow-up of a failed evaluation takes.
            for (int i = 0; i < 50; i++) {
                heal(region);
                region.pass(10_000);
                region.settle();
            }
            for (int i = 0; i < 6; i++) {
                checkAnswered(region.view(), JobKey.of("job" + i));
            }
        }
    }

    private static CheckedRegion open(int plannerCount, boolean isSharded, int rowsMax) {
        return new CheckedRegion(SteppedRegion.builder()
                .racingPlanners(plannerCount)
                .planning(config -> new PlannerConfig(isSharded ? config.shard() : Shard.WHOLE, rowsMax, 16)));
    }

    private static void placeLoad(CheckedRegion region, Runnable step) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < JOB_COUNT * NODES_PER_JOB; i++) {
            int unit = 1 + i % 3;
            nodes.add(EngineWorld.node("n" + i, "dc" + i % 2, new Resources(4_000 * unit, 4_096 * unit, 50_000)));
        }
        region.apply(new Command.RegisterNodes(nodes));
        for (int i = 0; i < JOB_COUNT; i++) {
            region.append(new Command.Submit(loadJob(i), 0, 0));
        }
        region.settleWithoutPlanners();
        List<Evaluation> open = new ArrayList<>();
        do {
            step.run();
            open.clear();
            region.view().forEachOpenEvaluation(open::add);
            // An evaluation that has lost five races in a row is leased again a minute later.
            if (open.stream().allMatch(row -> row.status() == Evaluation.Status.BLOCKED)) {
                region.pass(100);
            }
        } while (!open.isEmpty());
        checkLoad(region.view());
    }

    private static Job loadJob(int number) {
        TaskGroup group = JobFixture.group("web", COUNT_PER_JOB, JobFixture.rolling(1), "a");
        Task task = group.tasks().get(0);
        Task sized = Task.of(task.name(), task.driver(), 300 + 100 * (number % 5), 256 + 128 * (number % 5))
                .withOpaque(task.opaque());
        return JobFixture.job("job" + number, group.withTasks(List.of(sized)));
    }

    /** Every allocation runs once. */
    private static void checkLoad(StateView view) {
        int liveCount = 0;
        for (int ordinal = 0; ordinal < JOB_COUNT * NODES_PER_JOB; ordinal++) {
            liveCount += view.liveAllocationsOn(ordinal).size();
        }
        assertEquals(JOB_COUNT * COUNT_PER_JOB, liveCount);
        for (int i = 0; i < JOB_COUNT; i++) {
            Job job = loadJob(i);
            List<Allocation> rows = view.allocationsOfJob(job.key());
            assertEquals(COUNT_PER_JOB, rows.size());
            assertEquals(
                    COUNT_PER_JOB,
                    rows.stream().map(Allocation::slot).distinct().count());
            List<Evaluation> evaluations = view.evaluationsOfJob(job.key());
            for (Evaluation evaluation : evaluations) {
                assertTrue(evaluation.status().isTerminal(), evaluation::toString);
            }
            // An evaluation that lost five races in a row has failed; another one then did the work.
            assertEquals(
                    Evaluation.Status.COMPLETE,
                    evaluations.get(evaluations.size() - 1).status());
        }
    }

    private static void disturb(CheckedRegion region, SplittableRandom random) {
        JobKey key = JobKey.of("job" + random.nextInt(6));
        int number = random.nextInt(12);
        String node = "n" + number;
        switch (random.nextInt(9)) {
            case 0, 1 -> region.append(new Command.Submit(randomJob(random, key), Command.ANY_INDEX, 0));
            case 2 -> region.append(new Command.StopJob(key));
            case 3, 4 ->
                region.append(new Command.RegisterNodes(List.of(EngineWorld.node(node, 1_000 + 500 * (number % 4)))));
            case 5 -> region.append(new Command.SetNodeStatus(List.of(node), NodeStatus.DOWN));
            case 6 -> region.pass(random.nextInt(90_000));
            case 7 -> heal(region);
            default -> {
                if (random.nextInt(4) == 0) {
                    region.restart();
                }
            }
        }
    }

    private static void heal(CheckedRegion region) {
        for (int i = 0; i < 6; i++) {
            for (Allocation allocation : region.view().allocationsOfJob(JobKey.of("job" + i))) {
                if (!allocation.isTerminal() && allocation.status().health() != Allocation.Health.HEALTHY) {
                    region.append(Command.Report.of(
                            allocation.nodeId(),
                            List.of(new ReportItem(
                                    allocation.id(), Allocation.ClientStatus.RUNNING, Allocation.Health.HEALTHY))));
                }
            }
        }
    }

    private static Job randomJob(SplittableRandom random, JobKey key) {
        TaskGroup group = JobFixture.group(
                "web", random.nextInt(7), JobFixture.rolling(random.nextInt(3)), "r" + random.nextInt(2));
        return JobFixture.job(key.id(), group);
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
}
