/**
 * How is one build measured once? Starts JMH or {@code steppe load} in a process, watches the process and the machine,
 * and turns the output into readings. Owned by the calling thread.
 *
 * <p>Not here: what follows from the readings.
 */
@NullMarked
package dev.steppe.gate.run;

import org.jspecify.annotations.NullMarked;
