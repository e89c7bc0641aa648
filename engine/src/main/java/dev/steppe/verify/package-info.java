/**
 * Which parts of a plan are still valid in a newer view? See {@link dev.steppe.verify.PlanVerifier}. Apply verifies
 * each plan at the index of its entry.
 *
 * <p>Input: a plan and a {@link dev.steppe.state.VerifyView}. Output: a {@link dev.steppe.verify.PlanVerdict}. Holds no
 * state beyond one plan. Not here: the effects of a plan ({@code fsm}), the choice of nodes ({@code rank}).
 */
@NullMarked
package dev.steppe.verify;

import org.jspecify.annotations.NullMarked;
