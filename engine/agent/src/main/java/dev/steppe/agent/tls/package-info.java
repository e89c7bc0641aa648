/**
 * How do the machines of a cluster get certificates?
 *
 * <p>{@link dev.steppe.agent.tls.CertificateAuthority} makes them with the JDK alone. Not here: their check, which is
 * that of the transport.
 */
@NullMarked
package dev.steppe.agent.tls;

import org.jspecify.annotations.NullMarked;
