/**
 * Does a driver run a real job?
 *
 * <p>{@link dev.steppe.check.driver.JobRun} places a job with an engine and runs it with a client, both inside the
 * test's process. Not here: the contract of a single driver, {@link dev.steppe.client.driver.TaskDriverContract}.
 */
@Api
@NullMarked
package dev.steppe.check.driver;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
