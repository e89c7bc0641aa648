package dev.steppe.model.timetable;

import com.cronutils.model.Cron;
import com.cronutils.model.field.CronFieldName;
import com.cronutils.model.field.constraint.FieldConstraints;
import com.cronutils.model.field.expression.Always;
import com.cronutils.model.field.expression.And;
import com.cronutils.model.field.expression.Between;
import com.cronutils.model.field.expression.Every;
import com.cronutils.model.field.expression.FieldExpression;
import com.cronutils.model.field.expression.On;
import com.cronutils.model.field.value.FieldValue;
import com.cronutils.model.field.value.SpecialChar;
import java.util.BitSet;

/** The values that a field of an expression matches, except days that depend on the month. */
final class CronValues {
    private CronValues() {}

    /** The values of a field. */
    static BitSet of(Cron cron, CronFieldName name) {
        FieldConstraints range =
                cron.getCronDefinition().getFieldDefinition(name).getConstraints();
        BitSet values = new BitSet();
        add(expression(cron, name), 1, range.getStartRange(), range.getEndRange(), values);
        return values;
    }

    /** Whether a field begins with {@code *}, whatever follows: cron treats it as unrestricted. */
    static boolean beginsWithStar(Cron cron, CronFieldName name) {
        return expression(cron, name).asString().startsWith("*");
    }

    static FieldExpression expression(Cron cron, CronFieldName name) {
        return cron.retrieve(name).getExpression();
    }

    private static void add(FieldExpression part, int step, int min, int max, BitSet values) {
        if (part instanceof And list) {
            list.getExpressions().forEach(expression -> add(expression, step, min, max, values));
        } else if (part instanceof Every every) {
            FieldExpression from = every.getExpression();
            int period = every.getPeriod().getValue();
            if (from instanceof On first) {
                add(first.getTime().getValue(), max, period, values);
            } else {
                add(from, period, min, max, values);
            }
        } else if (endsWithMonth(part)) {
            return; // These days depend on the month of the date.
        } else if (part instanceof Between range) {
            add(number(range.getFrom()), number(range.getTo()), step, values);
        } else if (part instanceof Always) {
            add(min, max, step, values);
        } else if (part instanceof On single && single.getSpecialChar().getValue() == SpecialChar.NONE) {
            values.set(single.getTime().getValue());
        }
    }

    /** Whether it is a range of days up to the last one of the month. */
    static boolean endsWithMonth(FieldExpression part) {
        return part instanceof Between range && range.getTo().getValue() == SpecialChar.L;
    }

    static int number(FieldValue<?> value) {
        return value.getValue() instanceof Integer number ? number : 0;
    }

    private static void add(int from, int to, int step, BitSet values) {
        for (int value = from; value <= to; value += step) {
            values.set(value);
        }
    }
}
