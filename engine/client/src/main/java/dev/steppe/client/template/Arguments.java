package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import dev.steppe.client.provider.ByteText;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a function was called with. A result that can outgrow the values many times is built with the budget. */
record Arguments(String function, List<@Nullable Object> values, WorkBudget budget, Scratch scratch) {
    private static final int SMALL_MAX = 1_000;
    private static final int LOOP_MAX = 100_000;

    int count() {
        return values.size();
    }

    @Nullable
    Object get(int position) {
        return values.get(position);
    }

    private TemplateFault wrong(int position, String expected) {
        return new TemplateFault("gives " + function + " " + Values.kind(get(position)) + " instead of " + expected);
    }

    String text(int position) throws TemplateFault {
        if (get(position) instanceof String text) {
            return text;
        }
        throw wrong(position, "a text");
    }

    byte[] bytes(int position) throws TemplateFault {
        return ByteText.bytes(text(position));
    }

    /** A text that is sent to another system, which takes no raw bytes. */
    String unicode(int position) throws TemplateFault {
        if (!ByteText.isUnicode(text(position))) {
            throw new TemplateFault("gives " + function + " a text that is not UTF-8; encode it, as with base64Encode");
        }
        return text(position);
    }

    List<?> list(int position) throws TemplateFault {
        if (get(position) instanceof List<?> list) {
            return list;
        }
        throw wrong(position, "a list");
    }

    Map<?, ?> map(int position) throws TemplateFault {
        if (get(position) instanceof Map<?, ?> map) {
            return map;
        }
        throw wrong(position, "a map");
    }

    long whole(int position) throws TemplateFault {
        if (Values.numeric(get(position)) instanceof Number number
                && number.doubleValue() == Math.rint(number.doubleValue())) {
            return number.longValue();
        }
        throw wrong(position, "a whole number");
    }

    int small(int position) throws TemplateFault {
        long number = whole(position);
        if (number < 0 || number > SMALL_MAX) {
            throw TemplateFault.quoting("gives " + function + " " + number + "; it takes 0 to " + SMALL_MAX);
        }
        return (int) number;
    }

    boolean isAnyEqual() throws TemplateFault {
        for (int i = 1; i < values.size(); i++) {
            if (Values.isEqual(get(0), get(i))) {
                return true;
            }
        }
        return false;
    }

    /**
     * With a blank between two that are no texts, as Go does.
     *
     * @param isEscaped whether it is for a function that escapes, which prints as an action does
     */
    String printed(boolean isEscaped) {
        MeteredText text = budget.newText();
        for (int i = 0; i < values.size(); i++) {
            boolean isBetweenOthers = i > 0 && !isText(i) && !isText(i - 1);
            text.append(isBetweenOthers ? " " : "")
                    .append(isEscaped ? Values.written(get(i), budget) : printed(get(i)));
        }
        return text.toString();
    }

    private boolean isText(int position) {
        return Values.textual(get(position)) instanceof String;
    }

    String printed(@Nullable Object value) {
        return value == null ? "<nil>" : Values.text(value, budget);
    }

    String lined() {
        return budget.join(" ", values.stream().map(this::printed).toList()) + "\n";
    }

    String joined(String separator, List<?> elements) {
        return budget.join(
                separator,
                elements.stream().map(element -> Values.text(element, budget)).toList());
    }

    long length(int position) throws TemplateFault {
        Object value = get(position);
        if (Values.textual(value) instanceof String text) {
            return ByteText.bytes(text).length;
        } else if (value instanceof Map<?, ?> map) {
            return map.size();
        }
        return list(position).size();
    }

