package dev.steppe.agent.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class JobOrderTest {
    private final StateStore store = new StateStore();
    private final JobOrder order = new JobOrder();
    private long index;

    private static void put(StateStore store, JobKey key) {
        Job job =
                Job.batch("j", TaskGroup.of("g", 1, Task.of("t", "exec", 1, 1))).named(key, key.id());
        store.tx().putJob(new JobVersion(job, 0, 0, 0, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0)));
    }

    private StateView commit(StateStore any) {
        any.commit(++index, index);
        return any.view();
    }

    @Test
    void sortsOnlyTheJobsThatAreNew() {
        SplittableRandom random = new SplittableRandom(1);
        TreeSet<JobKey> expected = new TreeSet<>();
        for (int round = 0; round < 50; round++) {
            for (int i = random.nextInt(20); i > 0; i--) {
                JobKey key = new JobKey("n" + random.nextInt(3), "j" + random.nextInt(1_000));
                if (expected.add(key)) {
                    put(store, key);
                }
            }
            assertEquals(List.copyOf(expected), order.in(commit(store)));
        }
        assertEquals(expected.size(), order.sortedCount());
    }

    /** A server that installs a snapshot numbers its rows anew, and loses what was collected. */
    @Test
    void followsAStateWithOtherRowsAndStillServesAnOlderOne() {
        List.of("b", "a").forEach(id -> put(store, JobKey.of(id)));
        StateView older = commit(store);
        order.in(older);
        StateStore installed = new StateStore();
        List.of("a", "d", "c").forEach(id -> put(installed, JobKey.of(id)));

        assertEquals(
                List.of("a", "c", "d"),
                order.in(commit(installed)).stream().map(JobKey::id).toList());
        assertTrue(order.in(older).containsAll(List.of(JobKey.of("a"), JobKey.of("b"))));
    }

    @Test
    void noticesARemovalBesideANewJob() {
        List.of("a", "b").forEach(id -> put(store, JobKey.of(id)));
        order.in(commit(store));
        StateStore later = new StateStore();
        List.of("a", "b", "c").forEach(id -> put(later, JobKey.of(id)));
        commit(later);
        later.tx().purgeJob(JobKey.of("a"));

        assertEquals(List.of(JobKey.of("b"), JobKey.of("c")), order.in(commit(later)));
    }
}
