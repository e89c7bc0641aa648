package dev.steppe.agent.config;

import dev.steppe.client.network.NetworkConfig;
import dev.steppe.ip.IpNetwork;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the settings of the {@code client} block that concern the networks of allocations. */
final class NetworkSettings {
    private static final NetworkConfig DEFAULT = NetworkConfig.DEFAULT;
    /** The longest name of a network interface in Linux. */
    private static final int NAME_MAX_CHARS = 15;
    /** Leaves one address beside those of the network, the gateway and the broadcast. */
    private static final int HOST_BITS_MIN = 2;

    private NetworkSettings() {}

    static NetworkConfig read(ConfigSection client) {
        String plugins = client.text(
                "cni_path", DEFAULT.pluginPath().stream().map(Path::toString).collect(Collectors.joining(":")));
        List<Path> pluginPath = Arrays.stream(plugins.split(":", -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> path(client, "cni_path", directory))
                .toList();
        String definitions =
                client.text("cni_config_dir", DEFAULT.configDirectory().toString());
        return new NetworkConfig(
                pluginPath.isEmpty() ? DEFAULT.pluginPath() : pluginPath,
                definitions.isEmpty() ? DEFAULT.configDirectory() : path(client, "cni_config_dir", definitions),
                bridgeName(client),
                bridgeSubnet(client),
                client.flag("bridge_network_hairpin_mode", DEFAULT.isHairpin()),
                bindsWildcard(client));
    }

    /** Null if it is not set: the default depends on the client's directory. */
    private static @Nullable Boolean bindsWildcard(ConfigSection client) {
        String name = "bind_wildcard_default_host_network";
        String text = client.text(name, "");
        return text.isEmpty() ? null : client.flag(name, true);
    }

    private static Path path(ConfigSection client, String name, String text) {
        if (text.indexOf('\0') >= 0) {
            client.problem(name, "is no path: it has a null character");
            return Path.of("/");
        }
        return Path.of(text);
    }

    private static String bridgeName(ConfigSection client) {
        String name = client.text("bridge_network_name", DEFAULT.bridgeName());
        if (name.isEmpty()) {
            return DEFAULT.bridgeName();
        } else if (name.length() > NAME_MAX_CHARS
                || !Character.isLetterOrDigit(name.charAt(0))
                || !name.chars().allMatch(c -> c < 128 && (Character.isLetterOrDigit(c) || "-_.".indexOf(c) >= 0))) {
            client.problem(
                    "bridge_network_name",
                    "is no name of an interface: write up to " + NAME_MAX_CHARS
                            + " letters, digits and -_., beginning with a letter or digit");
        }
        return name;
    }

    private static String bridgeSubnet(ConfigSection client) {
        String text = client.text("bridge_network_subnet", DEFAULT.bridgeSubnet());
        IpNetwork subnet = IpNetwork.of(text.isEmpty() ? DEFAULT.bridgeSubnet() : text);
        if (subnet == null || !subnet.isIpv4() || subnet.hostBits() < HOST_BITS_MIN) {
            client.problem(
                    "bridge_network_subnet",
                    "is " + text + "; write an IPv4 network such as " + DEFAULT.bridgeSubnet());
            return DEFAULT.bridgeSubnet();
        }
        return subnet.text();
    }
}