    /** The element of the first value at the place that the others name, one level after the other. */
    @Nullable
    Object element() throws TemplateFault {
        Object value = get(0);
        for (Object key : values.subList(1, values.size())) {
            if (key == null || key instanceof Boolean || key instanceof Map<?, ?> || key instanceof List<?>) {
                throw new TemplateFault("gives index " + Values.kind(key) + " instead of a key or a position");
            } else if (value instanceof Map<?, ?> map) {
                value = Values.element(map, Values.text(key, budget));
            } else if (Values.textual(value) instanceof String text && Values.numeric(key) instanceof Long place) {
                budget.spend(text.length());
                byte[] bytes = ByteText.bytes(text);
                value = (long) Byte.toUnsignedInt(bytes[within(place, bytes.length, text)]);
            } else if (value instanceof List<?> list && Values.numeric(key) instanceof Long place) {
                value = list.get(within(place, list.size(), list));
            } else {
                throw new TemplateFault("asks for an element of " + Values.kind(value));
            }
        }
        return value;
    }

    private static int within(long place, int elementCount, Object whole) throws TemplateFault {
        if (place < 0 || place >= elementCount) {
            throw TemplateFault.quoting(
                    "asks for element " + place + " of " + Values.kind(whole) + " with " + elementCount);
        }
        return (int) place;
    }

    /**
     * The same call for a function that searches for the text at {@code position}. If that has raw bytes, which may be
     * parts of characters, all texts are taken apart into their bytes.
     */
    Arguments searchingFor(int position) throws TemplateFault {
        if (ByteText.isUnicode(text(position))) {
            return this;
        }
        Stream<?> bytewise =
                values.stream().map(value -> value instanceof String text ? ByteText.bytewise(text) : value);
        return new Arguments(function, listOf(bytewise), budget, scratch);
    }

    /** Whether the second argument begins with the first. */
    boolean hasPrefix() throws TemplateFault {
        Arguments search = searchingFor(0);
        return search.text(1).startsWith(search.text(0));
    }

    boolean hasSuffix() throws TemplateFault {
        Arguments search = searchingFor(0);
        return search.text(1).endsWith(search.text(0));
    }

    /** The second argument without the first at its beginning. */
    String withoutPrefix() throws TemplateFault {
        return hasPrefix() ? part(bytes(1), bytes(0).length, bytes(1).length) : text(1);
    }

    String withoutSuffix() throws TemplateFault {
        return hasSuffix() ? part(bytes(1), 0, bytes(1).length - bytes(0).length) : text(1);
    }

    static String part(byte[] bytes, long start, long end) {
        return ByteText.of(Arrays.copyOfRange(bytes, (int) start, (int) end));
    }

    /** The parts of {@code text} between the first argument, also the empty ones. */
    List<String> parts(String text) throws TemplateFault {
        if (!ByteText.isUnicode(text(0))) {
            return budget.split(ByteText.bytewise(text), ByteText.bytewise(text(0))).stream()
                    .map(ByteText::normalized)
                    .toList();
        } else if (!text(0).isEmpty()) {
            return budget.split(text, text(0));
        }
        List<String> characters = budget.newList();
        text.codePoints().forEach(code -> characters.add(Character.toString(code)));
        return characters;
    }

    /** The second text, with as many blanks as the first argument says before each line that is not empty. */
    String indented() throws TemplateFault {
        String margin = " ".repeat(small(0));
        MeteredText text = budget.newText();
        String separator = "";
        for (String line : budget.split(text(1), "\n")) {
            text.append(separator).append(line.isEmpty() ? "" : margin).append(line);
            separator = "\n";
        }
        return text.toString();
    }

    boolean isIn(int element, int whole) throws TemplateFault {
        if (get(whole) instanceof String && get(element) instanceof String) {
            return isPartOf(element, whole);
        }
        return get(whole) instanceof List<?> list && list.contains(get(element));
    }

    boolean isPartOf(int part, int whole) throws TemplateFault {
        Arguments search = searchingFor(part);
        budget.spendOnSearch(search.text(whole), search.text(part));
        return search.text(whole).contains(search.text(part));
    }

