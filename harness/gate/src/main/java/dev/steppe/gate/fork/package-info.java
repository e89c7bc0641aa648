/**
 * What does an operation cost, seen from inside the measured JVM? A Java agent that counts, and profilers for JMH.
 *
 * <p>The gate copies these classes into that JVM, which may be a Java 11. They therefore use only the language and the
 * library of Java 11, and no other package of Steppe. The agent, the transformer and the profilers are in three class
 * loaders, so whatever one of them uses of another is public. The counters are static, and shared by all threads.
 */
@NullMarked
package dev.steppe.gate.fork;

import org.jspecify.annotations.NullMarked;
