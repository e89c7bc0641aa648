/**
 * Which waiting job gets capacity next? {@link dev.steppe.queue.JobQueue} orders the blocked evaluations, grants freed
 * capacity to the first ones that can use it, and reserves some for jobs that smaller ones would starve.
 *
 * <p>The queue is deterministic, belongs to the leader's broker, and is rebuilt from a view. It only claims amounts:
 * planners say what a job waits with and place it ({@code planner}). See {@code engine/docs/jobs/queue.md}.
 */
@NullMarked
package dev.steppe.queue;

import org.jspecify.annotations.NullMarked;
