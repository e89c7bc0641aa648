/**
 * How does a rollout move from region to region?
 *
 * <p>Starts one cluster per region in this process, submits a job twice and observes the rollout of the second version,
 * or carries out a {@link dev.steppe.demo.RolloutScript}. Everything in the {@link dev.steppe.demo.DemoReport} comes
 * from applied entries. Owned by the calling thread. Not here: options and output ({@code cli.tools}), servers and
 * nodes ({@code cluster}).
 */
@NullMarked
package dev.steppe.demo;

import org.jspecify.annotations.NullMarked;
