package dev.steppe.model.job;

import dev.steppe.base.Internal;
import dev.steppe.base.Required;
import java.util.List;
import java.util.SortedMap;

/** The rules for the names and values of {@linkplain NamedAmounts named amounts}. Stateless, any thread. */
@Internal
public final class AmountRules {
    /** The most named amounts that a node, a group or a quota may have. */
    public static final int NAMES_MAX = 128;

    private static final int NAME_MAX_CHARS = 64;
    private static final int DIGITS_MAX = 13;
    private static final List<String> BUILT_IN = List.of("count", "cpu", "cores", "memory", "disk");

    private AmountRules() {}

    /** A copy of {@code meta} with this amount; throws IllegalArgumentException if name or amount is invalid. */
    public static SortedMap<String, String> spelledIn(
            SortedMap<String, String> meta, Setting<?> setting, String name, long amount) {
        check(name, amount);
        return OrderedCopy.with(meta, setting.key() + name, Long.toString(amount));
    }

    /** Throws IllegalArgumentException if name or amount is invalid. */
    public static void check(String name, long amount) {
        String violation = violation(Required.value("name", name), amount);
        if (!violation.isEmpty()) {
            throw new IllegalArgumentException(
                    "the amount " + amount + " of \"" + name + "\" is invalid: " + violation);
        }
    }

    /** Throws IllegalArgumentException if the name is invalid. */
    public static void checkName(String name) {
        String violation = violation(Required.value("name", name), 0);
        if (!violation.isEmpty()) {
            throw new IllegalArgumentException("the amount \"" + name + "\" is invalid: " + violation);
        }
    }

    /** What to do about an invalid name or amount; empty if both are valid. */
    public static String violation(String name, long amount) {
        boolean isPlain = !name.isEmpty() && name.length() <= NAME_MAX_CHARS;
        for (int i = 0; isPlain && i < name.length(); i++) {
            char c = name.charAt(i);
            isPlain = c == '_' || c == '-' || (c < 128 && Character.isLetterOrDigit(c));
        }
        if (!isPlain) {
            return "name it with 1 to " + NAME_MAX_CHARS + " letters, digits, dashes or underscores";
        } else if (BUILT_IN.contains(name)) {
            return name + " is built in; choose another name";
        }
        return amount < 0 || amount > NamedAmounts.MAX ? "write a whole number from 0 to " + NamedAmounts.MAX : "";
    }

    /** Parses a decimal number; -1 if the text is no number, or has too many digits. */
    public static long parse(String text) {
        String digits = text.strip();
        boolean isNumber = !digits.isEmpty() && digits.length() <= DIGITS_MAX;
        for (int i = 0; isNumber && i < digits.length(); i++) {
            isNumber = digits.charAt(i) >= '0' && digits.charAt(i) <= '9';
        }
        return isNumber ? Long.parseLong(digits) : -1;
    }
}
