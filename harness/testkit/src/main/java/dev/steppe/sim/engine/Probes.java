package dev.steppe.sim.engine;

import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.function.UnaryOperator;

/** How a client registers a machine of the size {@code real} while its probes work, and while they fail. */
record Probes(Node real) {
    private static final String RECORD_ID = "1";

    Node whole(Node node) {
        return sized(node, real.capacity(), real.equipment().devices(), MissingParts.NONE);
    }

    /** The probes find this share of CPU, memory and devices. */
    Node missing(Node node, int permille) {
        Resources all = real.capacity();
        Resources gone =
                new Resources(share(all.cpuMhz(), 1_000 - permille), share(all.memoryMb(), 1_000 - permille), 0);
        Resources found = new Resources(all.cpuMhz() - gone.cpuMhz(), all.memoryMb() - gone.memoryMb(), all.diskMb());
        List<DeviceGroup> devices = devices(
                real,
                instances -> instances.stream()
                        .map(each -> new DeviceGroup.Instance(
                                each.id(), instances.indexOf(each) < share(instances.size(), permille)))
                        .toList());
        return sized(node, found, devices, new MissingParts(gone, List.of(), ""));
    }

    /** An operator has confirmed that the missing parts are lost. */
    static Node confirmed(Node node) {
        List<DeviceGroup> devices = devices(
                node,
                instances ->
                        instances.stream().filter(DeviceGroup.Instance::healthy).toList());
        return sized(node, node.capacity(), devices, MissingParts.NONE);
    }

    private static int share(int amount, int permille) {
        return (int) ((long) amount * permille / 1_000);
    }

    private static List<DeviceGroup> devices(Node node, UnaryOperator<List<DeviceGroup.Instance>> change) {
        return node.equipment().devices().stream()
                .map(group -> new DeviceGroup(
                        group.vendor(),
                        group.type(),
                        group.name(),
                        change.apply(group.instances()),
                        group.attributes()))
                .filter(group -> !group.instances().isEmpty())
                .toList();
    }

    private static Node sized(Node node, Resources capacity, List<DeviceGroup> devices, MissingParts missing) {
        Node sized = node.toBuilder()
                .capacity(capacity)
                .equipment(node.equipment().toBuilder().devices(devices).build())
                .build();
        return missing.publishedBy(sized, RECORD_ID);
    }
}
