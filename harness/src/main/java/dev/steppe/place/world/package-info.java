/**
 * Which nodes, jobs and allocations does a world file describe?
 *
 * <p>{@link dev.steppe.place.world.WorldReader} yields a world, or problems with line and column. Readers are owned by
 * the calling thread. Not here: the format of jobs ({@code jobspec}).
 */
@NullMarked
package dev.steppe.place.world;

import org.jspecify.annotations.NullMarked;
