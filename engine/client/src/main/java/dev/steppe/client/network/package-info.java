/**
 * How does an allocation get a network of its own, and how is that removed again?
 *
 * <p>{@link dev.steppe.client.network.AllocationNetworks} creates a network namespace for an allocation, lets CNI
 * plugins connect it, and keeps on disk what their removal needs. Its methods block and run on workers. Not here: when
 * an allocation needs its network, and how a driver puts a task into the namespace.
 */
@NullMarked
package dev.steppe.client.network;

import org.jspecify.annotations.NullMarked;
