package dev.steppe.client.template;

import static java.util.Map.entry;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.JsonNumber;
import dev.steppe.ip.AddressFault;
import dev.steppe.ip.AddressTemplate;
import dev.steppe.ip.InterfaceAddress;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The functions of templates, with the order of arguments that job files know. */
final class Functions {
    static final int ANY = Integer.MAX_VALUE;
    /** Needs the definitions of the template, so the {@link Rendering} evaluates it. */
    static final String EXECUTE = "executeTemplate";
    /** The functions that change a map or the scratch in place. */
    static final Set<String> CHANGING_MAPS = Set.of(
            "scratch.Set",
            "scratch.SetX",
            "scratch.MapSet",
            "scratch.MapSetX",
            "mergeMap",
            "mergeMapWithOverride",
            "sprig_set",
            "sprig_unset",
            "sprig_merge",
            "sprig_mergeOverwrite");
    /** Reading a variable may take a request to the servers. */
    private static final int VARIABLE_STEPS = 2_048;

    /** Listing the interfaces takes milliseconds on a node with many allocations. */
    private static final int INTERFACES_STEPS = 1 << 17;

    private static final Map<String, Known> BY_NAME = byName();

    private final Template.Variables variables;
    private final WorkBudget budget;
    private final Scratch scratch;

    Functions(Template.Variables variables, WorkBudget budget) {
        this.budget = budget;
        this.variables = variables;
        scratch = new Scratch(budget);
    }

    /** A function that takes {@code least} to {@code most} arguments. */
    record Known(int least, int most, Body body) {}

    interface Body {
        @Nullable
        Object apply(Arguments arguments, Template.Variables variables) throws TemplateFault;
    }

    static Set<String> names() {
        return BY_NAME.keySet();
    }

    /** The functions with a prefix if {@code name} has that prefix, or else those without one. */
    private static List<String> namesLike(String name) {
        return names().stream()
                .filter(known -> known.startsWith("sprig_") == name.startsWith("sprig_"))
                .toList();
    }

    /** Refuses what no rendering could call. */
    static void check(String name, int argumentCount, String source) throws TemplateFault {
        Known known = BY_NAME.get(name);
        if (known == null) {
            throw new TemplateFault("contains " + source + ", which clients cannot evaluate; \"" + name
                    + "\" is not among " + String.join(", ", namesLike(name)));
        } else if (argumentCount < known.least || argumentCount > known.most) {
            throw new TemplateFault(
                    "contains " + source + ", which gives " + name + " " + argumentCount + " values; it takes "
                            + (known.most == ANY || known.least == known.most ? "" : "up to ")
                            + (known.most == ANY ? known.least + " or more" : known.most));
        }
    }

    @Nullable
    Object call(String name, List<@Nullable Object> arguments) throws TemplateFault {
        Known known = BY_NAME.get(name);
        if (known == null) {
            throw new TemplateFault("calls " + name + ", which is no function");
        }
        try {
            return known.body.apply(new Arguments(name, arguments, budget, scratch), variables);
        } catch (TemplateFault fault) {
            throw fault.quotesValue() && variables.hasSecrets()
                    ? new TemplateFault("fails in " + name + " with a value that is not shown, as it may be secret")
                    : fault;
        }
    }

    private static Map<String, Known> byName() {
        Map<String, Known> all = new TreeMap<>();
        all.putAll(environment());
        all.putAll(ProviderFunctions.all());
        all.putAll(logic());
        all.putAll(texts());
        all.putAll(maps());
        all.putAll(lists());
        all.putAll(numbers());
        all.putAll(codes());
        all.putAll(scratch());
        all.put(EXECUTE, new Known(1, 2, (given, names) -> null));
        all.put("sockaddr", new Known(1, 1, (given, names) -> address(given)));
        SprigFunctions.addTo(all);
        return all;
    }

    /** What an action of go-sockaddr selects among the addresses of this machine. */
    private static String address(Arguments given) throws TemplateFault {
        given.budget().spend(INTERFACES_STEPS);
        try {
            return new AddressTemplate(InterfaceAddress.ofThisMachine()).render("{{ " + given.text(0) + " }}");
        } catch (AddressFault e) {
            throw new TemplateFault("calls sockaddr with a text that " + e.getMessage());
        } catch (IOException e) {
            throw TemplateFault.transientFault("cannot list the addresses of the node: " + e.getMessage());
        }
    }

