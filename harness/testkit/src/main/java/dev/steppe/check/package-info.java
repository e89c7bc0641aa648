/**
 * Which rule in {@code engine/docs/internals/checks.md} does a run break?
 *
 * <p>{@link dev.steppe.check.RaftChecker} and {@link dev.steppe.check.ClientChecker} observe a simulated group after
 * every event and throw {@link dev.steppe.check.InvariantViolated}. They rely on what they observed, not on what
 * members report.
 *
 * <p>Owned by the thread that runs the simulation. Not here: the simulation itself ({@code sim}).
 */
@NullMarked
package dev.steppe.check;

import org.jspecify.annotations.NullMarked;
