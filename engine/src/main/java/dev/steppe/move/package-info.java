/**
 * How does an allocation move to another node? The rows of moves, the rules for what may move, and the commands that
 * take a move from phase to phase ({@code engine/docs/internals/moves.md}).
 *
 * <p>The rows are part of the state, so only the apply agent writes them, through {@code fsm}. Any thread may apply the
 * rules to a view. Not here: choosing moves ({@code search}), and pacing them on the leader ({@code rebalance}).
 */
@NullMarked
package dev.steppe.move;

import org.jspecify.annotations.NullMarked;
