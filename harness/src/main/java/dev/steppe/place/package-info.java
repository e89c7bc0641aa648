/**
 * What would a region do about one evaluation in the world that a file describes?
 *
 * <p>Takes a {@link dev.steppe.place.world.World} and returns a {@link dev.steppe.place.PlaceResult}, which can be
 * printed as text or JSON. The plan is committed in memory only. Not here: options ({@code cli.tools}).
 */
@NullMarked
package dev.steppe.place;

import org.jspecify.annotations.NullMarked;
