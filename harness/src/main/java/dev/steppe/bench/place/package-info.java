/**
 * What does a placement cost the planner?
 *
 * <p>Fleets under constant load without a log, their recorded evaluations, and a plain loop over the same nodes as the
 * baseline. Owned by one thread.
 *
 * <p>Not here: the log and clients ({@code load}), and the further measurements of the module {@code benchmarks}.
 */
@NullMarked
package dev.steppe.bench.place;

import org.jspecify.annotations.NullMarked;
