/**
 * Policies of a group: how its allocations are updated, rescheduled, migrated, kept after a disconnect and scaled.
 *
 * <p>Not here: the job itself ({@code model.job}), and the code that follows the policies ({@code reconcile},
 * {@code leader}).
 */
@Api
@NullMarked
package dev.steppe.model.job.policy;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
