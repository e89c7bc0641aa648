/**
 * Results of scheduling: evaluations, plans (proposals that verification may reject) and allocations.
 *
 * <p>Not here: deployments and rollouts ({@code model.rollout}); the queue of evaluations, and who plans, verifies and
 * applies ({@code leader}, {@code planner}, {@code applier}, {@code fsm}).
 */
@Api
@NullMarked
package dev.steppe.model.placement;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
