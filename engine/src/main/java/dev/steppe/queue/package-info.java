/**
 * Which waiting job gets capacity next? {@link dev.steppe.queue.JobQueue} orders the blocked evaluations, grants freed
 * capacity to the first ones that can use it, and reserves some for jobs that smaller ones would starve. Read
 * {@code Calendar}, {@code Offers} and {@code SchedulePass} next; {@code engine/docs/jobs/queue.md} has the rules.
 *
 * <p>A <em>waiter</em> is a waiting job, and a <em>demand</em> the missing allocations of one of its groups. A
 * <em>grant</em> gives it capacity that is free now, a <em>reservation</em> capacity that comes free later; both are
 * <em>claims</em>. A <em>holder</em> is a waiter that reserves, a <em>booking</em> its slots and their times, and an
 * <em>account</em> a quota or a limit. For example, a gang reserves two nodes for noon, and a job that ends at eleven
 * is granted the idle one of them.
 *
 * <p>The queue is deterministic, belongs to the leader's broker, and is rebuilt from a view. It only claims amounts:
 * planners say what a job waits with and place it ({@code planner}).
 */
@NullMarked
package dev.steppe.queue;

import org.jspecify.annotations.NullMarked;
