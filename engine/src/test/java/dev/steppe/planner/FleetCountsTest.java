package dev.steppe.planner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.MoveHold;
import dev.steppe.claim.NodeAmounts;
import dev.steppe.claim.NodeClaim;
import dev.steppe.claim.QueuePosition;
import dev.steppe.command.Command;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The reasons of a job that must wait: exact, and counted without a visit to each node. */
final class FleetCountsTest {
    private static final int NODE_COUNT = 300;

    private final PlannerFixture fixture = new PlannerFixture();
    private final EngineWorld world = fixture.world;
    private final Planner planner = fixture.planner;
    private final SplittableRandom random = new SplittableRandom(11);

    /** What a group needs besides CPU, memory and disk. */
    enum Need {
        NOTHING,
        RACK,
        DISTINCT_HOSTS,
        STATIC_PORT,
        DYNAMIC_PORT,
        GPU,
        CORES,
        AMOUNT
    }

    /** A new planner checks each node, so it is the oracle. */
    @ParameterizedTest
    @EnumSource(Need.class)
    void reportsWhatACheckOfEachNodeFindsWhileTheFleetChanges(Need need) {
        world.nodes(IntStream.range(0, NODE_COUNT).mapToObj(this::randomNode).toArray(Node[]::new));
        fixture.run(job("fill", NODE_COUNT, new Resources(1_500, 3_000, 0), need));
        for (int step = 0; step < 40; step++) {
            Resources size = new Resources(100 + random.nextInt(4_000), 100 + random.nextInt(9_000), 0);
            Job job = job("job" + step, step % 2 == 0 ? 1 : 500, size, need);
            Evaluation evaluation = world.submit(job);
            Claims claims = step % 3 == 0 ? Claims.NONE : randomClaims();

            PlanAttempt attempt = null;
            for (int i = 0; i < 17; i++) { // After many changes, a planner checks each node up to 16 times.
                attempt = planner.attempt(evaluation, world.view(), claims, QueuePosition.LAST);
            }

            Planner oracle = new Planner(PlannerConfig.DEFAULT);
            assertEquals(
                    oracle.attempt(evaluation, world.view(), claims, QueuePosition.LAST)
                            .failures(),
                    attempt.failures(),
                    "step " + step);
            if (attempt.plan() != null && random.nextInt(4) == 0) {
                fixture.commit(attempt);
                world.heal(job.key());
            }
            changeFleet(step);
        }
    }

    private void changeFleet(int step) {
        List<Allocation> live = IntStream.range(0, 4)
                .mapToObj(unused -> random.nextInt(world.view().nodeCount()))
                .distinct()
                .flatMap(ordinal ->
                        world.view().liveAllocationsOn(ordinal).stream().limit(1))
                .toList();
        live.forEach(row -> fixture.report(row, ClientStatus.COMPLETE));
        IntStream.range(step * 7, step * 7 + 7)
                .forEach(ordinal -> world.view().shuttingDownOn(ordinal).forEach(this::end));
        if (step == 15) {
            fixture.write(new Command.StopJob(JobKey.of("fill")));
            fixture.commit(fixture.attemptAgain(job("fill", 1, Resources.NONE, Need.NOTHING)));
        } else if (step == 8) {
            world.nodes(randomNode(5));
        } else if (step == 30) {
            world.view().liveAllocationsOn(7).forEach(this::end);
            world.status(NodeStatus.DOWN, "n7");
            fixture.write(new Command.PurgeNode("n7"));
        }
    }

    private void end(Allocation row) {
        fixture.report(row, ClientStatus.COMPLETE);
    }

    private Claims randomClaims() {
        NodeClaim[] byOrdinal = new NodeClaim[world.view().nodeCount()];
        MoveHold[] holds = new MoveHold[random.nextBoolean() ? 0 : byOrdinal.length];
        NodeAmounts amounts = NodeAmounts.of(new Resources(2_000, 2_000, 0), Held.NONE);
        NodeClaim.Grant grant = new NodeClaim.Grant(JobKey.of("ahead"), new QueuePosition(90, 1), 1, amounts);
        for (int i = 0; i < 60; i++) {
            byOrdinal[random.nextInt(byOrdinal.length)] = new NodeClaim(List.of(grant), List.of());
            if (holds.length > 0) {
                holds[random.nextInt(holds.length)] = new MoveHold(amounts, amounts, null, 100);
            }
        }
        return new Claims(world.view().index(), world.nowMs(), byOrdinal, false, List.of()).beside(holds);
    }

    private Node randomNode(int number) {
        Node node = PlannerFixture.node("n" + number, 1, random.nextInt(3));
        Resources capacity = new Resources(
                2_000 + random.nextInt(4_000), 4_000 + random.nextInt(8_000), 200 + random.nextInt(1_000));
        Equipment equipment = node.equipment().toBuilder()
                .cores(new Equipment.Cores(List.of(0, 1), 300 + random.nextInt(500)))
                .allocationsMax(random.nextInt(5) == 0 ? 1 : 0)
                .build();
        return node.toBuilder()
                .nodeClass(List.of("", "small", "large").get(number % 3))
                .capacity(capacity)
                .equipment(equipment)
                .build()
                .withMeta("rack", "r" + number % 10)
                .withAmount("licence", 1 + random.nextInt(2));
    }

    private static Job job(String id, int count, Resources size, Need need) {
        Task task = Task.of("t", "docker", size);
        task = switch (need) {
            case GPU ->
                task.withNeeds(new TaskNeeds(0, 0, 0, List.of(new DeviceAsk("gpu", 1, 0, List.of(), List.of()))));
            case CORES -> Task.of("t", "docker", size.withCpuMhz(0)).withNeeds(new TaskNeeds(1, 0, 0, List.of()));
            case AMOUNT -> task.withAmount("licence", 1);
            default -> task;
        };
        TaskGroup group = TaskGroup.of("g", count, task);
        NetworkAsk.Port port = new NetworkAsk.Port("http", need == Need.STATIC_PORT ? 80 : 0, 0, "", false);
        GroupNeeds ports = new GroupNeeds(new NetworkAsk("", List.of(port)), List.of(), false, false);
        return Job.batch(
                id,
                switch (need) {
                    case RACK -> group.withConstraints(List.of(new Constraint("${meta.rack}", "!=", "r3")));
                    case DISTINCT_HOSTS ->
                        group.withConstraints(List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true")));
                    case STATIC_PORT, DYNAMIC_PORT -> group.with(group.preferences(), group.policies(), ports);
                    default -> group;
                });
    }

    @ParameterizedTest
    @EnumSource(Need.class)
    void visitsFewNodesForJobsOfAnySizeThatMustWait(Need need) {
        int nodeCount = 4_000;
        world.nodes(IntStream.range(0, nodeCount).mapToObj(this::randomNode).toArray(Node[]::new));
        long visitCount = 0;
        for (int i = -30; i < 30; i++) {
            fixture.run(job("small" + i, 1, new Resources(100, 100, 0), Need.NOTHING));
            long before = planner.visitedNodeCount();

            PlanAttempt attempt = fixture.attempt(job("large" + i, 1, new Resources(3_000 + i, 20_000 + i, 0), need));

            GroupFailure failure = attempt.failures().get(0);
            assertEquals(nodeCount, failure.nodesExhausted() + failure.nodesFiltered());
            visitCount += i < 0 ? 0 : planner.visitedNodeCount() - before;
        }
        assertTrue(visitCount / 30 < nodeCount / 4, visitCount / 30 + " visits for each job");
    }
}
