package dev.steppe.hcl;

import java.util.Arrays;

/** The text of a file and the position that its parser has reached. */
final class Cursor {
    /** Deepest nesting of blocks, brackets and templates. */
    static final int DEPTH_MAX = 100;

    private final String text;
    private final int[] lineStarts;
    private int at;
    private int depth;
    /** Whether a line break is a blank, as it is in parentheses and brackets. */
    private boolean spansLines;

    Cursor(String text) {
        this.text = text;
        int[] starts = new int[16];
        int count = 1;
        for (int i = text.indexOf('\n'); i >= 0; i = text.indexOf('\n', i + 1)) {
            if (count == starts.length) {
                starts = Arrays.copyOf(starts, 2 * count);
            }
            starts[count++] = i + 1;
        }
        lineStarts = Arrays.copyOf(starts, count);
    }

    /** Whether line breaks are blanks from now on; returns whether they were. */
    boolean spanLines(boolean spans) {
        boolean before = spansLines;
        spansLines = spans;
        return before;
    }

    /** One level deeper. */
    void enter() throws HclFault {
        if (++depth > DEPTH_MAX) {
            throw fault("The file is nested deeper than " + DEPTH_MAX + " levels; flatten it");
        }
    }

    void leave() {
        depth--;
    }

    /** A state to which a parser returns after an attempt that has failed. */
    record Mark(int offset, int depth, boolean spansLines) {}

    Mark mark() {
        return new Mark(at, depth, spansLines);
    }

    void reset(Mark mark) {
        at = mark.offset();
        depth = mark.depth();
        spansLines = mark.spansLines();
    }

    int offset() {
        return at;
    }

    void moveTo(int offset) {
        at = offset;
    }

    Place place() {
        return place(at);
    }

    Place place(int offset) {
        int line = Arrays.binarySearch(lineStarts, offset);
        line = line < 0 ? -line - 2 : line;
        return new Place(line + 1, offset - lineStarts[line] + 1);
    }

    HclFault fault(String message) {
        return new HclFault(place(), message);
    }

    boolean isEnd() {
        return at >= text.length();
    }

    /** The next character; 0 at the end. */
    char peek() {
        return peek(0);
    }

    /** The character {@code ahead} of the next one; 0 behind the end. */
    char peek(int ahead) {
        return at + ahead < text.length() ? text.charAt(at + ahead) : 0;
    }

    boolean sees(String word) {
        return text.startsWith(word, at);
    }

    /** Moves behind {@code word} if it is next. */
    boolean eats(String word) {
        if (!sees(word)) {
            return false;
        }
        at += word.length();
        return true;
    }

    String textFrom(int offset) {
        return text.substring(offset, at);
    }

    /** Moves behind blanks and comments. */
    void skip() throws HclFault {
        while (!isEnd()) {
            char next = peek();
            if (isBlank(next) || (next == '\n' && spansLines)) {
                at++;
            } else if (next == '#' || sees("//")) {
                int end = text.indexOf('\n', at);
                at = end < 0 ? text.length() : end;
            } else if (sees("/*")) {
                int end = text.indexOf("*/", at + 2);
                if (end < 0) {
                    throw fault("The comment has no end; write */ behind it");
                }
                at = end + 2;
            } else {
                return;
            }
        }
    }

    /** Tabs, spaces, and the special spaces that word processors and web pages insert. */
    private static boolean isBlank(char character) {
        return character == ' '
                || character == '\t'
                || character == '\uFEFF'
                || Character.getType(character) == Character.SPACE_SEPARATOR;
    }

    /** The line up to its break, which stays. */
    String restOfLine() {
        int end = text.indexOf('\n', at);
        String line = text.substring(at, end < 0 ? text.length() : end);
        at += line.length();
        return line;
    }

    boolean seesIdentifier() {
        int next = isEnd() ? 0 : text.codePointAt(at);
        return Character.isLetter(next) || next == '_';
    }

    /** The identifier that is next. Hyphens belong to it. */
    String identifier() {
        int start = at;
        while (!isEnd()) {
            int next = text.codePointAt(at);
            boolean goesOn = Character.isLetterOrDigit(next)
                    || next == '_'
                    || next == '-'
                    || (Character.isUnicodeIdentifierPart(next) && !Character.isIdentifierIgnorable(next));
            if (!goesOn) {
                break;
            }
            at += Character.charCount(next);
        }
        return text.substring(start, at);
    }

    /** The decimal digits that are next; may be none. */
    String digits() {
        int start = at;
        while (peek() >= '0' && peek() <= '9') {
            at++;
        }
        return text.substring(start, at);
    }

    /** What is next, as worded in messages. */
    String shown() {
        if (isEnd()) {
            return "the end of the file";
        }
        char next = peek();
        if (next == '\n') {
            return "the end of the line";
        }
        if (next == '"') {
            return "a text";
        }
        if (seesIdentifier()) {
            int start = at;
            String word = identifier();
            at = start;
            return Excerpt.of(word);
        }
        return Character.isISOControl(next) || Character.isSurrogate(next)
                ? "a character that no text editor shows"
                : String.valueOf(next);
    }
}
