package dev.steppe.client.provider;

import java.util.concurrent.CompletionStage;

/** Obtains signed workload identities from the servers. Any thread. */
public interface Identities {
    /**
     * Requests a new token. The servers take audience and lifetime from the job or their own settings, never from the
     * client. The stage fails with a {@code DriverFault} if they refuse or do not respond.
     *
     * @param name of the {@code identity} block, such as {@code default} or {@code vault_default}
     */
    CompletionStage<Token> sign(Workload workload, String name);

    /**
     * A signed identity.
     *
     * @param expiresEpochMs 0 = never
     */
    record Token(String jwt, long expiresEpochMs) {
        @Override
        public String toString() {
            return "Token[expiresEpochMs=" + expiresEpochMs + "]";
        }
    }
}
