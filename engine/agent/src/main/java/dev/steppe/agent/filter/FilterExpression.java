package dev.steppe.agent.filter;

import java.util.List;

/** A filter as it is written. A selector is the path to a field: names of fields, keys of maps, indexes of lists. */
sealed interface FilterExpression {
    /** {@code a and b}, or {@code a or b}. */
    record Junction(boolean isAnd, List<FilterExpression> operands) implements FilterExpression {}

    record Not(FilterExpression operand) implements FilterExpression {}

    /** A test of one field. The literal has no quotes, and is empty if the operator takes none. */
    record Match(List<String> selector, Operator operator, String literal) implements FilterExpression {}

    /**
     * <code>all selector as names { body }</code>, or the same with {@code any}.
     *
     * @param names the index or key and the value; a single name is the element of a list, and the key of a map
     */
    record Quantifier(boolean isAll, List<String> selector, List<String> names, FilterExpression body)
            implements FilterExpression {}

    enum Operator {
        EQUALS,
        CONTAINS,
        MATCHES,
        IS_EMPTY,
        IS_NIL
    }
}
