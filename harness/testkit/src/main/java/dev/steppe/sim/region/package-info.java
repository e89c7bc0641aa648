/**
 * Does a rollout over regions keep its promises, whatever happens to messages, leaders, regions and allocations? Do
 * clients keep theirs, whatever happens to their machines?
 *
 * <p>Runs the production classes of every region and every node on a simulated log, simulated links and a fake driver
 * ({@link dev.steppe.sim.region.RegionSimulation}). Owned by the calling thread. Not here: the log itself
 * ({@code sim}).
 */
@NullMarked
package dev.steppe.sim.region;

import org.jspecify.annotations.NullMarked;
