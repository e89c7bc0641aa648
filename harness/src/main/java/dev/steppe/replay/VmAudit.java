package dev.steppe.replay;

import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Recomputes what every node has allocated, from the trace alone: no more than its capacity, and in total as many
 * virtual machines as were placed and have not ended. Shares no arithmetic with the engine. Stateless.
 */
final class VmAudit {
    private VmAudit() {}

    /** One message for each violation. */
    static List<String> violations(StateView view, List<Flavor> flavors, long expectedCount) {
        List<String> wrong = new ArrayList<>();
        Map<String, Flavor> byName = new HashMap<>(); // looked up, never iterated
        flavors.forEach(flavor -> byName.put(flavor.name(), flavor));
        long liveCount = 0;
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            Node node = view.nodeAt(ordinal).node();
            long vcpuCount = 0;
            long memoryMb = 0;
            for (Allocation allocation : view.liveAllocationsOn(ordinal)) {
                Flavor flavor = byName.get(allocation.slot().group());
                if (flavor == null) {
                    wrong.add("nobody asked for " + allocation.slot().name() + " on " + node.id());
                    continue;
                }
                liveCount++;
                vcpuCount += flavor.vcpuCount();
                memoryMb += flavor.memoryMb();
            }
            if (vcpuCount * VmWorkload.MHZ_PER_VCPU > node.capacity().cpuMhz()
                    || memoryMb > node.capacity().memoryMb()) {
                wrong.add(node.id() + " gave " + vcpuCount + " CPUs and " + memoryMb + " MiB, and has "
                        + node.capacity());
            }
        }
        if (liveCount != expectedCount) {
            wrong.add(liveCount + " machines run, and " + expectedCount + " were placed and did not leave");
        }
        return wrong;
    }
}
