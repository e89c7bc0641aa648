/**
 * How does a program on any machine ask a running agent, and follow what it has begun?
 *
 * <p>Clients of the HTTP API: single requests, rows by the first digits of their ids, and blocking queries until a
 * change has ended. Not here: the server of that API ({@code agent.serving}), and how a command prints a response
 * ({@code cli.operator}).
 */
@NullMarked
package dev.steppe.agent.remote;

import org.jspecify.annotations.NullMarked;
