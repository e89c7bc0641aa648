/**
 * The replicated state machine: applies the commands of the log deterministically. A command that cannot be carried out
 * has a refusal as its outcome, never an exception.
 *
 * <p>Owned by the apply agent, which passes it the entries of the log in order and returns the outcomes to their
 * proposers; a view is published after each batch. One class for each family of commands. Not here: storage of rows
 * ({@code state}), verification of plans ({@code verify}), the rules of {@code move}, {@code pipeline} and
 * {@code worker}, which it calls, and the leader's tasks ({@code leader}).
 */
@NullMarked
package dev.steppe.fsm;

import org.jspecify.annotations.NullMarked;
