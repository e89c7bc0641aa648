package dev.steppe.state.page;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A column against a map. */
final class SparseColumnTest {
    private static final int[] ORDINALS = {0, 1, 31, 32, 255, 256, 700, 16_383, 16_384, 40_000, 40_001, 1_000_000};

    @Test
    void everyBatchKeepsItsValuesWhilePagesAreSkippedDroppedAndBegunAgain() {
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            SparseColumn.Writer<Integer> writer = new SparseColumn.Writer<>();
            Map<Integer, Integer> values = new HashMap<>();
            List<Map.Entry<SparseColumn<Integer>, Map<Integer, Integer>>> published = new ArrayList<>();
            for (int step = 0; step < 80; step++) {
                int ordinal = ORDINALS[random.nextInt(ORDINALS.length)];
                values.put(ordinal, random.nextBoolean() ? null : step);
                writer.put(ordinal, values.get(ordinal));
                if (random.nextInt(3) == 0) {
                    writer.endBatch();
                    published.add(Map.entry(writer.column(), new HashMap<>(values)));
                }
            }
            for (var batch : published) {
                for (int ordinal : ORDINALS) {
                    assertEquals(batch.getValue().get(ordinal), batch.getKey().at(ordinal), "seed " + seed);
                }
            }
        }
    }
}