    private static Map<String, Known> environment() {
        return Map.of(
                "nomadVar",
                        new Known(1, 1, (given, names) -> {
                            Map<String, String> items = items(given, names);
                            if (items == null) {
                                throw TemplateFault.lacking(
                                        "needs the variable " + given.text(0) + ", which does not exist");
                            }
                            return new Items(given.text(0), names.valueOf("NOMAD_NAMESPACE"), items);
                        }),
                "nomadVarExists", new Known(1, 1, (given, names) -> items(given, names) != null),
                "env", new Known(1, 1, (given, names) -> names.valueOf(given.text(0))),
                "envOrDefault",
                        new Known(2, 2, (given, names) -> {
                            return names.isSet(given.text(0)) ? names.valueOf(given.text(0)) : given.text(1);
                        }),
                "mustEnv",
                        new Known(1, 1, (given, names) -> {
                            String value = names.valueOf(given.text(0));
                            if (value.isEmpty()) {
                                throw new TemplateFault("needs the variable " + given.text(0) + ", which is not set");
                            }
                            return value;
                        }),
                "timestamp",
                        new Known(0, 1, (given, names) -> {
                            Instant now = Instant.now();
                            if (given.count() == 0) {
                                return now.truncatedTo(ChronoUnit.SECONDS).toString();
                            } else if (given.text(0).equals("unix")) {
                                return Long.toString(now.getEpochSecond());
                            }
                            return TimeLayout.text(given.text(0), now, given.budget());
                        }));
    }

    private static @Nullable Map<String, String> items(Arguments given, Template.Variables variables)
            throws TemplateFault {
        given.budget().spend(VARIABLE_STEPS);
        return variables.items(given.unicode(0));
    }

    private static Map<String, Known> logic() {
        return Map.ofEntries(
                entry("and", new Known(1, ANY, (given, names) -> null)), // See Rendering: they may skip arguments.
                entry("or", new Known(1, ANY, (given, names) -> null)),
                entry("not", new Known(1, 1, (given, names) -> !Values.isTrue(given.get(0)))),
                entry("eq", new Known(2, ANY, (given, names) -> given.isAnyEqual())),
                entry("ne", new Known(2, 2, (given, names) -> !Values.isEqual(given.get(0), given.get(1)))),
                entry("lt", new Known(2, 2, (given, names) -> Values.compare(given.get(0), given.get(1)) < 0)),
                entry("le", new Known(2, 2, (given, names) -> Values.compare(given.get(0), given.get(1)) <= 0)),
                entry("gt", new Known(2, 2, (given, names) -> Values.compare(given.get(0), given.get(1)) > 0)),
                entry("ge", new Known(2, 2, (given, names) -> Values.compare(given.get(0), given.get(1)) >= 0)));
    }

    private static Map<String, Known> texts() {
        return Map.ofEntries(
                entry("print", new Known(0, ANY, (given, names) -> given.printed(false))),
                entry("println", new Known(0, ANY, (given, names) -> given.lined())),
                entry("printf", new Known(1, ANY, (given, names) -> TextFormat.format(given))),
                entry(
                        "toLower",
                        new Known(1, 1, (given, names) -> Texts.mapped(given.text(0), Character::toLowerCase))),
                entry(
                        "toUpper",
                        new Known(1, 1, (given, names) -> Texts.mapped(given.text(0), Character::toUpperCase))),
                entry("toTitle", new Known(1, 1, (given, names) -> Texts.titledByUnicode(given.text(0)))),
                entry("trim", new Known(2, 2, (given, names) -> Texts.trimmed(given.text(1), given.text(0)))),
                entry("html", new Known(0, ANY, (given, names) -> Escapes.html(given.printed(true), given.budget()))),
                entry(
                        "js",
                        new Known(0, ANY, (given, names) -> Escapes.javaScript(given.printed(true), given.budget()))),
                entry("urlquery", new Known(0, ANY, (given, names) -> Escapes.query(given.printed(true)))),
                entry(
                        "regexMatch",
                        new Known(2, 2, (given, names) -> given.matching(1).find())),
                entry(
                        "regexReplaceAll",
                        new Known(3, 3, (given, names) -> given.matching(2).replaced(given.text(1), false))),
                entry("trimSpace", new Known(1, 1, (given, names) -> Texts.trimmed(given.text(0), Texts::isSpace))),
                entry("trimPrefix", new Known(2, 2, (given, names) -> given.withoutPrefix())),
                entry("trimSuffix", new Known(2, 2, (given, names) -> given.withoutSuffix())),
                entry("replaceAll", new Known(3, 3, (given, names) -> given.replaced())),
                entry("indent", new Known(2, 2, (given, names) -> given.indented())));
    }

