/**
 * What does a leader do? It leases evaluations to planners, writes their plans to the log, watches deployments,
 * heartbeats and periodic jobs, collects old rows, removes dead servers, and answers clients and other regions.
 *
 * <p>{@link dev.steppe.leader.AgentWiring} creates the agents of a server. {@link dev.steppe.leader.LeaderAgent} owns
 * the state, except that of the planner, applier and watcher agents. It is built from a view when a server starts to
 * lead and dropped when it stops. Not here: threads, clocks and connections ({@code server}), how a plan is made
 * ({@code planner}).
 */
@NullMarked
package dev.steppe.leader;

import org.jspecify.annotations.NullMarked;
