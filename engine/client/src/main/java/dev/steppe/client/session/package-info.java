/**
 * How does the client of a machine learn what to run, and how do the servers learn what became of it?
 *
 * <p>{@link dev.steppe.client.session.ClientSession} keeps a {@link dev.steppe.client.ClientRuntime} in step with the
 * servers of its region. Its state is owned by the thread that runs it. Not here: how tasks run.
 */
@NullMarked
package dev.steppe.client.session;

import org.jspecify.annotations.NullMarked;