    private static Map<String, Known> maps() {
        return Map.of(
                "explodeMap",
                new Known(1, 1, (given, names) -> Maps.exploded(given.map(0), given.budget())),
                "mergeMap",
                merge(false),
                "mergeMapWithOverride",
                merge(true),
                "splitToMap",
                new Known(
                        3,
                        3,
                        (given, names) -> Maps.ofPairs(given.text(2), given.text(0), given.text(1), given.budget())));
    }

    private static Known merge(boolean overwrites) {
        return new Known(2, 2, (given, names) -> Maps.merged(given.map(0), given.map(1), overwrites, given.budget()));
    }

    private static Map<String, Known> lists() {
        return Map.ofEntries(
                entry("len", new Known(1, 1, (given, names) -> given.length(0))),
                entry("index", new Known(1, ANY, (given, names) -> given.element())),
                entry("split", new Known(2, 2, (given, names) -> {
                    String text = Texts.trimmed(given.text(1), Texts::isSpace);
                    return text.isEmpty() ? List.of() : given.parts(text);
                })),
                entry("join", new Known(2, 2, (given, names) -> given.joined(given.text(0), given.list(1)))),
                entry("contains", new Known(2, 2, (given, names) -> given.isIn(0, 1))),
                entry("in", new Known(2, 2, (given, names) -> given.isIn(1, 0))),
                entry("containsAll", new Known(2, 2, (given, names) -> given.sharedCount() == given.length(0))),
                entry("containsNotAll", new Known(2, 2, (given, names) -> given.sharedCount() < given.length(0))),
                entry("containsAny", new Known(2, 2, (given, names) -> given.sharedCount() > 0)),
                entry("containsNone", new Known(2, 2, (given, names) -> given.sharedCount() == 0)),
                entry("slice", new Known(1, 3, (given, names) -> given.sliced())),
                entry(
                        "loop",
                        new Known(
                                1,
                                2,
                                (given, names) -> given.numbers(
                                        given.count() == 1 ? 0 : bound(given, 0),
                                        bound(given, given.count() - 1),
                                        1))));
    }

    /** The bounds of a loop may be texts, as the environment has them. */
    private static long bound(Arguments given, int position) throws TemplateFault {
        return given.get(position) instanceof String
                ? (Long) given.parsed(position, Values::parseInt)
                : given.whole(position);
    }

    private static Map<String, Known> numbers() {
        return Map.ofEntries(
                entry("parseInt", new Known(1, 1, (given, names) -> given.parsed(0, Values::parseInt))),
                entry("parseUint", new Known(1, 1, (given, names) -> given.parsed(0, Functions::unsigned))),
                entry("parseFloat", new Known(1, 1, (given, names) -> given.parsed(0, Values::parseFloat))),
                entry("parseBool", new Known(1, 1, (given, names) -> given.flag())),
                entry("add", new Known(2, 2, (given, names) -> given.computed(Math::addExact, Double::sum))),
                entry(
                        "subtract",
                        new Known(
                                2,
                                2,
                                (given, names) -> given.computed(
                                        (amount, from) -> Math.subtractExact(from, amount),
                                        (amount, from) -> from - amount))),
                entry(
                        "multiply",
                        new Known(
                                2,
                                2,
                                (given, names) -> given.computed(Math::multiplyExact, (left, right) -> left * right))),
                entry(
                        "divide",
                        new Known(
                                2,
                                2,
                                (given, names) ->
                                        given.computed((by, number) -> number / by, (by, number) -> number / by))),
                entry(
                        "modulo",
                        new Known(
                                2,
                                2,
                                (given, names) ->
                                        given.computed((by, number) -> number % by, (by, number) -> number % by))),
                entry("minimum", new Known(2, 2, (given, names) -> given.extreme(false))),
                entry("maximum", new Known(2, 2, (given, names) -> given.extreme(true))));
    }

