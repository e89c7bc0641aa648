package dev.steppe.feasible;

import static dev.steppe.state.table.NodeColumns.PAGE_ROWS;

import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.state.StateView;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Groups nodes into numbered families: nodes of one family have the same results for all requirements except unique
 * ones. They share datacenter, pool, drivers, networks, healthy devices and the values of the targets that the
 * requirements name. Owned by one {@link FeasibilityMemo}.
 *
 * <p>With checks of an embedder, they also share a computed class. A broken driver on one node therefore excludes no
 * other node. The report of a job that must wait counts a family together; it reads every node if there are such
 * checks, or if a constraint compares a {@code unique.} target by another operator than {@code =}.
 */
final class NodeFamilies {
    private static final int EXAMPLES_MAX = 256;

    private final Map<Traits, Integer> numbers = new HashMap<>(); // look-up only, never iterated
    private final @Nullable List<NodeTarget> targets;
    private @Nullable Node[] seen = new Node[0];
    // By node ordinal, in turn: its family, and the number of the newest fleet in which it was checked.
    private int[] checked = new int[0];
    private final @Nullable Example[] examples = new Example[EXAMPLES_MAX];
    // By page, its column of classes, which is copied whenever a registration in the page changes.
    private int[][] registrations = {};
    private final FleetCensus census = new FleetCensus(this);
    private long nodeHash;
    private int fleet;
    private int tidyFleet; // the last one from which outdated registrations were removed

    /** What the nodes of one family share; {@code values} are the values of the targets, or the computed class. */
    private record Traits(
            Object values,
            String datacenter,
            String pool,
            Map<String, String> driverAttributes,
            SortedMap<String, Boolean> drivers,
            List<DeviceModel> devices,
            List<NodeNetwork> networks) {}

    /** The latest node of a computed class whose traits were read. */
    private record Example(int nodeClass, Node node, int family) {}

    private record DeviceModel(String id, SortedMap<String, String> attributes, long healthyCount) {}

    /**
     * Families by these targets, which are null if the requirements may read any; a family then lies within a computed
     * class.
     */
    NodeFamilies(@Nullable List<String> targets) {
        this.targets =
                targets == null ? null : targets.stream().map(NodeTarget::of).toList();
    }

    FleetCensus census() {
        return census;
    }

    /** Number of the view's set of nodes, 1 and up; changes whenever a node is added, removed or changed. */
    int fleetIn(StateView view) {
        if (fleet == 0 || nodeHash != view.nodeHash()) {
            nodeHash = view.nodeHash();
            carryOver(view.nodes(), fleet++);
        }
        return fleet;
    }

    /** What was checked in the {@code former} fleet still holds in the pages in which no registration has changed. */
    private void carryOver(NodeColumns nodes, int former) {
        registrations = Arrays.copyOf(registrations, (nodes.nodeCount() + PAGE_ROWS - 1) / PAGE_ROWS);
        for (int page = 0; page < registrations.length; page++) {
            int[] classes = nodes.page(page).nodeClass();
            int end = classes == registrations[page] ? Math.min(seen.length, (page + 1) * PAGE_ROWS) : 0;
            for (int ordinal = page * PAGE_ROWS; ordinal < end; ordinal++) {
                if (checked[2 * ordinal + 1] == former) {
                    checked[2 * ordinal + 1] = fleet;
                }
            }
            registrations[page] = classes;
        }
    }

    /**
     * Releases all requirements, and the registrations that {@code newest} no longer has. Returns false if most
     * families must have lost their nodes, so that numbering them anew takes less memory.
     */
    @SuppressWarnings("ReferenceEquality") // A new registration of a node is a different object.
    boolean keepOnlyNodesOf(StateView newest) {
        census.forgetSurveys();
        if (fleetIn(newest) != tidyFleet) {
            tidyFleet = fleet;
            Arrays.fill(examples, null);
            for (int ordinal = 0; ordinal < seen.length; ordinal++) {
                if (ordinal >= newest.nodeCount()
                        || seen[ordinal] != newest.nodeAt(ordinal).node()) {
                    seen[ordinal] = null;
                }
            }
        }
        return numbers.size() <= 2 * newest.nodeCount();
    }

    /** The family of the node at {@code ordinal} if it is known for this fleet, else -1. Does not read the node. */
    int known(int ordinal, int ofFleet) {
        return 2 * ordinal < checked.length && checked[2 * ordinal + 1] == ofFleet ? checked[2 * ordinal] : -1;
    }

