package dev.steppe.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class HeapRoomTest {
    private static final long MAX_BYTES = Runtime.getRuntime().maxMemory();

    @Test
    void refusesOnlyWhatTheHeapCannotHold() {
        assertTrue(HeapRoom.has(1 << 20));
        assertTrue(HeapRoom.isLacking(assertThrows(HeapRoom.Lacking.class, () -> HeapRoom.require(MAX_BYTES))));
    }

    @Test
    void findsALackOfMemoryAmongTheCauses() {
        assertTrue(HeapRoom.isLacking(new IllegalStateException(new InternalError(new OutOfMemoryError()))));
        assertFalse(HeapRoom.isLacking(new IllegalStateException(new StackOverflowError())));
        assertFalse(HeapRoom.isLacking(null));
    }

    @Test
    void namesAtLeastTwiceTheHeapAndMoreThanIsNeeded() {
        assertEquals(2 * MAX_BYTES >> 20, namedMib(0), 64);
        assertTrue(namedMib(10 * MAX_BYTES) > 10 * MAX_BYTES >> 20);
    }

    private static long namedMib(long ampleBytes) {
        return Long.parseLong(HeapRoom.advice(ampleBytes).replaceAll(".*-Xmx|m$", ""));
    }
}
