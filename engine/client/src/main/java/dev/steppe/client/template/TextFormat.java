package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.JsonNumber;
import dev.steppe.client.provider.RecordValue;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** One call of Go's {@code printf}. As in Go, a value that does not suit its verb is written with a complaint. */
final class TextFormat {
    private static final int WIDTH_MAX = 1_000;
    private static final int ABSENT = Floats.SHORTEST;

    private final Arguments given;
    private final WorkBudget budget;
    private final String format;
    private final MeteredText output;
    private int at;
    private int argument = 1;
    private boolean isReordered;

    /** The flags of the directive that is being written. */
    private String flags = "";

    private int width;
    private int precision;

    private TextFormat(Arguments given) throws TemplateFault {
        this.given = given;
        budget = given.budget();
        format = given.text(0);
        output = budget.newText();
    }

    static String format(Arguments given) throws TemplateFault {
        return new TextFormat(given).written();
    }

    private String written() throws TemplateFault {
        while (at < format.length()) {
            char next = format.charAt(at++);
            if (next == '%') {
                directive();
            } else {
                output.append(next);
            }
        }
        if (!isReordered && argument < given.count()) {
            List<String> unused = given.values().subList(argument, given.count()).stream()
                    .map(this::described)
                    .toList();
            output.append("%!(EXTRA " + budget.join(", ", unused) + ")");
        }
        return output.toString();
    }

    private void directive() throws TemplateFault {
        budget.spend(WorkBudget.VALUE_STEPS);
        int start = at;
        while (at < format.length() && "+-# 0".indexOf(format.charAt(at)) >= 0) {
            at++;
        }
        flags = format.substring(start, at);
        width = size();
        precision = take('.') ? Math.max(0, size()) : ABSENT;
        position();
        if (at == format.length()) {
            output.append("%!(NOVERB)");
            return;
        }
        char verb = format.charAt(at++);
        if (verb == '%') {
            output.append('%');
        } else if (argument >= given.count()) {
            output.append("%!" + verb + "(MISSING)");
        } else if (verb == 'T') {
            output.append(padded("", Values.goType(given.get(argument++))));
        } else {
            value(verb, given.get(argument++), false);
        }
    }

    private boolean take(char expected) {
        boolean isThere = at < format.length() && format.charAt(at) == expected;
        at += isThere ? 1 : 0;
        return isThere;
    }

    /** Reads the {@code [2]} that names the next argument. */
    private void position() throws TemplateFault {
        if (take('[')) {
            argument = digits();
            isReordered = true;
            if (!take(']') || argument < 1 || argument >= given.count()) {
                throw new TemplateFault("has a format that names an argument which printf does not have");
            }
        }
    }

    /** A width or precision, from the format or by a star from an argument. */
    private int size() throws TemplateFault {
        position();
        return argument < given.count() && take('*') ? given.small(argument++) : digits();
    }

    private int digits() throws TemplateFault {
        int number = ABSENT;
        while (at < format.length() && format.charAt(at) >= '0' && format.charAt(at) <= '9') {
            number = Math.max(0, number) * 10 + format.charAt(at++) - '0';
            if (number > WIDTH_MAX) {
                throw new TemplateFault("has a format with too large a width; use 0 to " + WIDTH_MAX);
            }
        }
        return number;
    }

    /** The verb applies to each element of a list or map. */
    private void value(char verb, @Nullable Object value, boolean isElement) {
        budget.spend((long) WorkBudget.VALUE_STEPS + flags.length());
        String separator = "";
        output.append(!isElement && Values.isPointer(value) ? "&" : "");
        switch (value) {
            case RecordValue record -> {
                output.append(Values.isNil(record) ? "<nil>" : "{");
                for (RecordValue.Field field : record.visibleFields()) {
                    output.append(separator).append(verb == 'v' && has('+') ? field.name() + ":" : "");
                    value(verb, field.value(), true);
                    separator = " ";
                }
                output.append(Values.isNil(record) ? "" : "}");
            }
            case List<?> list -> {
                output.append('[');
                for (Object element : list) {
                    output.append(separator);
                    value(verb, element, true);
                    separator = " ";
                }
                output.append(']');
            }
            case Map<?, ?> map -> {
                output.append("map[");
                for (Map.Entry<?, ?> field : map.entrySet()) {
                    output.append(separator);
                    value(verb, field.getKey(), true);
                    output.append(':');
                    value(verb, field.getValue(), true);
                    separator = " ";
                }
                output.append(']');
            }
            case null, default -> {
                String text = value == null && (isElement || verb == 'v') ? padded("", "<nil>") : scalar(verb, value);
                output.append(text == null ? complaint(verb, value) : text);
            }
        }
    }

