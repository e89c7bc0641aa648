/**
 * How many tasks does Steppe run, compared with a queue in a database?
 *
 * <p>Every system is durable, and has the same slots and the same work. The peer has the settings that its
 * documentation recommends for throughput.
 *
 * <p>Not here: the work itself ({@code dev.steppe.bench.task} in the harness), and the processes of jobs ({@code api}).
 */
@NullMarked
package dev.steppe.benchmarks.task;

import org.jspecify.annotations.NullMarked;
