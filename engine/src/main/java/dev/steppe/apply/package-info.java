/**
 * What may the rules of a subject do in one entry of the log? {@link dev.steppe.apply.ApplyTx} is all that
 * {@code move}, {@code pipeline} and {@code worker} know of the state machine that calls them.
 *
 * <p>The package has no state. Not here: the implementation, and the choice of a command's handler ({@code fsm}).
 */
@NullMarked
package dev.steppe.apply;

import org.jspecify.annotations.NullMarked;
