/**
 * Resource accounting for one node in exact integers: whether CPU, memory and disk fit
 * ({@link dev.steppe.capacity.NodeFit}), which ports, cores and devices are free
 * ({@link dev.steppe.capacity.Occupancy}), and how devices are assigned to requests
 * ({@link dev.steppe.capacity.DeviceAssigner}).
 *
 * <p>Planner and state machine share this code, so that they always agree. Owns no state: free amounts are stored in
 * the columns of {@code state}. Not here: which nodes are feasible ({@code feasible}) and which is best ({@code rank}).
 */
@NullMarked
package dev.steppe.capacity;

import org.jspecify.annotations.NullMarked;
