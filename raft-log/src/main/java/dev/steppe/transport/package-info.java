/**
 * Framed, ordered links between two parties that know each other's identity.
 *
 * <p>A frame arrives whole and at most once, in the order in which one thread offered it; a link that ends may lose
 * frames under way without reporting which. Each refusal and each end of a link comes with a plain message. Builds of
 * different versions can connect: a link knows which messages and which level of state its peer supports. One transport
 * serves one lane: Raft never shares a transport with other traffic.
 *
 * <p>Not here: the meaning of frames ({@code raft.message}), sockets ({@code transport.tcp}), the simulated network
 * ({@code transport.memory}). Holds no state.
 */
@Api
@NullMarked
package dev.steppe.transport;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
