/**
 * What do all command lines have in common?
 *
 * <p>{@link dev.steppe.console.Console} gives a command its outputs, error messages and exit codes; the rest converts
 * options and handles the terminal, signals and temporary directories. Owned by the main thread. Not here: any command.
 */
@NullMarked
package dev.steppe.console;

import org.jspecify.annotations.NullMarked;
