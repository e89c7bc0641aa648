package dev.steppe.rank;

import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import java.util.List;

/** Tells the nodes that work without devices avoids, in placement and in rebalancing. Stateless, any thread. */
public final class GpuNodes {
    private GpuNodes() {}

    /** Whether the node has GPUs, free or not. */
    public static boolean hasGpus(Node node) {
        List<DeviceGroup> devices = node.equipment().devices();
        for (int i = 0; i < devices.size(); i++) {
            if (devices.get(i).type().equals("gpu")) {
                return true;
            }
        }
        return false;
    }
}
