package dev.steppe.client.consul;

import dev.steppe.base.Api;
import dev.steppe.base.Internal;
import dev.steppe.base.OperatingFault;
import dev.steppe.client.provider.Provider;
import dev.steppe.client.provider.ProviderConfig;
import dev.steppe.connect.WebAddresses;
import java.net.URI;
import java.net.URISyntaxException;
import org.jspecify.annotations.Nullable;

/**
 * How a client reaches the Consul agent of its machine.
 *
 * @param address with the scheme {@code http} or {@code https}, a host and a port
 * @param token for Consul's ACLs; empty = none
 * @param auth {@code USER:PASSWORD} for a proxy before the agent; empty = none
 * @param timeoutMs of a request that does not block
 */
@Api
public record ConsulConfig(URI address, String token, String auth, Tls tls, long timeoutMs) implements ProviderConfig {
    /** Where Consul listens unless it is told otherwise. */
    public static final String DEFAULT_ADDRESS = "127.0.0.1:8500";

    /** The default of {@code timeoutMs}. */
    public static final long TIMEOUT_MS = 5_000;

    private static final int PORT_MAX = 65_535;

    /**
     * The paths of PEM files for {@code https}; each may be empty.
     *
     * @param caFile empty = the authorities of the JDK
     * @param isVerifying whether the agent's certificate is verified at all
     */
    @Api
    public record Tls(String caFile, String certFile, String keyFile, boolean isVerifying) {
        /** Verifies the agent, and shows no certificate. */
        public static final Tls DEFAULT = new Tls("", "", "", true);
    }

    /** Refuses an address that is not of the stated form. */
    public ConsulConfig {
        if (!isAddress(address)) {
            throw new IllegalArgumentException(address + " is no address such as http://" + DEFAULT_ADDRESS);
        }
    }

    /** An agent without ACLs or certificates of its own. */
    public static ConsulConfig at(URI address) {
        return new ConsulConfig(address, "", "", Tls.DEFAULT, TIMEOUT_MS);
    }

    /**
     * The address in a text such as {@code HOST:PORT} or {@code https://HOST}; null if it is malformed.
     *
     * @param isTls selects the scheme unless the text has {@code https}
     */
    @Internal
    public static @Nullable URI parseAddress(String text, boolean isTls) {
        try {
            URI written = new URI(text.contains("://") ? text : "http://" + text);
            String scheme = isTls && "http".equals(written.getScheme()) ? "https" : written.getScheme();
            int port = WebAddresses.port(written) >= 0 ? WebAddresses.port(written) : "https".equals(scheme) ? 443 : 80;
            URI address = new URI(scheme + "://" + WebAddresses.host(written) + ":" + port);
            boolean isBare = !WebAddresses.host(written).isEmpty()
                    && WebAddresses.userInfo(written) == null
                    && written.getQuery() == null
                    && written.getPath().length() <= 1;
            return isBare && isAddress(address) ? address : null;
        } catch (URISyntaxException e) {
            return null;
        }
    }

    private static boolean isAddress(URI address) {
        return ("http".equals(address.getScheme()) || "https".equals(address.getScheme()))
                && !WebAddresses.host(address).isEmpty()
                && WebAddresses.port(address) > 0
                && WebAddresses.port(address) <= PORT_MAX;
    }

    @Override
    @Internal
    public Provider open(Context context) {
        return new ConsulProvider(this, context);
    }

    @Override
    @Internal
    public void checkFiles() throws OperatingFault {
        ConsulApi.files(this).check();
    }

    /** Without the token and the password. */
    @Override
    public String toString() {
        return "ConsulConfig[" + address + "]";
    }
}
