/**
 * Which faults does a simulated or real group meet, and how severe are they?
 *
 * <p>Draws the configuration of a simulation run from a seed ({@link dev.steppe.fault.Swarm}) and defines the kinds of
 * faults. Draws use whole numbers only, so a seed means the same run on every platform. Owned by one thread.
 *
 * <p>Not here: injecting faults into a simulation ({@code sim}), and the rules that must hold ({@code check}).
 */
@NullMarked
package dev.steppe.fault;

import org.jspecify.annotations.NullMarked;
