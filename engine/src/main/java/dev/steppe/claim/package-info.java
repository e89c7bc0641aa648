/**
 * What must a planner leave to the jobs that wait? The claims that the queue publishes, the amounts that they hold, the
 * order of their jobs, and the rows with the queue's settings and past use ({@code engine/docs/jobs/queue.md}).
 *
 * <p>Claims are immutable, and pass from the leader agent to the planners. The rows are part of the state. Not here:
 * deciding who gets a claim ({@code queue}), and obeying claims ({@code planner}).
 */
@NullMarked
package dev.steppe.claim;

import org.jspecify.annotations.NullMarked;
