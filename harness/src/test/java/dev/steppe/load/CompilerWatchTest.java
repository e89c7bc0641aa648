package dev.steppe.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class CompilerWatchTest {
    private static final long SECOND = 1_000_000_000;

    @Test
    void isQuietAfterThreeQuietSeconds() {
        CompilerWatch watch = new CompilerWatch();
        watch.add(SECOND, 2 * SECOND, SECOND);
        watch.add(SECOND, 2 * SECOND, SECOND / 100);
        watch.add(SECOND, 2 * SECOND, SECOND / 100);
        assertFalse(watch.isQuiet());
        watch.add(SECOND, 2 * SECOND, SECOND);
        watch.add(SECOND, 2 * SECOND, SECOND / 100);
        watch.add(SECOND, 2 * SECOND, SECOND / 100);
        assertFalse(watch.isQuiet(), "the compiler worked in between");
        watch.add(SECOND, 2 * SECOND, SECOND / 100);
        assertTrue(watch.isQuiet());
        watch.add(SECOND, 2 * SECOND, SECOND);
        assertTrue(watch.isQuiet(), "for good");
    }

    @Test
    void shortRunsCountTogether() {
        CompilerWatch watch = new CompilerWatch();
        for (int i = 0; i < 29; i++) {
            watch.add(SECOND / 10, SECOND / 10, 0);
        }
        assertFalse(watch.isQuiet());
        watch.add(SECOND / 10, SECOND / 10, 0);
        assertTrue(watch.isQuiet());
    }

    @Test
    void threadsBelongToTheServerThatLeads() {
        assertEquals(ThreadRole.LEADER, ThreadRole.of("steppe-load-1-planner-1", 1));
        assertEquals(ThreadRole.LEADER, ThreadRole.of("steppe-load-1", 1));
        assertEquals(ThreadRole.FOLLOWERS, ThreadRole.of("steppe-load-3-apply", 1));
        assertEquals(ThreadRole.CLIENTS, ThreadRole.of("steppe-clients", 1));
        assertEquals(ThreadRole.CLIENTS, ThreadRole.of("steppe-client-links", 1));
        assertEquals(ThreadRole.LEADER, ThreadRole.of("steppe-load-1-raft", 1));
        assertEquals(ThreadRole.NETWORK, ThreadRole.of("steppe-forward", 1));
        assertEquals(ThreadRole.OTHER, ThreadRole.of("main", 1));
    }
}
