package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.steppe.agent.state.BlockingQueries.BlockingQuery;
import dev.steppe.agent.state.RegionState.Changes;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.TableIndexes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class BlockingQueriesTest {
    private static final JobKey JOB = new JobKey("default", "web");
    private static final JobKey OTHER = new JobKey("default", "other");
    private static final long WAIT_MS = 600_000;

    private final FeedExecutor feeds = new FeedExecutor();
    private final AtomicInteger freeCount = new AtomicInteger(5);
    private final List<String> woken = new ArrayList<>();
    private final BlockingQueries held =
            new BlockingQueries(feeds, freeCount, reads -> reads.forEach(BlockingQuery::response));
    private int readCount;

    @AfterEach
    void stop() {
        feeds.shutdownNow();
    }

    private static RegionState at(long index) {
        return new RegionState(null, new Changes(TableIndexes.allAt(index), index));
    }

    /** Holds a read of a job whose last change is that of the state. */
    private Runnable hold(String name, JobKey job, long after) throws ExecutionException, InterruptedException {
        Function<RegionState, Found> read = state -> {
            readCount++;
            return Found.ofJob(job, state.changes().of(RegionState.Table.JOBS), NullNode::getInstance);
        };
        Found unchanged = Found.ofJob(job, after, NullNode::getInstance);
        Runnable giveUp = held.hold(
                new BlockingQuery(
                        new ResponseCache.Key(job.id(), ""), read, after, unchanged, null, ending -> woken.add(name)),
                WAIT_MS,
                () -> at(3));
        settle();
        return giveUp;
    }

    private void settle() throws ExecutionException, InterruptedException {
        feeds.submit(() -> {}).get();
    }

    private void change(long index, JobKey job) throws ExecutionException, InterruptedException {
        feeds.submit(() -> held.onState(at(index), Set.of(new Found.OfJob(job))))
                .get();
    }

    @Test
    void looksOnceForAllEqualReads() throws Exception {
        hold("a", JOB, 3);
        hold("b", JOB, 3);
        hold("c", JOB, 5);
        hold("d", OTHER, 3);
        readCount = 0;
        change(4, JOB);
        assertEquals(1, readCount);
        assertEquals(List.of("a", "b"), woken, "the third has seen more, the fourth reads another job");
        change(6, JOB);
        assertEquals(List.of("a", "b", "c"), woken);
        assertEquals(4, freeCount.get());
    }

    @Test
    void aViewTouchesOnlyTheRowsThatReadsWaitFor() throws Exception {
        StateStore store = new StateStore();
        store.tx().putNode(Node.of("node", "dc1", new Resources(9, 9, 9)), NodeStatus.READY, 1);
        store.tx().putAllocation(allocationOf(JOB, 0));
        store.tx().putAllocation(allocationOf(OTHER, 1));
        StateView placed = store.commit(1, 1);
        store.tx().putKeyValue(TaskStateKeys.of(allocationOf(JOB, 0).id()), Opaque.of("{}"), 2);
        StateView reported = store.commit(2, 2);

        hold("job", JOB, 3);
        assertEquals(Set.of(new Found.OfJob(JOB)), TouchedRows.of(placed, held));

        Found node = Found.ofNode("node", 3, NullNode::getInstance);
        Runnable giveUp = held.hold(
                new BlockingQuery(new ResponseCache.Key("node", ""), state -> node, 3, node, null, ending -> {}),
                WAIT_MS,
                () -> at(3));
        settle();
        assertEquals(Set.of(new Found.OfJob(JOB), node.interest()), TouchedRows.of(reported, held));
        giveUp.run();
        settle();
        assertFalse(held.hasNodeReads());
    }

    private static Allocation allocationOf(JobKey job, int row) {
        return new Allocation(
                AllocationId.of(1, 1, row),
                new Allocation.Slot(job, "g", 0),
                "node",
                new Allocation.Origin(1, 0, 0),
                new Resources(1, 1, 1),
                null,
                0,
                Allocation.Status.PENDING,
                1,
                1);
    }

    @Test
    void answersAReadThatMissedItsChange() throws Exception {
        hold("late", JOB, 2);
        assertEquals(List.of("late"), woken);
        assertEquals(5, freeCount.get());
    }

    @Test
    void forgetsReadsWhoseClientsAreGone() throws Exception {
        Runnable giveUp = hold("gone", JOB, 3);
        hold("stays", JOB, 3);
        giveUp.run();
        giveUp.run();
        change(4, JOB);
        assertEquals(List.of("stays"), woken);
        assertEquals(5, freeCount.get());
    }

    @Test
    void holdsNoMoreThanItMay() throws Exception {
        for (int i = 0; i < 5; i++) {
            assertNotNull(hold("held", JOB, 3));
        }
        assertNull(hold("refused", JOB, 3));
    }
}
