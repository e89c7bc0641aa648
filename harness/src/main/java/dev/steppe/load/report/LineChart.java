package dev.steppe.load.report;

import dev.steppe.load.report.Run.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Draws curves as SVG. Positions are percentages of the plot, so that the chart fills any width while its text and
 * lines keep their size. Its legend is HTML above the chart, so that no label covers a curve.
 */
final class LineChart implements Block {
    private final String title;
    private final Axis x;
    private final Axis y;
    private final List<Series> series = new ArrayList<>();
    private final List<Rule> rules = new ArrayList<>();
    private double coldUntil;

    private record Series(String name, List<Point> points, boolean hasLine, boolean hasMarks) {}

    /** A labelled line across the plot. */
    private record Rule(String label, double value, boolean isVertical) {}

    LineChart(String title, Axis x, Axis y) {
        this.title = title;
        this.x = x;
        this.y = y;
    }

    /** Adds a curve, unless it has no points. */
    LineChart line(String name, List<Point> points) {
        return add(new Series(name, points, true, points.size() == 1));
    }

    /** Adds a curve through few measured points, unless there are none. */
    LineChart markedLine(String name, List<Point> points) {
        return add(new Series(name, points, true, true));
    }

    /** Adds points that are not connected, unless there are none. */
    LineChart marks(String name, List<Point> points) {
        return add(new Series(name, points, false, true));
    }

    private LineChart add(Series added) {
        List<Point> known = added.points().stream()
                .filter(point -> Double.isFinite(point.x()) && Double.isFinite(point.y()))
                .toList();
        if (!known.isEmpty()) {
            series.add(new Series(added.name(), known, added.hasLine(), added.hasMarks()));
        }
        return this;
    }

    /** Draws a horizontal line, unless {@code value} is no number. */
    LineChart limit(String label, double value) {
        return add(new Rule(label, value, false));
    }

    /** Draws a vertical line, unless {@code value} is no number. */
    LineChart pointer(String label, double value) {
        return add(new Rule(label, value, true));
    }

    private LineChart add(Rule rule) {
        if (Double.isFinite(rule.value())) {
            rules.add(rule);
        }
        return this;
    }

    /** Shades the time before {@code seconds}. */
    LineChart coldUntil(double seconds) {
        coldUntil = seconds;
        return this;
    }

    boolean isEmpty() {
        return series.isEmpty();
    }

    /** Empty without curves. */
    @Override
    public String html() {
        return isEmpty()
                ? ""
                : "<figure><figcaption>" + Markup.html(title) + "</figcaption>" + legend() + svg() + "</figure>\n";
    }

    private String legend() {
        StringBuilder html = new StringBuilder("<ul class=\"legend\">");
        String entry = "<li><svg class=\"key\" aria-hidden=\"true\">%s</svg>%s</li>";
        for (int i = 0; i < series.size(); i++) {
            String key = series.get(i).hasLine()
                    ? "<path class=\"line s" + i + "\" d=\"M0 5H24\"/>"
                    : "<circle class=\"mark s" + i + "\" cx=\"12\" cy=\"5\" r=\"3.5\"/>";
            append(html, entry, key, Markup.html(series.get(i).name()));
        }
        if (coldUntil > 0) {
            append(html, entry, "<rect class=\"cold\" width=\"24\" height=\"10\"/>", "JIT compiler busy");
        }
        return html.append("</ul>").toString();
    }

    private String svg() {
        Scale across = x.scale(values(true), 0, 100);
        Scale up = y.scale(values(false), 100, 0);
        StringBuilder svg = new StringBuilder();
        append(svg, "<div class=\"plot\"><svg class=\"chart\" role=\"img\" aria-label=\"%s\">", Markup.html(title));
        if (coldUntil > 0) {
            append(svg, "<rect class=\"cold\" width=\"%.2f%%\" height=\"100%%\"/>", across.at(coldUntil));
        }
        for (Scale.Tick tick : across.ticks()) {
            double at = across.at(tick.value());
            vertical(svg, "grid", at);
            append(svg, "<text class=\"x\" x=\"%.2f%%\" y=\"100%%\" dy=\"18\">%s</text>", at, tick.label());
        }
        for (Scale.Tick tick : up.ticks()) {
            double at = up.at(tick.value());
            horizontal(svg, "grid", at);
            append(svg, "<text class=\"y\" x=\"-8\" y=\"%.2f%%\" dy=\"4\">%s</text>", at, tick.label());
        }
        append(svg, "<text class=\"x\" x=\"50%%\" y=\"100%%\" dy=\"38\">%s</text>", x.label());
        for (int i = 0; i < series.size(); i++) {
            draw(svg, i, across, up);
        }
        rules.forEach(rule -> draw(svg, rule, (rule.isVertical() ? across : up).at(rule.value())));
        return svg.append("</svg></div>").toString();
    }

    private static void draw(StringBuilder svg, Rule rule, double at) {
        String label = Markup.html(rule.label());
        if (rule.isVertical()) {
            vertical(svg, "rule", at);
            append(
                    svg,
                    "<text class=\"label%s\" x=\"%.2f%%\" y=\"15\" dx=\"%d\">%s</text>",
                    at > 50 ? " y" : "",
                    at,
                    at > 50 ? -6 : 6,
                    label);
        } else {
            horizontal(svg, "rule", at);
            append(svg, "<text class=\"label\" x=\"6\" y=\"%.2f%%\" dy=\"-6\">%s</text>", at, label);
        }
    }

    private void draw(StringBuilder svg, int number, Scale across, Scale up) {
        Series drawn = series.get(number);
        if (drawn.hasLine()) {
            // A polyline takes no percentages, so it gets a viewport of its own that stretches to the plot.
            append(svg, "<svg viewBox=\"0 0 100 100\" preserveAspectRatio=\"none\">");
            append(svg, "<polyline class=\"line s%d\" points=\"", number);
            drawn.points().forEach(point -> append(svg, "%.2f,%.2f ", across.at(point.x()), up.at(point.y())));
            svg.append("\"/></svg>");
        }
        if (drawn.hasMarks()) {
            String mark = "<circle class=\"mark s%d\" cx=\"%.2f%%\" cy=\"%.2f%%\" r=\"3.5\"/>";
            drawn.points().forEach(point -> append(svg, mark, number, across.at(point.x()), up.at(point.y())));
        }
    }

    private static void vertical(StringBuilder svg, String style, double at) {
        append(svg, "<line class=\"%s\" x1=\"%.2f%%\" x2=\"%<.2f%%\" y2=\"100%%\"/>", style, at);
    }

    private static void horizontal(StringBuilder svg, String style, double at) {
        append(svg, "<line class=\"%s\" y1=\"%.2f%%\" y2=\"%<.2f%%\" x2=\"100%%\"/>", style, at);
    }

    private List<Double> values(boolean isX) {
        List<Double> values = new ArrayList<>();
        series.forEach(line -> line.points().forEach(point -> values.add(isX ? point.x() : point.y())));
        rules.stream().filter(rule -> rule.isVertical() == isX).forEach(rule -> values.add(rule.value()));
        return values;
    }

    @SuppressWarnings("AnnotateFormatMethod") // Its annotations are not a dependency.
    private static void append(StringBuilder svg, String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values));
    }
}
