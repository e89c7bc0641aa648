package dev.steppe.model.node;

import dev.steppe.base.Required;
import java.util.List;
import java.util.SortedMap;

/**
 * Devices of one model in a node ({@code engine/docs/reference/feasibility.md#choice-of-devices}).
 *
 * @param attributes values as text with their unit, such as {@code 11 GiB}
 */
public record DeviceGroup(
        String vendor, String type, String name, List<Instance> instances, SortedMap<String, String> attributes) {
    /** Takes ordered copies. */
    public DeviceGroup {
        Required.value("DeviceGroup.vendor", vendor);
        Required.value("DeviceGroup.type", type);
        Required.value("DeviceGroup.name", name);
        instances = Required.list("DeviceGroup.instances", instances);
        attributes = Required.map("DeviceGroup.attributes", attributes);
    }

    /** {@code vendor/type/name}. */
    public String id() {
        return vendor + "/" + type + "/" + name;
    }

    /** One device. */
    public record Instance(String id, boolean healthy) {
        /** Refuses null. */
        public Instance {
            Required.value("Instance.id", id);
        }
    }
}
