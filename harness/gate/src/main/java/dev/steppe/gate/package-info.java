/**
 * Is one build of a JMH benchmark slower, or more wasteful, than another?
 *
 * <p>{@link dev.steppe.gate.GateRun} measures both builds in turns and decides; {@link dev.steppe.gate.JmhForks} runs
 * the benchmarks in processes of their own; {@link dev.steppe.gate.GateFiles} writes the results in the formats of
 * other tools. Works for any jar that JMH's build made. Owned by the calling thread.
 *
 * <p>Not here: the benchmarks ({@code benchmarks}), and what all command lines share ({@code console}).
 */
@NullMarked
package dev.steppe.gate;

import org.jspecify.annotations.NullMarked;
