package dev.steppe.client.template;

import dev.steppe.client.provider.ByteText;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;

/** Go's operations on texts, where Java's have other results. All take time in proportion to the text. */
final class Texts {
    private static final int NEXT_LINE = 0x85;

    private Texts() {}

    /** Go maps each character by itself, so a sharp s stays one in capitals. Raw bytes are replaced. */
    static String mapped(String text, IntUnaryOperator mapping) {
        return text.codePoints()
                .map(ByteText::character)
                .map(mapping)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    static boolean isSpace(int code) {
        return (code >= '\t' && code <= '\r') || code == NEXT_LINE || Character.isSpaceChar(code);
    }

    /** Without the characters of {@code cutset} at both ends. */
    static String trimmed(String text, String cutset) {
        Set<Integer> cut = cutset.codePoints().map(ByteText::character).boxed().collect(Collectors.toSet());
        return trimmed(text, code -> cut.contains(ByteText.character(code)));
    }

    static String trimmed(String text, IntPredicate isCut) {
        int start = 0;
        int end = text.length();
        while (start < end && isCut.test(text.codePointAt(start))) {
            start = text.offsetByCodePoints(start, 1);
        }
        while (end > start && isCut.test(text.codePointBefore(end))) {
            end = text.offsetByCodePoints(end, -1);
        }
        return text.substring(start, end);
    }

    /** With a capital at the beginning of each word. */
    static String titled(String text) {
        StringBuilder titled = new StringBuilder();
        int previous = ' ';
        for (int code : text.codePoints().map(ByteText::character).toArray()) {
            boolean isInWord =
                    previous == '_' || Character.isLetterOrDigit(previous) || (previous > 0x7f && !isSpace(previous));
            titled.appendCodePoint(isInWord ? code : Character.toTitleCase(code));
            previous = code;
        }
        return titled.toString();
    }

    /** The same by Unicode's words, in which digits may come before the first letter, and an apostrophe between two. */
    static String titledByUnicode(String text) {
        StringBuilder titled = new StringBuilder();
        boolean hasCapital = false;
        int previous = ' ';
        for (int code : text.codePoints().toArray()) {
            titled.appendCodePoint(hasCapital ? code : Character.toTitleCase(code));
            boolean joins = "'.:".indexOf(code) >= 0 && Character.isLetter(previous);
            hasCapital = Character.isLetter(code) || (hasCapital && (joins || code == '_' || Character.isDigit(code)));
            previous = code;
        }
        return titled.toString();
    }

    /** The shortest path with slashes that means the same. */
    static String cleanPath(String path) {
        boolean isAbsolute = path.startsWith("/");
        Deque<String> names = new ArrayDeque<>();
        for (String name : path.split("/", -1)) {
            if (name.equals("..") && !names.isEmpty() && !names.getLast().equals("..")) {
                names.removeLast();
            } else if (!name.isEmpty() && !name.equals(".") && !(isAbsolute && name.equals(".."))) {
                names.addLast(name);
            }
        }
        return isAbsolute || !names.isEmpty() ? (isAbsolute ? "/" : "") + String.join("/", names) : ".";
    }

    /** The last name of a path. */
    static String baseName(String path) {
        String rest = trimmed(path, code -> code == '/');
        if (rest.isEmpty()) {
            return path.isEmpty() ? "." : "/";
        }
        return rest.substring(rest.lastIndexOf('/') + 1);
    }
}
