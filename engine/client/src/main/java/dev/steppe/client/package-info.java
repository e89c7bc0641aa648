/**
 * How does a machine run the allocations that were assigned to it?
 *
 * <p>{@link dev.steppe.client.ClientRuntime} is the entry point: it is told what to run, and reports states, events and
 * health to a {@link dev.steppe.client.ClientListener}. One thread owns all state; what may block runs on a few
 * workers. Threads, files and sockets are reached only through {@link dev.steppe.client.machine.ClientMachine}. Tasks
 * go on when the client ends, and the next one finds them. Not here: the connection to servers
 * ({@code client.session}), and how a task is run ({@code client.driver}).
 */
@NullMarked
package dev.steppe.client;

import org.jspecify.annotations.NullMarked;
