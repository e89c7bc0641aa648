package dev.steppe.load.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Bars of equal length that show what a time is made of. The style hides the label of a share that is too narrow. */
final class ShareBars implements Block {
    private static final int COLOR_COUNT = 9;

    private final String title;
    private final List<String> names = new ArrayList<>();
    private final List<Bar> bars = new ArrayList<>();

    private record Bar(String label, Map<String, Double> sharesUs) {}

    ShareBars(String title) {
        this.title = title;
    }

    /** Adds a bar, unless it has no shares. */
    ShareBars add(String label, Map<String, Double> sharesUs) {
        Map<String, Double> known = new LinkedHashMap<>(sharesUs);
        known.values().removeIf(value -> value.isNaN() || value <= 0);
        if (!known.isEmpty()) {
            bars.add(new Bar(label, known));
            known.keySet().stream().filter(name -> !names.contains(name)).forEach(names::add);
        }
        return this;
    }

    /** Empty without bars. */
    @Override
    public String html() {
        if (bars.isEmpty()) {
            return "";
        }
        StringBuilder html = new StringBuilder("<figure><figcaption>" + Markup.html(title) + "</figcaption>");
        html.append("<ul class=\"legend\">");
        names.forEach(name -> html.append("<li><i class=\"p" + color(name) + "\"></i>" + Markup.html(name) + "</li>"));
        html.append("</ul>");
        bars.forEach(bar -> draw(html, bar));
        return html.append("</figure>\n").toString();
    }

    private int color(String name) {
        return names.indexOf(name) % COLOR_COUNT;
    }

    private void draw(StringBuilder html, Bar bar) {
        double sumUs = bar.sharesUs().values().stream().reduce(0.0, Double::sum);
        html.append("<p class=\"total\">" + Markup.html(bar.label()) + ": <b>" + Quantity.time(sumUs) + "</b></p>")
                .append("<div class=\"shares\">");
        bar.sharesUs()
                .forEach((name, us) -> html.append(String.format(
                        Locale.ROOT,
                        "<div class=\"p%d\" style=\"width:%.2f%%\" title=\"%s %s\">"
                                + "<span>%3$s </span><b>%2$.0f %%</b></div>",
                        color(name),
                        100 * us / sumUs,
                        Markup.html(name),
                        Quantity.time(us))));
        html.append("</div>");
    }
}
