/**
 * Which allocations should move, and when? {@link dev.steppe.rebalance.Rebalancer} plans moves towards a goal on one
 * view; the planner checks each of them. {@link dev.steppe.rebalance.MoveRunner}, which the leader agent owns, begins
 * those that were asked for. A {@link dev.steppe.rebalance.DrainSearch} runs on another agent.
 *
 * <p>The moves are stored by {@code fsm}, and made by ordinary plans. See {@code engine/docs/operate/rebalancing.md}.
 */
@NullMarked
package dev.steppe.rebalance;

import org.jspecify.annotations.NullMarked;
