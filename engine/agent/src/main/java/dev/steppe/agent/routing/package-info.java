/**
 * What is a route, and how does a request reach it?
 *
 * <p>A {@link dev.steppe.agent.routing.Route} declares its path, inputs and result. Requests are dispatched and checked
 * from one table of routes, from which the OpenAPI document is made too. Not here: the routes themselves
 * ({@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.routing;

import org.jspecify.annotations.NullMarked;
