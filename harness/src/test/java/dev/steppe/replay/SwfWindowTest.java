package dev.steppe.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.replay.SwfWindow.Row;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class SwfWindowTest {
    private static final int JOB_COUNT = 600_000;

    /** Adds the jobs, and returns the most that the window has kept. */
    private static int fill(SwfWindow window, IntUnaryOperator submitS) {
        int keptMax = 0;
        for (int line = 0; line < JOB_COUNT; line++) {
            window.add(new Row(line, line, submitS.applyAsInt(line), 1, 1, 1, 1));
            keptMax = Math.max(keptMax, window.keptCount());
        }
        return keptMax;
    }

    private static List<Long> submitsS(SwfWindow window) {
        return window.selected().stream().map(Row::submitS).toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000, 500_000, JOB_COUNT - 3})
    void keepsFewJobsOfALongLogThatIsNearlySorted(int skipCount) {
        SwfWindow window = new SwfWindow(skipCount, 3, /* mayGuess= */ true);

        int keptMax = fill(window, line -> line / 1_000 * 1_000 + 999 - line % 1_000);

        assertTrue(keptMax < 3 * SwfWindow.SLACK_COUNT, () -> keptMax + " jobs");
        assertTrue(window.isExact());
        assertEquals(List.of(skipCount + 0L, skipCount + 1L, skipCount + 2L), submitsS(window));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void knowsWhenItHasGuessedWrongAboutALogInReverse(boolean mayGuess) {
        SwfWindow window = new SwfWindow(100_000, 2, mayGuess);

        fill(window, line -> JOB_COUNT - 1 - line);

        if (mayGuess) {
            assertFalse(window.isExact());
        } else {
            assertTrue(window.isExact());
            assertEquals(List.of(100_000L, 100_001L), submitsS(window));
        }
    }
}
