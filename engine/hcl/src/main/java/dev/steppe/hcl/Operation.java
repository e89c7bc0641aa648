package dev.steppe.hcl;

import dev.steppe.hcl.Expression.Binary;
import dev.steppe.hcl.Expression.Operator;
import dev.steppe.hcl.Expression.Unary;
import dev.steppe.hcl.HclValue.Bool;
import dev.steppe.hcl.HclValue.Num;
import java.math.BigDecimal;
import java.math.MathContext;

/** Applies the operators of arithmetic, comparison and logic. */
final class Operation {
    /** As exact as the reference implementation of the language, whose numbers have 512 bits. */
    static final MathContext PRECISION = new MathContext(154);

    private final Evaluator evaluator;
    private final Scope scope;

    Operation(Evaluator evaluator, Scope scope) {
        this.evaluator = evaluator;
        this.scope = scope;
    }

    HclValue unary(Unary unary) throws HclFault {
        return unary.operator() == '!'
                ? new Bool(!flag(unary.operand()))
                : new Num(number(unary.operand()).negate());
    }

    HclValue binary(Binary binary) throws HclFault {
        Operator operator = binary.operator();
        return switch (operator) {
            case OR -> new Bool(flag(binary.left()) || flag(binary.right()));
            case AND -> new Bool(flag(binary.left()) && flag(binary.right()));
            case EQUAL -> new Bool(areEqual(binary));
            case UNEQUAL -> new Bool(!areEqual(binary));
            default -> arithmetic(operator, number(binary.left()), number(binary.right()), binary.place());
        };
    }

    private HclValue arithmetic(Operator operator, BigDecimal left, BigDecimal right, Place place) throws HclFault {
        BigDecimal result = switch (operator) {
            case AT_MOST -> null;
            case AT_LEAST -> null;
            case LESS -> null;
            case MORE -> null;
            case ADD -> left.add(right, PRECISION);
            case SUBTRACT -> left.subtract(right, PRECISION);
            case MULTIPLY -> left.multiply(right, PRECISION);
            default -> quotient(operator, left, right, place);
        };
        if (result != null) {
            if (Conversion.isHuge(result) && result.signum() != 0) {
                throw new HclFault(place, "The result is out of range; use smaller numbers");
            }
            return new Num(result);
        }
        int order = left.compareTo(right);
        return new Bool(
                switch (operator) {
                    case AT_MOST -> order <= 0;
                    case AT_LEAST -> order >= 0;
                    case LESS -> order < 0;
                    default -> order > 0;
                });
    }

    private BigDecimal quotient(Operator operator, BigDecimal left, BigDecimal right, Place place) throws HclFault {
        if (right.signum() == 0) {
            throw new HclFault(place, "The divisor is 0; use another number");
        }
        evaluator.spend(PRECISION.getPrecision(), place); // Even a short result is computed to every digit.
        return operator == Operator.DIVIDE ? left.divide(right, PRECISION) : left.remainder(right);
    }

    private boolean areEqual(Binary binary) throws HclFault {
        for (Expression side : new Expression[] {binary.left(), binary.right()}) {
            if (Evaluator.isForClients(side, scope)) {
                throw new HclFault(
                        side.place(),
                        "The value is known only to clients, so it cannot be compared here; use a constraint");
            }
        }
        HclValue left = evaluator.evaluate(binary.left(), scope);
        HclValue right = evaluator.evaluate(binary.right(), scope);
        evaluator.spend(Math.min(left.weight(), right.weight()), binary.place());
        return ValueOrder.INSTANCE.compare(left, right) == 0;
    }

    private boolean flag(Expression operand) throws HclFault {
        HclValue value = evaluator.evaluate(operand, scope);
        Boolean flag = Conversion.flag(value);
        if (flag == null) {
            throw new HclFault(operand.place(), "The operand is " + Excerpt.of(value) + "; it must be true or false");
        }
        return flag;
    }

    private BigDecimal number(Expression operand) throws HclFault {
        HclValue value = evaluator.evaluate(operand, scope);
        BigDecimal number = Conversion.number(evaluator.charged(value));
        if (number == null) {
            throw new HclFault(operand.place(), "The operand is " + Excerpt.of(value) + "; it must be a number");
        }
        return number;
    }
}
