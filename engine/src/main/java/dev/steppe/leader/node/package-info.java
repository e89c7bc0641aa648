/**
 * How does a leader look after nodes? It tracks their heartbeats and registrations, drains them, and derives what their
 * clients should run.
 *
 * <p>The leader agent owns the state. These classes read views and emit commands; they know no agent and no message
 * between agents. Not here: the requests of clients ({@code leader}).
 */
@NullMarked
package dev.steppe.leader.node;

import org.jspecify.annotations.NullMarked;
