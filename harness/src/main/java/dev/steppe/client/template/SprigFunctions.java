package dev.steppe.client.template;

import static dev.steppe.client.template.Functions.ANY;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.template.Functions.Known;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions whose names begin with {@code sprig_}. */
final class SprigFunctions {
    private static final String PREFIX = "sprig_";
    /** The function without the prefix that does the same. */
    private static final Map<String, String> ALIASES = Map.of(
            "trimPrefix", "trimPrefix",
            "trimSuffix", "trimSuffix",
            "join", "join",
            "until", "loop",
            "b64enc", "base64Encode",
            "b64dec", "base64Decode",
            "sha256sum", "sha256Hex",
            "fromJson", "parseJSON",
            "toJson", "toJSON",
            "toPrettyJson", "toJSONPretty");

    private final Map<String, Known> functions;

    private SprigFunctions(Map<String, Known> functions) {
        this.functions = functions;
    }

    private interface Body {
        @Nullable
        Object apply(Arguments arguments) throws TemplateFault;
    }

    /** Adds them to the other functions. */
    static void addTo(Map<String, Known> functions) {
        ALIASES.forEach((name, other) -> functions.put(PREFIX + name, Objects.requireNonNull(functions.get(other))));
        SprigFunctions sprig = new SprigFunctions(functions);
        sprig.defineConditions();
        sprig.defineTexts();
        sprig.defineCollections();
        sprig.defineNumbers();
    }

    private void define(String name, int least, int most, Body body) {
        functions.put(PREFIX + name, new Known(least, most, (given, names) -> body.apply(given)));
    }

    private void defineConditions() {
        define(
                "default",
                1,
                2,
                given -> given.get(Values.isTrue(given.get(given.count() - 1)) ? given.count() - 1 : 0));
        define("empty", 1, 1, given -> !Values.isTrue(given.get(0)));
        define(
                "coalesce",
                0,
                ANY,
                given -> given.values().stream()
                        .filter(Values::isTrue)
                        .findFirst()
                        .orElse(null));
        define("ternary", 3, 3, given -> given.get(Values.isTrue(given.get(2)) ? 0 : 1));
    }

    private void defineTexts() {
        define("upper", 1, 1, given -> given.text(0).toUpperCase(Locale.ROOT));
        define("lower", 1, 1, given -> given.text(0).toLowerCase(Locale.ROOT));
        define("trim", 1, 1, given -> given.text(0).strip());
        define("replace", 3, 3, given -> given.replaced());
        define("repeat", 2, 2, given -> repeated(given));
        define("nospace", 1, 1, given -> withoutBlanks(given.text(0)));
        define("trunc", 2, 2, given -> truncated(given.text(1), given.whole(0)));
        define("contains", 2, 2, given -> given.isIn(0, 1));
        define("hasPrefix", 2, 2, given -> given.text(1).startsWith(given.text(0)));
        define("hasSuffix", 2, 2, given -> given.text(1).endsWith(given.text(0)));
        define("quote", 0, ANY, given -> words(given, text -> JsonForm.quoted(text, given.budget())));
        define("squote", 0, ANY, given -> words(given, text -> "'" + text + "'"));
        define("cat", 0, ANY, given -> words(given, text -> text));
        define("indent", 2, 2, given -> indented(given));
        define("nindent", 2, 2, given -> "\n" + indented(given));
        define("toString", 1, 1, given -> Values.text(given.get(0), given.budget()));
        define("sha1sum", 1, 1, given -> Functions.digest("SHA-1", given));
    }

    private void defineCollections() {
        define("list", 0, ANY, given -> given.values());
        define("append", 2, 2, given -> listOf(given, Stream.concat(given.list(0).stream(), Stream.of(given.get(1)))));
        define("prepend", 2, 2, given -> listOf(given, Stream.concat(Stream.of(given.get(1)), given.list(0).stream())));
        define("concat", 0, ANY, given -> concatenated(given));
        define("uniq", 1, 1, given -> distinct(given));
        define("compact", 1, 1, given -> listOf(given, given.list(0).stream().filter(Values::isTrue)));
        define(
                "first",
                1,
                1,
                given -> given.list(0).isEmpty() ? null : given.list(0).get(0));
        define(
                "last",
                1,
                1,
                given -> given.list(0).isEmpty()
                        ? null
                        : given.list(0).get(given.list(0).size() - 1));
        define("has", 2, 2, given -> given.list(1).contains(given.get(0)));
        define("splitList", 2, 2, given -> given.parts(given.text(1)));
        define(
                "sortAlpha",
                1,
                1,
                given -> listOf(
                        given,
                        given.list(0).stream()
                                .map(element -> Values.text(element, given.budget()))
                                .sorted()));
        define("dict", 0, ANY, given -> dictionary(given));
        define("get", 2, 2, given -> Objects.requireNonNullElse(given.map(0).get(given.text(1)), ""));
        define("hasKey", 2, 2, given -> given.map(0).containsKey(given.text(1)));
        define("keys", 1, 1, given -> listOf(given, given.map(0).keySet().stream()));
    }

