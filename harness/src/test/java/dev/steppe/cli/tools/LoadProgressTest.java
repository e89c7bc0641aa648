package dev.steppe.cli.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.steppe.cli.tools.LoadProgress.Style;
import dev.steppe.load.LoadSession.Progress;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

final class LoadProgressTest {
    private static final Progress HALF = new Progress("", 500_000, 1_000_000, 10_000_000_000L);

    private static String shown(Style style, int seconds) {
        StringWriter err = new StringWriter();
        try (LoadProgress progress = new LoadProgress(new PrintWriter(err), style)) {
            for (int i = 0; i < seconds; i++) {
                progress.show(HALF);
            }
        }
        return err.toString();
    }

    @Test
    void saysRateAndTimeLeft() {
        assertEquals("[############............]  50 %  500,000 placed, 50,000/s, 10 s left", LoadProgress.line(HALF));
        assertEquals(
                "warm-up 2  preparing, 0 placed", LoadProgress.line(new Progress("warm-up 2", 0, 0, 1_000_000_000)));
        assertEquals("[........................]   0 %  0 placed, 0/s", LoadProgress.line(new Progress("", 0, 5, 0)));
    }

    @Test
    void barIsDrawnInPlaceAndRemoved() {
        String line = "\r\u001b[K" + LoadProgress.line(HALF);
        assertEquals(line + line + "\r\u001b[K", shown(Style.BAR, 2));
    }

    @Test
    void plainLinesAreRareAndPipesGetNone() {
        assertEquals(LoadProgress.line(HALF) + System.lineSeparator(), shown(Style.PLAIN, 19));
        assertEquals("", shown(Style.NONE, 19));
    }
}