    /** How many elements of the first list are in the second. */
    long sharedCount() throws TemplateFault {
        List<?> wanted = list(0);
        List<?> present = list(1);
        long count = 0;
        for (Object element : wanted) {
            budget.spend(
                    (long) present.size() * (1 + Values.text(element, budget).length()));
            count += present.contains(element) ? 1 : 0;
        }
        return count;
    }

    /** The third text, with the second one for each occurrence of the first. */
    String replaced() throws TemplateFault {
        Arguments search = searchingFor(0);
        return budget.replace(search.text(2), search.text(0), search.text(1));
    }

    /** The matches of the first argument, a pattern, in the text at {@code position}. */
    Patterns matching(int position) throws TemplateFault {
        return new Patterns(text(0), text(position), budget);
    }

    /** A part of the first argument, a list or the bytes of a text: from the second argument to the third. */
    Object sliced() throws TemplateFault {
        long length = length(0);
        long start = count() > 1 ? whole(1) : 0;
        long end = count() > 2 ? whole(2) : length;
        if (start < 0 || start > end || end > length) {
            throw new TemplateFault("asks for the part from " + start + " to " + end + " of " + length + " elements");
        }
        return Values.textual(get(0)) instanceof String text
                ? part(ByteText.bytes(text), start, end)
                : listOf(list(0).subList((int) start, (int) end).stream());
    }

    List<@Nullable Object> listOf(Stream<?> elements) {
        List<@Nullable Object> list = budget.newList();
        elements.forEach(list::add);
        return list;
    }

    /** The numbers from {@code first} on that come before {@code end}; none if the steps lead away from it. */
    List<Long> numbers(long first, long end, long step) throws TemplateFault {
        List<Long> numbers = budget.newList();
        for (long number = first; step != 0 && Long.compare(end, number) == Long.signum(step); number += step) {
            if (numbers.size() == LOOP_MAX) {
                throw new TemplateFault("has a loop of more than " + LOOP_MAX + " steps");
            }
            numbers.add(number);
        }
        return numbers;
    }

    /** An empty text counts as zero, since a variable may not be set. */
    Object parsed(int position, Function<String, Object> parser) throws TemplateFault {
        try {
            return parser.apply(text(position).isEmpty() ? "0" : text(position));
        } catch (NumberFormatException e) {
            throw TemplateFault.quoting("reads \"" + text(position) + "\" as a number");
        }
    }

    boolean flag() throws TemplateFault {
        String text = text(0);
        if (List.of("true", "True", "TRUE", "t", "T", "1").contains(text)) {
            return true;
        } else if (List.of("", "false", "False", "FALSE", "f", "F", "0").contains(text)) {
            return false;
        }
        throw TemplateFault.quoting("reads \"" + text + "\" as true or false");
    }

    Object computed(LongBinaryOperator whole, DoubleBinaryOperator other) throws TemplateFault {
        try {
            if (Values.numeric(get(0)) instanceof Long left && Values.numeric(get(1)) instanceof Long right) {
                return whole.applyAsLong(left, right);
            } else if (Values.numeric(get(0)) instanceof Number left
                    && Values.numeric(get(1)) instanceof Number right) {
                return other.applyAsDouble(left.doubleValue(), right.doubleValue());
            }
        } catch (ArithmeticException e) {
            throw new TemplateFault("has no result for " + function + ": " + e.getMessage());
        }
        throw wrong(Values.numeric(get(0)) instanceof Number ? 1 : 0, "a number");
    }

    /** The larger or the smaller of two numbers, with its own type. */
    Number extreme(boolean isLarger) throws TemplateFault {
        if (Values.numeric(get(0)) instanceof Number left && Values.numeric(get(1)) instanceof Number right) {
            int order = Values.compare(left, right);
            return (isLarger ? order < 0 : order > 0) ? right : left;
        }
        throw wrong(Values.numeric(get(0)) instanceof Number ? 1 : 0, "a number");
    }
}
