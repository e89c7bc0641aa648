/**
 * What does one operation of each profile of {@code steppe load} cost the leader?
 *
 * <p>Not here: the profiles themselves ({@code dev.steppe.load} in the harness).
 */
@NullMarked
package dev.steppe.benchmarks.load;

import org.jspecify.annotations.NullMarked;
