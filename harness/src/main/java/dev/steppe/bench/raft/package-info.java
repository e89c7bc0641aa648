/**
 * What does a commit of the replicated log cost?
 *
 * <p>A client keeps a fixed number of commands in flight in a {@link dev.steppe.bench.raft.GroupUnderLoad} and measures
 * throughput, latency and CPU time. Owned by the client's thread.
 *
 * <p>Not here: other replicated logs, which the module {@code benchmarks} measures with the same client.
 */
@NullMarked
package dev.steppe.bench.raft;

import org.jspecify.annotations.NullMarked;
