package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.job.ImpossibleConditions;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds conditions that no node or device could ever satisfy, whatever its attributes. A condition passes if it can
 * hold anywhere under any {@link ConditionParser}: {@code ${node.none} != x} holds everywhere. Stateless.
 */
final class Satisfiability implements ImpossibleConditions {
    private static final String LEFT = "LTarget";
    private static final String OPERATOR = "Operand";
    private static final String RIGHT = "RTarget";

    /** Common mistakes for operators that are too different for a spelling suggestion. */
    private static final Map<String, String> MEANT = Map.of(
            "is not", "!=",
            "is_not", "!=",
            "<>", "!=",
            "=>", ">=",
            "=<", "<=",
            "=~", "regexp",
            "~>", "version",
            "matches", "regexp",
            "contains", "set_contains",
            "in", "set_contains_any");

    /** An arbitrary node: only used to evaluate literals. */
    private static final Node NODE = Node.of("node", "dc1", Resources.NONE);

    private static final DeviceGroup DEVICE = new DeviceGroup("vendor", "type", "name", List.of(), new TreeMap<>());

    @Override
    public @Nullable Violation ofCondition(Constraint condition, Subject subject) {
        Operator operator = condition.operator();
        if (operator == Operator.OTHER) {
            String meant = meant(condition.operand());
            return meant.isEmpty() // The rules for jobs already report an unknown operator.
                    ? null
                    : new Violation(
                            OPERATOR,
                            "is " + condition.operand() + "; write " + meant + ", or another one of "
                                    + String.join(", ", Operator.words()));
        }
        boolean isNeeded = operator != Operator.NOT_EQUAL && operator != Operator.IS_NOT_SET;
        boolean isIgnored = operator == Operator.DISTINCT_PROPERTY && subject != Subject.NODE;
        if (isIgnored || operator == Operator.DISTINCT_HOSTS || condition.left().isEmpty()) {
            return null;
        }
        if (isNeeded && isUnknown(condition.left(), subject)) {
            return new Violation(LEFT, names(subject).violation(condition.left()));
        }
        if (operator == Operator.IS_SET || operator == Operator.DISTINCT_PROPERTY) {
            return null;
        }
        if (operator == Operator.IS_NOT_SET) {
            return isAlwaysSet(condition.left(), subject)
                    ? new Violation(LEFT, "is " + condition.left() + ", which is set everywhere; name an attribute")
                    : null;
        }
        if (isNeeded && isUnknown(condition.right(), subject)) {
            return new Violation(RIGHT, names(subject).violation(condition.right()));
        }
        String violation = isLiteral(condition.right()) ? ofRight(operator, condition.right(), subject) : "";
        return violation.isEmpty() ? ofSides(condition, subject) : new Violation(RIGHT, violation);
    }

    @Override
    public String ofTarget(String target) {
        return NodeTarget.of(target).isLiteral() || NodeTarget.of(target).isUnknown()
                ? NodeTarget.NAMES.violation(target)
                : "";
    }

    /** The operator that was probably meant; empty if none is similar. */
    private static String meant(String written) {
        String word = written.strip().toLowerCase(Locale.ROOT);
        return MEANT.getOrDefault(word, SpellingSuggestion.to(word, Operator.words()));
    }

    /** What is wrong with a right side that is a literal. */
    private static String ofRight(Operator operator, String right, Subject subject) {
        return switch (operator) {
            case VERSION, SEMVER -> VersionBoundsCheck.violation(operator, right);
            case SET_CONTAINS, SET_CONTAINS_ANY ->
                CommaSeparatedList.of(right).equals(Set.of(""))
                        ? "is empty; name what the set has to contain, with commas between the items"
                        : "";
            case LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
                subject == Subject.DEVICE && !DeviceTargets.isAmount(right)
                        ? "is " + TargetNames.shown(right)
                                + ", which has no order; write a number, with a unit such as MiB, GB/s, "
                                + "MHz or W if it has one"
                        : operator == Operator.LESS && right.isEmpty() ? "is empty, and nothing is less than that" : "";
            default -> "";
        };
    }

    /** What is wrong if both sides are the same on every node. */
    private static @Nullable Violation ofSides(Constraint condition, Subject subject) {
        Operator operator = condition.operator();
        boolean isOfDifference =
                operator == Operator.NOT_EQUAL || operator == Operator.LESS || operator == Operator.GREATER;
        if (isOfDifference && condition.left().equals(condition.right())) {
            return new Violation(RIGHT, "is what LTarget is, so that they never differ; name what to compare it with");
        }
        boolean isConstant = isConstant(condition.left(), subject) && isConstant(condition.right(), subject);
        if (!isConstant || holds(condition, subject)) {
            return null;
        }
        String meant = names(subject).suggestion(condition.left());
        return new Violation(
                LEFT,
                "is " + TargetNames.shown(condition.left()) + ", a text that is the same everywhere; write "
                        + (meant.isEmpty()
                                ? "a target such as " + names(subject).written().get(0)
                                : meant));
    }

    private static boolean holds(Constraint condition, Subject subject) {
        for (ConditionParser conditionParser : ConditionParser.values()) {
            if (subject == Subject.DEVICE
                    ? DeviceTargets.holds(condition, DEVICE, conditionParser)
                    : NodeCondition.of(condition, conditionParser).holdsOn(NODE)) {
                return true;
            }
        }
        return false;
    }

    private static TargetNames names(Subject subject) {
        return subject == Subject.DEVICE ? DeviceTargets.NAMES : NodeTarget.NAMES;
    }

    private static boolean isUnknown(String text, Subject subject) {
        return subject == Subject.DEVICE
                ? DeviceTargets.isUnknown(text)
                : NodeTarget.of(text).isUnknown();
    }

    private static boolean isLiteral(String text) {
        return NodeTarget.of(text).isLiteral();
    }

    private static boolean isConstant(String text, Subject subject) {
        return isLiteral(text) || isUnknown(text, subject);
    }

    private static boolean isAlwaysSet(String text, Subject subject) {
        boolean isName = names(subject).names().stream().anyMatch(name -> text.equals("${" + name + "}"));
        return isLiteral(text) || isName;
    }
}