    /** A number beyond the range of the others keeps its digits. */
    private static Object unsigned(String digits) {
        if (!digits.chars().allMatch(code -> code >= '0' && code <= '9')) {
            throw new NumberFormatException();
        }
        long number = Long.parseUnsignedLong(digits);
        return number >= 0 ? (Object) number : new JsonNumber(Long.toUnsignedString(number));
    }

    private static Map<String, Known> codes() {
        return Map.ofEntries(
                entry(
                        "base64Encode",
                        new Known(1, 1, (given, names) -> Base64.getEncoder().encodeToString(given.bytes(0)))),
                entry(
                        "base64URLEncode",
                        new Known(1, 1, (given, names) -> Base64.getUrlEncoder().encodeToString(given.bytes(0)))),
                entry("base64Decode", new Known(1, 1, (given, names) -> decoded(Base64.getDecoder(), given))),
                entry("base64URLDecode", new Known(1, 1, (given, names) -> decoded(Base64.getUrlDecoder(), given))),
                entry("md5sum", new Known(1, 1, (given, names) -> digest("MD5", given))),
                entry("sha256Hex", new Known(1, 1, (given, names) -> digest("SHA-256", given))),
                entry("hmacSHA256Hex", new Known(2, 2, (given, names) -> signature(given))),
                entry(
                        "parseJSON",
                        new Known(
                                1,
                                1,
                                (given, names) ->
                                        JsonForm.read(given.text(0).isEmpty() ? "{}" : given.text(0), given.budget()))),
                entry("toTOML", new Known(1, 1, (given, names) -> TomlForm.write(given.map(0), given.budget()))),
                entry("toYAML", new Known(1, 1, (given, names) -> YamlForm.write(given.get(0), given.budget()))),
                entry("toJSON", json(false, true)),
                entry("toJSONPretty", json(true, true)),
                entry("toUnescapedJSON", json(false, false)),
                entry("toUnescapedJSONPretty", json(true, false)));
    }

    private static Known json(boolean isPretty, boolean isForHtml) {
        return new Known(1, 1, (given, names) -> JsonForm.write(given.get(0), isPretty, isForHtml, given.budget()));
    }

    private static Map<String, Known> scratch() {
        return Map.of(
                "scratch.Key", new Known(1, 1, (given, names) -> given.scratch().has(given.text(0))),
                "scratch.Get", new Known(1, 1, (given, names) -> given.scratch().get(given.text(0))),
                "scratch.Set", scratchSet(true),
                "scratch.SetX", scratchSet(false),
                "scratch.MapSet", scratchMapSet(true),
                "scratch.MapSetX", scratchMapSet(false),
                "scratch.MapValues",
                        new Known(1, 1, (given, names) -> given.scratch().valuesOfMap(given.text(0))));
    }

    private static Known scratchSet(boolean replaces) {
        return new Known(2, 2, (given, names) -> given.scratch().set(given.text(0), given.get(1), replaces));
    }

    private static Known scratchMapSet(boolean replaces) {
        return new Known(
                3, 3, (given, names) -> given.scratch().setInMap(given.text(0), given.text(1), given.get(2), replaces));
    }

    private static String decoded(Base64.Decoder decoder, Arguments given) throws TemplateFault {
        String text = given.text(0).replace("\n", "").replace("\r", "");
        if (text.length() % 4 != 0) { // Java would decode a text that is cut off.
            throw new TemplateFault("decodes a text that is not in base64, or lacks its end or its padding");
        }
        try {
            return ByteText.of(decoder.decode(text));
        } catch (IllegalArgumentException e) {
            throw new TemplateFault("decodes a text that is not in base64");
        }
    }

    /** The HMAC-SHA256 of the first argument, with the second argument as the key. */
    private static String signature(Arguments given) throws TemplateFault {
        given.budget().spend(64L * WorkBudget.VALUE_STEPS);
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            // Java refuses an empty key, which is padded with zeros like any short one.
            mac.init(new SecretKeySpec(given.text(1).isEmpty() ? new byte[1] : given.bytes(1), mac.getAlgorithm()));
            return HexFormat.of().formatHex(mac.doFinal(given.bytes(0)));
        } catch (GeneralSecurityException e) {
            throw new TemplateFault("needs HMAC, which this Java does not have");
        }
    }

    static String digest(String algorithm, Arguments given) throws TemplateFault {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance(algorithm).digest(given.bytes(0)));
        } catch (NoSuchAlgorithmException e) {
            throw new TemplateFault("needs " + algorithm + ", which this Java does not have");
        }
    }
}
