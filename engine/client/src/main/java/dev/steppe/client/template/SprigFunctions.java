package dev.steppe.client.template;

import static dev.steppe.client.template.Functions.ANY;
import static java.util.Map.entry;

import com.google.re2j.Pattern;
import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.NilList;
import dev.steppe.client.provider.TypedMap;
import dev.steppe.client.template.Functions.Known;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The functions whose names begin with {@code sprig_}. */
final class SprigFunctions {
    private static final String PREFIX = "sprig_";
    /** The function without the prefix that does the same. */
    private static final Map<String, String> ALIASES = Map.ofEntries(
            entry("upper", "toUpper"),
            entry("lower", "toLower"),
            entry("trim", "trimSpace"),
            entry("trimAll", "trim"),
            entry("trimPrefix", "trimPrefix"),
            entry("trimSuffix", "trimSuffix"),
            entry("replace", "replaceAll"),
            entry("regexMatch", "regexMatch"),
            entry("b64enc", "base64Encode"),
            entry("b64dec", "base64Decode"),
            entry("sha256sum", "sha256Hex"),
            entry("mustFromJson", "parseJSON"),
            entry("toJson", "toJSON"),
            entry("toRawJson", "toUnescapedJSON"),
            entry("toPrettyJson", "toJSONPretty"));

    private final Map<String, Known> functions;

    private SprigFunctions(Map<String, Known> functions) {
        this.functions = functions;
    }

    interface Body {
        @Nullable
        Object apply(Arguments arguments) throws TemplateFault;
    }

    /** Adds them to the other functions. */
    static void addTo(Map<String, Known> functions) {
        ALIASES.forEach((name, other) -> functions.put(PREFIX + name, Objects.requireNonNull(functions.get(other))));
        SprigFunctions sprig = new SprigFunctions(functions);
        sprig.defineConditions();
        sprig.defineTexts();
        sprig.definePatterns();
        sprig.definePaths();
        SprigCollections.defineLists(sprig);
        SprigCollections.defineMaps(sprig);
        SprigNumbers.define(sprig);
    }

    void define(String name, int least, int most, Body body) {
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
        define("all", 0, ANY, given -> given.values().stream().allMatch(Values::isTrue));
        define("any", 0, ANY, given -> given.values().stream().anyMatch(Values::isTrue));
        define("kindOf", 1, 1, given -> Values.goKind(given.get(0)));
        define("kindIs", 2, 2, given -> Values.goKind(given.get(1)).equals(given.text(0)));
        define("fail", 1, 1, given -> {
            throw TemplateFault.quoting("fails: " + given.text(0));
        });
        define("ternary", 3, 3, given -> given.get(Values.isTrue(given.get(2)) ? 0 : 1));
    }

    private void defineTexts() {
        define("title", 1, 1, given -> Texts.titled(given.text(0)));
        define("repeat", 2, 2, given -> repeated(given));
        define("nospace", 1, 1, given -> withoutBlanks(given.text(0)));
        define("trunc", 2, 2, given -> truncated(given.bytes(1), given.whole(0)));
        define("contains", 2, 2, given -> given.isPartOf(0, 1));
        define("hasPrefix", 2, 2, Arguments::hasPrefix);
        define("hasSuffix", 2, 2, Arguments::hasSuffix);
        define("quote", 0, ANY, given -> words(given, text -> Escapes.go(text, '"', false, given.budget())));
        define("squote", 0, ANY, given -> words(given, text -> "'" + text + "'"));
        define("cat", 0, ANY, given -> words(given, text -> text));
        define("indent", 2, 2, given -> indented(given));
        define("nindent", 2, 2, given -> "\n" + indented(given));
        define("toString", 1, 1, given -> given.printed(given.get(0)));
        define("substr", 3, 3, given -> substring(given.bytes(2), given.whole(0), given.whole(1)));
        define("plural", 3, 3, given -> given.text(given.whole(2) == 1 ? 0 : 1));
        define("splitList", 2, 2, given -> given.parts(given.text(1)));
        define("split", 2, 2, given -> numberedParts(given, -1));
        define("splitn", 3, 3, given -> numberedParts(given, given.whole(1)));
        define("fromJson", 1, 1, SprigFunctions::jsonOrNothing);
        define("sha512sum", 1, 1, given -> Functions.digest("SHA-512", given));
        define("sha1sum", 1, 1, given -> Functions.digest("SHA-1", given));
    }

    private void definePatterns() {
        define("regexFind", 2, 2, given -> String.join("", given.matching(1).matches(1)));
        define("regexFindAll", 3, 3, given -> NilList.ifEmpty(given.matching(1).matches(given.whole(2))));
        define("regexSplit", 3, 3, given -> given.matching(1).parts(given.whole(2)));
        define("regexReplaceAll", 3, 3, given -> given.matching(1).replaced(given.text(2), false));
        define("regexReplaceAllLiteral", 3, 3, given -> given.matching(1).replaced(given.text(2), true));
        define("regexQuoteMeta", 1, 1, given -> Pattern.quote(given.text(0)));
    }

    private void definePaths() {
        define("base", 1, 1, given -> Texts.baseName(given.text(0)));
        define("clean", 1, 1, given -> Texts.cleanPath(given.text(0)));
        define("isAbs", 1, 1, given -> given.text(0).startsWith("/"));
        define(
                "dir",
                1,
                1,
                given ->
                        Texts.cleanPath(given.text(0).substring(0, given.text(0).lastIndexOf('/') + 1)));
        define("ext", 1, 1, given -> {
            int dot = given.text(0).lastIndexOf('.');
            return dot > given.text(0).lastIndexOf('/') ? given.text(0).substring(dot) : "";
        });
    }

    /** The parts of the last argument under the keys {@code _0}, {@code _1} and so on; the last has the rest. */
    private static Map<?, ?> numberedParts(Arguments given, long limit) throws TemplateFault {
        List<String> parts = given.parts(given.text(given.count() - 1));
        int count = (int) (limit < 0 ? parts.size() : Math.min(limit, parts.size()));
        TypedMap map = TypedMap.ofTexts();
        for (int i = 0; i < count; i++) {
            given.budget().spend(4L * WorkBudget.VALUE_STEPS);
            map.put("_" + i, String.join(given.text(0), parts.subList(i, i == count - 1 ? parts.size() : i + 1)));
        }
        return map;
    }

    /** A negative end, or one beyond the text, stands for the text's. */
    private static String substring(byte[] text, long start, long end) throws TemplateFault {
        long to = end < 0 ? text.length : Math.min(end, text.length);
        if (start > to) {
            throw TemplateFault.quoting("asks for the part of a text from " + start + " to " + to);
        }
        return Arguments.part(text, Math.max(0, start), to);
    }

    private static @Nullable Object jsonOrNothing(Arguments given) throws TemplateFault {
        String text = given.text(0);
        try {
            return JsonForm.read(text, given.budget());
        } catch (TemplateFault noJson) {
            return null;
        }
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
        text.codePoints().filter(code -> !Texts.isSpace(code)).forEach(rest::appendCodePoint);
        return rest.toString();
    }

    /** The first {@code length} bytes, or the last ones if it is negative. */
    private static String truncated(byte[] text, long length) {
        return length < 0
                ? Arguments.part(text, Math.max(0, text.length + length), text.length)
                : Arguments.part(text, 0, Math.min(text.length, length));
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
}
