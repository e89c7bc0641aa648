/**
 * Which nodes and jobs do load tests, benchmarks and the simulation use?
 *
 * <p>{@link dev.steppe.workload.Workload} generates them from a seed, with the same result on every machine. The other
 * generators draw the uniform fleets and jobs of the load profiles that measure one thing. Not here: servers, and when
 * jobs arrive.
 */
@NullMarked
package dev.steppe.workload;

import org.jspecify.annotations.NullMarked;
