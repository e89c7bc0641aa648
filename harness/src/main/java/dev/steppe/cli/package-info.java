/**
 * Which commands does {@code steppe} have?
 *
 * <p>The main class, shell completion, and the training run of the packages. Owned by the main thread. Not here: the
 * commands ({@code cli.agent}, {@code cli.operator}, {@code cli.tools}).
 */
@NullMarked
package dev.steppe.cli;

import org.jspecify.annotations.NullMarked;
