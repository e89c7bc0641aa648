package dev.steppe.leader.retention;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DiskReclaimerTest {
    private static final long MIB = 1 << 20;

    private final List<String> calls = new ArrayList<>();
    private final DiskReclaimer reclaimer = new DiskReclaimer(() -> calls.add("snapshot"), () -> calls.add("entry"));

    @ParameterizedTest
    @CsvSource({"9, 1, 0, snapshot", "9, 1, 1, ''", "40, 20, 0, snapshot", "40, 20, 1, ''"})
    void takesASnapshotAfterTheStateHasLostHalfAndEightMebibytes(
            long peakMiB, long sizeMiB, long moreBytes, String call) {
        cycle(peakMiB * MIB, 1, 0);
        long sizeBytes = sizeMiB * MIB + moreBytes;

        assertEquals("", cycle(sizeBytes, 2, 100) + cycle(sizeBytes, 2, 5_099));
        assertEquals(call, cycle(sizeBytes, 2, 5_100));
    }

    @ParameterizedTest
    @CsvSource({"0, snapshot", "1, ''"})
    void waitsWhileTheStateShrinksByMoreThanASixteenth(long lessBytes, String call) {
        cycle(100 * MIB, 1, 0);
        cycle(16 * MIB, 2, 0);

        assertEquals(call, cycle(15 * MIB - lessBytes, 3, 5_000));
    }

    @Test
    void takesASecondSnapshotOnceThereIsANewerEntry() {
        cycle(100 * MIB, 1, 0);
        cycle(MIB, 2, 0);

        assertEquals(
                List.of("snapshot", "", "entry", "", "snapshot", ""),
                List.of(
                        cycle(MIB, 2, 5_000),
                        cycle(MIB, 2, 9_999),
                        cycle(MIB, 2, 10_000),
                        cycle(MIB, 3, 14_999),
                        cycle(MIB, 3, 15_000),
                        cycle(MIB, 4, 90_000)));
    }

    private String cycle(long sizeBytes, long index, long nowMs) {
        calls.clear();
        reclaimer.onCycle(sizeBytes, index, nowMs);
        return String.join(" ", calls);
    }
}
