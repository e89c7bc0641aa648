package dev.steppe.load.report;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** A title and blocks in their order, as HTML that needs no other file, or as Markdown. */
final class Page {
    private final String title;
    private final List<Block> blocks = new ArrayList<>();

    private record Rendered(String html, String markdown) implements Block {}

    Page(String title) {
        this.title = title;
    }

    Page add(Block block) {
        blocks.add(block);
        return this;
    }

    Page section(String name) {
        return add(new Rendered("<h2>" + Markup.html(name) + "</h2>\n", "## " + Markup.markdown(name) + "\n\n"));
    }

    Page paragraph(String text) {
        return paragraph("<p>", text);
    }

    /** A paragraph that explains rather than reports. */
    Page note(String text) {
        return paragraph("<p class=\"note\">", text);
    }

    private Page paragraph(String tag, String text) {
        return add(new Rendered(tag + Markup.html(text) + "</p>\n", Markup.markdown(text) + "\n\n"));
    }

    /** Reasons to distrust the figures, in one box; nothing if there are none. */
    Page warnings(List<String> sentences) {
        if (sentences.isEmpty()) {
            return this;
        }
        return add(new Rendered(
                sentences.stream()
                        .map(Markup::html)
                        .collect(Collectors.joining("<br>", "<p class=\"warning\">", "</p>\n")),
                sentences.stream().map(Markup::markdown).collect(Collectors.joining("\n> ", "> ", "\n\n"))));
    }

    /** Command lines; nothing if there are none. */
    Page commands(List<String> lines) {
        if (lines.isEmpty()) {
            return this;
        }
        return add(new Rendered(
                lines.stream().map(Markup::html).collect(Collectors.joining("\n", "<pre>", "</pre>\n")),
                lines.stream().map(Markup::markdownCode).collect(Collectors.joining("\n", "", "\n\n"))));
    }

    String html() {
        return "<!DOCTYPE html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">"
                + "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">"
                + "<title>" + Markup.html(title) + "</title>\n<style>\n" + style() + "</style></head><body><main>\n"
                + "<h1>" + Markup.html(title) + "</h1>\n"
                + blocks.stream().map(Block::html).collect(Collectors.joining())
                + "</main></body></html>\n";
    }

    String markdown() {
        String body = blocks.stream().map(Block::markdown).collect(Collectors.joining());
        return "# " + Markup.markdown(title) + "\n\n" + body.stripTrailing() + "\n";
    }

    private static String style() {
        try (InputStream style = Page.class.getResourceAsStream("report.css")) {
            return new String(Objects.requireNonNull(style).readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}
