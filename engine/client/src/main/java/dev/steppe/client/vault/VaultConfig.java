package dev.steppe.client.vault;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.connect.WebAddresses;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How a client reaches Vault.
 *
 * @param authPath where Vault's JWT auth method is mounted, below {@code auth/}
 * @param namespace for tasks that name none; empty = the root
 * @param pollIntervalMs between two reads of a secret that has no lease
 */
@Api
public record VaultConfig(URI address, String authPath, String namespace, long pollIntervalMs, Tls tls)
        implements ProviderConfig {
    public static final String DEFAULT_AUTH_PATH = "jwt-nomad";
    public static final long DEFAULT_POLL_INTERVAL_MS = 60_000;

    /** Refuses an address that is none, and an interval that is not positive. */
    public VaultConfig {
        if (!isAddress(address)) {
            throw new IllegalArgumentException("the address of Vault must be a URL with http or https and a host");
        }
        if (pollIntervalMs <= 0) {
            throw new IllegalArgumentException("pollIntervalMs is " + pollIntervalMs + "; it must be positive");
        }
    }

    /**
     * Files in PEM for an address with https. They are read again after each failed connection.
     *
     * @param authority the certificates that are trusted; null = those of {@code authorities}
     * @param authorities a directory of such files; null = the certificates that the JDK trusts
     * @param certificate of this client, with {@code key}; null = none
     * @param serverName what Vault's certificate must name; empty = the host of the address
     * @param isTrusting whether any certificate is accepted
     */
    public record Tls(
            @Nullable Path authority,
            @Nullable Path authorities,
            @Nullable Path certificate,
            @Nullable Path key,
            String serverName,
            boolean isTrusting) {
        public static final Tls DEFAULT = new Tls(null, null, null, null, "", false);
    }

    /** Whether Vault can have this address. */
    public static boolean isAddress(URI url) {
        return ("https".equals(url.getScheme()) || "http".equals(url.getScheme()))
                && !WebAddresses.host(url).isEmpty()
                && WebAddresses.port(url) <= 0xFFFF
                && WebAddresses.userInfo(url) == null
                && url.getRawQuery() == null;
    }

    @Internal
    @Override
    public Provider open(Context context) {
        return new VaultProvider(this, context);
    }

    @Override
    @Internal
    public void checkFiles() throws OperatingFault {
        VaultConnections.files(this).check();
    }
}
