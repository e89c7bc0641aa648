/**
 * Which commands demonstrate, measure and simulate Steppe?
 *
 * <p>Each command parses its options, calls the package that does the work, and prints its report as text or JSON.
 * Owned by the main thread. Not here: the work itself ({@code demo}, {@code load}, {@code replay}, {@code place},
 * {@code sim}, {@code doctor}).
 */
@NullMarked
package dev.steppe.cli.tools;

import org.jspecify.annotations.NullMarked;
