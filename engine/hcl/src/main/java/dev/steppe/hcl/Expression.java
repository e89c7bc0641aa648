package dev.steppe.hcl;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The syntax tree of an expression. */
public sealed interface Expression {
    /** Where the expression begins; of an operator, where the operator is. */
    Place place();

    /** A constant. */
    record Literal(HclValue value, Place place) implements Expression {}

    /** Texts one after another: a template with something to fill in. */
    record Template(List<Expression> parts, Place place) implements Expression {}

    /** A name, such as {@code local} or the variable of a loop. */
    record Name(String name, Place place) implements Expression {}

    /**
     * Parts of a value: {@code source.attribute[index]}.
     *
     * @param text as written; of a whole interpolation with the blanks in its braces
     */
    record Traversal(Expression source, List<Step> steps, String text, Place place) implements Expression {}

    /** {@code name(arguments)}. The last argument may be a list of the rest, written with three dots. */
    record Call(String name, List<Expression> arguments, boolean isSpread, Place place) implements Expression {}

    /** {@code -operand} or {@code !operand}. */
    record Unary(char operator, Expression operand, Place place) implements Expression {}

    /** {@code left operator right}. */
    record Binary(Operator operator, Expression left, Expression right, Place place) implements Expression {}

    /** {@code condition ? whenTrue : whenFalse}, also as {@code %{ if }} in a template. */
    record Conditional(Expression condition, Expression whenTrue, Expression whenFalse, Place place)
            implements Expression {}

    /** {@code [items]}. */
    record Items(List<Expression> items, Place place) implements Expression {}

    /** <code>{members}</code>. */
    record Fields(List<Field> fields, Place place) implements Expression {}

    /** An entry of {@link Fields}. */
    record Field(Expression key, Expression value) {}

    /** An expression in parentheses. */
    record Group(Expression inner, Place place) implements Expression {}

    /**
     * {@code [for key, value in collection : result if condition]}, the same with braces, or {@code %{ for }} in a
     * template.
     *
     * @param resultKey of a map
     * @param isGrouped whether results with the same key make a list, as three dots say
     */
    record Loop(
            Result kind,
            Binding binding,
            @Nullable Expression resultKey,
            Expression result,
            @Nullable Expression condition,
            boolean isGrouped,
            Place place)
            implements Expression {}

    /** What a loop runs over, and the names of key and value. */
    record Binding(@Nullable String key, String value, Expression collection) {}

    /** What a loop makes. */
    enum Result {
        LIST,
        MAP,
        TEXT
    }

    /** A step into a value. */
    sealed interface Step {
        /** Where the step begins. */
        Place place();

        /** {@code .name} */
        record Attribute(String name, Place place) implements Step {}

        /** {@code [key]}, or {@code .0}. */
        record Index(Expression key, Place place) implements Step {}

        /** {@code [*]} or {@code .*}: the steps apply to each item. */
        record Splat(List<Step> steps, Place place) implements Step {}
    }

    /** An operator with two operands; a later group binds more tightly. */
    enum Operator {
        OR("||", 1),
        AND("&&", 2),
        EQUAL("==", 3),
        UNEQUAL("!=", 3),
        AT_MOST("<=", 4),
        AT_LEAST(">=", 4),
        LESS("<", 4),
        MORE(">", 4),
        ADD("+", 5),
        SUBTRACT("-", 5),
        MULTIPLY("*", 6),
        DIVIDE("/", 6),
        REMAINDER("%", 6);

        private final String sign;
        private final int binding;

        Operator(String sign, int binding) {
            this.sign = sign;
            this.binding = binding;
        }

        /** As written. */
        public String sign() {
            return sign;
        }

        /** 1 to 6; the highest is applied first. */
        int binding() {
            return binding;
        }
    }
}
