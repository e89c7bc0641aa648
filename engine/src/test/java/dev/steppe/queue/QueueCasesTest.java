package dev.steppe.queue;

import static dev.steppe.queue.QueueWorld.batch;
import static dev.steppe.queue.QueueWorld.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.cases.CaseTable;
import dev.steppe.command.Command;
import dev.steppe.keyvalue.Quota;
import dev.steppe.model.job.JobType;
import dev.steppe.model.quota.QuotaLimit;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** The scheduling cases about what wakes a blocked evaluation. */
final class QueueCasesTest {
    @TestFactory
    Stream<DynamicTest> cases() {
        return Stream.of(
                of(
                        "Q02 a node wakes the jobs that admit its class",
                        new WakeUpTest()::wakesNobodyForAClassThatIsRuledOut),
                of("Q03 a job that blocks on a view older than the freed capacity is woken", QueueCasesTest::blockLate),
                of("Q04 a job that waits for its quota is woken by that quota alone", QueueCasesTest::waitForQuota),
                of("Q08 a system job that lacks one node waits for that node", QueueCasesTest::waitForNode),
                of(
                        "Q09 a new volume wakes the jobs that miss it",
                        new WakeUpTest()::wakesABlockedJobWhenItsVolumeIsRegistered));
    }

    private static DynamicTest of(String title, CaseTable.Body body) {
        return DynamicTest.dynamicTest(title, () -> CaseTable.play(title, body));
    }

    private static void blockLate() {
        QueueWorld world = new QueueWorld();
        world.register(node("n", 1));
        world.run(batch("first", 1, 1));
        int attemptCount = world.attemptCount();
        world.submit(batch("second", 1, 1));
        List.of(QueueWorld.LEADER, QueueWorld.LEADER, 1, 2).forEach(world::step);
        assertEquals(attemptCount + 1, world.attemptCount());
        world.finish("first");
        assertEquals(Set.of("second"), world.running());
    }

    private static void waitForQuota() {
        QueueWorld world = new QueueWorld();
        world.register(node("n", 4));
        limitMemory(world, "own", 100);
        world.write(Quota.ASSIGNMENTS.put("default", "own", Command.ANY_INDEX));
        world.run(batch("job", 2, 1));
        int attemptCount = world.attemptCount();
        limitMemory(world, "other", 1_000);
        world.register(node("m", 4));
        world.settle();
        assertEquals(attemptCount, world.attemptCount());

        limitMemory(world, "own", 200);
        assertEquals(2, world.live().size());
    }

    private static void limitMemory(QueueWorld world, String quota, int memoryMb) {
        world.write(Quota.TABLE.put(quota, Quota.of(QuotaLimit.of(0, memoryMb)), Command.ANY_INDEX));
        world.settle();
    }

    private static void waitForNode() {
        QueueWorld world = new QueueWorld();
        world.register(node("small", 1));
        world.run(batch("on-small", 1, 1));
        world.register(node("large", 2));
        world.run(batch("on-large", 1, 1), batch("system", 1, 1).withType(JobType.SYSTEM));
        int attemptCount = world.attemptCount();
        world.finish("on-large");
        assertEquals(attemptCount, world.attemptCount());

        world.finish("on-small");
        assertEquals(2, world.live("system").size());
    }
}
