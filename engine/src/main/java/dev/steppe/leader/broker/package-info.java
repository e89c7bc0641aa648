/**
 * Which evaluation does a planner get next?
 *
 * <p>{@link dev.steppe.leader.broker.EvalBroker} orders the open evaluations of a region, and leases at most one of
 * each job at a time. The leader agent owns it. Time is an argument, and effects are output. Not here: which planner
 * gets a lease ({@code leader}), and evaluations that wait for capacity ({@code queue}).
 */
@NullMarked
package dev.steppe.leader.broker;

import org.jspecify.annotations.NullMarked;
