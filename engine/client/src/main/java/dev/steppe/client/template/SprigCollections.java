package dev.steppe.client.template;

import static dev.steppe.client.template.Functions.ANY;

import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import dev.steppe.client.provider.NilList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@code sprig_} functions of lists and maps. */
final class SprigCollections {
    private SprigCollections() {}

    static void defineLists(SprigFunctions sprig) {
        sprig.define("list", 0, ANY, Arguments::values);
        sprig.define("tuple", 0, ANY, Arguments::values);
        sprig.define("append", 2, 2, SprigCollections::appended);
        sprig.define("push", 2, 2, SprigCollections::appended);
        sprig.define(
                "prepend", 2, 2, given -> given.listOf(Stream.concat(Stream.of(given.get(1)), given.list(0).stream())));
        sprig.define("concat", 0, ANY, SprigCollections::concatenated);
        sprig.define("uniq", 1, 1, SprigCollections::distinct);
        sprig.define(
                "compact", 1, 1, given -> given.listOf(given.list(0).stream().filter(Values::isTrue)));
        sprig.define(
                "first",
                1,
                1,
                given -> given.list(0).isEmpty() ? null : given.list(0).get(0));
        sprig.define(
                "last",
                1,
                1,
                given -> given.list(0).isEmpty() ? null : given.list(0).get(allButOne(given)));
        sprig.define(
                "rest",
                1,
                1,
                given -> given.list(0).isEmpty()
                        ? NilList.INSTANCE
                        : given.listOf(given.list(0).stream().skip(1)));
        sprig.define(
                "initial",
                1,
                1,
                given -> given.list(0).isEmpty()
                        ? NilList.INSTANCE
                        : given.listOf(given.list(0).stream().limit(allButOne(given))));
        sprig.define("reverse", 1, 1, SprigCollections::reversed);
        sprig.define("without", 1, ANY, SprigCollections::without);
        sprig.define("slice", 1, 3, Arguments::sliced);
        sprig.define("chunk", 2, 2, SprigCollections::chunks);
        sprig.define("has", 2, 2, given -> given.get(1) != null && given.list(1).contains(given.get(0)));
        sprig.define(
                "join",
                2,
                2,
                given -> given.budget().join(given.text(0), texts(given, 1).toList()));
        sprig.define("toStrings", 1, 1, given -> given.listOf(texts(given, 0)));
        sprig.define("sortAlpha", 1, 1, given -> given.listOf(texts(given, 0).sorted(ByteText::compare)));
        sprig.define("until", 1, 1, given -> given.numbers(0, given.whole(0), given.whole(0) < 0 ? -1 : 1));
        sprig.define("untilStep", 3, 3, given -> given.numbers(given.whole(0), given.whole(1), given.whole(2)));
        sprig.define("seq", 1, 3, SprigCollections::sequence);
    }

    static void defineMaps(SprigFunctions sprig) {
        sprig.define("dict", 0, ANY, SprigCollections::dictionary);
        sprig.define(
                "get", 2, 2, given -> Objects.requireNonNullElse(given.map(0).get(given.text(1)), ""));
        sprig.define("hasKey", 2, 2, given -> given.map(0).containsKey(given.text(1)));
        sprig.define("keys", 1, 1, given -> given.listOf(given.map(0).keySet().stream()));
        sprig.define("values", 1, 1, given -> given.listOf(given.map(0).values().stream()));
        sprig.define("set", 3, 3, given -> {
            Maps.changeable(given.map(0)).put(given.text(1), given.get(2));
            return given.get(0);
        });
        sprig.define("unset", 2, 2, given -> {
            Maps.changeable(given.map(0)).remove(given.text(1));
            return given.get(0);
        });
        sprig.define("pick", 1, ANY, given -> selected(given, true));
        sprig.define("omit", 1, ANY, given -> selected(given, false));
        sprig.define("pluck", 1, ANY, SprigCollections::plucked);
        sprig.define("dig", 3, ANY, SprigCollections::dug);
        sprig.define("merge", 1, ANY, given -> merged(given, false));
        sprig.define("mergeOverwrite", 1, ANY, given -> merged(given, true));
        sprig.define("deepCopy", 1, 1, given -> Values.ordered(given.get(0)));
        sprig.define("deepEqual", 2, 2, given -> Objects.equals(given.get(0), given.get(1)));
    }

    private static int allButOne(Arguments given) throws TemplateFault {
        return Math.max(0, given.list(0).size() - 1);
    }

    /** The elements of a list, or a single value, as texts. */
    private static Stream<String> texts(Arguments given, int position) {
        Stream<?> elements =
                given.get(position) instanceof List<?> list ? list.stream() : Stream.of(given.get(position));
        return elements.filter(Objects::nonNull).map(element -> Values.text(element, given.budget()));
    }

