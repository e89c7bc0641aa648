package dev.steppe.cli.tools;

import dev.steppe.load.LoadSession.Progress;
import java.io.PrintWriter;
import java.util.Locale;

/**
 * Shows how far a load run has come: as a bar that is drawn over and over, or in plain lines where a terminal cannot do
 * that. Owned by the main thread.
 */
final class LoadProgress implements AutoCloseable {
    private static final int BAR_LENGTH = 24;
    private static final int PLAIN_INTERVAL = 10;
    private static final String CLEAR = "\r\u001b[K";

    private final PrintWriter err;
    private final Style style;
    private int count;

    /** What the reader of standard error can show. */
    enum Style {
        NONE,
        PLAIN,
        BAR;

        /** A terminal gets a bar, unless the user wants plain text; nothing else gets any progress. */
        static Style of(boolean isTerminal) {
            boolean isPlain = System.getenv("NO_COLOR") != null || "dumb".equals(System.getenv("TERM"));
            return !isTerminal ? NONE : isPlain ? PLAIN : BAR;
        }
    }

    LoadProgress(PrintWriter err, Style style) {
        this.err = err;
        this.style = style;
    }

    /** To be called once a second. */
    void show(Progress progress) {
        if (style == Style.BAR) {
            err.print(CLEAR + line(progress));
            err.flush();
        } else if (style == Style.PLAIN && ++count % PLAIN_INTERVAL == 0) {
            err.println(line(progress));
            err.flush();
        }
    }

    /** Such as {@code [######......] 52 % 520,000 placed, 61,204/s, 8 s left}. */
    static String line(Progress progress) {
        String step = progress.step().isEmpty() ? "" : progress.step() + "  ";
        if (progress.wanted() == 0) {
            return step + String.format(Locale.ROOT, "preparing, %,d placed", progress.placed());
        }
        double done = Math.min(1, (double) progress.placed() / progress.wanted());
        double perSecond = progress.placed() * 1e9 / Math.max(1, progress.elapsedNs());
        String left =
                perSecond == 0 ? "" : ", " + duration((progress.wanted() - progress.placed()) / perSecond) + " left";
        int length = (int) (done * BAR_LENGTH);
        return step
                + String.format(
                        Locale.ROOT,
                        "[%s%s] %3.0f %%  %,d placed, %,.0f/s%s",
                        "#".repeat(length),
                        ".".repeat(BAR_LENGTH - length),
                        Math.floor(100 * done),
                        progress.placed(),
                        perSecond,
                        left);
    }

    private static String duration(double seconds) {
        long whole = Math.max(0, Math.round(seconds));
        return whole < 120 ? whole + " s" : whole / 60 + " min";
    }

    @Override
    public void close() {
        if (style == Style.BAR) {
            err.print(CLEAR);
            err.flush();
        }
    }
}
