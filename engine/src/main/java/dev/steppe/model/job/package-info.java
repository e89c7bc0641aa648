/**
 * Job specifications: jobs, task groups, tasks, update policies and region lists as immutable values, and their
 * validation.
 *
 * <p>Fields that Steppe does not interpret are stored as {@link dev.steppe.model.job.Opaque} bytes and returned
 * unchanged. Not here: JSON ({@code jobspec}), the binary encoding ({@code codec}), and the allocations and deployments
 * of a job ({@code model.placement}, {@code model.rollout}).
 */
@Api
@NullMarked
package dev.steppe.model.job;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
