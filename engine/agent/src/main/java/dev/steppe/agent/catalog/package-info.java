/**
 * Which instances does a service have now? Clients store their registrations with the states of their tasks; each agent
 * derives its own catalog from these rows and from the status of allocations and nodes, on the thread of its feed.
 * Nothing here writes to the log. The routes are in {@code agent.routes}.
 */
@NullMarked
package dev.steppe.agent.catalog;

import org.jspecify.annotations.NullMarked;
