package dev.steppe.agent.config;

import dev.steppe.client.ClientSettings;
import dev.steppe.client.vault.VaultConfig;
import dev.steppe.jobspec.TaskVault;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads what clients use of the {@code vault} block of an agent. {@link IdentityConfig} has the servers' part. */
final class VaultSection {
    private static final String DEFAULT_ADDRESS = "https://vault.service.consul:8200";
    private static final long POLL_INTERVAL_MIN_MS = 1_000;
    private static final List<String> OF_TOKEN_LOGIN =
            List.of("token", "create_from_role", "allow_unauthenticated", "task_token_ttl");

    private final ConfigSection section;

    VaultSection(ConfigSection root) {
        section = root.defaultSection("vault");
    }

    /** Adds Vault to the settings if the block enables it, and hides the client's key from tasks. */
    ClientSettings.Builder addTo(ClientSettings.Builder settings) {
        VaultConfig config = read();
        if (config == null) {
            return settings;
        }
        Path key = config.tls().key();
        return (key == null ? settings : settings.hide(key)).provider(config);
    }

    private @Nullable VaultConfig read() {
        for (String name : OF_TOKEN_LOGIN) {
            section.ignore(name, "tasks log in with their workload identity, at a role of Vault's JWT auth method");
        }
        boolean isEnabled = section.flag("enabled", false);
        String address = section.text("address", DEFAULT_ADDRESS);
        String authPath = section.text("jwt_auth_backend_path", VaultConfig.DEFAULT_AUTH_PATH);
        String namespace = section.text("namespace", "");
        long pollIntervalMs = section.timeMs("poll_interval", VaultConfig.DEFAULT_POLL_INTERVAL_MS);
        VaultConfig.Tls tls = new VaultConfig.Tls(
                path("ca_file"),
                path("ca_path"),
                path("cert_file"),
                path("key_file"),
                section.text("tls_server_name", ""),
                section.flag("tls_skip_verify", false));
        if (!isEnabled) {
            return null;
        }
        if (pollIntervalMs < POLL_INTERVAL_MIN_MS) {
            section.problem("poll_interval", "must be at least 1s");
        }
        if (!TaskVault.isNamespace(namespace)) {
            section.problem("namespace", "must consist of ASCII characters, without spaces");
        }
        if ((tls.certificate() == null) != (tls.key() == null)) {
            section.problem(
                    tls.key() == null ? "key_file" : "cert_file",
                    "is missing: a client certificate needs cert_file and key_file");
        }
        URI url = url(address);
        if (url == null) {
            section.problem("address", "must be a URL such as https://vault.example.com:8200");
            return null;
        }
        return new VaultConfig(url, authPath, namespace, pollIntervalMs, tls);
    }

    private @Nullable Path path(String name) {
        String text = section.text(name, "");
        try {
            return text.isEmpty() ? null : Path.of(text).toAbsolutePath();
        } catch (InvalidPathException malformed) {
            section.problem(name, "is not a path: " + malformed.getReason());
            return null;
        }
    }

    private static @Nullable URI url(String text) {
        try {
            URI url = new URI(text);
            return VaultConfig.isAddress(url) ? url : null;
        } catch (URISyntaxException malformed) {
            return null;
        }
    }
}
