package dev.steppe.queue;

import static dev.steppe.queue.QueueActions.assign;
import static dev.steppe.queue.QueueActions.end;
import static dev.steppe.queue.QueueActions.event;
import static dev.steppe.queue.QueueActions.limit;
import static dev.steppe.queue.QueueActions.pass;
import static dev.steppe.queue.QueueActions.preempt;
import static dev.steppe.queue.QueueActions.present;
import static dev.steppe.queue.QueueActions.reserve;
import static dev.steppe.queue.QueueActions.weigh;
import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.in;
import static dev.steppe.queue.QueueWorld.limited;
import static dev.steppe.queue.QueueWorld.seated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.steppe.claim.QueueSettings;
import dev.steppe.effort.ScaledTries;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.TaskGroup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.state.Transformer;

/**
 * Random histories of a small, crowded fleet, in which the batch jobs of several namespaces reserve the same nodes and
 * accounts. Shares then order some holders in a circle, which the histories of {@link QueuePropertyTest} hardly reach.
 */
final class ReservationPropertyTest {
    private static final List<String> NAMESPACES = List.of("a", "b", "c", "d");
    private static final int LENGTH = 70;
    private static final int FIRST_JOBS = 8;
    private static final int QUOTA_CORES = 16;
    private static final int SEATS = 12;
    private static final int LICENCES = 6;
    /** Only ends a loop of the leader that never would. */
    private static final Duration HANG = Duration.ofMinutes(2);

    @Property(tries = 4, seed = "1", shrinking = ShrinkingMode.OFF, edgeCases = EdgeCasesMode.NONE)
    @ScaledTries
    void theQueueComesToRestAfterEachEventAndEveryJobRunsInTheEnd(@ForAll long seed) {
        List<Transformer<QueueWorld>> history = historyOf(new SplittableRandom(seed));
        assertTimeoutPreemptively(HANG, () -> play(history));
    }

    /** j1 is older than j2, which has reserved before j5, which has reserved before j1. */
    @Example
    void holdersInACircleDoNotWaitForEachOtherOnAnIdleNode() {
        play(List.of(
                regionLimit("seat", 12),
                regionLimit("licence", 6),
                nodes(1),
                reserve(0, true),
                preempt(true, false),
                weigh("a", 1),
                job("d/j0", 50, false, 120_000, new Size(1, 5, 4, 0)),
                job("c/j1", 50, false, 80_000, new Size(1, 6, 2, 0)),
                job("c/j2", 50, false, 140_000, new Size(3, 7, 0, 0)),
                job("b/j3", 50, false, 0, new Size(2, 7, 0, 0)),
                job("a/j5", 50, false, 160_000, new Size(1, 8, 5, 1)),
                job("a/j6", 70, true, 160_000, new Size(2, 4, 0, 0)),
                end(12),
                job("c/j32", 70, true, 100_000, new Size(3, 2, 3, 0)),
                end(21),
                end(17),
                end(10),
                end(14),
                end(16),
                end(9),
                end(8)));
    }

    /** Each of j3, j4 and j9 is ahead of the next, and would take the node that is free first from it. */
    @Example
    void holdersInACircleStopTakingNodesFromEachOther() {
        try (QueueWorld world = new QueueWorld()) {
            List.of(
                            regionLimit("seat", 12),
                            nodes(3),
                            reserve(20_000, true),
                            weigh("b", 3),
                            job("d/j0", 70, false, 160_000, new Size(1, 6, 5, 0)),
                            job("a/j1", 50, false, 20_000, new Size(3, 2, 0, 0)),
                            job("b/j2", 50, false, 100_000, new Size(2, 5, 0, 0)),
                            job("a/j3", 50, false, 60_000, new Size(3, 6, 2, 0)),
                            job("a/j4", 50, false, 160_000, new Size(3, 7, 0, 0)),
                            job("c/j5", 50, false, 160_000, new Size(2, 4, 4, 0)),
                            job("b/j6", 50, false, 60_000, new Size(1, 8, 1, 0)),
                            job("d/j9", 50, false, 60_000, new Size(2, 6, 3, 0)),
                            pass(10_262),
                            pass(9_043),
                            limit("q", 7, 0, "gpu", -1),
                            end(14),
                            end(3),
                            end(15),
                            end(19),
                            pass(6_373),
                            limit("q", 16, 0, "gpu", -1),
                            end(0),
                            end(0),
                            end(0))
                    .forEach(event -> rest(event.apply(world)));
            Map<String, String> reservations = world.reservations();

            for (int i = 0; i < 10; i++) {
                rest(pass(1_000).apply(world));
                assertEquals(reservations, world.reservations());
            }
        }
    }

