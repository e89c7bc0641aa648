package dev.steppe.load.report;

import dev.steppe.load.report.Run.Point;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Draws curves as SVG. Its legend is HTML above the chart, so that no label covers a curve. */
final class LineChart {
    private static final int WIDTH = 760;
    private static final int HEIGHT = 300;
    private static final int LEFT = 70;
    private static final int RIGHT = 16;
    private static final int TOP = 14;
    private static final int BOTTOM = 44;

    private final String title;
    private final Axis x;
    private final Axis y;
    private final List<Series> series = new ArrayList<>();
    private double coldUntil;

    /** A curve, or single points. */
    record Series(String name, List<Point> points, boolean isLine) {}

    LineChart(String title, Axis x, Axis y) {
        this.title = title;
        this.x = x;
        this.y = y;
    }

    /** Adds a curve, unless it has no points. */
    LineChart line(String name, List<Point> points) {
        if (!points.isEmpty()) {
            series.add(new Series(name, points, true));
        }
        return this;
    }

    /** Adds points that are not connected, unless there are none. */
    LineChart marks(String name, List<Point> points) {
        if (!points.isEmpty()) {
            series.add(new Series(name, points, false));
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

    String html() {
        StringBuilder html = new StringBuilder("<figure><figcaption>" + Markup.html(title) + "</figcaption>");
        html.append("<ul class=\"legend\">");
        for (int i = 0; i < series.size(); i++) {
            html.append("<li><svg class=\"key\" viewBox=\"0 0 30 10\" aria-hidden=\"true\">")
                    .append(
                            series.get(i).isLine()
                                    ? "<path class=\"line s" + i + "\" d=\"M0 5H30\"/>"
                                    : "<circle class=\"mark s" + i + "\" cx=\"15\" cy=\"5\" r=\"4\"/>")
                    .append("</svg>")
                    .append(Markup.html(series.get(i).name()))
                    .append("</li>");
        }
        if (coldUntil > 0) {
            html.append("<li><svg class=\"key\" viewBox=\"0 0 30 10\" aria-hidden=\"true\"><rect class=\"cold\""
                    + " width=\"30\" height=\"10\"/></svg>cold</li>");
        }
        return html.append("</ul>").append(svg()).append("</figure>\n").toString();
    }

    private String svg() {
        Scale across = x.scale(values(true), LEFT, WIDTH - RIGHT);
        Scale up = y.scale(values(false), HEIGHT - BOTTOM, TOP);
        StringBuilder svg = new StringBuilder(String.format(
                Locale.ROOT,
                "<svg class=\"chart\" viewBox=\"0 0 %d %d\" role=\"img\" aria-label=\"%s\">",
                WIDTH,
                HEIGHT,
                Markup.html(title)));
        if (coldUntil > 0) {
            double to = Math.min(WIDTH - RIGHT, across.at(coldUntil));
            add(
                    svg,
                    "<rect class=\"cold\" x=\"%d\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>",
                    LEFT,
                    TOP,
                    to - LEFT,
                    HEIGHT - TOP - BOTTOM);
        }
        for (Scale.Tick tick : across.ticks()) {
            double at = across.at(tick.value());
            add(svg, "<path class=\"grid\" d=\"M%.1f %dV%d\"/>", at, TOP, HEIGHT - BOTTOM);
            add(svg, "<text class=\"x\" x=\"%.1f\" y=\"%d\">%s</text>", at, HEIGHT - BOTTOM + 16, tick.label());
        }
        for (Scale.Tick tick : up.ticks()) {
            double at = up.at(tick.value());
            add(svg, "<path class=\"grid\" d=\"M%d %.1fH%d\"/>", LEFT, at, WIDTH - RIGHT);
            add(svg, "<text class=\"y\" x=\"%d\" y=\"%.1f\">%s</text>", LEFT - 8, at + 4, tick.label());
        }
        add(svg, "<text class=\"x\" x=\"%d\" y=\"%d\">%s</text>", (LEFT + WIDTH) / 2, HEIGHT - 6, x.label());
        for (int i = 0; i < series.size(); i++) {
            draw(svg, i, across, up);
        }
        return svg.append("</svg>").toString();
    }

    private void draw(StringBuilder svg, int number, Scale across, Scale up) {
        Series line = series.get(number);
        StringBuilder path = new StringBuilder();
        for (Point point : line.points()) {
            double atX = across.at(point.x());
            double atY = up.at(point.y());
            if (line.isLine()) {
                path.append(String.format(Locale.ROOT, "%s%.1f %.1f", path.length() == 0 ? "M" : "L", atX, atY));
            } else {
                add(svg, "<circle class=\"mark s%d\" cx=\"%.1f\" cy=\"%.1f\" r=\"4\"/>", number, atX, atY);
            }
        }
        if (path.length() > 0) {
            add(svg, "<path class=\"line s%d\" d=\"%s\"/>", number, path);
        }
    }

    private List<Double> values(boolean isX) {
        return series.stream()
                .flatMap(line -> line.points().stream())
                .map(point -> isX ? point.x() : point.y())
                .toList();
    }

    private static void add(StringBuilder svg, String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values));
    }
}
