package dev.steppe.hcl;

import dev.steppe.budget.WorkBudget;
import dev.steppe.hcl.HclValue.Mapping;
import dev.steppe.hcl.HclValue.Null;
import dev.steppe.hcl.HclValue.Sequence;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/** The arguments of one call, converted to the types that the function wants. Arguments are numbered from 0. */
final class Arguments {
    private final String function;
    private final List<HclValue> values;
    private final List<Place> places;
    private final Place place;
    private final WorkBudget budget;

    /** @param places of the arguments; fewer than values if the last one was a list of the rest */
    Arguments(String function, List<HclValue> values, List<Place> places, Place place, WorkBudget budget) {
        this.function = function;
        this.values = values;
        this.places = places;
        this.place = place;
        this.budget = budget;
    }

    int count() {
        return values.size();
    }

    List<HclValue> values() {
        return values;
    }

    HclValue value(int index) {
        return values.get(index);
    }

    /** Where argument {@code index} is written. */
    Place place(int index) {
        return places.isEmpty() ? place : places.get(Math.min(index, places.size() - 1));
    }

    /** The call is wrong as a whole. */
    HclFault fault(String violation) {
        return new HclFault(place, function + " " + violation);
    }

    /** Argument {@code index} is wrong. */
    HclFault fault(int index, String violation) {
        return new HclFault(place(index), "Argument " + (index + 1) + " of " + function + " " + violation);
    }

    private HclFault mismatch(int index, String wanted) {
        return fault(index, "is " + Excerpt.of(value(index)) + "; it must be " + wanted);
    }

    /** The budget of the file. */
    WorkBudget budget() {
        return budget;
    }

    String text(int index) throws HclFault {
        String text = Conversion.text(value(index));
        if (text == null) {
            throw mismatch(index, "a text");
        }
        return text;
    }

    BigDecimal number(int index) throws HclFault {
        BigDecimal number = Conversion.number(value(index));
        if (number == null) {
            throw mismatch(index, "a number");
        }
        return number;
    }

    /** A whole number from {@code least} to {@code most}. */
    int whole(int index, int least, int most) throws HclFault {
        BigDecimal number = number(index);
        if (number.compareTo(BigDecimal.valueOf(least)) < 0
                || number.compareTo(BigDecimal.valueOf(most)) > 0
                || number.stripTrailingZeros().scale() > 0) {
            throw mismatch(index, "a whole number from " + least + " to " + most);
        }
        return number.intValueExact();
    }

    /** The items of a list or set. */
    List<HclValue> items(int index) throws HclFault {
        if (value(index) instanceof Sequence list) {
            return list.items();
        }
        throw mismatch(index, "a list");
    }

    /** The items of a list as texts; null items are left out if {@code skipsNull}. */
    List<String> texts(int index, boolean skipsNull) throws HclFault {
        List<String> texts = new ArrayList<>();
        for (HclValue item : items(index)) {
            String text = Conversion.text(item);
            if (text != null) {
                texts.add(text);
            } else if (!(skipsNull && item instanceof Null)) {
                throw fault(index, "contains " + item.kind() + "; its items must be texts");
            }
        }
        return texts;
    }

    Mapping map(int index) throws HclFault {
        if (value(index) instanceof Mapping map) {
            return map;
        }
        throw mismatch(index, "a map");
    }
}
