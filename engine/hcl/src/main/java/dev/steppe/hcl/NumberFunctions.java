package dev.steppe.hcl;

import dev.steppe.hcl.HclValue.Num;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;

/** Functions of numbers. */
final class NumberFunctions {
    private static final String DIGITS = "0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    private static final int DIGITS_MAX = 400;

    private NumberFunctions() {}

    static void addTo(Functions functions) {
        functions.add("abs", 1, 1, args -> new Num(args.number(0).abs()));
        functions.add("ceil", 1, 1, args -> new Num(args.number(0).setScale(0, RoundingMode.CEILING)));
        functions.add("floor", 1, 1, args -> new Num(args.number(0).setScale(0, RoundingMode.FLOOR)));
        functions.add("signum", 1, 1, args -> Num.of(args.number(0).signum()));
        functions.add("max", 1, -1, args -> extreme(args, 1));
        functions.add("min", 1, -1, args -> extreme(args, -1));
        functions.add(
                "log",
                2,
                2,
                args -> real(
                        args,
                        Math.log(args.number(0).doubleValue())
                                / Math.log(args.number(1).doubleValue())));
        functions.add(
                "pow",
                2,
                2,
                args -> real(
                        args,
                        Math.pow(args.number(0).doubleValue(), args.number(1).doubleValue())));
        functions.add("parseint", 2, 2, NumberFunctions::parsed);
    }

    private static HclValue real(Arguments arguments, double result) throws HclFault {
        if (!Double.isFinite(result)) {
            throw arguments.fault("has no result for these numbers; use others");
        }
        return new Num(new BigDecimal(Double.toString(result)));
    }

    private static HclValue extreme(Arguments arguments, int sign) throws HclFault {
        BigDecimal extreme = arguments.number(0);
        for (int i = 1; i < arguments.count(); i++) {
            BigDecimal next = arguments.number(i);
            extreme = sign > 0 ? extreme.max(next) : extreme.min(next);
        }
        return new Num(extreme);
    }

    /** In bases above 36, capital letters are digits of their own. */
    private static HclValue parsed(Arguments arguments) throws HclFault {
        int base = arguments.whole(1, 2, DIGITS.length());
        String text = arguments.text(0);
        int start = text.startsWith("-") || text.startsWith("+") ? 1 : 0;
        BigInteger value = BigInteger.ZERO;
        boolean isNumber = text.length() > start && text.length() <= DIGITS_MAX;
        for (int i = start; i < text.length() && isNumber; i++) {
            char c = text.charAt(i);
            int digit = DIGITS.indexOf(base <= 36 && c < 128 ? Character.toLowerCase(c) : c);
            isNumber = digit >= 0 && digit < base;
            value = value.multiply(BigInteger.valueOf(base)).add(BigInteger.valueOf(digit));
        }
        if (!isNumber) {
            throw arguments.fault(
                    0, "is " + Excerpt.of(new HclValue.Text(text)) + "; it must be a whole number in base " + base);
        }
        return new Num(new BigDecimal(text.startsWith("-") ? value.negate() : value));
    }
}
