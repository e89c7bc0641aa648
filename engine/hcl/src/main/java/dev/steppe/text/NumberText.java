package dev.steppe.text;

import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * Parses a number as people and spreadsheets write it: {@code 1200}, {@code 1,200}, {@code 1.200,5}, {@code 1 200},
 * {@code 1.2E+03}. A single point or comma before exactly three digits is ambiguous: it may be a decimal mark or a
 * thousands separator.
 *
 * @param value the number if a single mark is a decimal mark
 * @param grouped the number if a single mark is a thousands separator; null if it cannot be one
 * @param decimalMark {@code .} or {@code ,}; 0 if the text does not show it
 */
public record NumberText(BigDecimal value, @Nullable BigDecimal grouped, char decimalMark) {
    private static final int LENGTH_MAX = 64;
    private static final int GROUP = 3;
    /** Represents any character that is only used as a thousands separator. */
    private static final char APOSTROPHE = '\'';

    /** The number in {@code text}; null if it is none. */
    public static @Nullable NumberText of(String text) {
        String plain = plain(text);
        if (plain == null) {
            return null;
        }
        int exponentAt = Math.max(plain.indexOf('e'), plain.indexOf('E'));
        if (exponentAt >= 0) {
            return scientific(plain, exponentAt);
        }
        boolean isNegative = plain.startsWith("-");
        String digits = isNegative || plain.startsWith("+") ? plain.substring(1) : plain;
        char last = lastMark(digits);
        if (last == 0) {
            return of(isNegative, ungrouped(digits), "", null, last);
        }
        int at = digits.lastIndexOf(last);
        String whole = digits.substring(0, at);
        String fraction = digits.substring(at + 1);
        if (whole.isEmpty() && fraction.isEmpty()) {
            return null;
        }
        boolean isAlone = whole.indexOf(last) < 0;
        char other = last == '.' ? ',' : '.';
        if (!isAlone) { // 1,234,567
            return of(isNegative, ungrouped(digits), "", null, other);
        }
        boolean isPlain = lastMark(whole) == 0 && whole.indexOf(APOSTROPHE) < 0;
        String grouped = isPlain && !whole.startsWith("0") ? ungrouped(digits) : null;
        return of(isNegative, whole.isEmpty() ? "0" : ungrouped(whole), fraction, grouped, last);
    }

    private static @Nullable NumberText of(
            boolean isNegative, @Nullable String whole, String fraction, @Nullable String grouped, char decimalMark) {
        if (whole == null || !isDigits(whole) || !(fraction.isEmpty() || isDigits(fraction))) {
            return null;
        }
        String sign = isNegative ? "-" : "";
        return new NumberText(
                new BigDecimal(sign + whole + (fraction.isEmpty() ? "" : "." + fraction)),
                grouped == null ? null : new BigDecimal(sign + grouped),
                decimalMark);
    }

    private static @Nullable NumberText scientific(String plain, int exponentAt) {
        char mark = lastMark(plain.substring(0, exponentAt));
        try {
            return new NumberText(new BigDecimal(plain.replace(',', '.')), null, mark);
        } catch (NumberFormatException none) {
            return null;
        }
    }

    /** ASCII digits, points and commas, a sign and an exponent; all other thousands separators become apostrophes. */
    private static @Nullable String plain(String text) {
        if (text.isEmpty() || text.length() > LENGTH_MAX) {
            return null;
        }
        StringBuilder plain = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int digit = Character.digit(c, 10);
            if (digit >= 0) {
                plain.append((char) ('0' + digit));
            } else if (Character.isSpaceChar(c) || c == '\u2019' || c == '_') {
                plain.append(APOSTROPHE);
            } else if (c == '\u2212') {
                plain.append('-');
            } else if (".,'+-eE".indexOf(c) >= 0) {
                plain.append(c);
            } else {
                return null;
            }
        }
        return plain.toString();
    }

    private static char lastMark(String digits) {
        int at = Math.max(digits.lastIndexOf('.'), digits.lastIndexOf(','));
        return at < 0 ? 0 : digits.charAt(at);
    }

    /** The digits without thousands separators; null if these are misplaced or of two kinds. */
    private static @Nullable String ungrouped(String digits) {
        StringBuilder plain = new StringBuilder(digits.length());
        char mark = 0;
        int groupLength = 0;
        for (int i = 0; i < digits.length(); i++) {
            char c = digits.charAt(i);
            if (c >= '0' && c <= '9') {
                plain.append(c);
                groupLength++;
            } else {
                boolean fits = mark == 0 ? groupLength >= 1 && groupLength <= GROUP : c == mark && groupLength == GROUP;
                if (!fits || ".,'".indexOf(c) < 0) {
                    return null;
                }
                mark = c;
                groupLength = 0;
            }
        }
        return mark == 0 || groupLength == GROUP ? plain.toString() : null;
    }

    private static boolean isDigits(String text) {
        return !text.isEmpty() && text.chars().allMatch(c -> c >= '0' && c <= '9');
    }
}
