package dev.steppe.load.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A table; the first column has names and the others values.
 *
 * @param title empty for none
 */
record Table(String title, List<String> header, List<List<String>> rows) {
    private static final int LINE_MAX = 30;

    Table {
        header = List.copyOf(header);
        rows = List.copyOf(rows);
    }

    static List<String> row(String name, List<String> values) {
        List<String> row = new ArrayList<>(List.of(name));
        row.addAll(values);
        return List.copyOf(row);
    }

    String html() {
        StringBuilder html = new StringBuilder("<div class=\"wide\"><table>");
        if (!title.isEmpty()) {
            html.append("<caption>").append(Markup.html(title)).append("</caption>");
        }
        html.append("<thead><tr>");
        header.forEach(name -> html.append(cell("th scope=\"col\"", name)));
        html.append("</tr></thead><tbody>\n");
        for (List<String> row : rows) {
            html.append("<tr>").append(cell("th scope=\"row\"", row.get(0)));
            row.stream().skip(1).forEach(value -> html.append(cell("td", value)));
            html.append("</tr>\n");
        }
        return html.append("</tbody></table></div>\n").toString();
    }

    /** Only long texts may be broken into lines. */
    private static String cell(String tag, String text) {
        String width = text.length() > LINE_MAX ? " class=\"long\">" : ">";
        return "<" + tag + width + Markup.html(text) + "</" + tag.substring(0, 2) + ">";
    }

    String markdown() {
        StringBuilder text = new StringBuilder();
        text.append(markdown(header))
                .append("|---|")
                .append("--:|".repeat(header.size() - 1))
                .append('\n');
        rows.forEach(row -> text.append(markdown(row)));
        return text.append('\n').toString();
    }

    private static String markdown(List<String> row) {
        return row.stream().map(Markup::markdown).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    /** With columns of equal width. */
    String text() {
        List<List<String>> all = new ArrayList<>(List.of(header));
        all.addAll(rows);
        StringBuilder text = new StringBuilder();
        for (List<String> row : all) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < row.size(); column++) {
                int at = column;
                int width = all.stream()
                        .mapToInt(list -> at < list.size() ? list.get(at).length() : 0)
                        .max()
                        .orElse(0);
                String padding = " ".repeat(width - row.get(column).length());
                line.append(column == 0 ? row.get(0) + padding : "  " + padding + row.get(column));
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
