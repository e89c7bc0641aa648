package dev.steppe.state.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OrdinalRunTest {
    /** Runs are ranges at times, and arrays at others. */
    @Test
    void agreesWithASortedSetAndKeepsEarlierRuns() {
        Random random = new Random(11);
        List<Map.Entry<OrdinalRun, List<Integer>>> earlier = new ArrayList<>();
        TreeSet<Integer> expected = new TreeSet<>();
        OrdinalRun run = OrdinalRun.EMPTY;
        for (int step = 0; step < 5_000; step++) {
            int ordinal = random.nextInt(expected.isEmpty() ? 9 : expected.last() + 2);
            assertEquals(
                    expected.contains(ordinal) ? expected.headSet(ordinal).size() : Rows.ABSENT, run.placeOf(ordinal));
            int dice = random.nextInt(10);
            if (dice < 3) {
                int first = expected.isEmpty() ? ordinal : expected.last() + 1 + dice / 2;
                int count = 1 + random.nextInt(2);
                run = run.withRange(first, count);
                IntStream.range(first, first + count).forEach(expected::add);
            } else if (dice == 3 && expected.add(ordinal)) {
                run = run.including(ordinal);
            } else if (dice == 4) {
                run = run.retain(kept -> kept < ordinal);
                expected.tailSet(ordinal).clear();
            } else {
                int removed = dice < 7 && !expected.isEmpty() ? expected.first() : ordinal;
                OrdinalRun rest = run.without(removed);
                assertEquals(expected.remove(removed), rest != null);
                run = rest == null ? run : rest;
            }
            earlier.add(Map.entry(run, List.copyOf(expected)));
        }
        for (Map.Entry<OrdinalRun, List<Integer>> known : earlier) {
            OrdinalRun then = known.getKey();
            assertEquals(
                    known.getValue(),
                    IntStream.range(0, then.rowCount()).mapToObj(then::at).toList());
        }
    }

    @Test
    void keepsEveryShorterRunAsItWas() {
        List<OrdinalRun> runs = new ArrayList<>(List.of(OrdinalRun.EMPTY));
        for (int i = 0; i < 100; i++) {
            runs.add(runs.get(i).with(i * 3));
        }
        for (int count = 0; count <= 100; count++) {
            assertEquals(count, runs.get(count).rowCount());
            for (int place = 0; place < count; place++) {
                assertEquals(place * 3, runs.get(count).at(place));
            }
        }
    }
}
