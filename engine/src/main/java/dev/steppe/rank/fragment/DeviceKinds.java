package dev.steppe.rank.fragment;

import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Numbers the models of devices in the order in which they are first seen. Owned by one planner. */
final class DeviceKinds {
    private final Map<Model, Integer> numbers = new HashMap<>(); // never iterated
    private final List<DeviceGroup> groups = new ArrayList<>();

    /** What devices of one kind have in common. */
    private record Model(String vendor, String type, String name, SortedMap<String, String> attributes) {}

    /** The kinds of a node's device groups. */
    int[] of(Node node) {
        List<DeviceGroup> devices = node.equipment().devices();
        int[] kinds = new int[devices.size()];
        for (int i = 0; i < kinds.length; i++) {
            DeviceGroup group = devices.get(i);
            Model model = new Model(group.vendor(), group.type(), group.name(), group.attributes());
            kinds[i] = numbers.computeIfAbsent(model, _ -> {
                groups.add(new DeviceGroup(model.vendor(), model.type(), model.name(), List.of(), model.attributes()));
                return groups.size() - 1;
            });
        }
        return kinds;
    }

    /** The number of kinds. */
    int count() {
        return groups.size();
    }

    /** A device group of this kind, without instances. */
    DeviceGroup example(int kind) {
        return groups.get(kind);
    }
}
