/**
 * How does a leader bound the state and the log? It collects ended rows, finds the budget of the state and what a
 * command adds to it, and requests snapshots that free the disk or shorten a replay.
 *
 * <p>The leader agent owns the state. These classes know no agent and no message between agents. Not here: the refusal
 * of a request that exceeds the budget ({@code leader}), and where collected allocations are kept ({@code archive}).
 */
@NullMarked
package dev.steppe.leader.retention;

import org.jspecify.annotations.NullMarked;
