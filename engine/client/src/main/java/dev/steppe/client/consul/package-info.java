/**
 * How do an agent and its node's services reach the Consul agent, and Consul's services and keys the node's templates?
 *
 * <p>{@link dev.steppe.client.consul.ConsulConfig} is the entry point. The registrar's thread owns what is registered,
 * and one event loop runs all requests. Not here: which services an allocation has, and Consul's service mesh.
 */
@NullMarked
package dev.steppe.client.consul;

import org.jspecify.annotations.NullMarked;
