/**
 * How does a request reach the leader of a region's servers?
 *
 * <p>{@link dev.steppe.client.link.GatewayClient} keeps connections to the servers, follows the leader and learns of
 * new servers. Owned by the thread that polls it. Not here: what a client requests ({@code client.session}).
 */
@NullMarked
package dev.steppe.client.link;

import org.jspecify.annotations.NullMarked;
