/**
 * What does a leader do for jobs between their evaluations? It advances and fails deployments, launches periodic jobs,
 * notices the end of jobs that others await, and sends work that cannot start back to the queue.
 *
 * <p>The leader agent owns the state. These classes read views and emit commands; they know no agent and no message
 * between agents. Not here: rollouts over regions ({@code region}).
 */
@NullMarked
package dev.steppe.leader.job;

import org.jspecify.annotations.NullMarked;