    private String complaint(char verb, @Nullable Object value) {
        return "%!" + verb + "(" + (value == null ? "<nil>" : Values.goType(value) + "=" + scalar('v', value)) + ")";
    }

    private String described(@Nullable Object value) {
        return value == null ? "<nil>" : Values.goType(value) + "=" + Values.text(value, budget);
    }

    /** Null if the verb does not suit the value. */
    private @Nullable String scalar(char verb, @Nullable Object value) {
        return switch (value) {
            case JsonNumber number
            when "vsqxX".indexOf(verb) < 0 ->
                scalar(
                        verb,
                        "eEfFgG".indexOf(verb) < 0
                                ? number.value()
                                : number.value().doubleValue());
            case Long number -> whole(verb, number);
            case Double number -> floating(verb, number);
            case Boolean flag -> verb == 't' || verb == 'v' ? padded("", flag.toString()) : null;
            case null -> null;
            default -> string(verb, value.toString());
        };
    }

    private @Nullable String string(char verb, String whole) {
        boolean isCut = precision != ABSENT && whole.codePointCount(0, whole.length()) > precision;
        String text = isCut ? whole.substring(0, whole.offsetByCodePoints(0, precision)) : whole;
        if (verb == 'x' || verb == 'X') {
            byte[] bytes = ByteText.bytes(whole);
            int length = precision == ABSENT ? bytes.length : Math.min(precision, bytes.length);
            String digits = HexFormat.ofDelimiter(has(' ') ? " " : "").formatHex(bytes, 0, length);
            return padded("", inCaseOf(verb, digits));
        } else if (verb == 'q' || (verb == 'v' && has('#'))) {
            boolean isRaw = verb == 'q'
                    && has('#')
                    && ByteText.isUnicode(text)
                    && text.chars().noneMatch(code -> code == '`' || code < ' ');
            return padded("", isRaw ? '`' + text + '`' : Escapes.go(text, '"', verb == 'q' && has('+'), budget));
        }
        return verb == 's' || verb == 'v' ? padded("", text) : null;
    }

    private @Nullable String whole(char verb, long number) {
        if (verb == 'c' || verb == 'q') {
            String character = Character.toString(
                    number >= 0 && number <= Character.MAX_CODE_POINT
                            ? ByteText.character((int) number)
                            : ByteText.REPLACEMENT);
            return padded("", verb == 'c' ? character : Escapes.go(character, '\'', has('+'), budget));
        } else if (verb == 'U') {
            return padded("", String.format(Locale.ROOT, "U+%04X", number));
        }
        int kind = "dvxXob".indexOf(verb);
        if (kind < 0) {
            return null;
        }
        int radix = List.of(10, 10, 16, 16, 8, 2).get(kind);
        String prefix = has('#') ? List.of("", "", "0x", "0X", "0", "0b").get(kind) : "";
        String digits = inCaseOf(verb, Long.toUnsignedString(number < 0 ? -number : number, radix));
        return padded(sign(verb, number < 0) + prefix, "0".repeat(Math.max(0, precision - digits.length())) + digits);
    }

    private @Nullable String floating(char verb, double number) {
        if ("veEfFgG".indexOf(verb) < 0) {
            return null;
        }
        char kind = verb == 'v' ? 'g' : Character.toLowerCase(verb);
        String text = Floats.text(number, kind, precision == ABSENT && kind != 'g' ? 6 : precision, budget);
        boolean isNegative = text.startsWith("-");
        return padded(sign(verb, isNegative), inCaseOf(verb, isNegative ? text.substring(1) : text));
    }

    private static String inCaseOf(char verb, String digits) {
        return Character.isUpperCase(verb) ? digits.toUpperCase(Locale.ROOT) : digits;
    }

    private String sign(char verb, boolean isNegative) {
        if (isNegative) {
            return "-";
        }
        return has('+') && verb != 'v' ? "+" : has(' ') ? " " : "";
    }

    private boolean has(char flag) {
        return flags.indexOf(flag) >= 0;
    }

    /** Zeros stand between the sign and the digits, blanks around both. */
    private String padded(String sign, String text) {
        int missing = Math.max(0, width - sign.length() - text.codePointCount(0, text.length()));
        if (has('-')) {
            return sign + text + " ".repeat(missing);
        }
        return has('0') ? sign + "0".repeat(missing) + text : " ".repeat(missing) + sign + text;
    }
}
