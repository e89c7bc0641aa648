/**
 * When has a batch job ended, and which jobs may start then? The rows of runs, outcomes, dependencies and gates, and
 * the rules that release, cancel and resume jobs ({@code engine/docs/jobs/dependencies.md}).
 *
 * <p>The rows are part of the state, so only the apply agent writes them, through {@code fsm}. Any thread may read them
 * from a view. Not here: storing the versions of jobs ({@code fsm}), and the leader's watch over gates
 * ({@code leader.job}).
 */
@NullMarked
package dev.steppe.pipeline;

import org.jspecify.annotations.NullMarked;
