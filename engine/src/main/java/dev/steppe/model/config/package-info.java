/**
 * Settings that operators make for a whole region: ranking of nodes, preemption and node pools.
 *
 * <p>Not here: the requirements of a single job ({@code model.job}).
 */
@Api
@NullMarked
package dev.steppe.model.config;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
