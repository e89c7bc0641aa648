package dev.steppe.model.condition;

import dev.steppe.base.Required;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A condition on a node ({@code engine/docs/jobs/constraints.md#operators}). Each side is either one target or a
 * literal; a target inside a longer text is not interpolated. Any other {@code ${…}} resolves on no node. The targets
 * are:
 *
 * <ul>
 *   <li>{@code ${attr.KEY}} and {@code ${meta.KEY}}: an entry of the node's attributes or meta, such as
 *       {@code ${attr.kernel.name}} for the attribute {@code kernel.name};
 *   <li>{@code ${node.datacenter}}, {@code ${node.class}}, {@code ${node.pool}}, {@code ${node.unique.id}} and
 *       {@code ${node.unique.name}}: fields of the node;
 *   <li>in a request for devices only, {@code ${device.vendor}}, {@code ${device.type}}, {@code ${device.model}},
 *       {@code ${device.ids}} and {@code ${device.attr.KEY}}.
 * </ul>
 *
 * @param left target or literal; for {@code distinct_property} the property; empty for {@code distinct_hosts}
 * @param operand the operator as the job spells it; failure reasons quote it
 * @param right target or literal
 */
public record Constraint(String left, String operand, String right) {
    /** Refuses null. */
    public Constraint {
        Required.value("Constraint.left", left);
        Required.value("Constraint.operand", operand);
        Required.value("Constraint.right", right);
    }

    /** Uses the default spelling of {@code operator}. */
    public Constraint(String left, Operator operator, String right) {
        this(left, operator.text(), right);
    }

    /** The operator that {@link #operand} spells. */
    public Operator operator() {
        return Operator.of(operand);
    }

    /** The operators ({@code engine/docs/jobs/constraints.md#operators}). */
    public enum Operator {
        /** Both sides resolve and are equal. */
        EQUAL("="),
        /** The values differ; a side that does not resolve is the empty value. */
        NOT_EQUAL("!="),
        /** Compared as integers, else as numbers, else as bytes. */
        LESS("<"),
        LESS_OR_EQUAL("<="),
        GREATER(">"),
        GREATER_OR_EQUAL(">="),
        /** The left version satisfies every version bound on the right. */
        VERSION("version"),
        /** Like {@link #VERSION}, by the rules of semantic versioning. */
        SEMVER("semver"),
        /** The RE2 pattern on the right matches somewhere in the left text. */
        REGEXP("regexp"),
        /** The left list contains every item of the right list. */
        SET_CONTAINS("set_contains"),
        /** The left list contains at least one item of the right list. */
        SET_CONTAINS_ANY("set_contains_any"),
        IS_SET("is_set"),
        IS_NOT_SET("is_not_set"),
        /** At most one allocation of the job or group per node; not a condition on the node itself. */
        DISTINCT_HOSTS("distinct_hosts"),
        /** At most this many allocations per value of the property; not a condition on the node itself. */
        DISTINCT_PROPERTY("distinct_property"),
        /** Any other operator: never satisfied. Jobs that use it are rejected. */
        OTHER("?");

        private static final Map<String, Operator> BY_TEXT =
                Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Operator::text, operator -> operator));

        private final String text;

        Operator(String text) {
            this.text = text;
        }

        /** The operator that {@code operand} spells, in any of its spellings. */
        static Operator of(String operand) {
            return switch (operand) {
                case "", "==", "is" -> EQUAL;
                case "not" -> NOT_EQUAL;
                case "set_contains_all" -> SET_CONTAINS;
                default -> BY_TEXT.getOrDefault(operand, OTHER);
            };
        }

        /** All operators that a job may use, as written in a job file. */
        public static List<String> words() {
            return Arrays.stream(values())
                    .filter(operator -> operator != OTHER)
                    .map(Operator::text)
                    .toList();
        }

        /** As written in a job file. */
        public String text() {
            return text;
        }
    }

    /** The text used in failure reasons: {@code ${attr.x} = y}. */
    @Override
    public String toString() {
        return left + " " + operand + " " + right;
    }
}
