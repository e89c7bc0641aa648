package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.node.DeviceGroup;
import java.util.Set;

/**
 * A constraint on devices of one model ({@code engine/docs/reference/feasibility.md#devices}). Its sides are
 * {@link DeviceTargets} or literals.
 */
record DeviceCondition(Constraint written, ConditionParser conditionParser) {
    private static final String IDS = "${device.ids}";

    /** Whether the device group satisfies it. */
    boolean holdsOn(DeviceGroup group) {
        String left = DeviceTargets.valueOf(written.left(), group);
        String right = DeviceTargets.valueOf(written.right(), group);
        return switch (written.operator()) {
            case EQUAL, LESS, LESS_OR_EQUAL, GREATER, GREATER_OR_EQUAL ->
                left != null
                        && right != null
                        && DeviceValue.holds(written.operator(), DeviceValue.of(left), DeviceValue.of(right));
            case NOT_EQUAL ->
                (left == null || right == null)
                        ? left != null || right != null
                        : DeviceValue.holds(Operator.NOT_EQUAL, DeviceValue.of(left), DeviceValue.of(right));
            default -> ValuePredicate.holds(written.operator(), left, right, null, conditionParser);
        };
    }

    /** Whether the task may be assigned this instance: a set of ids excludes all others. */
    boolean allows(String instance) {
        boolean isSet = written.operator() == Operator.SET_CONTAINS || written.operator() == Operator.SET_CONTAINS_ANY;
        if (!isSet || !written.left().equals(IDS)) {
            return true;
        }
        Set<String> wanted = CommaSeparatedList.of(written.right());
        return wanted.contains(instance);
    }

    /** Whether it distinguishes single instances, which are not shared by all devices of one model. */
    boolean isAboutInstances() {
        return written.left().equals(IDS) || written.right().equals(IDS);
    }
}
