/**
 * How do HTTP requests and responses cross the network?
 *
 * <p>{@link dev.steppe.agent.http.HttpServer} hides Vert.x from the rest of the agent. This package limits connections
 * and the memory of transfers, terminates TLS and forwards requests to other agents. Event loops own the connections.
 * Not here: what a request means ({@code agent.routing}, {@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.http;

import org.jspecify.annotations.NullMarked;
