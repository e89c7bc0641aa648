package dev.steppe.client.network;

import dev.steppe.base.Api;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What an operator sets for the networks of allocations.
 *
 * @param pluginPath the directories that are searched for CNI plugins, in order
 * @param configDirectory has the definitions of the networks {@code cni/NAME}
 * @param bridgeName the interface of the mode {@code bridge}
 * @param bridgeSubnet the IPv4 addresses on it, such as {@code 172.26.64.0/20}
 * @param isHairpin whether an allocation on the bridge reaches its own mapped ports
 * @param bindsWildcard whether the mapped ports of a node without host networks are on all of its addresses. Null: they
 *     are, unless a release without this setting has created the client's directory
 */
@Api
public record NetworkConfig(
        List<Path> pluginPath,
        Path configDirectory,
        String bridgeName,
        String bridgeSubnet,
        boolean isHairpin,
        @Nullable Boolean bindsWildcard) {
    /** Nomad's defaults, on whose gateway address job files rely, and the directory of Debian's plugins. */
    public static final NetworkConfig DEFAULT = new NetworkConfig(
            List.of(Path.of("/opt/cni/bin"), Path.of("/usr/libexec/cni"), Path.of("/usr/lib/cni")),
            Path.of("/opt/cni/config"),
            "nomad",
            "172.26.64.0/20",
            false);

    /** Takes a copy. */
    public NetworkConfig {
        pluginPath = pluginPath.stream().map(Path::toAbsolutePath).toList();
    }

    /** With the default of {@code bindsWildcard}. */
    public NetworkConfig(
            List<Path> pluginPath, Path configDirectory, String bridgeName, String bridgeSubnet, boolean isHairpin) {
        this(pluginPath, configDirectory, bridgeName, bridgeSubnet, isHairpin, null);
    }
}
