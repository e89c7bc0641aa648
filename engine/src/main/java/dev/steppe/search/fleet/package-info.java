/**
 * What does a goal mean for the jobs and nodes of one view? {@link dev.steppe.search.fleet.FleetSearch} states it as a
 * {@link dev.steppe.search.Problem}, runs the search, and has the planner check each change.
 *
 * <p>The calling thread owns all state, and no view is changed. See {@code engine/docs/operate/rebalancing.md} for the
 * terms.
 */
@NullMarked
package dev.steppe.search.fleet;

import org.jspecify.annotations.NullMarked;
