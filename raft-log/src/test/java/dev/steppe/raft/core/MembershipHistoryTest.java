package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.steppe.base.InvariantBroken;
import dev.steppe.raft.quorum.Membership;
import dev.steppe.raft.quorum.Membership.Server;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class MembershipHistoryTest {
    private static Membership named(int port) {
        return Membership.of(List.of(new Server(1, 0, "a", port)), List.of());
    }

    /** Compares with a map from index to membership. */
    @Property(tries = 100)
    void agreesWithAMap(@ForAll long seed) {
        Random random = new Random(seed);
        MembershipHistory history = new MembershipHistory(0, named(0));
        TreeMap<Long, Membership> map = new TreeMap<>(Map.of(0L, named(0)));
        long last = 0;
        long base = 0;
        for (int round = 1; round < 100; round++) {
            last += random.nextInt(3);
            if (random.nextInt(3) != 0) {
                last++;
                history.push(last, named(round));
                map.put(last, named(round));
            }
            if (random.nextInt(5) == 0) {
                last = base + random.nextInt((int) (last - base) + 1);
                history.truncateAfter(last);
                map.tailMap(last, false).clear();
            }
            if (random.nextInt(5) == 0) {
                base += random.nextInt((int) (last - base) + 1);
                history.compact(base);
                map.headMap(map.floorKey(base), false).clear();
            }
            if (random.nextInt(40) == 0) {
                base = last + 5;
                last = base;
                history.reset(base, named(round));
                map.clear();
                map.put(base, named(round));
            }
            long requested = base + random.nextInt((int) (last - base) + 1);
            assertEquals(map.floorEntry(requested).getValue(), history.at(requested));
            assertEquals(map.lastEntry().getValue(), history.copy().latest());
            assertEquals(map.lastKey(), history.latestIndex());
            Map.Entry<Long, Membership> previous = map.lowerEntry(map.lastKey());
            assertEquals(previous == null ? null : previous.getValue(), history.previous());
        }
    }

    @Test
    void restoresThePreviousMembershipAfterATruncation() {
        MembershipHistory history = new MembershipHistory(0, named(0)).push(4, named(1));
        long changes = history.changeCount();
        history.truncateAfter(4);
        assertEquals(changes, history.changeCount());
        history.truncateAfter(3);
        assertEquals(named(0), history.latest());
        assertNull(history.previous());
        assertEquals(changes + 1, history.changeCount());
        history.truncateAfter(0);
        assertEquals(named(0), history.latest());
    }

    @Test
    void refusesDisorder() {
        MembershipHistory history = new MembershipHistory(5, named(0));
        assertThrows(InvariantBroken.class, () -> history.push(5, named(1)));
        assertThrows(InvariantBroken.class, () -> history.at(4));
    }
}
