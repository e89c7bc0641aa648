/**
 * What does a placement cost the planner?
 *
 * <p>The fleets and shapes of job that benchmarks have as parameters, regions under constant load, and the JMH
 * benchmark of the planner with plain loops as its baselines. Owned by one thread.
 *
 * <p>Not here: the log and clients ({@code load}), and the further benchmarks of the module {@code benchmarks}.
 */
@NullMarked
package dev.steppe.bench.place;

import org.jspecify.annotations.NullMarked;
