package dev.steppe.client.vault;

import dev.steppe.client.provider.Identities;

/** What the activities of one provider share. */
record VaultParts(
        VaultConfig config, VaultThread thread, VaultConnections connections, VaultFiles files, Identities identities) {
    /** The wall clock. */
    long epochMs() {
        return System.currentTimeMillis();
    }
}
