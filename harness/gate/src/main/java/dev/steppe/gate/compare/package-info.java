/**
 * Which forks must run, and what follows from their readings? {@link dev.steppe.gate.compare.GateRun} measures two
 * builds in pairs through a {@link dev.steppe.gate.compare.ForkRunner}, and decides. Owned by the calling thread.
 *
 * <p>Not here: processes, and the formats of JMH and of the results.
 */
@NullMarked
package dev.steppe.gate.compare;

import org.jspecify.annotations.NullMarked;
