/**
 * How do whole regions run in one process?
 *
 * <p>{@link dev.steppe.cluster.Federation} starts production servers, logs and links on loopback.
 * {@link dev.steppe.client.link.GatewayClient} sends them requests, and {@link dev.steppe.cluster.SimulatedFleet}
 * simulates the clients on their nodes. Not here: the demo ({@code demo}) and load generation ({@code load}).
 */
@NullMarked
package dev.steppe.cluster;

import org.jspecify.annotations.NullMarked;
