/**
 * Which options do commands of several kinds share?
 *
 * <p>Job files with their variables, and data directories. Owned by the main thread. Not here: options that the gate
 * needs too ({@code console}).
 */
@NullMarked
package dev.steppe.cli.options;

import org.jspecify.annotations.NullMarked;
