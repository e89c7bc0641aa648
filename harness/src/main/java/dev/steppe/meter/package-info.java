/**
 * How much processor time and heap did the threads of a JVM use between two moments?
 *
 * <p>A {@link dev.steppe.meter.ProcessorMeter} takes immutable samples, and the difference of two is the measurement.
 *
 * <p>Not here: the load of other processes ({@code doctor}), and whom a thread works for ({@code load}).
 */
@NullMarked
package dev.steppe.meter;

import org.jspecify.annotations.NullMarked;