    /** Like {@link #of(int, int, Node)}, and remembers that the result is valid for this fleet. */
    int of(int ordinal, int nodeClass, Node node, int ofFleet) {
        int family = of(ordinal, nodeClass, node);
        checked[2 * ordinal + 1] = ofFleet;
        return family;
    }

    /**
     * The family of the node at {@code ordinal}, from 0. Allocates nothing while the registration of the node is
     * unchanged.
     */
    @SuppressWarnings("ReferenceEquality") // A new registration of a node is a different object.
    int of(int ordinal, int nodeClass, Node node) {
        if (ordinal < seen.length && seen[ordinal] == node) {
            return checked[2 * ordinal];
        }
        if (ordinal >= seen.length) {
            int length = Math.max(64, (ordinal + 1) * 2);
            seen = Arrays.copyOf(seen, length);
            checked = Arrays.copyOf(checked, 2 * length);
        }
        int family = find(nodeClass, node);
        seen[ordinal] = node;
        checked[2 * ordinal] = family;
        return family;
    }

    private int find(int nodeClass, Node node) {
        Example example = examples[nodeClass % EXAMPLES_MAX];
        if (example == null || example.nodeClass != nodeClass || !areEquippedAlike(example.node, node)) {
            int next = numbers.size();
            example = new Example(nodeClass, node, numbers.computeIfAbsent(traitsOf(nodeClass, node), _ -> next));
            examples[nodeClass % EXAMPLES_MAX] = example;
        }
        return example.family;
    }

    /** Whether the traits that the computed class leaves open are certainly equal. */
    private static boolean areEquippedAlike(Node left, Node right) {
        List<NodeNetwork> networks = left.equipment().networks();
        List<NodeNetwork> others = right.equipment().networks();
        boolean areAlike = networks.size() == others.size()
                && left.equipment().drivers().equals(right.equipment().drivers())
                && left.equipment().devices().equals(right.equipment().devices());
        for (int i = 0; areAlike && i < networks.size(); i++) {
            areAlike = areAlike(networks.get(i), others.get(i));
        }
        return areAlike;
    }

    private static boolean areAlike(NodeNetwork left, NodeNetwork right) {
        boolean areAlike = left.mode().equals(right.mode())
                && left.addresses().size() == right.addresses().size();
        for (int i = 0; areAlike && i < left.addresses().size(); i++) {
            areAlike = left.addresses()
                    .get(i)
                    .alias()
                    .equals(right.addresses().get(i).alias());
        }
        return areAlike;
    }

    private Traits traitsOf(int nodeClass, Node node) {
        List<DeviceModel> devices = new ArrayList<>();
        for (DeviceGroup group : node.equipment().devices()) {
            devices.add(modelOf(group));
        }
        List<NodeNetwork> networks = new ArrayList<>();
        for (NodeNetwork network : node.equipment().networks()) {
            networks.add(withoutNumbers(network));
        }
        return new Traits(
                targets == null
                        ? nodeClass
                        : targets.stream().map(target -> target.valueOn(node)).toList(),
                node.datacenter(),
                node.nodePool(),
                driverAttributesOf(node),
                node.equipment().drivers(),
                devices,
                networks);
    }

    private static Map<String, String> driverAttributesOf(Node node) {
        Map<String, String> own = new HashMap<>(); // compared, never iterated
        String prefix = NodeRequirement.Drivers.ATTRIBUTE;
        for (Map.Entry<String, String> entry : node.attributes().tailMap(prefix).entrySet()) {
            if (!entry.getKey().startsWith(prefix)) {
                break;
            }
            own.put(entry.getKey(), entry.getValue());
        }
        return own;
    }

    private static DeviceModel modelOf(DeviceGroup group) {
        return new DeviceModel(
                group.id(),
                group.attributes(),
                group.instances().stream().filter(DeviceGroup.Instance::healthy).count());
    }

    /** The network without its addresses, which differ from node to node; their aliases do not. */
    private static NodeNetwork withoutNumbers(NodeNetwork network) {
        List<NodeNetwork.Address> names = new ArrayList<>();
        for (NodeNetwork.Address address : network.addresses()) {
            names.add(new NodeNetwork.Address(address.alias(), "", List.of()));
        }
        return new NodeNetwork(network.mode(), "", names);
    }
}
