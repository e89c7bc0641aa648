package dev.steppe.search.fleet;

import java.util.function.Function;

/**
 * A number by which people judge an arrangement, for the summary of a plan.
 *
 * @param value computes the figure from the nodes of all items
 * @param isAlwaysShown false if the figure is shown only when the plan changes it
 */
record Figure(String name, Function<int[], String> value, boolean isAlwaysShown) {
    /** The figure before and after the plan, as text; empty if it is not shown. */
    String describe(int[] before, int[] after) {
        String first = value.apply(before);
        String last = value.apply(after);
        return isAlwaysShown || !first.equals(last) ? name + ": " + first + " before, " + last + " after" : "";
    }
}
