package dev.steppe.client.template;

import dev.steppe.budget.MeteredText;
import dev.steppe.budget.WorkBudget;
import java.nio.charset.StandardCharsets;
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
        return text(position).getBytes(StandardCharsets.UTF_8);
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
        throw wrong(position, "an object");
    }

    long whole(int position) throws TemplateFault {
        if (get(position) instanceof Number number && number.doubleValue() == Math.rint(number.doubleValue())) {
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

    /** With a blank between two that are no texts, as Go does. */
    String printed() {
        MeteredText text = budget.newText();
        for (int i = 0; i < values.size(); i++) {
            boolean isBetweenOthers = i > 0 && !(get(i) instanceof String) && !(get(i - 1) instanceof String);
            text.append(isBetweenOthers ? " " : "").append(get(i) == null ? "<nil>" : Values.text(get(i), budget));
        }
        return text.toString();
    }

    String lined() {
        return joined(" ", values) + "\n";
    }

    String joined(String separator, List<?> elements) {
        return budget.join(
                separator,
                elements.stream().map(element -> Values.text(element, budget)).toList());
    }

    long length(int position) throws TemplateFault {
        Object value = get(position);
        if (value instanceof String) {
            return bytes(position).length;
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
            if (key instanceof Map<?, ?> || key instanceof List<?>) {
                throw new TemplateFault("gives index " + Values.kind(key) + " instead of a key or a position");
            } else if (value instanceof Items items) {
                value = items.item(Values.text(key, budget));
            } else if (value instanceof Map<?, ?> map) {
                value = map.get(Values.text(key, budget));
            } else if (value instanceof String text
                    && key instanceof Long place
                    && place >= 0
                    && place < text.length()) {
                budget.spend(text.length());
                value = (long) Byte.toUnsignedInt(text.getBytes(StandardCharsets.UTF_8)[place.intValue()]);
            } else if (value instanceof List<?> list && key instanceof Long place) {
                if (place < 0 || place >= list.size()) {
                    throw new TemplateFault("asks for element " + place + " of a list with " + list.size());
                }
                value = list.get(place.intValue());
            } else {
                throw new TemplateFault("asks for an element of " + Values.kind(value));
            }
        }
        return value;
    }

    /** The parts of {@code text} between the first argument, also the empty ones. */
    List<String> parts(String text) throws TemplateFault {
        if (!text(0).isEmpty()) {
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
        if (get(whole) instanceof String text) {
            budget.spendOnSearch(text, text(element));
            return text.contains(text(element));
        }
        return get(whole) instanceof List<?> list && list.contains(get(element));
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
        return budget.replace(text(2), text(0), text(1));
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
        return get(0) instanceof String
                ? new String(bytes(0), (int) start, (int) (end - start), StandardCharsets.UTF_8)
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
            if (get(0) instanceof Long left && get(1) instanceof Long right) {
                return whole.applyAsLong(left, right);
            } else if (get(0) instanceof Number left && get(1) instanceof Number right) {
                return other.applyAsDouble(left.doubleValue(), right.doubleValue());
            }
        } catch (ArithmeticException e) {
            throw new TemplateFault("has no result for " + function + ": " + e.getMessage());
        }
        throw wrong(get(0) instanceof Number ? 1 : 0, "a number");
    }
}
