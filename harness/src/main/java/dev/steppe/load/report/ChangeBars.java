package dev.steppe.load.report;

import java.util.List;
import java.util.Locale;

/** A bar for the ratio of each figure, from a common line: to the left if it fell, to the right if it rose. */
record ChangeBars(List<ComparedFigure> figures) implements Block {
    /** The scale is logarithmic, and reaches at least from half to double, so that noise looks small. */
    private static final double REACH_MIN = Math.log(2);

    @Override
    public String html() {
        double reach = figures.stream().mapToDouble(ChangeBars::length).reduce(REACH_MIN, Math::max);
        StringBuilder html = new StringBuilder(
                "<figure><figcaption>Main figures, after as a multiple of before</figcaption><ul class=\"changes\">");
        for (ComparedFigure figure : figures) {
            double widthPct = 50 * length(figure) / reach;
            html.append(String.format(
                    Locale.ROOT,
                    "<li class=\"%s\"><span>%s<small>%s</small></span><span class=\"track\">"
                            + "<i style=\"left:%.1f%%;width:%.1f%%\"></i></span><b>%s<small>%s</small></b></li>\n",
                    figure.change().text(),
                    Markup.html(figure.name()),
                    figure.values(),
                    figure.ratio() < 1 ? 50 - widthPct : 50,
                    widthPct,
                    figure.ratioText(),
                    figure.mark()));
        }
        return html.append("</ul></figure>\n").toString();
    }

    private static double length(ComparedFigure figure) {
        double length = Math.abs(Math.log(figure.ratio()));
        return Double.isFinite(length) ? length : 0;
    }
}
