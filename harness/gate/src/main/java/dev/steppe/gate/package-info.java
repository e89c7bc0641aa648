/**
 * Is one build slower, or more wasteful, than another? The command that answers this for any project's JMH benchmarks,
 * and for Steppe's load tests. Owned by the calling thread.
 *
 * <p>Not here: the decision ({@code compare}), the measured processes ({@code run}) and the code inside them
 * ({@code fork}), the results' formats ({@code report}), and what all command lines share ({@code console}).
 */
@NullMarked
package dev.steppe.gate;

import org.jspecify.annotations.NullMarked;
