package dev.steppe.agent.config;

import dev.steppe.ip.AddressFault;
import dev.steppe.ip.AddressTemplate;
import dev.steppe.ip.InterfaceAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the settings that name addresses; each may be an {@link AddressTemplate}.
 *
 * @param machine the addresses of this machine
 * @param hasTls without TLS, nothing may leave this machine
 */
record Addresses(List<InterfaceAddress> machine, boolean hasTls) {
    /** The rendered value of the setting {@code name}. */
    String text(ConfigSection section, String name, String whenAbsent) {
        String rendered = render(section, name, section.text(name, whenAbsent));
        return rendered == null ? whenAbsent : rendered;
    }

    /** Renders {@code text}, a value of the setting {@code name}; null after a problem. */
    @Nullable
    String render(ConfigSection section, String name, String text) {
        try {
            return new AddressTemplate(machine).render(text);
        } catch (AddressFault fault) {
            section.problem(name, String.valueOf(fault.getMessage()));
            return null;
        }
    }

    /** The address {@code text} in the setting {@code name}, at which an agent is reached; null after a problem. */
    @Nullable
    HostAddress reached(ConfigSection section, String name, String text, int defaultPort) {
        String rendered = render(section, name, text);
        if (rendered == null) {
            return null;
        }
        HostAddress address = HostAddress.parse(rendered, defaultPort);
        if (address == null) {
            section.problem(name, "has the address " + rendered + "; write HOST or HOST:PORT");
        } else if (!isPermitted(address)) {
            section.problem(
                    name, "is at " + address.host() + ", and connections beyond this machine need a tls section");
            return null;
        }
        return address;
    }

    /** As {@link #reached}, for the port of a server's log, which needs the port after it, too. */
    @Nullable
    HostAddress server(ConfigSection section, String name, String text, int defaultPort) {
        HostAddress address = reached(section, name, text, defaultPort);
        if (address != null && address.port() == HostAddress.PORT_MAX) {
            section.problem(name, "has the address " + text + ", whose port leaves none after it: choose a lower one");
            return null;
        }
        return address;
    }

    boolean isPermitted(HostAddress address) {
        return hasTls || address.isLoopback();
    }

    /** The address that others are most likely to reach this machine at; null if it has no private one. */
    @Nullable
    HostAddress privateAddress(int port) {
        try {
            return HostAddress.parse(new AddressTemplate(machine).render("{{ GetPrivateIP }}"), port);
        } catch (AddressFault none) {
            return null;
        }
    }
}
