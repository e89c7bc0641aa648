/**
 * What does the whole life of a task cost, from its submission until its end is stored?
 *
 * <p>A {@link dev.steppe.bench.task.TaskLoad} gives the same work to any {@link dev.steppe.bench.task.TaskSystem}.
 * Steppe is used only through its public API. The submitting thread owns both.
 *
 * <p>Not here: the peers, which are in the module {@code benchmarks}.
 */
@NullMarked
package dev.steppe.bench.task;

import org.jspecify.annotations.NullMarked;
