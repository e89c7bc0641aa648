package dev.steppe.load.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A table; the first column has names and the others values.
 *
 * @param title empty for none
 */
record Table(String title, List<String> header, List<List<String>> rows, Cells cells) implements Block {
    /** Words that the page colours. */
    private static final List<String> MARKS = List.of("better", "worse", "differs", "missed");

    /** What the columns after the first contain. */
    enum Cells {
        NUMBERS,
        TEXT
    }

    Table {
        header = List.copyOf(header);
        rows = List.copyOf(rows);
    }

    /** A table of numbers. */
    Table(String title, List<String> header, List<List<String>> rows) {
        this(title, header, rows, Cells.NUMBERS);
    }

    /** These settings of the runs, then machine and JVM; of two runs, what differs is marked. */
    static Table ofFacts(List<Run> runs, List<String> settings) {
        List<List<String>> rows = new ArrayList<>();
        settings.forEach(name ->
                rows.add(facts(name, runs.stream().map(run -> run.setting(name)).toList())));
        Run.factNames(runs)
                .forEach(name -> rows.add(
                        facts(name, runs.stream().map(run -> run.fact(name)).toList())));
        rows.removeIf(row -> row.subList(1, 1 + runs.size()).stream().allMatch(Run.ABSENT::equals));
        return new Table(
                "", runs.size() == 1 ? List.of("", "value") : List.of("", "before", "after", ""), rows, Cells.TEXT);
    }

    private static List<String> facts(String name, List<String> values) {
        List<String> cells = new ArrayList<>(values);
        if (values.size() > 1) {
            cells.add(values.get(0).equals(values.get(1)) ? "" : "differs");
        }
        return row(name, cells);
    }

    static List<String> row(String name, List<String> values) {
        List<String> row = new ArrayList<>(List.of(name));
        row.addAll(values);
        return List.copyOf(row);
    }

    @Override
    public String html() {
        StringBuilder html = new StringBuilder("<div class=\"wide\">");
        html.append(cells == Cells.TEXT ? "<table class=\"facts\">" : "<table>");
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

    private static String cell(String tag, String text) {
        String style = MARKS.contains(text) ? " class=\"" + text + "\">" : ">";
        return "<" + tag + style + Markup.html(text) + "</" + tag.substring(0, 2) + ">";
    }

    @Override
    public String markdown() {
        StringBuilder text = new StringBuilder(title.isEmpty() ? "" : "### " + Markup.markdown(title) + "\n\n");
        text.append(markdown(header))
                .append("|---|")
                .append((cells == Cells.TEXT ? "---|" : "--:|").repeat(header.size() - 1))
                .append('\n');
        rows.forEach(row -> text.append(markdown(row)));
        return text.append('\n').toString();
    }

    private static String markdown(List<String> row) {
        return row.stream().map(Markup::markdown).collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    /** With aligned columns; the title stands above the first. */
    String text() {
        List<List<String>> all = new ArrayList<>(
                List.of(row(title.isEmpty() ? header.get(0) : title, header.subList(1, header.size()))));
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
            text.append(Markup.line(line.toString()).stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
