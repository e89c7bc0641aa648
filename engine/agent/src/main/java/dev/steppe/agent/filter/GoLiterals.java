package dev.steppe.agent.filter;

import java.io.ByteArrayOutputStream;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Strings, numbers and truth values as Go writes them. */
final class GoLiterals {
    private static final String ESCAPES = "abfnrtv\\\"";
    private static final String ESCAPED = "\007\b\f\n\r\t\013\\\"";
    private static final int NUMBER_MAX_CHARS = 70;

    private GoLiterals() {}

    /** The value of what stands between double quotes. An unknown escape stays, as that of a pattern must. */
    static String unescaped(String written) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int done = 0;
        for (int at = written.indexOf('\\'); at >= 0; at = written.indexOf('\\', done)) {
            bytes.writeBytes(written.substring(done, at).getBytes(StandardCharsets.UTF_8));
            done = escape(written, at + 1, bytes);
        }
        bytes.writeBytes(written.substring(done).getBytes(StandardCharsets.UTF_8));
        return bytes.toString(StandardCharsets.UTF_8);
    }

    /** Writes what follows a backslash at {@code at}, and returns where it ends. */
    private static int escape(String written, int at, ByteArrayOutputStream bytes) {
        char kind = at < written.length() ? written.charAt(at) : ' ';
        if (ESCAPES.indexOf(kind) >= 0) {
            bytes.write(ESCAPED.charAt(ESCAPES.indexOf(kind)));
            return at + 1;
        }
        boolean isUnicode = kind == 'u' || kind == 'U';
        boolean isOctal = !isUnicode && kind != 'x';
        int end = at + (kind == 'U' ? 9 : kind == 'u' ? 5 : 3);
        BigInteger code =
                end > written.length() ? null : whole(written.substring(isOctal ? at : at + 1, end), isOctal ? 8 : 16);
        if (code == null || code.longValue() > (isUnicode ? Character.MAX_CODE_POINT : 0xFF)) {
            bytes.write('\\');
            return at;
        }
        if (isUnicode) {
            bytes.writeBytes(Character.toString(code.intValue()).getBytes(StandardCharsets.UTF_8));
        } else {
            bytes.write(code.intValue());
        }
        return end;
    }

    /** A whole number, also with the prefix of another base; null if {@code literal} is none. */
    static @Nullable BigDecimal integer(String literal) {
        boolean isNegative = literal.startsWith("-");
        String digits = literal.substring(isNegative || literal.startsWith("+") ? 1 : 0)
                .toLowerCase(Locale.ROOT)
                .replace("_", "");
        int base = digits.startsWith("0x") ? 16 : digits.startsWith("0o") ? 8 : digits.startsWith("0b") ? 2 : 0;
        BigInteger number =
                base == 0 ? whole(digits, digits.startsWith("0") ? 8 : 10) : whole(digits.substring(2), base);
        return number == null ? null : new BigDecimal(isNegative ? number.negate() : number);
    }

    private static @Nullable BigInteger whole(String digits, int base) {
        boolean isNumber = !digits.isEmpty()
                && digits.length() <= NUMBER_MAX_CHARS
                && digits.chars().allMatch(digit -> Character.digit(digit, base) >= 0);
        return isNumber ? new BigInteger(digits, base) : null;
    }

    /** Any decimal number; null if {@code literal} is none. */
    static @Nullable BigDecimal number(String literal) {
        try {
            return literal.length() > NUMBER_MAX_CHARS ? null : new BigDecimal(literal);
        } catch (NumberFormatException noNumber) {
            return null;
        }
    }

    /** Null if {@code literal} is no truth value. */
    static @Nullable Boolean flag(String literal) {
        return switch (literal.toLowerCase(Locale.ROOT)) {
            case "1", "t", "true" -> true;
            case "0", "f", "false" -> false;
            default -> null;
        };
    }
}
