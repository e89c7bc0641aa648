/**
 * Which work waits without an allocation, and what is its next name? The backlogs, in which tasks wait as compact rows,
 * and the names of arrays that hand-overs have taken ({@code engine/docs/internals/hand-over.md}).
 *
 * <p>The rows are part of the state, so only the apply agent writes them, through {@code fsm}. Not here: who gets freed
 * capacity ({@code queue}), and the placement itself ({@code fsm}).
 */
@NullMarked
package dev.steppe.backlog;

import org.jspecify.annotations.NullMarked;
