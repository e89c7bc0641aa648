package dev.steppe.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Decides whether the ports of a group's own network are on all addresses of the node. Earlier releases opened them on
 * one address, and an upgrade must not expose them, so the default depends on who created the client's directory.
 */
final class WildcardPorts {
    private static final String MARKER = "wildcard-ports";

    private WildcardPorts() {}

    /** Called before a client first uses {@code directory}. */
    static void markNew(Path directory) throws IOException {
        Files.write(directory.resolve(MARKER), new byte[0]);
    }

    /** As in Nomad, never on a node with host networks. */
    static boolean areOn(ClientConfig config) {
        Boolean stated = config.settings().network().bindsWildcard();
        return config.settings().machine().networks().hostNetworks().isEmpty()
                && (stated == null ? Files.exists(config.directory().resolve(MARKER)) : stated);
    }
}
