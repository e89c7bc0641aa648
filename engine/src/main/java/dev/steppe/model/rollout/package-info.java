/**
 * Deployments: the progress of a job version in one region, and that region's part in a multi-region rollout.
 *
 * <p>{@link dev.steppe.model.rollout.RolloutLattice} has the allowed transitions, which apply, the federation and the
 * plugin share. Not here: what moves a deployment ({@code leader.job}, {@code region}, {@code multiregion}) and its
 * allocations ({@code model.placement}).
 */
@Api
@NullMarked
package dev.steppe.model.rollout;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
