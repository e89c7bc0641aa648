/**
 * Conditions on nodes that jobs and groups can have: constraints rule nodes out, affinities and spreads rank them.
 *
 * <p>Not here: the jobs that carry them ({@code model.job}) and their evaluation ({@code feasible}, {@code rank}).
 */
@Api
@NullMarked
package dev.steppe.model.condition;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
