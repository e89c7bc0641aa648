package dev.steppe.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.steppe.fsm.EngineFsm;
import dev.steppe.state.StateStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A region that an earlier build wrote has the same state after its log was applied again. */
final class RecordedLogTest {
    @ParameterizedTest
    @CsvSource({
        "0, true",
        "0, false",
        "1, true",
        "1, false",
        "2, true",
        "2, false",
        "3, true",
        "3, false",
        "4, true",
        "4, false"
    })
    void answersAtAReleasedLevelAsItsReleaseDid(int level, boolean takesShortcuts) throws IOException {
        List<List<RecordedLog.Entry>> logs = logs("level-" + level + ".log.gz");
        for (int region = 0; region < logs.size(); region++) {
            StateStore empty = RecordedLog.emptyState(level);
            EngineFsm fsm =
                    takesShortcuts ? new EngineFsm(empty, view -> {}) : EngineFsm.withoutShortcuts(empty, view -> {});
            long index = 0;
            for (RecordedLog.Entry then : logs.get(region)) {
                RecordedLog.Entry now = RecordedLog.replayed(fsm, ++index, then.bytes(), then.nowMs());
                assertEquals(then, now, "region " + region + " entry " + index);
            }
        }
    }

    private static List<List<RecordedLog.Entry>> logs(String name) throws IOException {
        try (InputStream file = RecordedLogTest.class.getResourceAsStream(name)) {
            assertNotNull(file, name);
            return RecordedLog.read(file);
        }
    }
}
