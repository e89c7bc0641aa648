package dev.steppe.state.table;

import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The computed class of a node ({@code engine/docs/operate/nodes.md#computed-class}): nodes with equal datacenter, node
 * class, pool, attributes, meta (without {@code unique.} keys) and device models have the same class. Classes are
 * numbered in order of appearance; a class without nodes keeps its number.
 *
 * <p>Name, id, capacity, volumes and the health of drivers do not count. Constraints on {@code unique.} targets are
 * checked for each node.
 *
 * @param name {@code v1:} and 16 hexadecimal digits of a hash of the shared properties
 */
public record NodeClass(String name) {
    private static final String UNIQUE =
            "unique."; // Attributes and meta whose key starts so are not part of the class.

    /** The class of {@code node}. */
    static NodeClass of(Node node) {
        CanonicalHash hash = new CanonicalHash("node")
                .text(node.datacenter())
                .text(node.nodeClass())
                .text(node.nodePool())
                .texts(shared(node.attributes()))
                .texts(shared(node.settings().spelledOut()))
                .number(node.equipment().devices().size());
        for (DeviceGroup device : node.equipment().devices()) {
            hash.text(device.vendor()).text(device.type()).text(device.name()).texts(device.attributes());
        }
        return new NodeClass("v1:" + HexFormat.of().toHexDigits(hash.value()));
    }

    /** Whether two nodes have the same class. */
    public static boolean isSame(Node left, Node right) {
        return areAlike(left, right) || of(left).equals(of(right));
    }

    /** Whether two nodes agree in everything that the class depends on, so that it need not be computed again. */
    static boolean areAlike(Node left, Node right) {
        return left.datacenter().equals(right.datacenter())
                && left.nodeClass().equals(right.nodeClass())
                && left.nodePool().equals(right.nodePool())
                && left.attributes().equals(right.attributes())
                && left.meta().equals(right.meta())
                && left.equipment().devices().equals(right.equipment().devices());
    }

    private static SortedMap<String, String> shared(SortedMap<String, String> map) {
        SortedMap<String, String> shared = new TreeMap<>(map);
        shared.keySet().removeIf(key -> key.startsWith(UNIQUE));
        return shared;
    }
}
