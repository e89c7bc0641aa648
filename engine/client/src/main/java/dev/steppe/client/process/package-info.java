/**
 * How does a client run plain processes that outlive it, and how does it learn their exit codes later?
 *
 * <p>The drivers {@code raw_exec}, {@code exec} and {@code java}. A supervisor, which is a small JVM of its own, starts
 * the tasks, rotates their output and outlives the client; files in the driver's directory tell any later client what
 * happened. Linux only.
 */
@NullMarked
package dev.steppe.client.process;

import org.jspecify.annotations.NullMarked;
