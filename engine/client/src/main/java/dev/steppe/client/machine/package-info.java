/**
 * How does a client use the threads and the disk of its machine?
 *
 * <p>{@link dev.steppe.client.machine.ClientMachine} is the interface that a simulation replaces. Beside it are the
 * event loop that owns a client's state, calls and samples that complete on it, and small files that survive a crash.
 * Nothing here decides about an allocation ({@code client}).
 */
@NullMarked
package dev.steppe.client.machine;

import org.jspecify.annotations.NullMarked;
