/**
 * TEST: proofs about the whole scheduler. Worlds are drawn from seeds; the planner's answers are held against a plain
 * search that knows only {@code engine/docs/start/concepts.md#how-steppe-schedules}, and against what the applier and
 * the state machine say to them.
 *
 * <p>The searches here share no code with the packages that they check: they are slow and obvious.
 */
@NullMarked
package dev.steppe.oracle;

import org.jspecify.annotations.NullMarked;