    /** On the nodes of a/x, a is below b; on those of b/y, b is below c; and on those of c/z, c is below a. */
    @Example
    void holdersWhoseNodesShowDifferentSharesDoNotWaitForEachOtherOnAnIdleNode() {
        try (QueueWorld world = new QueueWorld()) {
            world.register(4, 8);
            reserve(0, true).apply(world);
            weigh("a", 1).apply(world);
            world.run(
                    on("n0", in("d", batch("first", 1, 8))),
                    on("n1", in("b", service("web", 8))),
                    on("n2", in("c", service("web", 8))),
                    on("n3", in("a", service("web", 8))),
                    on("n0,n1", in("a", batch("x", 1, 8))),
                    on("n0,n2", in("b", batch("y", 1, 8))),
                    on("n0,n3", in("c", batch("z", 1, 8))));

            List<String> started = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                world.finishAll(world.view()
                        .liveAllocationsOn(world.ordinalOf("n0"))
                        .get(0)
                        .slot()
                        .job());
                rest(world);
                world.view()
                        .liveAllocationsOn(world.ordinalOf("n0"))
                        .forEach(live -> started.add(live.slot().job().id()));
                assertEquals(i + 1, started.size(), "jobs wait for an idle node");
            }

            assertEquals(List.of("x", "y", "z"), started);
        }
    }

    private static Job service(String id, int cores) {
        return batch(id, 1, cores).withType(JobType.SERVICE);
    }

    private static Job on(String nodeIds, Job job) {
        return job.withConstraints(
                List.of(new Constraint("${node.unique.id}", Constraint.Operator.SET_CONTAINS_ANY, nodeIds)));
    }

    private static void play(List<Transformer<QueueWorld>> history) {
        try (QueueWorld world = new QueueWorld()) {
            for (Transformer<QueueWorld> event : history) {
                rest(event.apply(world));
            }
            while (!present(world).isEmpty()) {
                rest(end(0).apply(world));
            }
            assertEquals(List.of(), world.blocked(), "jobs wait on an idle fleet");
        }
    }

    static void rest(QueueWorld world) {
        world.settle();
        assertEquals(0, world.repairCount());
        // The check for lost wake-ups knows only the order by age.
        if (QueueSettings.of(world.view()).policy().smallFirstMs() == 0) {
            QueuePropertyTest.rest(world);
        }
    }

    /** It begins and ends with accounts in which every job fits. */
    static List<Transformer<QueueWorld>> historyOf(SplittableRandom random) {
        List<Transformer<QueueWorld>> accounts = List.of(
                limit("q", QUOTA_CORES, 0, "gpu", -1), regionLimit("seat", SEATS), regionLimit("licence", LICENCES));
        List<Transformer<QueueWorld>> history = new ArrayList<>(accounts);
        int nodeCount = random.nextInt(1, 5);
        history.add(nodes(nodeCount));
        history.add(reserve(oneOf(random, 0, 0, 20_000, -1), true));
        history.add(order(oneOf(random, 0, 0, 40_000), oneOf(random, 0, 60_000)));
        history.add(preempt(random.nextInt(3) == 0, false));
        history.add(weigh("a", 1));
        history.add(weigh("b", random.nextInt(1, 4)));
        NAMESPACES.subList(0, oneOf(random, 0, 2, 3)).forEach(namespace -> history.add(assign(namespace, "q")));
        int limitedPercent = oneOf(random, 0, 70, 100, 100);
        Mix mix = new Mix(nodeCount, limitedPercent, oneOf(random, 0, 60, 100, 100), oneOf(random, 0, 50, 100));
        for (int i = 0; i < LENGTH; i++) {
            boolean isJob = i < FIRST_JOBS || random.nextInt(4) == 0;
            history.add(isJob ? submission("j" + i, mix, random) : change(random));
        }
        history.addAll(accounts);
        return history;
    }

    private static Transformer<QueueWorld> change(SplittableRandom random) {
        return switch (random.nextInt(40)) {
            case 0 -> event(QueueWorld::changeLeader, "changeLeader");
            case 1 -> regionLimit("seat", random.nextInt(4, 16));
            case 2 -> regionLimit("licence", random.nextInt(2, 8));
            case 3 -> limit("q", random.nextInt(6, 20), 0, "gpu", -1);
            case 4, 5, 6, 7, 8, 9, 10 -> pass(random.nextInt(500, 20_000));
            default -> end(random.nextInt(24));
        };
    }

    /** How many of the jobs have a time limit, need seats, and can use only two nodes. */
    private record Mix(int nodeCount, int limitedPercent, int seatedPercent, int constrainedPercent) {}

    private static Transformer<QueueWorld> submission(String id, Mix mix, SplittableRandom random) {
        List<String> nodeIds = random.nextInt(100) < mix.constrainedPercent
                ? random.ints(2, 0, mix.nodeCount)
                        .distinct()
                        .mapToObj(i -> "n" + i)
                        .toList()
                : List.of();
        int nodeCount = nodeIds.isEmpty() ? mix.nodeCount : nodeIds.size();
        int count = random.nextInt(1, 4);
        int cores = random.nextInt(1, 9);
        int seats = random.nextInt(100) < mix.seatedPercent ? random.nextInt(1, 6) : 0;
        int licences = random.nextInt(300) < mix.seatedPercent ? random.nextInt(1, 4) : 0;
        long runMs = random.nextInt(100) < mix.limitedPercent ? 20_000L * random.nextInt(1, 10) : 0;
        boolean fitsAtOnce = count <= nodeCount * (8 / cores)
                && count * cores <= QUOTA_CORES
                && count * seats <= SEATS
                && count * licences <= LICENCES;
        boolean isGang = fitsAtOnce && random.nextInt(4) == 0;
        int priority = oneOf(random, 50, 50, 50, 50, 50, 50, 55, 70);
        String namespace = NAMESPACES.get(random.nextInt(NAMESPACES.size()));
        return job(namespace + "/" + id, priority, isGang, runMs, new Size(count, cores, seats, licences, nodeIds));
    }

    /** So many allocations, and what each needs; no {@code nodeIds} = any node. */
    private record Size(int count, int cores, int seats, int licences, List<String> nodeIds) {
        Size(int count, int cores, int seats, int licences) {
            this(count, cores, seats, licences, List.of());
        }
    }

    private static Transformer<QueueWorld> job(String key, int priority, boolean isGang, long runMs, Size size) {
        String[] names = key.split("/", 2);
        Job job = batch(names[1], size.count, size.cores).withAllAtOnce(isGang).withPriority(priority);
        job = size.seats == 0 ? job : seated(job, size.seats);
        job = size.licences == 0 ? job : licensed(job, size.licences);
        job = size.nodeIds.isEmpty() ? job : on(String.join(",", size.nodeIds), job);
        Job whole = in(names[0], runMs == 0 ? job : limited(job, runMs));
        return event(world -> world.submit(whole), "job", key, priority, isGang, runMs, size);
    }

    private static Transformer<QueueWorld> nodes(int count) {
        return event(world -> world.register(count, 8), "nodes", count);
    }

    private static Job licensed(Job job, int count) {
        TaskGroup group = job.groups().get(0);
        return job.withGroups(
                List.of(group.withTasks(List.of(group.tasks().get(0).withLimit("licence", count)))));
    }

    private static Transformer<QueueWorld> regionLimit(String name, int amount) {
        return event(world -> world.apply(RegionLimits.put(name, amount)), "regionLimit", name, amount);
    }

    private static Transformer<QueueWorld> order(long smallFirstMs, long halfLifeMs) {
        return event(
                world -> world.order(QueuePolicy.ofMillis(smallFirstMs, halfLifeMs)),
                "order",
                smallFirstMs,
                halfLifeMs);
    }

    private static int oneOf(SplittableRandom random, int... values) {
        return values[random.nextInt(values.length)];
    }
}
