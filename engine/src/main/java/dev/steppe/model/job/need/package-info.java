/**
 * Requirements of tasks and groups besides CPU, memory and disk: cores, ports, devices, volumes and task lifecycle.
 *
 * <p>Not here: what nodes offer ({@code model.node}) and what an allocation was assigned ({@code model.placement}).
 */
@Api
@NullMarked
package dev.steppe.model.job.need;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
