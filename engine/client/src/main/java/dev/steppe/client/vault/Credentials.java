package dev.steppe.client.vault;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.client.provider.DataQuery;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What Vault has issued to one task, and would not issue a second time.
 *
 * @param canLookUp whether the token has Vault's default policy, which lets it read and renew itself
 * @param secrets oldest first; without those that are polled
 */
record Credentials(String token, String namespace, Lease lease, boolean canLookUp, List<Secret> secrets) {
    /** As many as the templates of a task may read. */
    private static final int SECRETS_MAX = 1_000;

    /** Takes a copy. */
    Credentials {
        secrets = List.copyOf(secrets);
    }

    /** A secret that was generated for a query, in Vault's response. */
    record Secret(DataQuery query, JsonNode response, Lease lease) {
        /** Empty if Vault keeps no lease for it, as for most certificates. */
        String leaseId() {
            return response.path("lease_id").asText("");
        }

        boolean endsWithToken() {
            return !leaseId().isEmpty() || response.hasNonNull("auth");
        }

        Secret with(Lease newLease) {
            return new Secret(query, response, newLease);
        }

        @Override
        public String toString() {
            return "Secret[" + lease + "]";
        }
    }

    /** The secret of a query, which may have ended; null if there is none. */
    @Nullable
    Secret secretOf(DataQuery query) {
        return secrets.stream()
                .filter(secret -> secret.query().equals(query))
                .findFirst()
                .orElse(null);
    }

    Credentials with(Lease newLease) {
        return new Credentials(token, namespace, newLease, canLookUp, secrets);
    }

    /** The same with {@code secret} in place of the earlier one of its query. */
    Credentials with(Secret secret) {
        List<Secret> all = new ArrayList<>(secrets);
        all.removeIf(other -> other.query().equals(secret.query()));
        all.add(secret);
        return new Credentials(
                token, namespace, lease, canLookUp, all.subList(Math.max(0, all.size() - SECRETS_MAX), all.size()));
    }

    /** The secrets that remain valid when the token ends. */
    List<Secret> outlivingToken() {
        return secrets.stream().filter(secret -> !secret.endsWithToken()).toList();
    }

    @Override
    public String toString() {
        return "Credentials[" + lease + ", " + secrets.size() + " secrets]";
    }
}
