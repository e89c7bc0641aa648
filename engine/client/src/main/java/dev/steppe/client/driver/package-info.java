/**
 * How does a client run a task, whatever the task is: a process, a container, or something else?
 *
 * <p>{@link dev.steppe.client.driver.TaskDriver} is the interface that drivers implement. They are found by
 * {@link java.util.ServiceLoader} and own the state of what they run, so that tasks outlive their client.
 * {@link dev.steppe.client.driver.TaskDriverContract} tests an implementation. Not here: when tasks start, restart and
 * stop, which the client decides.
 */
@Api
@NullMarked
package dev.steppe.client.driver;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
