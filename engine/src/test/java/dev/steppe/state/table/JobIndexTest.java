package dev.steppe.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;

import dev.steppe.model.job.JobKey;
import dev.steppe.runtime.Published;
import dev.steppe.state.page.RowTable;
import dev.steppe.state.page.Rows;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.junit.jupiter.api.Test;

final class JobIndexTest {
    private final RowTable<Object> table = new RowTable<>();
    private JobIndex index = new JobIndex();

    /** What a view keeps, and the ordinals that it must find. */
    private record View(JobIndex index, Rows<Object> rows, Map<JobKey, Integer> expected) {}

    private int add(JobKey key) {
        int ordinal = table.append(0, table.rows().ordinalCount(), JobSlot.empty(key), 0, false);
        index = index.add(key, ordinal, table.rows());
        return ordinal;
    }

    private View publish(Map<JobKey, Integer> expected) {
        table.endBatch();
        return new View(index, table.rows(), expected);
    }

    /** Every eight keys have the same hash, as {@code Aa} and {@code BB} have. */
    private static JobKey key(int number) {
        StringBuilder id = new StringBuilder("job-" + number / 8);
        for (int bit = 1; bit < 8; bit *= 2) {
            id.append((number & bit) == 0 ? "Aa" : "BB");
        }
        return new JobKey("default", id.toString());
    }

    @Property(tries = 20, shrinking = ShrinkingMode.OFF)
    void showsEachViewItsOwnJobsWhateverHappensLater(@ForAll long seed) {
        new JobIndexTest().compareWithAMap(new SplittableRandom(seed)); // jqwik uses one instance for all tries
    }

    private void compareWithAMap(SplittableRandom random) {
        int keyCount = 1 + random.nextInt(400);
        Map<JobKey, Integer> ordinals = new HashMap<>();
        List<View> views = new ArrayList<>();
        for (int step = 1; step <= 3_000; step++) {
            JobKey key = key(random.nextInt(keyCount));
            Integer ordinal = ordinals.remove(key);
            if (ordinal == null) {
                ordinals.put(key, add(key));
            } else {
                table.remove(ordinal);
            }
            if (step % 100 == 0) {
                views.add(publish(Map.copyOf(ordinals)));
            }
        }
        for (View view : views) {
            for (int number = 0; number <= keyCount; number++) {
                int expected = view.expected.getOrDefault(key(number), Rows.ABSENT);
                assertEquals(expected, view.index.find(key(number), view.rows));
            }
        }
    }

    @Test
    void forgetsTheEarlierLivesOfAJobThatComesAgainAndAgain() {
        for (int number = 0; number < 1_100; number++) {
            add(key(number));
        }
        JobIndex before = index;
        for (int life = 0; life < 70; life++) {
            table.remove(add(key(-1)));
        }
        assertNotSame(before, index, "the table has room for all of them, but a search would pass each one");
    }

    @Test
    void showsAReaderOnAnotherThreadNothingOfWhatIsAddedMeanwhile() {
        int jobCount = 50_000;
        Published<View> published = new Published<>(publish(Map.of()));
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            for (int knownCount = 0; knownCount < jobCount; ) {
                View view = published.get();
                knownCount = view.rows.rowCount();
                for (int number = Math.max(0, knownCount - 8); number < knownCount + 8; number++) {
                    assertEquals(number < knownCount ? number : Rows.ABSENT, view.index.find(key(number), view.rows));
                }
            }
        });
        for (int number = 1; number <= jobCount; number++) {
            add(key(number - 1));
            if (number % 5 == 0) {
                published.publish(publish(Map.of()));
            }
        }
        reader.join();
    }
}
