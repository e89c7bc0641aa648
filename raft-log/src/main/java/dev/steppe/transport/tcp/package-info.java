/**
 * Links over TCP, with Netty, under TLS 1.3 with mutual authentication.
 *
 * <p>A connection becomes a link only after its certificate has named a peer that is permitted on the lane and both
 * sides have exchanged their identities, within a deadline; refusals are reported to the audit. A link ends after two
 * heartbeats of silence, is not read while its receiver cannot accept frames, and is dialled again with full jitter.
 * Without TLS only loopback addresses are permitted, and only if the configuration allows them.
 *
 * <p>All state belongs to the event loop except each link's outbox, which any thread fills. Not here: the frame format
 * ({@code transport}), what certificates prove ({@code transport.tls}).
 */
@Api
@NullMarked
package dev.steppe.transport.tcp;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
