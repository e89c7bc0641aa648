package dev.steppe.model.job;

import static dev.steppe.model.job.SampleSettings.NOTE;
import static dev.steppe.model.job.SampleSettings.RELEASED;
import static dev.steppe.model.job.SampleSettings.SET;
import static dev.steppe.model.job.SampleSettings.WIDTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.model.field.Fields;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MetaTest {
    private static final Meta PLAIN = read(Map.of("team", "a"));

    @Test
    void showsOnlyTheSpellingsThatWereReleased() {
        Meta meta = read(Map.of("team", "a", "steppe_released", "2", "steppe_shape_width", "3"));

        assertEquals(2, meta.valueOf(RELEASED));
        assertEquals(3, meta.valueOf(WIDTH));
        assertEquals(Map.of("team", "a", "steppe_released", "2"), meta);
        assertEquals(Map.of("team", "a"), meta.labels());
        assertEquals(meta, PLAIN.with(WIDTH, 3).with(RELEASED, 2));
    }

    @Test
    void differsInASettingThatIsNoEntry() {
        Meta empty = read(Map.of());

        assertNotEquals(PLAIN, PLAIN.with(WIDTH, 3));
        assertNotEquals(empty, empty.with(WIDTH, 3));
        assertNotEquals(empty.with(WIDTH, 3), empty);
        assertEquals(PLAIN, PLAIN.with(WIDTH, 3).with(WIDTH, 0));
    }

    @Test
    void keepsLaterSettingsWhenTheEntriesAreReplaced() {
        Meta meta = PLAIN.with(WIDTH, 3).with(RELEASED, 2).withEntries("meta", PLAIN.with(NOTE, "x"));

        assertEquals(PLAIN.with(WIDTH, 3), meta);
    }

    @Test
    void spellsOutEverySettingForJson() {
        Meta meta = PLAIN.with(WIDTH, 3).with(NOTE, "x").with(RELEASED, 2);

        assertEquals(meta, read(meta.spelledOut()));
    }

    @Test
    void aStoredLabelDoesNotBecomeASettingOfALaterRelease() {
        Meta stored = SET.restore(OrderedCopy.of(new TreeMap<>(Map.of("steppe_shape_width", "3"))), Fields.NONE);

        assertEquals(0, stored.valueOf(WIDTH));
        assertEquals(0, stored.withEntries("meta", new TreeMap<>(stored)).valueOf(WIDTH));
        assertEquals(Map.of("steppe_shape_width", "3"), stored.labels());
    }

    @Test
    void keepsAnInvalidSpellingForTheRulesToRefuse() {
        Meta meta = read(Map.of("steppe_shape_width", "10"));

        assertEquals(0, meta.valueOf(WIDTH));
        assertEquals("steppe_shape_width: write a whole number from 1 to 9", WIDTH.violationIn(meta));
        assertThrows(IllegalArgumentException.class, () -> PLAIN.with(WIDTH, 10));
    }

    @Test
    void aChangeIsDestructiveUnlessItIsDeclaredInPlace() {
        assertTrue(PLAIN.differsDestructivelyFrom(PLAIN.with(WIDTH, 3)));
        assertTrue(PLAIN.with(WIDTH, 3).differsDestructivelyFrom(PLAIN));
        assertFalse(PLAIN.differsDestructivelyFrom(PLAIN.with(NOTE, "x").with(RELEASED, 2)));
    }

    @Test
    void anOlderClientGetsOnlyTheSettingsThatItCanDecode() {
        Meta meta = PLAIN.with(RELEASED, 2).with(WIDTH, 3).with(NOTE, "x");

        assertEquals(PLAIN.with(RELEASED, 2), meta.readableAt(3));
        assertEquals(PLAIN.with(RELEASED, 2).with(WIDTH, 3), meta.readableAt(5));
        assertEquals(meta, meta.readableAt(6));
    }

    @Test
    void aLaterSettingCountsInTheHeap() {
        assertTrue(HeapSize.ofSettings(PLAIN.with(NOTE, "x".repeat(5_000))) > HeapSize.ofSettings(PLAIN) + 5_000);
    }

    @Test
    void theMetaOfAJobSpellsTheSettingsOfAGroupThatItIsGivenTo() {
        Job job = Job.of("a").withMeta(new TreeMap<>(Map.of("steppe_max_losses", "2")));

        assertEquals(2, TaskGroup.of("g", 1).withMeta(job.meta()).maxLosses());
    }

    private static Meta read(Map<String, String> entries) {
        return SET.read("meta", new TreeMap<>(entries));
    }
}
