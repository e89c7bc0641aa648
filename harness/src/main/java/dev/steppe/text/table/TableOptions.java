package dev.steppe.text.table;

import java.util.function.Consumer;

/**
 * Options for reading tables.
 *
 * @param decimalMark {@code .} or {@code ,}; 0 to detect it
 * @param notes receives a message about each table with lines that were skipped, such as totals
 */
public record TableOptions(char decimalMark, Consumer<String> notes) {
    /** Detects the decimal mark and writes notes to standard error. */
    public static final TableOptions DEFAULT = new TableOptions((char) 0, System.err::println);
}
