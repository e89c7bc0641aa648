/**
 * How do the machines of a cluster get certificates, and when do those need attention?
 *
 * <p>{@link dev.steppe.agent.tls.CertificateAuthority} issues and revokes them in a directory, and
 * {@link dev.steppe.agent.tls.CertificateWatch} reloads and watches those of an agent. Not here: reading and checking
 * them, which the transport does for links and HTTP alike.
 */
@NullMarked
package dev.steppe.agent.tls;

import org.jspecify.annotations.NullMarked;
