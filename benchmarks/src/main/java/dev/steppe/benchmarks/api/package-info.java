/**
 * How much do many clients of the HTTP API cost?
 *
 * <p>{@link dev.steppe.benchmarks.api.BlockingQueriesMain} holds thousands of reads at an agent in another process, and
 * measures how fast it places jobs meanwhile. {@link dev.steppe.benchmarks.api.RollingJobsMain} gives an agent work
 * while {@code wrk} reads from it. {@link dev.steppe.benchmarks.api.SubmissionsMain} starts servers of any build, or of
 * Nomad, and measures jobs that arrive one by one. {@link dev.steppe.benchmarks.api.TasksMain} does the same for the
 * real tasks of a client.
 */
@NullMarked
package dev.steppe.benchmarks.api;

import org.jspecify.annotations.NullMarked;
