package dev.steppe.client.provider;

import dev.steppe.jobspec.GroupSettings.Check;

/**
 * A check with all variables replaced, and the place that it probes. The client's probe and the definition for Consul
 * are both made from this value.
 *
 * @param port 0 for a script, and for a check that names no port
 */
public record ResolvedCheck(Check check, String address, int port) {
    public boolean isScript() {
        return check.kind().equals("script");
    }

    /** {@code HOST:PORT}, with brackets around an IPv6 address. */
    public String endpoint() {
        return (address.contains(":") ? "[" + address + "]" : address) + ":" + port;
    }

    /** What an HTTP check requests. */
    public String url() {
        String path = check.request().path();
        return check.request().protocol() + "://" + endpoint() + (path.startsWith("/") ? path : "/" + path);
    }
}
