package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint.Operator;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** An operator with a prepared right side ({@code engine/docs/jobs/constraints.md#operators}). */
@FunctionalInterface
interface ValuePredicate {
    /**
     * The longest right side whose prepared form is held strongly. A longer list or bound takes some kilobytes when
     * prepared.
     */
    int PINNED_MAX_CHARS = 64;

    /** Whether the operator holds for this left side. */
    boolean accepts(String left);

    /**
     * The predicate of an operator that needs both sides; always false for the others, which {@link #holds} evaluates
     * itself.
     */
    static ValuePredicate of(Operator operator, String right, ConditionParser conditionParser) {
        boolean isLarge =
                operator == Operator.REGEXP || (operator != Operator.EQUAL && right.length() > PINNED_MAX_CHARS);
        return isLarge
                ? new WeakPredicate(() -> prepared(operator, right, conditionParser))
                : prepared(operator, right, conditionParser);
    }

    private static ValuePredicate prepared(Operator operator, String right, ConditionParser conditionParser) {
        return switch (operator) {
            case EQUAL -> right::equals;
            case LESS -> left -> ValueOrder.compare(left, right) < 0;
            case LESS_OR_EQUAL -> left -> ValueOrder.compare(left, right) <= 0;
            case GREATER -> left -> ValueOrder.compare(left, right) > 0;
            case GREATER_OR_EQUAL -> left -> ValueOrder.compare(left, right) >= 0;
            case VERSION -> orNothing(VersionBounds.lenient(right, conditionParser));
            case SEMVER -> orNothing(VersionBounds.semantic(right, conditionParser));
            case REGEXP -> SearchPattern.of(right, conditionParser);
            case SET_CONTAINS -> all(CommaSeparatedList.of(right));
            case SET_CONTAINS_ANY -> any(CommaSeparatedList.of(right));
            case NOT_EQUAL, IS_SET, IS_NOT_SET, DISTINCT_HOSTS, DISTINCT_PROPERTY, OTHER -> left -> false;
        };
    }

    /**
     * Evaluates the operator; a side that does not resolve is null.
     *
     * @param ready the prepared predicate for {@code right}; null = prepare it now
     */
    static boolean holds(
            Operator operator,
            @Nullable String left,
            @Nullable String right,
            @Nullable ValuePredicate ready,
            ConditionParser conditionParser) {
        return switch (operator) {
            // A side that does not resolve counts as empty.
            case NOT_EQUAL -> !(left == null ? "" : left).equals(right == null ? "" : right);
            case IS_SET -> left != null;
            case IS_NOT_SET -> left == null;
            case DISTINCT_HOSTS, DISTINCT_PROPERTY -> true;
            default ->
                left != null
                        && right != null
                        && (ready == null ? prepared(operator, right, conditionParser) : ready).accepts(left);
        };
    }

    /** Bounds that cannot be parsed accept nothing. */
    private static ValuePredicate orNothing(@Nullable ValuePredicate bounds) {
        return bounds == null ? left -> false : bounds;
    }

    private static ValuePredicate all(Set<String> wanted) {
        return left -> CommaSeparatedList.of(left).containsAll(wanted);
    }

    private static ValuePredicate any(Set<String> wanted) {
        return left -> {
            Set<String> there = new HashSet<>(CommaSeparatedList.of(left)); // look-up only, never iterated
            there.retainAll(wanted);
            return !there.isEmpty();
        };
    }
}
