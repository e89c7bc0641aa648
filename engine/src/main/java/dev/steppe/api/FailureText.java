package dev.steppe.api;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/**
 * Describes what foreign code has thrown. The methods of a throwable are foreign code too: they may throw, return null,
 * or give causes without end.
 */
final class FailureText {
    private static final int CAUSES_MAX = 32;
    private static final int BRIEF_CAUSES_MAX = 3;
    private static final int BRIEF_MAX_CHARS = 300;
    private static final String OMISSION = "; ...";

    /** The failure and its causes, outermost first. */
    private final List<Throwable> chain = new ArrayList<>();

    private final List<String> lines = new ArrayList<>();
    /** Whether a logger can print the failure by itself. */
    private boolean isPrintable = true;
    /** Whether the last failure of the chain has a cause that was not read. */
    private boolean hasFurtherCauses;

    FailureText(Throwable failure) {
        Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
        try {
            for (Throwable next = failure; next != null; next = next.getCause()) {
                if (!seen.add(next) || chain.size() == CAUSES_MAX) {
                    isPrintable = false;
                    hasFurtherCauses = chain.size() == CAUSES_MAX;
                    break;
                }
                chain.add(next);
                lines.add(lineOf(next));
            }
        } catch (Throwable unreadable) {
            isPrintable = false;
        }
    }

    private String lineOf(Throwable failure) {
        try {
            return failure.toString().strip();
        } catch (Throwable unreadable) {
            isPrintable = false;
            return failure.getClass().getName();
        }
    }

    /** The failure with its innermost causes, each cut to 300 characters. Dots stand for omitted causes. */
    String brief() {
        StringBuilder text = new StringBuilder(cut(lines.get(0)));
        int firstCause = Math.max(1, lines.size() - BRIEF_CAUSES_MAX);
        boolean hasGap = firstCause > 1;
        for (int i = firstCause; i < lines.size(); i++) {
            if (!text.toString().endsWith(lines.get(i))) { // A wrapper without a message repeats its cause.
                text.append(hasGap ? OMISSION : "").append("; caused by ").append(cut(lines.get(i)));
                hasGap = false;
            }
        }
        return text.append(hasFurtherCauses ? OMISSION : "").toString();
    }

    private static String cut(String line) {
        if (line.length() <= BRIEF_MAX_CHARS) {
            return line;
        }
        boolean splitsPair = Character.isHighSurrogate(line.charAt(BRIEF_MAX_CHARS - 1));
        return line.substring(0, BRIEF_MAX_CHARS - (splitsPair ? 1 : 0)) + "...";
    }

    /** Logs the failure with its causes and stacks. */
    void log(System.Logger log, Level level, String heading) {
        if (isPrintable) {
            log.log(level, heading, chain.get(0));
            return;
        }
        StringBuilder text = new StringBuilder(heading);
        for (int i = 0; i < chain.size(); i++) {
            text.append(i == 0 ? "\n" : "\nCaused by: ").append(lines.get(i));
            try {
                for (StackTraceElement frame : chain.get(i).getStackTrace()) {
                    text.append("\n\tat ").append(frame);
                }
            } catch (Throwable unreadable) {
                text.append("\n\t(its stack cannot be read)");
            }
        }
        log.log(level, text.toString());
    }
}
