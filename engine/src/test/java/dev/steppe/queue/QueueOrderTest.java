package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.command.Command;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.quota.QuotaLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who gets freed capacity, and what that costs. */
final class QueueOrderTest {
    private final QueueWorld world = new QueueWorld();

    @Test
    void startsWaitingJobsByPriorityThenAge() {
        world.register(node("n", 1));
        world.run(batch("first", 1, 1), batch("old", 1, 1), batch("young", 1, 1));
        world.run(batch("urgent", 1, 1).withPriority(60), batch("idle", 1, 1).withPriority(40));
        assertEquals(List.of("urgent", "old", "young", "idle"), drain());
    }

    @Test
    void keepsTheAgeOfAJobThatIsEvaluatedAgainAndThroughAChangeOfLeader() {
        world.register(node("n", 1));
        world.run(batch("first", 1, 1), batch("old", 1, 1), batch("young", 1, 1));
        world.apply(new Command.EvaluateJob(JobKey.of("old"), false));
        world.settle();
        world.changeLeader();
        assertEquals("old", world.blocked().get(1).job().id(), "its blocked evaluation is the newer one");
        assertEquals(List.of("old", "young"), drain());
    }

    @Test
    void resumesAnEvictedJobBeforeJobsThatWereSubmittedAfterIt() {
        QueueActions.preempt(true, true).apply(world);
        world.register(node("n", 1));
        world.run(
                batch("first", 1, 1),
                batch("later", 1, 1),
                batch("urgent", 1, 1).withPriority(90));
        assertEquals(List.of("first", "later"), drain());
    }

    @Test
    void plansOnlyTheJobsThatTheFreedCapacityIsEnoughFor() {
        world.register(node("n", 3));
        world.run(batch("first", 1, 3));
        IntStream.range(0, 50).forEach(i -> world.run(batch("w" + i, 1, 1)));
        int attemptCount = world.attemptCount();
        world.finish("first");
        assertEquals(Set.of("w0", "w1", "w2"), world.running());
        assertEquals(3, world.attemptCount() - attemptCount);
    }

