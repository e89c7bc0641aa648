package dev.steppe.hcl;

import dev.steppe.budget.MeteredText;
import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Num;
import dev.steppe.hcl.HclValue.Text;
import dev.steppe.text.GoDecimal;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;

/** The text of {@code format}: a template whose directives, such as {@code %5.1f}, are filled in with values. */
final class FormatText {
    private static final int WIDTH_MAX = 1_000;
    private static final int SHORTEST_DIGITS = 6;

    private final Arguments arguments;
    /** The first one is the template. */
    private final List<HclValue> values;

    private String template = "";
    private int at;
    private int next = 1;
    private int used;

    FormatText(Arguments arguments, List<HclValue> values) {
        this.arguments = arguments;
        this.values = values;
    }

    /** A directive: flags, width, digits behind the point or -1, and its letter. */
    private record Directive(String flags, int width, int precision, char letter, String written) {
        boolean has(char flag) {
            return flags.indexOf(flag) >= 0;
        }
    }

    HclValue text() throws HclFault {
        template = arguments.text(0);
        arguments.budget().spend(template.length());
        MeteredText text = arguments.budget().newText();
        while (at < template.length()) {
            char one = template.charAt(at++);
            if (one != '%') {
                text.append(one);
            } else if (template.startsWith("%", at)) {
                text.append(one);
                at++;
            } else {
                text.append(filled(directive()));
            }
        }
        if (used < values.size() - 1) {
            throw arguments.fault(used + 1, "is not used by the template; remove it, or add a directive such as %s");
        }
        return new Text(text.toString());
    }

    private Directive directive() throws HclFault {
        int start = at - 1;
        int flags = at;
        while (at < template.length() && "#0-+ ".indexOf(template.charAt(at)) >= 0) {
            at++;
        }
        String flagText = template.substring(flags, at);
        int width = Math.max(0, number());
        int precision = -1;
        if (template.startsWith(".", at)) {
            at++;
            precision = Math.max(0, number());
        }
        if (template.startsWith("[", at)) {
            at++;
            next = number();
            if (next < 1 || !template.startsWith("]", at)) {
                throw arguments.fault(0, "has a [ that no argument number and ] follow; write one such as %[1]s");
            }
            at++;
        }
        char letter = at < template.length() ? template.charAt(at++) : ' ';
        return new Directive(flagText, width, precision, letter, template.substring(start, at));
    }

    /** The number that is next; -1 if there is none. */
    private int number() throws HclFault {
        int number = -1;
        while (at < template.length() && template.charAt(at) >= '0' && template.charAt(at) <= '9') {
            number = Math.max(0, number) * 10 + template.charAt(at++) - '0';
            if (number > WIDTH_MAX) {
                throw arguments.fault(0, "has a number above " + WIDTH_MAX + " in a directive; make it smaller");
            }
        }
        return number;
    }

    private String filled(Directive directive) throws HclFault {
        if ("vtbdoxXeEfgGsq".indexOf(directive.letter()) < 0) {
            throw arguments.fault(
                    0,
                    "has the directive " + Excerpt.of(directive.written())
                            + "; write %s for a text, %d for a whole number, %f for a decimal one, %v for anything,"
                            + " %% for %");
        }
        if (next >= values.size()) {
            throw arguments.fault("has no argument for " + Excerpt.of(directive.written()) + "; add one");
        }
        HclValue value = values.get(next);
        arguments.budget().spend(value.weight());
        used = Math.max(used, next);
        next++;
        return padded(directive, words(directive, value, next - 2));
    }

    private String words(Directive directive, HclValue value, int index) throws HclFault {
        return switch (directive.letter()) {
            case 'v' -> anything(directive, value);
            case 's', 'q' -> {
                String text = Conversion.text(value);
                if (text == null) {
                    throw wrong(directive, index, "a text");
                }
                String part = directive.precision() < 0 ? text : first(text, directive.precision());
                yield directive.letter() == 'q' ? JsonWriter.text(new Text(part), arguments.budget()) : part;
            }
            case 't' -> {
                Boolean flag = Conversion.flag(value);
                if (flag == null) {
                    throw wrong(directive, index, "true or false");
                }
                yield flag.toString();
            }
            default -> {
                BigDecimal number = Conversion.number(value);
                if (number == null) {
                    throw wrong(directive, index, "a number");
                }
                yield signed(directive, number, digits(directive, number.abs(), index));
            }
        };
    }

    private HclFault wrong(Directive directive, int index, String wanted) {
        return arguments.fault(
                index + 1, "is " + Excerpt.of(values.get(index + 1)) + "; " + directive.written() + " needs " + wanted);
    }

    private static String first(String text, int count) {
        Characters characters = new Characters(text);
        return characters.part(0, Math.min(count, characters.count()));
    }

    private String anything(Directive directive, HclValue value) {
        if (value instanceof Text text && !directive.has('#')) {
            return text.value();
        }
        if (value instanceof Num number) {
            return signed(directive, number.value(), shortest(number.value().abs(), directive.precision()));
        }
        return value instanceof Bool || value instanceof Null
                ? value.kind()
                : JsonWriter.text(value, arguments.budget());
    }

    private static String signed(Directive directive, BigDecimal number, String digits) {
        String sign = number.signum() < 0 ? "-" : directive.has('+') ? "+" : directive.has(' ') ? " " : "";
        return sign + digits;
    }

    private String digits(Directive directive, BigDecimal number, int index) throws HclFault {
        char letter = directive.letter();
        int precision = directive.precision() < 0 ? SHORTEST_DIGITS : directive.precision();
        switch (letter) {
            case 'f' -> {
                return number.setScale(precision, RoundingMode.HALF_EVEN).toPlainString();
            }
            case 'e', 'E' -> {
                return inCase(letter, GoDecimal.scientific(number, precision + 1));
            }
            case 'g', 'G' -> {
                return inCase(letter, shortest(number, directive.precision()));
            }
            default -> {}
        }
        if (number.stripTrailingZeros().scale() > 0) {
            throw wrong(directive, index, "a whole number");
        }
        BigInteger whole = number.toBigInteger();
        int base = letter == 'd' ? 10 : letter == 'b' ? 2 : letter == 'o' ? 8 : 16;
        String prefix = !directive.has('#') || letter == 'd' ? "" : letter == 'o' ? "0" : "0" + letter;
        return prefix + inCase(letter, whole.toString(base));
    }

    private static String inCase(char letter, String digits) {
        return Character.isUpperCase(letter) ? digits.toUpperCase(Locale.ROOT) : digits;
    }

    /** All digits of the number, or {@code precision} of them, with an exponent if that is shorter. */
    private static String shortest(BigDecimal number, int precision) {
        BigDecimal rounded = precision < 0 ? number : number.round(new MathContext(Math.max(1, precision)));
        return GoDecimal.general(rounded, precision);
    }

    private static String padded(Directive directive, String words) {
        int missing = directive.width() == 0 ? 0 : directive.width() - new Characters(words).count();
        if (missing <= 0) {
            return words;
        }
        if (directive.has('-')) {
            return words + " ".repeat(missing);
        }
        if (!directive.has('0')) {
            return " ".repeat(missing) + words;
        }
        boolean isSigned = "defgboxXEG".indexOf(directive.letter()) >= 0 && "+- ".indexOf(words.charAt(0)) >= 0;
        return isSigned ? words.charAt(0) + "0".repeat(missing) + words.substring(1) : "0".repeat(missing) + words;
    }
}
