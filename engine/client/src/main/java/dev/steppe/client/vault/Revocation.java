package dev.steppe.client.vault;

import java.util.Map;

/**
 * Revokes a token that no task needs any more, and with it its leases. Its file remains until Vault has responded, so
 * that the next client tries again. Owned by the provider's thread.
 */
final class Revocation {
    private final VaultParts parts;
    private final Credentials credentials;
    private final String fileName;
    private final Steps steps;

    private Revocation(VaultParts parts, Credentials credentials) {
        this.parts = parts;
        this.credentials = credentials;
        fileName = parts.files().storeEnded(credentials);
        steps = new Steps(parts.thread());
    }

    static void start(VaultParts parts, Credentials credentials) {
        new Revocation(parts, credentials).request();
    }

    private void request() {
        VaultRequest request =
                VaultRequest.post("auth/token/revoke-self", Map.of()).by(credentials.token(), credentials.namespace());
        steps.await(parts.connections().send(request), response -> {
            if (response.isTransient() && !credentials.lease().hasEnded(parts.epochMs())) {
                steps.retry(this::request);
            } else {
                parts.files().delete(fileName);
            }
        });
    }
}