    @Test
    void writesNothingWhenAWokenJobBlocksAgain() {
        world.register(node("n", 2));
        world.run(batch("first", 1, 2), apart("gang"));
        long index = world.view().index();
        int attemptCount = world.attemptCount();
        world.finish("first");
        assertEquals(1, world.attemptCount() - attemptCount);
        assertEquals(index + 1, world.view().index(), "the report alone");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void doesNotTryAJobAgainWhileTheJobAheadOfItIsBeingPlanned(boolean hasQuota) {
        if (hasQuota) {
            world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(0, 1_000)), Command.ANY_INDEX));
            world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
        }
        world.register(node("n", 3));
        world.run(batch("first", 1, 3), batch("ahead", 1, 1), apart("gang"));
        int attemptCount = world.attemptCount();
        world.end(world.live("first").get(0));
        for (int i = 0; i < 100; i++) {
            world.step(i % 2 == 0 ? QueueWorld.LEADER : 2); // The planner of the first lease hangs.
        }
        assertEquals(1, world.attemptCount() - attemptCount);
        world.settle();
        assertEquals(Set.of("ahead"), world.running());
    }

    @Test
    void wakesAJobForQuotaThatIsGrantedToOneBehindIt() {
        world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(0, 100)), Command.ANY_INDEX));
        world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
        world.register(node("small", 1));
        world.run(batch("first", 1, 1), batch("ahead", 1, 2), batch("behind", 1, 1));
        world.end(world.live("first").get(0));
        world.step(QueueWorld.LEADER);

        world.register(node("large", 2));
        world.step(QueueWorld.LEADER);
        world.settle();

        assertEquals(Set.of("ahead"), world.running());
    }

    @Test
    void triesOneOfManyEqualAllAtOnceJobs() {
        world.register(node("n", 2));
        world.run(batch("first", 1, 2));
        IntStream.range(0, 20).forEach(i -> world.run(apart("gang" + i)));
        int attemptCount = world.attemptCount();
        world.finish("first");
        assertEquals(1, world.attemptCount() - attemptCount);
        world.register(node("other", 1));
        world.settle();
        assertEquals(Set.of("gang0"), world.running());
    }

    @Test
    void doesNotWakeAnAllAtOnceJobThatTheFleetHasNoRoomFor() {
        world.register(node("n", 2));
        world.run(batch("first", 2, 1), batch("gang", 2, 1).withAllAtOnce(true));
        int attemptCount = world.attemptCount();
        world.finish("first");
        assertEquals(attemptCount, world.attemptCount());
        world.finish("first");
        assertEquals(Set.of("gang"), world.running());
    }

    @Test
    void wakesAnAllAtOnceServiceForTheReplacementThatWasDroppedWithAnother() {
        world.register(node("a", 1), node("b", 3));
        Job service = Job.of("service", group("small", 1), group("large", 3)).withAllAtOnce(true);
        world.run(service, batch("onB", 1, 3).withPriority(90));
        world.live("service").forEach(world::end);
        world.settle();
        world.run(batch("onA", 1, 1));
        world.finish("onB");
        assertEquals(Set.of("onA"), world.running());
        world.finish("onA");
        assertEquals(2, world.live("service").size());
    }

    private static TaskGroup group(String name, int cores) {
        return TaskGroup.of(name, 1, Task.of("t", "exec", Resources.cores(cores).memoryMib(100)));
    }

    /** Two allocations on two nodes, or none: only a planner finds out that one node is not enough. */
    private static Job apart(String id) {
        return batch(id, 2, 1)
                .withAllAtOnce(true)
                .withConstraints(List.of(new Constraint("", Constraint.Operator.DISTINCT_HOSTS, "true")));
    }

    @Test
    void plansOnlyTheJobsThatFitAfterAChangeOfLeader() {
        world.register(node("n", 1));
        IntStream.range(0, 50).forEach(i -> world.run(batch("w" + i, 1, 1)));
        world.end(world.live("w0").get(0));
        int attemptCount = world.attemptCount();
        world.changeLeader();
        world.settle();
        assertEquals(Set.of("w1"), world.running());
        assertEquals(1, world.attemptCount() - attemptCount);
    }

    @Test
    void keepsAnArrivalFromCapacityThatTheQueueHasNotSeenYet() {
        world.register(node("n", 1));
        world.run(batch("first", 1, 1), batch("waiting", 1, 1));
        world.submit(batch("arrival", 1, 1));
        world.step(0);
        world.end(world.live("first").get(0));
        world.step(1);
        world.settle();
        assertEquals(Set.of("waiting"), world.running());
    }

    @Test
    void letsAMoreImportantArrivalGoFirst() {
        world.register(node("n", 1));
        world.run(batch("first", 1, 1), batch("waiting", 1, 1));
        world.end(world.live("first").get(0));
        world.submit(batch("arrival", 1, 1).withPriority(60));
        List.of(0, 2, 2, 3).forEach(world::step); // Planner 2 has the arrival, and is faster.
        world.settle();
        assertEquals(Set.of("arrival"), world.running());
    }

    /** Half of the shapes need much CPU and half much memory, so the least amounts of both together fit anywhere. */
    @Test
    void searchesAsLittleAmongManyShapesAsAmongFew() {
        long few = visitsForOneOffer(20);
        long many = visitsForOneOffer(2_000);
        assertTrue(many <= 3 * few, () -> many + " entries visited, and " + few + " in the short queue");
    }

    /** A queue of its own takes over from the leader's, and offers the only node. */
    private static long visitsForOneOffer(int shapeCount) {
        QueueWorld world = new QueueWorld();
        world.register(Node.of("n", "dc1", new Resources(10_000, 10_000, 100_000)));
        world.run(sized("large", 9_000, 9_000), sized("small", 1_000, 1_000));
        for (int i = 0; i < shapeCount; i++) {
            world.run(i % 2 == 0 ? sized("w" + i, 2_000 + i, 100) : sized("w" + i, 100, 2_000 + i));
        }
        world.run(sized("last", 1_000, 1_000));
        world.end(world.live("small").get(0));
        List<String> woken = new ArrayList<>();
        CapacityMatcher matcher = world.matcher(woken);
        assertEquals(List.of("last"), woken);
        return matcher.visitedCount();
    }

    @Test
    void anOfferSkipsTheTenantsWhoseSmallJobsAllLackANamedAmount() {
        assertEquals(visitsBesideTenants(3), visitsBesideTenants(30));
    }

    /** Each tenant has a job that is too large for what is free, and a small one that needs the node's bandwidth. */
    private static long visitsBesideTenants(int tenantCount) {
        QueueWorld world = new QueueWorld();
        world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(100_000, 0)), Command.ANY_INDEX));
        world.register(
                Node.of("n", "dc1", new Resources(10_000, 10_000, 100_000)).withAmount("mbit", 100));
        Job linked = withBandwidth("linked", 9_000);
        world.run(linked);
        for (int i = 0; i < tenantCount; i++) {
            world.write(Quota.ASSIGNMENTS.put("t" + i, "q", Command.ANY_INDEX));
            world.run(
                    QueueWorld.in("t" + i, sized("large", 2_000, 100)),
                    QueueWorld.in("t" + i, withBandwidth("small", 100)));
        }
        return world.matcher(new ArrayList<>()).visitedCount();
    }

    private static Job withBandwidth(String id, int cpuMhz) {
        Task task = Task.of("t", "exec", cpuMhz, 100).withAmount("mbit", 100);
        return Job.batch(id, TaskGroup.of("g", 1, task));
    }

    @Test
    void offersNoMoreNodesThanTheRoomInAQuotaNeeds() {
        assertEquals(visitsForOneEndUnderAQuota(20), visitsForOneEndUnderAQuota(400));
    }

    /** Ahead of the job that gets the room, one job is too large for the quota and another for every node. */
    private static long visitsForOneEndUnderAQuota(int nodeCount) {
        QueueWorld world = new QueueWorld();
        world.register(
                IntStream.range(0, nodeCount).mapToObj(i -> node("n" + i, 8)).toArray(Node[]::new));
        world.write(Quota.TABLE.put("q", Quota.of(QuotaLimit.of(1_000, 0)), Command.ANY_INDEX));
        world.write(Quota.ASSIGNMENTS.put("default", "q", Command.ANY_INDEX));
        world.run(sized("first", 1_000, 100), sized("large", 2_000, 100), QueueWorld.in("other", batch("huge", 1, 9)));
        world.run(sized("next", 1_000, 100), sized("last", 1_000, 100));
        List<String> woken = new ArrayList<>();
        CapacityMatcher matcher = world.matcher(woken);
        long visitedBefore = matcher.visitedCount();
        world.onEachView(matcher::onView);

        world.end(world.live("first").get(0));
        matcher.match(Integer.MAX_VALUE, 0);

        assertEquals(List.of("next"), woken);
        return matcher.visitedCount() - visitedBefore;
    }

    @Test
    void offersANewWaiterNoNodeOnWhichItCannotEvict() {
        assertEquals(visitsForANewPreemptor(20), visitsForANewPreemptor(400));
    }

    private static long visitsForANewPreemptor(int nodeCount) {
        QueueWorld world = new QueueWorld();
        QueueActions.preempt(true, true).apply(world);
        world.register(
                IntStream.range(0, nodeCount).mapToObj(i -> node("n" + i, 1)).toArray(Node[]::new));
        world.run(batch("full", nodeCount, 1));
        CapacityMatcher matcher = world.matcher(new ArrayList<>());
        world.onEachView(matcher::onView);
        world.run(batch("next", 1, 1));

        matcher.enter(new Waiter(world.blocked().get(0), world.view(), 0), 0);
        matcher.match(Integer.MAX_VALUE, 0);

        return matcher.visitedCount();
    }

    @Test
    void aSystemJobGetsTheRestOfItsCountOnANodeThatRunsAPart() {
        world.register(node("n", 3));
        world.run(batch("other", 1, 2), batch("system", 3, 1).withType(JobType.SYSTEM), batch("later", 1, 1));
        assertEquals(1, world.live("system").size());

        world.finish("other");

        assertEquals(3, world.live("system").size());
        assertEquals(0, world.repairCount());
    }

    @Test
    void theQueueOfALargeFleetServesJobsAgainAfterItWasEmpty() {
        IntStream.range(0, 100).forEach(number -> world.register(node("n" + number, 1)));
        world.run(batch("job-0", 100, 1));
        for (int round = 1; round < 8; round++) {
            world.run(batch("job-" + round, 100, 1));
            assertEquals(1, world.blocked().size());
            world.live("job-" + (round - 1)).forEach(world::end);
            world.settle();
            assertEquals(100, world.live("job-" + round).size());
            for (int update = 0; update < round; update++) { // In the last rounds, the queue stops following.
                world.run(batch("job-" + round, 100, 1).withPriority(51 + update));
            }
        }
        assertEquals(0, world.repairCount());
    }

    private static Job sized(String id, int cpuMhz, int memoryMb) {
        return Job.batch(id, TaskGroup.of("g", 1, Task.of("t", "exec", cpuMhz, memoryMb)));
    }

    /** Ends the only allocation again and again; returns the jobs in the order of their starts. */
    private List<String> drain() {
        List<String> started = new ArrayList<>();
        while (!world.blocked().isEmpty()) {
            world.end(world.live().get(0));
            world.settle();
            started.addAll(world.running());
        }
        return started;
    }
}
