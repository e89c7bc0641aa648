/**
 * How does one version of a job move over several regions without a central coordinator? This is the watcher plugin
 * that Steppe brings.
 *
 * <p>One region coordinates a submission (probe, stage, start); afterwards the leader of every region runs the same
 * level-triggered evaluator: read all regions, then take the next step. The watcher agent owns the state; nothing
 * survives {@code onStop}. Not here: messages between regions ({@code region}), the effect of a step ({@code fsm}), the
 * deployment within one region ({@code leader.job}, {@code reconcile}).
 */
@NullMarked
package dev.steppe.multiregion;

import org.jspecify.annotations.NullMarked;
