package dev.steppe.model.reason;

import dev.steppe.base.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A text with gaps for arguments, such as {@code limit {name}}. Immutable. */
final class Wording {
    /** The texts before, between and after the gaps. */
    private final List<String> literals = new ArrayList<>();
    /** The position of each gap's parameter. */
    private final List<Integer> gaps = new ArrayList<>();

    Wording(String template, List<String> parameters) {
        int end = 0;
        for (int open = template.indexOf('{'); open >= 0; open = template.indexOf('{', end)) {
            int close = template.indexOf('}', open);
            int position = parameters.indexOf(template.substring(open + 1, close));
            if (position < 0) {
                throw Invariant.broken("a wording names an unknown parameter", template);
            }
            literals.add(template.substring(end, open));
            gaps.add(position);
            end = close + 1;
        }
        literals.add(template.substring(end));
    }

    /** The text with these arguments; {@code causes} words an argument that is a reason. */
    String fill(List<Object> arguments, Function<CodedReason, String> causes) {
        if (gaps.isEmpty()) {
            return literals.get(0);
        }
        StringBuilder text = new StringBuilder(literals.get(0));
        for (int i = 0; i < gaps.size(); i++) {
            Object argument = arguments.get(gaps.get(i));
            text.append(argument instanceof CodedReason cause ? causes.apply(cause) : argument)
                    .append(literals.get(i + 1));
        }
        return text.toString();
    }

    /**
     * The strings that {@link #fill} this wording to {@code text}, each as short as possible; null if there are none.
     * The wording must have one gap for each of its parameters, and at least one.
     */
    Object @Nullable [] match(String text) {
        String last = literals.get(gaps.size());
        int from = literals.get(0).length();
        int end = text.length() - last.length();
        if (from > end || !text.startsWith(literals.get(0)) || !text.endsWith(last)) {
            return null;
        }
        Object[] values = new Object[gaps.size()];
        for (int i = 1; i < gaps.size(); i++) {
            String literal = literals.get(i);
            int at = text.indexOf(literal, from);
            if (at < 0 || at + literal.length() > end) {
                return null;
            }
            values[gaps.get(i - 1)] = text.substring(from, at);
            from = at + literal.length();
        }
        values[gaps.get(gaps.size() - 1)] = text.substring(from, end);
        return values;
    }
}
