/**
 * How good and how quick are the placements and moves of {@code Planning}, beside those of Timefold?
 *
 * <p>Calls both through their public interfaces. Not here: the speed of an engine's planner ({@code place}).
 */
@NullMarked
package dev.steppe.benchmarks.planning;

import org.jspecify.annotations.NullMarked;
