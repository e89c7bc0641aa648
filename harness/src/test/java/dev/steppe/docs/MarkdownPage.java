package dev.steppe.docs;

import java.util.List;
import java.util.Locale;

/** Builds a generated page. Texts are plain, except that backticks mark code. */
final class MarkdownPage {
    private static final String FIRST_LINE = "<!-- Generated from the code. To update it: mvn test -pl harness -am"
            + " -Dtest=ReferencePagesTest -Dsurefire.failIfNoSpecifiedTests=false -Dsteppe.rewrite=true -->\n";

    private final StringBuilder text = new StringBuilder(FIRST_LINE);

    static String code(String text) {
        return "`" + text + "`";
    }

    static String link(String label, String heading) {
        String anchor = heading.toLowerCase(Locale.ROOT).replaceAll("[^\\w\\s-]", "");
        return "[" + label + "](#" + anchor.replace(' ', '-') + ")";
    }

    /** Escapes what Markdown would interpret outside of code. */
    static String plain(String text) {
        String[] parts = text.split("`", -1);
        for (int i = 0; i < parts.length; i += 2) {
            parts[i] = parts[i].replaceAll("[<*\\[$]", "\\\\$0");
        }
        return String.join("`", parts);
    }

    void heading(int level, String title) {
        paragraph("#".repeat(level) + " " + title);
    }

    /** Adds nothing if {@code markdown} is blank. */
    void paragraph(String markdown) {
        if (!markdown.isBlank()) {
            text.append('\n').append(markdown.strip()).append('\n');
        }
    }

    /** Adds nothing if there are no rows. */
    void table(List<String> header, List<List<String>> rows) {
        if (!rows.isEmpty()) {
            text.append('\n');
            row(header);
            text.append("|---".repeat(header.size())).append("|\n");
            rows.forEach(this::row);
        }
    }

    private void row(List<String> cells) {
        cells.forEach(cell -> text.append("| ").append(cell.replace("|", "\\|")).append(' '));
        text.append("|\n");
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
