package dev.steppe.demo;

import java.util.List;
import java.util.SortedMap;

/**
 * A line of a script that does something.
 *
 * @param line its number, from 1
 * @param text as written, up to the arrow
 * @param operands what follows the verb
 * @param settings operands of the form {@code name=value}; the value of a mere {@code name} is empty
 * @param expected the outputs that are right; empty if the step is only carried out
 */
record ScriptStep(
        int line,
        String text,
        ScriptVerb verb,
        List<String> operands,
        SortedMap<String, String> settings,
        List<String> expected) {
    private static final String ANYTHING = "...";

    /** The text, with space for an arrow after it. */
    String shown() {
        return text.endsWith(" ") ? text : text + " ";
    }

    /** The operand at {@code position}, from 0; empty if there is none. */
    String operand(int position) {
        return position < operands.size() ? operands.get(position) : "";
    }

    /** Whether {@code output} is right: equal to an expected one, or its continuation where that ends with dots. */
    boolean accepts(String output) {
        return expected.stream()
                .anyMatch(alternative -> alternative.endsWith(ANYTHING)
                        ? output.startsWith(alternative.substring(0, alternative.length() - ANYTHING.length()))
                        : alternative.equals(output));
    }
}
