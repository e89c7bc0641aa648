/**
 * What does replication cost?
 *
 * <p>A client keeps a fixed number of commands in flight in a {@link dev.steppe.bench.raft.GroupUnderLoad} and measures
 * throughput, latency and CPU time, and how much CPU other processes used. Each group has a process of its own, with
 * its own heap and compiler; windows of different groups alternate, so that all are exposed to the same disturbances.
 *
 * <p>Not here: other replicated logs ({@code peer}), and the log alone ({@code log}).
 */
@NullMarked
package dev.steppe.benchmarks.raft;

import org.jspecify.annotations.NullMarked;
