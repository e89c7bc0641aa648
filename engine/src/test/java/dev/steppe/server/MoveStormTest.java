package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static dev.steppe.server.ManualEngine.service;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Move;
import dev.steppe.model.placement.MovePlan;
import dev.steppe.model.placement.MoveStatus;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random moves among updates, drains, failures and waiting jobs, far denser than in the simulation. */
final class MoveStormTest extends MoveScene {
    private static final List<String> NODES = List.of("a", "b", "c", "d");
    private static final List<String> JOBS = List.of("web", "api", "single", "rolling", "apart");

    static LongStream seeds() {
        return LongStream.range(0, Long.getLong("steppe.seeds", 6));
    }

    private static Job job(String id, int count, int cpuMhz) {
        return switch (id) {
            case "single" -> single(id, count, sized(cpuMhz));
            case "rolling" -> Job.of(id, TaskGroup.of("g", count, sized(cpuMhz)));
            case "apart" ->
                service(id, count, sized(cpuMhz))
                        .withConstraints(List.of(new Constraint("", "distinct_hosts", "true")));
            default -> service(id, count, sized(cpuMhz));
        };
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void comesToRestWithEveryJobWhole(long seed) {
        Random random = new Random(seed);
        JOBS.forEach(id -> manual.submit(job(id, 3, 1_000)));
        for (int step = 0; step < 150; step++) {
            act(random, step);
            checkPairs();
        }
        JOBS.forEach(id -> manual.submit(job(id, 3, 999)));
        engine().view().jobs().stream()
                .filter(job -> !JOBS.contains(job.key().id()))
                .forEach(job -> manual.must(engine().stop(job.key())));
        for (String id : NODES) {
            manual.register(node(id));
            manual.must(engine().setEligibility(id, NodeRow.Eligibility.ELIGIBLE));
        }
        for (int round = 0; round < 20; round++) {
            NODES.forEach(this::work);
            manual.pass(60_000);
        }

        assertEquals(
                List.of(),
                engine().view().moves().stream().filter(move -> !move.isOver()).toList());
        JOBS.forEach(id -> assertEquals(3, manual.live(id).size(), id));
    }

    private void work(String nodeId) {
        List<AllocationReport> reports = new ArrayList<>();
        engine().view().stoppingOn(nodeId).forEach(row -> reports.add(AllocationReport.complete(row.id())));
        on(nodeId).forEach(row -> reports.add(AllocationReport.running(row.id())));
        manual.done(engine().report(nodeId, reports));
    }

    private void act(Random random, int step) {
        String nodeId = NODES.get(random.nextInt(NODES.size()));
        String id = JOBS.get(random.nextInt(JOBS.size()));
        List<Allocation> rows = on(nodeId);
        Allocation row = rows.isEmpty() ? null : rows.get(random.nextInt(rows.size()));
        switch (random.nextInt(24)) {
            case 0 -> manual.done(engine().submit(job(id, 1 + random.nextInt(4), 500 * (1 + random.nextInt(3)))));
            case 1 -> manual.done(engine().scale(JobKey.of(id), "g", random.nextInt(5)));
            case 2 ->
                manual.done(engine().drain(
                                nodeId, random.nextBoolean() ? DrainSpec.atOnce() : DrainSpec.withoutDeadline()));
            case 3 -> manual.done(engine().down(nodeId));
            case 4, 5, 6 -> {
                manual.register(node(nodeId));
                manual.done(engine().setEligibility(nodeId, NodeRow.Eligibility.ELIGIBLE));
            }
            case 7 ->
                manual.done(engine().submit(batch("work-" + step, 1, sized(2_000 * (1 + random.nextInt(4))))
                        .withPriority(10 + random.nextInt(80))));
            case 8 -> manual.done(engine().stop(JobKey.of(id), random.nextBoolean()));
            case 9, 10 ->
                manual.done(engine().report(
                                nodeId, row == null ? List.of() : List.of(AllocationReport.failed(row.id(), "no"))));
            case 11 -> manual.done(row == null ? engine().cancelMoves() : engine().move(row.id()));
            case 12, 13, 14, 15 -> queueMoves(random);
            case 16 -> manual.pass(random.nextInt(100_000));
            default -> work(nodeId);
        }
    }

    private void queueMoves(Random random) {
        List<Move> moves = new ArrayList<>();
        for (String id : JOBS) {
            for (Allocation row : manual.live(id)) {
                String target = NODES.get(random.nextInt(NODES.size()));
                boolean isMovable = engine().view()
                                .job(row.slot().job())
                                .filter(row.origin()::isOf)
                                .isPresent()
                        && row.status().health() == Allocation.Health.HEALTHY
                        && row.history().next() == null
                        && !row.history().transition().migrate();
                if (isMovable && !target.equals(row.nodeId()) && random.nextBoolean()) {
                    moves.add(new Move(row.slot(), row.nodeId(), target));
                }
            }
        }
        manual.done(engine().cancelMoves());
        JobKey roomFor = random.nextInt(4) == 0 ? JobKey.of(JOBS.get(0)) : null;
        manual.done(engine().rebalance(new MovePlan(moves, true, "", List.of(), roomFor, List.of())));
    }

    /** A name runs twice only in a move that is under way, and never if its job allows only one. */
    private void checkPairs() {
        List<Allocation.Slot> moving = engine().view().moves().stream()
                .filter(move -> move.state() == MoveStatus.State.MOVING)
                .map(move -> move.move().slot())
                .toList();
        for (String id : JOBS) {
            Set<Allocation.Slot> names = new HashSet<>();
            for (Allocation row : manual.live(id)) {
                assertTrue(
                        names.add(row.slot()) || (moving.contains(row.slot()) && !id.equals("single")), row::toString);
            }
        }
    }
}
