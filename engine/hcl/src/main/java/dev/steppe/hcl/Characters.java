package dev.steppe.hcl;

import java.text.BreakIterator;
import java.util.BitSet;
import java.util.Locale;
import java.util.function.Consumer;

/** A text as what readers see as characters, which may have several code points. */
final class Characters {
    private final String text;
    /** The offsets at which a character ends. */
    private final BitSet ends = new BitSet();

    Characters(String text) {
        this.text = text;
        if (text.chars().allMatch(code -> code < 128 && code != '\r')) {
            ends.set(1, text.length() + 1);
            return;
        }
        BreakIterator breaks = BreakIterator.getCharacterInstance(Locale.ROOT);
        breaks.setText(text);
        for (int end = breaks.next(); end != BreakIterator.DONE; end = breaks.next()) {
            ends.set(end);
        }
    }

    int count() {
        return ends.cardinality();
    }

    /** The characters from number {@code from} to before number {@code to}; neither is above the count. */
    String part(int from, int to) {
        return text.substring(offset(from), offset(to));
    }

    private int offset(int number) {
        int offset = 0;
        for (int i = 0; i < number; i++) {
            offset = ends.nextSetBit(offset + 1);
        }
        return offset;
    }

    /** Hands each character to {@code action}, the first one first. */
    void forEach(Consumer<String> action) {
        int start = 0;
        for (int end = ends.nextSetBit(1); end >= 0; end = ends.nextSetBit(end + 1)) {
            action.accept(text.substring(start, end));
            start = end;
        }
    }

    String reversed() {
        StringBuilder reversed = new StringBuilder(text.length());
        for (int end = text.length(); end > 0; ) {
            int start = Math.max(0, ends.previousSetBit(end - 1));
            reversed.append(text, start, end);
            end = start;
        }
        return reversed.toString();
    }
}
