/**
 * What does a leader do? It answers clients and other regions, leases evaluations to planners, writes their plans to
 * the log, and removes dead servers.
 *
 * <p>{@link dev.steppe.leader.AgentWiring} creates the agents of a server. {@link dev.steppe.leader.LeaderAgent} owns
 * the state, except that of the planner, applier and watcher agents. It is built from a view when a server starts to
 * lead and dropped when it stops. Not here: the order of evaluations and the duties that watch jobs, nodes and the size
 * of the state (the sub-packages), threads and clocks ({@code server}), how a plan is made ({@code planner}).
 */
@NullMarked
package dev.steppe.leader;

import org.jspecify.annotations.NullMarked;
