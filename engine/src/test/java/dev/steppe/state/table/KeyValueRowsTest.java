package dev.steppe.state.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Compares the table with a sorted map of the JDK. */
final class KeyValueRowsTest {
    private static final String[] PARTS = {"a", "b/", "~", "ø", "\uffee", "\ud83d\ude00"};

    private final TreeMap<String, KeyValue> expected = new TreeMap<>(KeyValueRowsTest::compareBytes);
    private KeyValueRows rows = KeyValueRows.EMPTY;

    private static int compareBytes(String left, String right) {
        return Arrays.compareUnsigned(left.getBytes(StandardCharsets.UTF_8), right.getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void hasTheRowsOfAMap() {
        for (int seed = 0; seed < 12; seed++) {
            Random random = new Random(seed);
            expected.clear();
            rows = KeyValueRows.EMPTY;
            int writeCount = 200 << random.nextInt(5);
            for (int index = 1; index <= writeCount; index++) {
                boolean isShrinking = index > writeCount / 2;
                change(key(random), index, random.nextInt(10) < (isShrinking ? 8 : 1));
                if (index % 97 == 0) {
                    look(random);
                }
            }
            assertEquals(List.copyOf(expected.values()), rows.list("", "", Integer.MAX_VALUE), "seed " + seed);
        }
    }

    private void change(String key, int index, boolean isDeleted) {
        KeyValue row = new KeyValue(key, Opaque.of("value " + index), index, index);
        if (!isDeleted) {
            expected.put(key, row);
            rows = rows.with(row, index);
        } else if (expected.remove(key) != null) {
            rows = rows.without(key, index);
        }
    }

    private void look(Random random) {
        assertEquals(expected.size(), rows.rowCount());
        String key = key(random);
        assertEquals(expected.get(key), rows.get(key));
        String prefix = key.substring(0, key.offsetByCodePoints(0, random.nextInt(3)));
        String after = random.nextBoolean() ? "" : key(random);
        int limit = random.nextInt(300);
        List<KeyValue> page = expected.values().stream()
                .filter(row -> row.key().startsWith(prefix) && compareBytes(row.key(), after) > 0)
                .limit(limit)
                .toList();
        assertEquals(page, rows.list(prefix, after, limit));
    }

    private static String key(Random random) {
        StringBuilder key = new StringBuilder();
        for (int i = 0; i < 5; i++) {
            key.append(PARTS[random.nextInt(PARTS.length)]);
        }
        return key.toString();
    }

    @Test
    void hasOneHashForTheSameRows() {
        List<KeyValue> all = new ArrayList<>();
        for (int i = 1; i <= 1_000; i++) {
            all.add(new KeyValue("key " + i, Opaque.of("v"), i, i));
        }
        KeyValueRows up = KeyValueRows.EMPTY;
        KeyValueRows down = KeyValueRows.EMPTY;
        for (int i = 0; i < all.size(); i++) {
            up = up.with(all.get(i), 1_000);
            down = down.with(all.get(all.size() - 1 - i), 1_000);
        }
        assertEquals(up.hash(new CanonicalHash()), down.hash(new CanonicalHash()));
        assertTrue(up.hash(new CanonicalHash()) != down.without("key 7", 1_000).hash(new CanonicalHash()));
        assertEquals(0, KeyValueRows.EMPTY.hash(new CanonicalHash()));
    }

    @Test
    void growsToThreeLevelsAndShrinksToNothing() {
        Random random = new Random(1);
        for (int index = 1; index <= 20_000; index++) {
            change(key(random) + index, index, false);
        }
        KeyValueRows full = rows;
        List<KeyValue> all = List.copyOf(expected.values());
        List<KeyValue> shuffled = new ArrayList<>(all);
        Collections.shuffle(shuffled, random);
        for (KeyValue row : shuffled) {
            assertEquals(row, rows.get(row.key()));
            change(row.key(), 20_001, true);
            if (expected.size() % 499 == 0) {
                look(random);
            }
        }
        assertEquals(List.of(), rows.list("", "", Integer.MAX_VALUE));
        assertEquals(all, full.list("", "", Integer.MAX_VALUE), "an earlier version is unchanged");
    }
}
