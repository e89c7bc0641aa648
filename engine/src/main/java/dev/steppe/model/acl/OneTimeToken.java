package dev.steppe.model.acl;

import dev.steppe.base.Required;

/**
 * A right to fetch the secret of a token once. It is stored under the hash of its own secret.
 *
 * @param sealedSecret the secret of the token, which only the one-time secret {@linkplain Secrets#unseal opens}
 * @param expirationTimeMs since 1970
 */
public record OneTimeToken(String accessorId, String sealedSecret, long expirationTimeMs) {
    /** How long a one-time token is valid. */
    public static final long TTL_MS = 600_000;

    /** Refuses null. */
    public OneTimeToken {
        Required.value("OneTimeToken.accessorId", accessorId);
        Required.value("OneTimeToken.sealedSecret", sealedSecret);
    }
}
