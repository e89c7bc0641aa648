/**
 * TLS material and the check of certificates: which {@link dev.steppe.transport.PeerName} a chain proves, or why it
 * proves none.
 *
 * <p>Reads the files with authorities, chain, key and revocation lists, and creates engines for TLS 1.3 with mutual
 * authentication. The files can be reloaded while links are up; if they are invalid then, the earlier material remains.
 * No secret is printed, logged or put into an exception.
 *
 * <p>The current material is published by one volatile store; everything else is immutable. Not here: sockets
 * ({@code transport.tcp}), which role is permitted on which lane ({@link dev.steppe.transport.PeerPolicy}).
 */
@Api
@NullMarked
package dev.steppe.transport.tls;

import dev.steppe.base.Api;
import org.jspecify.annotations.NullMarked;
