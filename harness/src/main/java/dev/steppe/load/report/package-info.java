/**
 * How does an engineer see what a load run, a replay or the benchmark suite found out?
 *
 * <p>Turns the JSON documents of one or two runs into tables and charts: one page of HTML that needs nothing else,
 * Markdown, or plain text. Fields that a document lacks are left out, so that runs of other versions can be compared.
 *
 * <p>Not here: running tests and writing their documents ({@code load}, {@code bench}, {@code cli.tools}).
 */
@NullMarked
package dev.steppe.load.report;

import org.jspecify.annotations.NullMarked;
