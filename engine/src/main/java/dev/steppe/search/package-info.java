/**
 * Which arrangement of items on nodes is cheapest, and in which order can it be reached? One local search answers that
 * for every goal: describe a {@link dev.steppe.search.Problem}, and run a {@link dev.steppe.search.Search}.
 *
 * <p>It knows numbers only, and counts steps instead of time. The calling thread owns all state. Jobs, goals and the
 * planner's check are in {@code search.fleet}.
 */
@NullMarked
package dev.steppe.search;

import org.jspecify.annotations.NullMarked;
