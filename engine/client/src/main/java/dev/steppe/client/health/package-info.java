/**
 * Does a service work, and is an allocation healthy?
 *
 * <p>The probes run one HTTP, gRPC, TCP or script check, and block the worker that calls them.
 * {@link dev.steppe.client.health.HealthTracker} belongs to the client's thread. Not here: when checks run, and what
 * follows a failure ({@code client}).
 */
@NullMarked
package dev.steppe.client.health;

import org.jspecify.annotations.NullMarked;
