package dev.steppe.base;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ArraySortedMapTest {
    private final TreeMap<String, Integer> tree = new TreeMap<>(Map.of("b", 1, "d", 2, "f", 3));
    private final SortedMap<String, Integer> map = Required.map("map", tree);

    @Test
    void readsLikeATree() {
        assertEquals(tree, map);
        assertEquals(map, tree);
        assertEquals(tree.hashCode(), map.hashCode());
        assertEquals(tree.toString(), map.toString());
        assertEquals(List.of("b", "f"), List.of(map.firstKey(), map.lastKey()));
        for (String key : List.of("a", "b", "c", "d", "f", "g")) {
            assertEquals(tree.get(key), map.get(key));
            assertEquals(tree.containsKey(key), map.containsKey(key));
            assertEquals(tree.headMap(key), map.headMap(key));
            assertEquals(tree.tailMap(key), map.tailMap(key));
            assertEquals(tree.subMap(key, "g"), map.subMap(key, "g"));
        }
    }

    @Test
    void hasTheNaturalOrderWhateverItWasMadeOf() {
        TreeMap<String, Integer> reversed = new TreeMap<>(Comparator.reverseOrder());
        reversed.putAll(tree);
        assertEquals(tree.toString(), Required.map("map", reversed).toString());
    }

    @Test
    void neverChangesAndIsThereforeNotCopied() {
        tree.clear();
        assertThrows(UnsupportedOperationException.class, () -> map.put("a", 0));
        assertThrows(UnsupportedOperationException.class, () -> map.remove("b"));
        assertThrows(UnsupportedOperationException.class, () -> map.clear());
        assertEquals(3, map.size());
        assertSame(map, Required.map("map", map));
    }
}
