package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint.Operator;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;

/**
 * A typed device attribute or the value that it is compared with
 * ({@code engine/docs/reference/feasibility.md#devices}).
 */
sealed interface DeviceValue {
    /** An amount in the smallest unit of its quantity. */
    record Amount(BigDecimal number, DeviceUnit.Quantity measures) implements DeviceValue {}

    /** A boolean. */
    record Truth(boolean isTrue) implements DeviceValue {}

    /** Any other text. */
    record Text(String text) implements DeviceValue {}

    /** Parses a number with or without a unit, else a boolean, else text. */
    static DeviceValue of(String written) {
        int end = NumberPrefix.numberEnd(written, 0);
        if (end > 0) {
            String unitName = written.substring(end).strip();
            DeviceUnit deviceUnit = unitName.isEmpty() ? DeviceUnit.NONE : DeviceUnit.of(unitName);
            BigDecimal number = deviceUnit == null ? null : number(written.substring(0, end));
            if (deviceUnit != null && number != null) {
                return new Amount(number.multiply(deviceUnit.factor()), deviceUnit.measures());
            }
        }
        Boolean flag = BooleanText.of(written);
        return flag == null ? new Text(written) : new Truth(flag);
    }

    private static @Nullable BigDecimal number(String digits) {
        double magnitude = Math.abs(Double.parseDouble(digits));
        // Rejects exponents beyond any attribute, which would make exact arithmetic slow or fail.
        if (Double.isInfinite(magnitude)) {
            return null;
        }
        try {
            return new BigDecimal(digits);
        } catch (NumberFormatException tooSmall) {
            return null;
        }
    }

    /**
     * Whether the comparison holds. Values of different types or quantities satisfy no operator; booleans and texts are
     * equal or not, and have no order.
     */
    static boolean holds(Operator operator, DeviceValue left, DeviceValue right) {
        if (left instanceof Amount first && right instanceof Amount second) {
            return first.measures() == second.measures()
                    && holds(operator, first.number().compareTo(second.number()));
        }
        return left.getClass() == right.getClass()
                && switch (operator) {
                    case EQUAL -> left.equals(right);
                    case NOT_EQUAL -> !left.equals(right);
                    default -> false;
                };
    }

    private static boolean holds(Operator operator, int order) {
        return switch (operator) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case LESS -> order < 0;
            case LESS_OR_EQUAL -> order <= 0;
            case GREATER -> order > 0;
            case GREATER_OR_EQUAL -> order >= 0;
            default -> false;
        };
    }
}
