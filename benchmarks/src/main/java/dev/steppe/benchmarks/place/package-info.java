/**
 * What do scheduling and apply cost, and how well does the planner pack?
 *
 * <p>Not here: the benchmark of the planner alone ({@code dev.steppe.bench.place} in the harness), and replication and
 * HTTP, which {@code steppe load} measures.
 */
@NullMarked
package dev.steppe.benchmarks.place;

import org.jspecify.annotations.NullMarked;
