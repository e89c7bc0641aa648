package dev.steppe.load.report;

/** Escapes text, so that whatever a user wrote stays text. */
final class Markup {
    /** Characters that mean something in Markdown, within a line or a table. */
    private static final String MARKDOWN = "\\`*_{}[]<>()#+!|~&";

    private Markup() {}

    /** For the content and the quoted attributes of HTML and SVG. Control characters become blanks. */
    static String html(String text) {
        StringBuilder html = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '&' -> html.append("&amp;");
                case '<' -> html.append("&lt;");
                case '>' -> html.append("&gt;");
                case '"' -> html.append("&quot;");
                case '\'' -> html.append("&#39;");
                default -> html.append(Character.isISOControl(c) ? ' ' : c);
            }
        }
        return html.toString();
    }

    /** For a line of a terminal: control characters become blanks. */
    static String line(String text) {
        StringBuilder line = new StringBuilder(text.length());
        text.chars().forEach(c -> line.append(Character.isISOControl(c) ? ' ' : (char) c));
        return line.toString();
    }

    /** For a line of an indented code block, which no character can end. */
    static String markdownCode(String text) {
        return "    " + line(text);
    }

    /** For a line or a cell of Markdown. */
    static String markdown(String text) {
        StringBuilder escaped = new StringBuilder(text.length() + 16);
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (MARKDOWN.indexOf(c) >= 0) {
                escaped.append('\\');
            }
            escaped.append(Character.isISOControl(c) ? ' ' : c);
        }
        return escaped.toString();
    }
}
