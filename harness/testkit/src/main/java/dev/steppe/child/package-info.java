/**
 * How does a test or a benchmark run a server in a process of its own?
 *
 * <p>{@link dev.steppe.child.ChildServer} owns the process and its output.
 *
 * <p>Not here: the server's command line and configuration, and the meaning of what it prints.
 */
@NullMarked
package dev.steppe.child;

import org.jspecify.annotations.NullMarked;
