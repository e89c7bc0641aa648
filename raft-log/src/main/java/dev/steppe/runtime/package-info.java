/**
 * Runs agents on threads, passes messages between threads, stops a server after a fault and halts the process. No other
 * package starts threads.
 *
 * <p>When an agent fails, its server stops as a whole ({@link dev.steppe.runtime.FailStop}); the owner of the process
 * decides what happens to the process. Threads share only the mailboxes and published values of this package, and log
 * indexes carried in messages. A {@link dev.steppe.runtime.Carrier} is a foreign thread, such as an event loop, that
 * runs agents. {@link dev.steppe.runtime.HeapRoom} lets a computation give up before it fills the heap.
 *
 * <p>Not here: what agents do, files, sockets. Each type names the thread that owns its state.
 */
@NullMarked
package dev.steppe.runtime;

import org.jspecify.annotations.NullMarked;
