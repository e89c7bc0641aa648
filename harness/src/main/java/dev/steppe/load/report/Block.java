package dev.steppe.load.report;

/** A piece of a {@link Page}. Each form escapes the texts that it is given. */
interface Block {
    String html();

    /** Ends with a blank line; empty for a chart. */
    default String markdown() {
        return "";
    }
}
