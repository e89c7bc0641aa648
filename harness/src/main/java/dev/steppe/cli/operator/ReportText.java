package dev.steppe.cli.operator;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Text for a terminal: sentences and tables. What users named or wrote cannot move the cursor or change colours:
 * control characters are shown as question marks.
 */
final class ReportText {
    private static final String GAP = "  ";

    private final PrintWriter out;

    /** Prints to {@code out}; the caller flushes it. */
    ReportText(PrintWriter out) {
        this.out = out;
    }

    /** Prints a line; an empty one if there is no text. */
    void line(String text) {
        out.println(printable(text));
    }

    /** Prints a line {@code key = value} for each entry. */
    void entries(@Nullable Map<String, String> entries) {
        if (entries != null) {
            entries.forEach((key, value) -> line(key + " = " + value));
        }
    }

    /** Prints indented JSON, which escapes control characters itself. */
    void document(JsonNode json) {
        out.println(json.toPrettyString());
    }

    static String onOff(boolean isOn) {
        return isOn ? "on" : "off";
    }

    /** Prints rows with their columns aligned; only the headings if there are none. */
    void table(List<String> headings, List<List<String>> rows) {
        List<List<String>> all = new ArrayList<>();
        all.add(headings);
        rows.forEach(row -> all.add(row.stream().map(ReportText::printable).toList()));
        int[] widths = new int[headings.size()];
        for (List<String> row : all) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(
                        widths[i], row.get(i).codePointCount(0, row.get(i).length()));
            }
        }
        for (List<String> row : all) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < widths.length; i++) {
                String cell = row.get(i);
                line.append(i == 0 ? "" : GAP).append(cell);
                line.append(" ".repeat(widths[i] - cell.codePointCount(0, cell.length())));
            }
            out.println(line.toString().stripTrailing());
        }
    }

    static String printable(String text) {
        StringBuilder shown = new StringBuilder(text.length());
        text.codePoints()
                .forEach(codePoint -> shown.appendCodePoint(Character.isISOControl(codePoint) ? '?' : codePoint));
        return shown.toString();
    }
}