    private void defineNumbers() {
        define("add", 1, ANY, given -> reduced(given, Long::sum));
        define("add1", 1, 1, given -> whole(given.get(0)) + 1);
        define("sub", 2, 2, given -> reduced(given, (left, right) -> left - right));
        define("mul", 1, ANY, given -> reduced(given, (left, right) -> left * right));
        define("div", 2, 2, given -> reduced(given, (left, right) -> left / right));
        define("mod", 2, 2, given -> reduced(given, (left, right) -> left % right));
        define("max", 1, ANY, given -> reduced(given, Math::max));
        define("min", 1, ANY, given -> reduced(given, Math::min));
        define("int", 1, 1, given -> whole(given.get(0)));
        define("atoi", 1, 1, given -> parsed(given.text(0), Long::parseLong));
    }

    private static String repeated(Arguments given) throws TemplateFault {
        long count = given.whole(0);
        if (count < 0 || count > Rendering.TEXT_MAX) {
            throw new TemplateFault("repeats a text " + count + " times; use 0 to " + Rendering.TEXT_MAX);
        }
        given.budget().spend(count * given.text(1).length());
        return given.text(1).repeat((int) count);
    }

    private static String withoutBlanks(String text) {
        StringBuilder rest = new StringBuilder();
        text.codePoints().filter(code -> !Character.isWhitespace(code)).forEach(rest::appendCodePoint);
        return rest.toString();
    }

    /** The first {@code length} characters, or the last ones if it is negative. */
    private static String truncated(String text, long length) {
        return length < 0
                ? text.substring((int) Math.max(0, text.length() + length))
                : text.substring(0, (int) Math.min(text.length(), length));
    }

    private static String indented(Arguments given) throws TemplateFault {
        String margin = " ".repeat(given.small(0));
        return margin + given.budget().replace(given.text(1), "\n", "\n" + margin);
    }

    /** The arguments that are not nil, with blanks between them. */
    private static String words(Arguments given, UnaryOperator<String> form) {
        Stream<String> texts =
                given.values().stream().filter(Objects::nonNull).map(value -> Values.text(value, given.budget()));
        return given.budget().join(" ", texts.map(form).toList());
    }

    private static List<@Nullable Object> listOf(Arguments given, Stream<?> elements) {
        List<@Nullable Object> list = given.budget().newList();
        elements.forEach(list::add);
        return list;
    }

    private static List<@Nullable Object> concatenated(Arguments given) throws TemplateFault {
        List<@Nullable Object> list = given.budget().newList();
        for (int i = 0; i < given.count(); i++) {
            list.addAll(given.list(i));
        }
        return list;
    }

    /** Compares the elements as JSON, since lists with equal hash codes would make a hash set quadratic. */
    private static List<@Nullable Object> distinct(Arguments given) throws TemplateFault {
        Set<String> seen = new HashSet<>();
        List<@Nullable Object> list = given.budget().newList();
        for (Object element : given.list(0)) {
            given.budget().spend(4L * WorkBudget.VALUE_STEPS);
            if (seen.add(JsonForm.write(element, false, given.budget()))) {
                list.add(element);
            }
        }
        return list;
    }

    /** Of keys and values in turn; a last key without a value gets an empty text. */
    private static Map<String, @Nullable Object> dictionary(Arguments given) {
        Map<String, @Nullable Object> map = new TreeMap<>();
        for (int i = 0; i < given.count(); i += 2) {
            map.put(Values.text(given.get(i), given.budget()), i + 1 < given.count() ? given.get(i + 1) : "");
        }
        return map;
    }

    private static long reduced(Arguments given, LongBinaryOperator operator) throws TemplateFault {
        try {
            return given.values().stream()
                    .mapToLong(SprigFunctions::whole)
                    .reduce(operator)
                    .orElseThrow();
        } catch (ArithmeticException e) {
            throw new TemplateFault("divides by zero in " + given.function());
        }
    }

    /** Zero for what is no whole number. A text may be octal or hexadecimal, and end in a point and zeros. */
    private static long whole(@Nullable Object value) {
        if (value instanceof String text) {
            int point = text.indexOf('.');
            boolean endsInZeros = point >= 0 && text.chars().skip(point + 1L).allMatch(digit -> digit == '0');
            return parsed(endsInZeros ? text.substring(0, point) : text, Long::decode);
        } else if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        }
        return value instanceof Number number ? number.longValue() : 0;
    }

    private static long parsed(String text, ToLongFunction<String> parser) {
        try {
            return parser.applyAsLong(text);
        } catch (NumberFormatException noNumber) {
            return 0;
        }
    }
}
