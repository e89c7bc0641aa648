package dev.steppe.raft.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows of a session table, in memory and in a snapshot. */
class SessionRowsTest {
    private final SessionTable table = new SessionTable();
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[128]);

    @Test
    void hashesItsRowsAndNotTheirHistory() {
        table.open(1, 10);
        table.admit(1, 1, 2);
        table.admit(1, 2, 3);
        SessionTable direct = new SessionTable();
        direct.put(1, 2, 3, 3);

        assertEquals(direct.stateHash(), table.stateHash());
    }

    @Test
    void writesEveryByteOfItsOpenSessionsAtAnyOffset() {
        LongStream.of(1, 2, 3).forEach(index -> table.open(index, 10));
        table.close(2);
        buffer.setMemory(0, buffer.capacity(), (byte) 0x55);

        assertEquals(72, SessionTableCodec.encode(table, buffer, 16));
        assertEquals(table.stateHash(), SessionTableCodec.decode(buffer, 16, 72).stateHash());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, SessionTable.SESSIONS_MAX_COUNT})
    void readsAnEmptyTableAndAFullOne(int count) {
        LongStream.rangeClosed(1, count).forEach(index -> table.open(index, count));
        UnsafeBuffer bytes = new UnsafeBuffer(new byte[SessionTableCodec.encodedBytes(table)]);
        SessionTableCodec.encode(table, bytes, 0);

        assertEquals(count, SessionTableCodec.decode(bytes, 0, bytes.capacity()).count());
    }

    @ParameterizedTest
    @CsvSource({"1, 3, 6, true", "0, 0, 6, true", "0, 3, 6, false", "1, 2, 6, false", "1, 7, 6, false", "0, 0, 5, false"
    })
    void readsOnlyRowsThatALogCanProduce(long sequence, long commandIndex, long usedIndex, boolean isRead) {
        table.put(1, 1, 5, 5);
        table.put(2, sequence, commandIndex, usedIndex);

        int length = SessionTableCodec.encode(table, buffer, 0);

        assertEquals(isRead, SessionTableCodec.decode(buffer, 0, length) != null);
    }

    /** Members of different releases compare their hashes. */
    @Test
    void hashesARowAsEveryReleaseDoes() {
        table.put(1, 2, 3, 3);

        assertEquals(0x719F908810EA2AC2L, table.stateHash());
    }
}