    private static List<?> appended(Arguments given) throws TemplateFault {
        return given.listOf(Stream.concat(given.list(0).stream(), Stream.of(given.get(1))));
    }

    private static List<?> concatenated(Arguments given) throws TemplateFault {
        List<@Nullable Object> list = given.budget().newList();
        for (int i = 0; i < given.count(); i++) {
            list.addAll(given.list(i));
        }
        return list;
    }

    /** A text that equal values share. Lists with equal hash codes would make a hash set quadratic. */
    private static String identity(@Nullable Object value, Arguments given) throws TemplateFault {
        return Values.goType(value) + given.printed(value) + JsonForm.write(value, false, false, given.budget());
    }

    private static List<?> distinct(Arguments given) throws TemplateFault {
        Set<String> seen = new HashSet<>();
        List<@Nullable Object> list = given.budget().newList();
        for (Object element : given.list(0)) {
            given.budget().spend(4L * WorkBudget.VALUE_STEPS);
            if (seen.add(identity(element, given))) {
                list.add(element);
            }
        }
        return list;
    }

    private static List<?> reversed(Arguments given) throws TemplateFault {
        List<?> list = given.list(0);
        return given.listOf(IntStream.range(0, list.size()).mapToObj(i -> list.get(list.size() - 1 - i)));
    }

    private static List<?> without(Arguments given) throws TemplateFault {
        Set<String> unwanted = new HashSet<>();
        for (int i = 1; i < given.count(); i++) {
            unwanted.add(identity(given.get(i), given));
        }
        List<@Nullable Object> list = given.budget().newList();
        for (Object element : given.list(0)) {
            if (!unwanted.contains(identity(element, given))) {
                list.add(element);
            }
        }
        return list;
    }

    private static List<?> chunks(Arguments given) throws TemplateFault {
        long size = given.whole(0);
        List<?> list = given.list(1);
        if (size < 1) {
            throw new TemplateFault("makes chunks of " + size + " elements; use 1 or more");
        }
        List<Object> chunks = given.budget().newList();
        for (long start = 0; start < list.size(); start += Math.min(size, list.size())) {
            chunks.add(list.subList((int) start, (int) (start + Math.min(size, list.size() - start))));
        }
        return Collections.unmodifiableList(chunks);
    }

    /** As the program {@code seq}: the last number, the first and the last, or those with a step between them. */
    private static String sequence(Arguments given) throws TemplateFault {
        long first = given.count() == 1 ? 1 : given.whole(0);
        long last = given.whole(given.count() - 1);
        long direction = last < first ? -1 : 1;
        return given.joined(
                " ", given.numbers(first, last + direction, given.count() == 3 ? given.whole(1) : direction));
    }

    /**
     * Builds a map from arguments that alternate between keys and values; a last key without a value gets an empty
     * text.
     */
    private static Map<?, ?> dictionary(Arguments given) {
        Map<String, @Nullable Object> map = new TreeMap<>();
        for (int i = 0; i < given.count(); i += 2) {
            map.put(Values.text(given.get(i), given.budget()), i + 1 < given.count() ? given.get(i + 1) : "");
        }
        return map;
    }

    private static Map<?, ?> selected(Arguments given, boolean keepsNamed) throws TemplateFault {
        Set<String> named = new HashSet<>();
        for (int i = 1; i < given.count(); i++) {
            named.add(given.text(i));
        }
        given.budget().spend((long) WorkBudget.VALUE_STEPS * given.map(0).size());
        Map<Object, @Nullable Object> map = new TreeMap<>(given.map(0));
        map.keySet().removeIf(key -> named.contains(key.toString()) != keepsNamed);
        return map;
    }

    private static List<?> plucked(Arguments given) throws TemplateFault {
        List<@Nullable Object> list = given.budget().newList();
        for (int i = 1; i < given.count(); i++) {
            if (given.map(i).containsKey(given.text(0))) {
                list.add(given.map(i).get(given.text(0)));
            }
        }
        return list;
    }

    /** The arguments are keys, a default, and the outermost map. */
    private static @Nullable Object dug(Arguments given) throws TemplateFault {
        Object value = given.map(given.count() - 1);
        for (int i = 0; i < given.count() - 2; i++) {
            if (!(value instanceof Map<?, ?> map) || !map.containsKey(given.text(i))) {
                return given.get(given.count() - 2);
            }
            value = map.get(given.text(i));
        }
        return value;
    }

    private static Map<?, ?> merged(Arguments given, boolean overwrites) throws TemplateFault {
        for (int i = 1; i < given.count(); i++) {
            Maps.merged(given.map(0), given.map(i), overwrites, given.budget());
        }
        return given.map(0);
    }
}
