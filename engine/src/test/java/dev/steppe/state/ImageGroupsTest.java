package dev.steppe.state;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.base.OperatingFault;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Lineage;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class ImageGroupsTest {
    private static Job child(int number, String script) {
        Task task = Task.of("t", "exec", 1, 1).withOpaque(Opaque.of(script));
        return Job.batch("work/" + number, TaskGroup.of("g", 1, task))
                .withLineage(new Lineage(null, null, "work", true));
    }

    private static StateView stateOf(int jobCount, IntFunction<Job> jobs) {
        StateStore store = new StateStore();
        for (int i = 0; i < jobCount; i++) {
            store.tx()
                    .putJob(new JobVersion(
                            jobs.apply(i), 0, 0, i, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0), ""));
        }
        return store.commit(1, 1);
    }

    private static StateView loaded(byte[] image) throws OperatingFault {
        StateStore store = new StateStore();
        store.become(new StateImageReader(ImageBytes.source(image, 1 << 16)).read(), 1, 1);
        return store.view();
    }

    @Test
    void writesEqualGroupsOnceWhetherOrNotTheHeapSharesThem() throws OperatingFault {
        StateView separate = stateOf(100, number -> child(number, "x".repeat(20_000)));
        byte[] image = ImageBytes.of(new StateImage(separate));
        StateView shared = loaded(image);

        assertTrue(image.length < 40_000, "bytes: " + image.length);
        assertArrayEquals(image, ImageBytes.of(new StateImage(shared)));
        assertEquals(separate.jobsBetween(0, 100), shared.jobsBetween(0, 100));
        assertTrue(separate.sizeBytes() > 2_000_000 && shared.sizeBytes() < 100_000);
    }

    @Test
    @Tag("campaign")
    void keepsEachJobsGroupsWhereTheNumberingBeginsAgain() throws OperatingFault {
        int count = 2 * ImageGroups.NUMBERS_MAX + 100;
        StateView state = stateOf(count, number -> child(number, "s" + (number % 2 == 0 ? number : number % 6)));

        assertIterableEquals(
                state.jobsBetween(0, count),
                loaded(ImageBytes.of(new StateImage(state))).jobsBetween(0, count));
    }

    @Test
    void stopsReadingAStateThatIsTooLarge() throws OperatingFault {
        StateView state = stateOf(100, number -> child(number, "s" + number));
        byte[] image = ImageBytes.of(new StateImage(state));

        assertNull(new StateImageReader(ImageBytes.source(image, 64)).readAtMost(state.sizeBytes() - 1));
        assertNotNull(new StateImageReader(ImageBytes.source(image, 64)).readAtMost(state.sizeBytes()));
    }
}
