package dev.steppe.search.fleet;

import java.util.function.Function;

/**
 * A number by which people judge an arrangement, for the summary of a plan.
 *
 * @param value of the nodes of all items
 * @param isAlwaysShown otherwise only if the plan changes it
 */
record Figure(String name, Function<int[], String> value, boolean isAlwaysShown) {
    /** Empty if it is not shown. */
    String describe(int[] before, int[] after) {
        String first = value.apply(before);
        String last = value.apply(after);
        return isAlwaysShown || !first.equals(last) ? name + ": " + first + " before, " + last + " after" : "";
    }
}
