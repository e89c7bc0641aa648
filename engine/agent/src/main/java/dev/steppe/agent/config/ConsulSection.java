package dev.steppe.agent.config;

import dev.steppe.client.ClientSettings;
import dev.steppe.client.consul.ConsulConfig;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the {@code consul} block of an agent. Consul's own variables of the environment provide the defaults. Without
 * an address from either, the agent uses no Consul.
 */
public final class ConsulSection {
    private static final String ADDRESS_VARIABLE = "CONSUL_HTTP_ADDR";
    private static final String ADDRESS = "address";
    private static final String OFF = "off";
    private static final String UNUSED = "Consul is not used";

    private final ConfigSection section;
    private final List<Path> secretFiles = new ArrayList<>();
    private @Nullable ConsulConfig consul;

    ConsulSection(ConfigSection root) {
        section = root.defaultSection("consul");
    }

    /** The environment for an agent that has its process to itself, and therefore looks for Consul by default. */
    public static Map<String, String> withDefaultAddress(Map<String, String> environment) {
        Map<String, String> completed = new HashMap<>(environment);
        completed.compute(
                ADDRESS_VARIABLE,
                (name, value) -> value == null || value.isEmpty() ? ConsulConfig.DEFAULT_ADDRESS : value);
        return completed;
    }

    /** What the environment alone says; adds to {@code problems} what is wrong with it. */
    public static Optional<ConsulConfig> of(Map<String, String> environment, List<String> problems) {
        ConfigSources sources = new ConfigSources(List.of(), environment, Map.of());
        ConsulConfig config = new ConsulSection(sources.root()).read(new Addresses(List.of(), false));
        problems.addAll(sources.problems());
        problems.addAll(sources.warnings());
        return Optional.ofNullable(config);
    }

    /** Adds Consul to the settings of a client, and hides its key and token from tasks. */
    ClientSettings.Builder addTo(ClientSettings.Builder settings, Addresses addresses) {
        consul = read(addresses);
        Optional.ofNullable(consul).ifPresent(settings::provider);
        secretFiles.forEach(settings::hide);
        return settings;
    }

    /** Null if the agent does not register itself. Follows {@link #addTo}. */
    @Nullable
    ConsulAdvertisement advertisement() {
        // Without Consul the settings are still validated.
        ConsulAdvertisement advertisement = ConsulAdvertisement.read(
                section,
                consul != null ? consul : ConsulConfig.at(URI.create("http://" + ConsulConfig.DEFAULT_ADDRESS)));
        return section.flag("auto_advertise", true) && consul != null ? advertisement : null;
    }

    /** Null if the client is to use no Consul. */
    private @Nullable ConsulConfig read(Addresses addresses) {
        String written = addresses.text(section, ADDRESS, variable(ADDRESS_VARIABLE));
        boolean isTls = section.flag("ssl", flag("CONSUL_HTTP_SSL", false));
        String token = section.secret("token", token());
        String auth = section.secret("auth", variable("CONSUL_HTTP_AUTH"));
        ConsulConfig.Tls tls = tls();
        long timeoutMs = section.timeMs("timeout", ConsulConfig.TIMEOUT_MS);
        String namespace = section.text("namespace", "default");
        warnOfTheRest();
        if (timeoutMs <= 0) {
            section.problem("timeout", "must be at least 1ms");
        }
        if (!token.chars().allMatch(c -> c > ' ' && c <= '~')) {
            section.problem("token", "has a character that no token of Consul has");
        }
        if (written.isEmpty() || written.equals(OFF)) {
            return null;
        } else if (written.startsWith("unix:")) {
            section.warn(ADDRESS, "is a Unix socket, so " + UNUSED + ": write HOST:PORT");
            return null;
        } else if (!namespace.isEmpty() && !namespace.equals("default")) {
            section.warn("namespace", "needs Consul Enterprise, which Steppe does not support, so " + UNUSED);
            return null;
        }
        URI address = ConsulConfig.parseAddress(written, isTls);
        if (address == null) {
            section.problem(ADDRESS, "(or " + ADDRESS_VARIABLE + ") must be HOST:PORT, https://HOST:PORT or " + OFF);
            return null;
        }
        if (address.getScheme().equals("http") && !(tls.caFile() + tls.certFile()).isEmpty()) {
            section.warn("ssl", "is false, so the certificates are ignored and the connection is not encrypted");
        }
        return new ConsulConfig(address, token, auth, tls, timeoutMs);
    }

    private ConsulConfig.Tls tls() {
        String caFile = section.text("ca_file", variable("CONSUL_CACERT"));
        String certFile = section.text("cert_file", variable("CONSUL_CLIENT_CERT"));
        String keyFile = section.text("key_file", variable("CONSUL_CLIENT_KEY"));
        if (certFile.isEmpty() != keyFile.isEmpty() || keyFile.indexOf('\0') >= 0) {
            section.problem(
                    certFile.isEmpty() ? "cert_file" : "key_file", "is missing: name a certificate and its key");
        } else if (!keyFile.isEmpty()) {
            secretFiles.add(Path.of(keyFile));
        }
        return new ConsulConfig.Tls(
                caFile, certFile, keyFile, section.flag("verify_ssl", flag("CONSUL_HTTP_SSL_VERIFY", true)));
    }

    private String token() {
        String file = variable("CONSUL_HTTP_TOKEN_FILE");
        if (file.isEmpty()) {
            return variable("CONSUL_HTTP_TOKEN");
        }
        try {
            secretFiles.add(Path.of(file));
            return Files.readString(Path.of(file)).strip();
        } catch (IOException | InvalidPathException e) {
            section.problem("token", "cannot be read from CONSUL_HTTP_TOKEN_FILE: " + e);
            return "";
        }
    }

    private String variable(String name) {
        return section.environment().getOrDefault(name, "");
    }

    private boolean flag(String name, boolean whenAbsent) {
        String value = variable(name).toLowerCase(Locale.ROOT);
        return whenAbsent
                ? !List.of("0", "f", "false").contains(value)
                : List.of("1", "t", "true").contains(value);
    }

    private void warnOfTheRest() {
        ignore("client_auto_join server_auto_join", "agents do not find servers through Consul");
        ignore("grpc_address grpc_ca_file share_ssl", "Steppe has no service mesh");
        ignore(
                "allow_unauthenticated service_auth_method task_auth_method service_identity task_identity",
                "the services and templates of all jobs use consul.token");
    }

    private void ignore(String names, String reason) {
        List.of(names.split(" ", -1)).forEach(name -> section.ignore(name, reason));
    }
}
