/**
 * What does each route of Nomad's API do?
 *
 * <p>{@link dev.steppe.agent.routes.ApiRoutes} lists all routes, which have one class for each subject. Handlers run on
 * any thread. Not here: the routes of jobs ({@code agent.routes.job}) and of access control ({@code agent.routes.acl}),
 * the checks before a route ({@code agent.serving}), and the form of the objects ({@code agent.api}).
 */
@NullMarked
package dev.steppe.agent.routes;

import org.jspecify.annotations.NullMarked;
