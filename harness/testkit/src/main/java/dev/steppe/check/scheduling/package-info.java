/**
 * Does an embedder's {@link dev.steppe.rank.Scorer} or {@link dev.steppe.feasible.FeasibilityCheck} keep its contract?
 * For use in the embedder's tests: {@code assertEquals(List.of(), ScorerContract.breaches(new MyScorer(), 1))}.
 *
 * <p>Not here: whether the extension's answers are useful.
 */
@Api
@NullMarked
package dev.steppe.check.scheduling;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
