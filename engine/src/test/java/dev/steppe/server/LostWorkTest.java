package dev.steppe.server;

import static dev.steppe.server.ManualEngine.batch;
import static dev.steppe.server.ManualEngine.node;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.Topology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Among equal victims, preemption takes those that lose the least work. */
final class LostWorkTest {
    private static final long MINUTE_MS = 60_000;
    private static final int NODE_MHZ = 8_000;

    private final ManualEngine region = new ManualEngine();
    private final List<String> victims = new ArrayList<>();

    @AfterEach
    void close() {
        region.close();
    }

    /** Each node is a rack of its own. */
    private void register(String nodeIds) {
        region.allowPreemption();
        nodeIds.chars().mapToObj(Character::toString).forEach(id -> region.register(node(id).withMeta("rack", id)));
    }

    /** Starts a job on each of these nodes in turn, each three times as old as the next. "a0" is the first on "a". */
    private void fill(String nodeIds, int cpuMhz) {
        for (int i = 0; i < nodeIds.length(); i++) {
            String nodeId = nodeIds.substring(i, i + 1);
            start(nodeId + i, nodeId, cpuMhz);
            region.pass(MINUTE_MS * (long) Math.pow(3, nodeIds.length() - i));
        }
    }

    private void start(String id, String nodeId, int cpuMhz) {
        victims.add(id);
        region.submit(job(id, 1, cpuMhz)
                .withPriority(10)
                .withConstraints(List.of(new Constraint("${meta.rack}", "=", nodeId))));
        region.start(id);
    }

    private static Job job(String id, int count, int cpuMhz) {
        return batch(id, count, Task.of("run", "exec", cpuMhz, 10));
    }

    private String evictedBy(Job urgent) {
        region.submit(urgent.withPriority(90));
        return String.join(
                " ", victims.stream().filter(id -> region.live(id).isEmpty()).toList());
    }

    @ParameterizedTest
    @CsvSource({"abc, c2", "cab, b2", "bca, a2"})
    void takesTheNodeWithTheNewestVictim(String order, String expected) {
        register("abc");
        fill(order, NODE_MHZ);

        assertEquals(expected, evictedBy(job("urgent", 1, NODE_MHZ)));
    }

    @ParameterizedTest
    @CsvSource({"a, b", "b, a"})
    void tellsThreeWeeksOfWorkFromTwo(String olderNode, String newerNode) {
        register("ab");
        start("older", olderNode, NODE_MHZ);
        region.pass(Duration.ofDays(7).toMillis());
        start("newer", newerNode, NODE_MHZ);
        region.pass(Duration.ofDays(14).toMillis());

        assertEquals("newer", evictedBy(job("urgent", 1, NODE_MHZ)));
    }

    @Test
    void takesTheNewestVictimsOfANode() {
        register("a");
        fill("aaaa", NODE_MHZ / 4);

        assertEquals("a2 a3", evictedBy(job("urgent", 1, NODE_MHZ / 2)));
    }

    @Test
    void judgesANodeByItsOldestVictim() {
        register("ab");
        fill("abba", NODE_MHZ / 2);

        assertEquals("b1 b2", evictedBy(job("urgent", 1, NODE_MHZ)));
    }

    @Test
    void isNotMisledByANewAllocationThatIsTooSmallToHelp() {
        register("ab");
        fill("ba", NODE_MHZ - 100);
        start("small", "b", 100);

        assertEquals("a1", evictedBy(job("urgent", 1, NODE_MHZ / 2)));
    }

    @Test
    void takesFewerVictimsBeforeNewerOnes() {
        register("ab");
        fill("a", NODE_MHZ);
        fill("bb", NODE_MHZ / 2);

        assertEquals("a0", evictedBy(job("urgent", 1, NODE_MHZ)));
    }

    @Test
    void eachAllocationOfAJobTakesTheNewestThatIsLeft() {
        register("abcd");
        fill("bdac", NODE_MHZ);

        assertEquals("a2 c3", evictedBy(job("urgent", 2, NODE_MHZ)));
    }

    @ParameterizedTest
    @CsvSource({"abcdefghij, j9", "jihgfedcba, a9"})
    void aGangTakesTheRackWithTheNewestVictims(String order, String expected) {
        register("abcdefghij");
        fill(order, NODE_MHZ);
        Job gang = job("urgent", 2, NODE_MHZ / 2).withAllAtOnce(true).withTopology(Topology.require("${meta.rack}"));

        assertEquals(expected, evictedBy(gang));
    }
}
