package dev.steppe.transport.tls;

import dev.steppe.base.Internal;
import dev.steppe.transport.PeerName;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking the chain of a caller, who need not be a member.
 *
 * @param refusal why the chain proves nothing; empty if it is valid
 * @param name null if the holder is no member
 * @param hasUri whether the certificate has a URI of any scheme
 * @param notAfterMs wall-clock milliseconds since 1970 at which the first certificate of a valid path expires
 */
@Internal
public record CallerVerdict(String refusal, @Nullable PeerName name, boolean hasUri, long notAfterMs) {}
