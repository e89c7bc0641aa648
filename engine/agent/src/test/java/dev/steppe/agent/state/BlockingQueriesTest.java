package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.node.NullNode;
import dev.steppe.agent.state.BlockingQueries.BlockingQuery;
import dev.steppe.agent.state.RegionState.Changes;
import dev.steppe.model.job.JobKey;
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
