package dev.steppe.agent.dev;

import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Gives simulated nodes GPUs. */
public final class GpuNodes {
    private GpuNodes() {}

    /** {@code node} with four GPUs, in {@code pool}. */
    public static Node of(Node node, String pool) {
        List<DeviceGroup.Instance> instances = IntStream.range(0, 4)
                .mapToObj(number -> new DeviceGroup.Instance("gpu-" + number, true))
                .toList();
        DeviceGroup gpus = new DeviceGroup("nvidia", "gpu", "T4", instances, new TreeMap<>());
        return new Node(
                node.id(),
                node.name(),
                node.datacenter(),
                node.nodeClass(),
                node.attributes(),
                node.meta(),
                node.capacity(),
                pool,
                node.equipment().toBuilder().devices(List.of(gpus)).build());
    }
}
