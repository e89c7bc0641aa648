/**
 * Volumes registered in a region, as opposed to volumes that only their node knows.
 *
 * <p>Not here: a group's volume requests ({@code model.job.need}) and whether they can be met ({@code feasible}).
 */
@Api
@NullMarked
package dev.steppe.model.volume;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
