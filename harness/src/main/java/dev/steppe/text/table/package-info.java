/**
 * Which rows does a table file hold?
 *
 * <p>Reads files as editors, spreadsheets and exports write them, and returns rows, or one message that names the line
 * of a problem. Owned by the calling thread. Not here: the meaning of values ({@code replay}).
 */
@NullMarked
package dev.steppe.text.table;

import org.jspecify.annotations.NullMarked;
