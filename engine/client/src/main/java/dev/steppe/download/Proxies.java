package dev.steppe.download;

import dev.steppe.connect.WebAddresses;
import io.netty.util.NetUtil;
import io.vertx.core.net.ProxyOptions;
import io.vertx.core.net.ProxyType;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The proxies that {@code http_proxy}, {@code https_proxy} and {@code no_proxy} name, in either case. This machine's
 * loopback addresses are never reached through a proxy.
 */
record Proxies(Map<String, String> environment) {
    private static final int HTTP_PORT = 80;
    private static final int SOCKS_PORT = 1080;

    /** The proxy for a host and port; null if it is reached directly. */
    @Nullable
    ProxyOptions of(boolean isHttps, String host, int port) throws IOException {
        String name = isHttps ? "https_proxy" : "http_proxy";
        String proxy = variable(name);
        return proxy.isEmpty() || isDirect(host.toLowerCase(Locale.ROOT), port) ? null : parse(name, proxy);
    }

    private String variable(String name) {
        String upper = environment.getOrDefault(name.toUpperCase(Locale.ROOT), "");
        return (upper.isEmpty() ? environment.getOrDefault(name, "") : upper).strip();
    }

    private boolean isDirect(String host, int port) {
        if (host.equals("localhost") || isIn(host, "127.0.0.0/8") || isIn(host, "::1")) {
            return true;
        }
        for (String written : variable("no_proxy").toLowerCase(Locale.ROOT).split(",", -1)) {
            String entry = written.strip();
            String suffix = ":" + port;
            boolean hasPort = entry.endsWith(suffix) && !NetUtil.isValidIpV6Address(entry);
            if (matches(host, hasPort ? entry.substring(0, entry.length() - suffix.length()) : entry)) {
                return true;
            }
        }
        return false;
    }

    /** A name stands for itself and its subdomains; with a leading dot, for its subdomains only. */
    private static boolean matches(String host, String entry) {
        String domain = entry.startsWith("*.") ? entry.substring(1) : entry;
        return entry.equals("*")
                || isIn(host, entry)
                || host.equals(domain)
                || (!domain.isEmpty() && host.endsWith(domain.startsWith(".") ? domain : "." + domain));
    }

    /** Whether {@code host} is an IP address in {@code network}, which is an address with or without a prefix. */
    private static boolean isIn(String host, String network) {
        int slash = network.indexOf('/');
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        byte[] base = NetUtil.createByteArrayFromIpAddressString(slash < 0 ? network : network.substring(0, slash));
        if (address == null || base == null || address.length != base.length) {
            return false;
        }
        try {
            int freeBits = slash < 0 ? 0 : base.length * Byte.SIZE - Integer.parseInt(network.substring(slash + 1));
            return new BigInteger(1, address).xor(new BigInteger(1, base)).bitLength() <= freeBits;
        } catch (NumberFormatException e) {
            return false;
        }
    }

    /** The refusal does not quote the value, which may have a password. */
    private static ProxyOptions parse(String name, String proxy) throws IOException {
        IOException refusal = new IOException(
                "the agent's variable " + name + " names no proxy; write http://HOST:PORT or socks5://HOST:PORT");
        URI address;
        try {
            address = new URI(proxy.contains("://") ? proxy : "http://" + proxy);
        } catch (URISyntaxException e) {
            throw refusal;
        }
        boolean isSocks = address.getScheme().startsWith("socks5");
        if (WebAddresses.host(address).isEmpty()
                || !(isSocks || address.getScheme().equals("http"))) {
            throw refusal;
        }
        ProxyOptions options = new ProxyOptions()
                .setType(isSocks ? ProxyType.SOCKS5 : ProxyType.HTTP)
                .setHost(WebAddresses.host(address))
                .setPort(
                        WebAddresses.port(address) >= 0
                                ? WebAddresses.port(address)
                                : isSocks ? SOCKS_PORT : HTTP_PORT);
        String userInfo = WebAddresses.userInfo(address);
        if (userInfo != null) {
            String[] credentials = userInfo.split(":", 2);
            options.setUsername(credentials[0]).setPassword(credentials.length > 1 ? credentials[1] : "");
        }
        return options;
    }
}
