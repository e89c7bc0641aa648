package dev.steppe.hcl;

import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Text;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.nodes.Tag;

/** The values of YAML's scalars: the core schema, and as in job files for Nomad also yes, no, on, off and dates. */
final class YamlScalar {
    private static final Set<String> NULL = Set.of("", "~", "null");
    private static final Set<String> TRUE = Set.of("true", "yes", "on");
    private static final Set<String> FALSE = Set.of("false", "no", "off");
    private static final Set<String> NO_NUMBERS = Set.of(".inf", "+.inf", "-.inf", ".nan");

    private YamlScalar() {}

    /** The value of {@code scalar}, which stands at {@code place}. */
    static HclValue of(ScalarEvent scalar, Place place) throws HclFault {
        String text = scalar.getValue();
        String tag = scalar.getTag().orElse(scalar.isPlain() ? "" : "!");
        String type = tag.startsWith(Tag.PREFIX) ? tag.substring(Tag.PREFIX.length()) : "";
        if (tag.equals("!") || type.equals("str") || type.equals("binary")) {
            return new Text(text);
        }
        if (NO_NUMBERS.contains(text.toLowerCase(Locale.ROOT))) {
            throw new HclFault(place, text + " is no number here; write it in quotes");
        }
        HclValue value = plain(text);
        boolean isFit = switch (type) {
            case "int", "float" -> value instanceof Num;
            case "bool" -> value instanceof Bool;
            case "null" -> value instanceof Null;
            case "timestamp" -> value instanceof Text;
            default -> tag.isEmpty();
        };
        if (!isFit) {
            throw new HclFault(place, unfitTag(tag));
        }
        return value;
    }

    static String unfitTag(String tag) {
        return "the tag " + Excerpt.of(tag.replace(Tag.PREFIX, "!!"))
                + " is unknown or does not fit its value; remove it";
    }

    private static HclValue plain(String word) {
        boolean isUniform = word.equals(word.toLowerCase(Locale.ROOT))
                || word.equals(word.toUpperCase(Locale.ROOT))
                || word.substring(1).equals(word.substring(1).toLowerCase(Locale.ROOT));
        String lower = isUniform ? word.toLowerCase(Locale.ROOT) : word;
        if (NULL.contains(lower)) {
            return new Null();
        }
        if (TRUE.contains(lower) || FALSE.contains(lower)) {
            return new Bool(TRUE.contains(lower));
        }
        BigDecimal number = number(lower);
        if (number != null) {
            return new Num(number);
        }
        return new Text(isDate(word) ? word + "T00:00:00Z" : word);
    }

    private static @Nullable BigDecimal number(String word) {
        String digits = word.startsWith("+") ? word.substring(1) : word;
        int base = digits.startsWith("0x") ? 16 : digits.startsWith("0o") ? 8 : 10;
        if (base != 10 && digits.length() > 2 && digits.length() < 100) {
            int checked = base;
            boolean isNumber = digits.chars().skip(2).allMatch(digit -> Character.digit(digit, checked) >= 0);
            return isNumber ? new BigDecimal(new BigInteger(digits.substring(2), base)) : null;
        }
        return Conversion.number(new Text(digits));
    }

    private static boolean isDate(String word) {
        if (word.length() != "2026-01-31".length() || word.charAt(4) != '-') {
            return false;
        }
        try {
            return LocalDate.parse(word).getYear() >= 0;
        } catch (DateTimeParseException noDate) {
            return false;
        }
    }
}
