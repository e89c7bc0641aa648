/**
 * Does a group of servers keep its guarantees under every kind of fault?
 *
 * <p>Runs seeds of a deterministic simulation ({@link dev.steppe.sim.Simulation}), and shrinks a failure to a
 * {@link dev.steppe.sim.Scene}. {@link dev.steppe.sim.MutantLoader} builds in a known bug. Owned by the calling thread.
 *
 * <p>Not here: the kinds and frequencies of faults ({@code fault}), and the rules that are checked ({@code check}).
 */
@NullMarked
package dev.steppe.sim;

import org.jspecify.annotations.NullMarked;
