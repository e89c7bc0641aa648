/**
 * How are jobs read, submitted, scaled, stopped and rolled out through the API?
 *
 * <p>The routes validate a request, turn it into a command of the log, and build the response from its outcome.
 * Handlers run on any thread, and use no route of another subject. Not here: parsing jobs ({@code jobspec}), and the
 * routes of allocations and evaluations ({@code agent.routes}).
 */
@NullMarked
package dev.steppe.agent.routes.job;

import org.jspecify.annotations.NullMarked;
