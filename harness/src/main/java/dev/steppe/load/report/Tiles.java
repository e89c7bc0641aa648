package dev.steppe.load.report;

import java.util.List;
import java.util.stream.Collectors;

/** The main figures of a report, in large type. */
record Tiles(List<Tile> tiles) implements Block {
    /**
     * A figure.
     *
     * @param subject what was measured
     * @param meaning of the value, such as {@code placements/s}
     */
    record Tile(String subject, String value, String meaning) {}

    @Override
    public String html() {
        return tiles.stream()
                .map(tile -> "<li><span>" + Markup.html(tile.subject()) + "</span><b>" + Markup.html(tile.value())
                        + "</b><small>" + Markup.html(tile.meaning()) + "</small></li>")
                .collect(Collectors.joining("\n", "<ul class=\"tiles\">", "</ul>\n"));
    }

    @Override
    public String markdown() {
        return tiles.stream()
                .map(tile -> "| " + Markup.markdown(tile.subject()) + " | **" + Markup.markdown(tile.value()) + "** | "
                        + Markup.markdown(tile.meaning()) + " |\n")
                .collect(Collectors.joining("", "| | result | |\n|---|--:|---|\n", "\n"));
    }
}
