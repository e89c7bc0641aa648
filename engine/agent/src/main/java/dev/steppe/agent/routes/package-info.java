/**
 * What does each route of Nomad's API do?
 *
 * <p>{@link dev.steppe.agent.routes.ApiServer} serves the regions of one process; {@code ApiRoutes} lists all routes,
 * which have one class for each subject. Handlers run on any thread. Not here: the transport ({@code agent.http}), and
 * the form of the objects ({@code agent.api}).
 */
@NullMarked
package dev.steppe.agent.routes;

import org.jspecify.annotations.NullMarked;
