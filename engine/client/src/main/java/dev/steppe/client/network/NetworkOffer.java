package dev.steppe.client.network;

import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** The modes of networks that this machine can set up at one moment, and what keeps it from the others. */
public final class NetworkOffer {
    /** The mode whose namespaces are connected to a bridge of the node. */
    public static final String BRIDGE = "bridge";

    /** The mode whose namespaces are connected to nothing. */
    public static final String NONE = "none";

    private static final String CNI = "cni";
    private static final int OBSTACLE_MAX_CHARS = 500;

    private final NetworkConfig config;
    private final SortedMap<String, CniNetwork> networks = new TreeMap<>();
    /** By mode. That of {@code cni} is for all names that are not defined. */
    private final SortedMap<String, String> obstacles = new TreeMap<>();

    private NetworkOffer(NetworkConfig config) {
        this.config = config;
    }

    /** Looks at files only; starts no program. */
    public static NetworkOffer of(NetworkConfig config) throws IOException {
        NetworkOffer offer = new NetworkOffer(config);
        List<String> problems = new ArrayList<>();
        SortedMap<String, CniNetwork> defined = new TreeMap<>();
        CniNetwork.definedIn(config.configDirectory(), problems::add)
                .forEach((name, network) -> defined.put(CNI + "/" + name, network));
        defined.put(BRIDGE, CniNetwork.bridge(config));
        defined.put(NONE, CniNetwork.NONE);
        boolean isPermitted = NetworkNamespace.isPermitted();
        defined.forEach((mode, network) -> {
            String obstacle = isPermitted ? offer.missing(mode, network) : "run the client as root on Linux";
            if (obstacle.isEmpty()) {
                offer.networks.put(mode, network);
            } else {
                offer.obstacles.put(mode, obstacle);
            }
        });
        problems.add(0, "define it in " + config.configDirectory());
        offer.obstacles.put(CNI, String.join("; ", problems));
        return offer;
    }

    /** What to install; empty if nothing. */
    private String missing(String mode, CniNetwork network) {
        List<String> steps = new ArrayList<>();
        List<String> plugins = network.missingPrograms(config.pluginPath());
        if (!plugins.isEmpty()) {
            steps.add("the CNI plugins " + String.join(", ", plugins) + " in "
                    + NetworkPrograms.joined(config.pluginPath())
                    + (mode.equals(BRIDGE) ? " (package containernetworking-plugins)" : ""));
        }
        if (mode.equals(BRIDGE) && lacks("iptables")) {
            steps.add("iptables");
        }
        if (lacks("flock") || lacks("nsenter")) {
            steps.add("util-linux");
        }
        return steps.isEmpty() ? "" : "install " + String.join(" and ", steps);
    }

    private static boolean lacks(String program) {
        return NetworkPrograms.find(program, NetworkPrograms.SYSTEM_PATH).isEmpty();
    }

    /** Whether a namespace of this mode can be set up. */
    public boolean has(String mode) {
        return networks.containsKey(mode);
    }

    /** The definition of a mode; fails with what the operator can do if it is not offered. */
    CniNetwork network(String mode) throws IOException {
        CniNetwork network = networks.get(mode);
        if (network == null) {
            throw new IOException("this node does not have it; " + obstacles.getOrDefault(mode, obstacles.get(CNI)));
        }
        return network;
    }

    /**
     * {@code node} with a network for each mode, the versions of the plugins, and the obstacles, which the scheduler
     * quotes. Runs each plugin that is new.
     */
    public Node publishedBy(Node node) throws IOException {
        List<NodeNetwork> all = new ArrayList<>(node.equipment().networks());
        for (String mode : networks.keySet()) {
            if (!mode.equals(NONE)
                    && all.stream().noneMatch(known -> known.mode().equals(mode))) {
                all.add(new NodeNetwork(mode, "", List.of()));
            }
        }
        TreeMap<String, String> attributes = new TreeMap<>(node.attributes());
        obstacles.forEach((mode, obstacle) -> attributes.put(
                NodeNetwork.obstacleAttribute(mode),
                obstacle.substring(0, Math.min(obstacle.length(), OBSTACLE_MAX_CHARS))));
        attributes.putAll(PluginVersions.attributes(config.pluginPath()));
        if (has(BRIDGE)) {
            attributes.put("nomad.bridge.hairpin_mode", Boolean.toString(config.isHairpin()));
        }
        return node.toBuilder()
                .attributes(attributes)
                .equipment(node.equipment().toBuilder().networks(all).build())
                .build();
    }
}
