package dev.steppe.client.template;

import static dev.steppe.client.template.Functions.ANY;

import dev.steppe.budget.WorkBudget;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.function.BinaryOperator;
import java.util.function.LongBinaryOperator;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The {@code sprig_} functions of numbers. They read texts as numbers, and take zero for any other value. */
final class SprigNumbers {
    private static final int QUOTIENT_PLACES = 16;
    private static final int DECIMAL_STEPS = 256 * WorkBudget.VALUE_STEPS;
    /** A text that is no number costs an exception with its stack trace. */
    private static final int TEXT_STEPS = 16 * WorkBudget.VALUE_STEPS;

    private SprigNumbers() {}

    static void define(SprigFunctions sprig) {
        define(sprig, "add", 1, ANY, given -> reduced(given, Long::sum));
        define(sprig, "add1", 1, 1, given -> whole(given.get(0)) + 1);
        define(sprig, "sub", 2, 2, given -> reduced(given, (left, right) -> left - right));
        define(sprig, "mul", 1, ANY, given -> reduced(given, (left, right) -> left * right));
        define(sprig, "div", 2, 2, given -> reduced(given, (left, right) -> left / right));
        define(sprig, "mod", 2, 2, given -> reduced(given, (left, right) -> left % right));
        define(sprig, "max", 1, ANY, given -> reduced(given, Math::max));
        define(sprig, "min", 1, ANY, given -> reduced(given, Math::min));
        define(sprig, "int", 1, 1, given -> whole(given.get(0)));
        define(sprig, "int64", 1, 1, given -> whole(given.get(0)));
        define(sprig, "atoi", 1, 1, given -> parsed(given.text(0), Values::parseInt));
        define(sprig, "float64", 1, 1, given -> floating(given.get(0)));
        define(sprig, "addf", 1, ANY, given -> decimal(given, BigDecimal::add));
        define(sprig, "subf", 1, ANY, given -> decimal(given, BigDecimal::subtract));
        define(sprig, "mulf", 1, ANY, given -> decimal(given, BigDecimal::multiply));
        define(
                sprig,
                "divf",
                1,
                ANY,
                given -> decimal(given, (left, right) -> left.divide(right, QUOTIENT_PLACES, RoundingMode.HALF_UP)));
        define(sprig, "maxf", 1, ANY, given -> decimal(given, BigDecimal::max));
        define(sprig, "minf", 1, ANY, given -> decimal(given, BigDecimal::min));
        define(sprig, "floor", 1, 1, given -> Math.floor(floating(given.get(0))));
        define(sprig, "ceil", 1, 1, given -> Math.ceil(floating(given.get(0))));
        define(sprig, "round", 2, 2, given -> {
            double factor = Math.pow(10, given.small(1));
            double scaled = floating(given.get(0)) * factor;
            return (scaled % 1 >= 0.5 ? Math.ceil(scaled) : Math.floor(scaled)) / factor;
        });
    }

    private static void define(SprigFunctions sprig, String name, int least, int most, SprigFunctions.Body body) {
        sprig.define(name, least, most, given -> {
            long textCount = given.values().stream()
                    .map(Values::textual)
                    .filter(String.class::isInstance)
                    .count();
            given.budget().spend(TEXT_STEPS * textCount);
            return body.apply(given);
        });
    }

    private static long reduced(Arguments given, LongBinaryOperator operator) throws TemplateFault {
        try {
            return given.values().stream()
                    .mapToLong(SprigNumbers::whole)
                    .reduce(operator)
                    .orElseThrow();
        } catch (ArithmeticException e) {
            throw new TemplateFault("divides by zero in " + given.function());
        }
    }

    /** Calculates with decimal digits, so that 0.1 and 0.2 make 0.3. */
    private static double decimal(Arguments given, BinaryOperator<BigDecimal> operator) throws TemplateFault {
        given.budget().spend((long) DECIMAL_STEPS * given.count());
        try {
            BigDecimal result = BigDecimal.valueOf(floating(given.get(0)));
            for (int i = 1; i < given.count() && Double.isFinite(result.doubleValue()); i++) {
                result = operator.apply(result, BigDecimal.valueOf(floating(given.get(i))))
                        .round(MathContext.DECIMAL128);
                result = result.doubleValue() == 0 ? BigDecimal.ZERO : result; // Keeps the exponent small.
            }
            return result.doubleValue();
        } catch (ArithmeticException | NumberFormatException e) {
            throw new TemplateFault("has no result for " + given.function());
        }
    }

    private static double floating(@Nullable Object value) {
        if (Values.textual(value) instanceof String text) {
            try {
                return Values.parseFloat(text);
            } catch (NumberFormatException noNumber) {
                return 0;
            }
        }
        return value instanceof Double number ? number : (double) whole(value);
    }

    /** A text may be octal or hexadecimal, and end in a point and zeros. */
    private static long whole(@Nullable Object value) {
        if (Values.textual(value) instanceof String text) {
            int point = text.indexOf('.');
            boolean endsInZeros = point >= 0 && text.chars().skip(point + 1L).allMatch(digit -> digit == '0');
            return parsed(endsInZeros ? text.substring(0, point) : text, Long::decode);
        } else if (value instanceof Boolean flag) {
            return flag ? 1 : 0;
        }
        return value instanceof Number number ? number.longValue() : 0;
    }

    private static long parsed(String text, ToLongFunction<String> parser) {
        try {
            return parser.applyAsLong(text);
        } catch (NumberFormatException noNumber) {
            return 0;
        }
    }
}
