package dev.steppe.replay;

import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Recomputes what every node has allocated, from the trace alone: amounts within capacity, each GPU allocated at most
 * once, and each pod with the GPUs that it requested. Shares no arithmetic with the engine. Stateless.
 */
final class GpuAudit {
    private GpuAudit() {}

    /** One message for each violation. */
    static List<String> violations(StateView view, Map<String, GpuTrace.Pod> podOfJob) {
        List<String> wrong = new ArrayList<>();
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            Node node = view.nodeAt(ordinal).node();
            long cpuMilli = 0;
            long memoryMib = 0;
            SortedMap<String, Integer> givenMilli = new TreeMap<>();
            for (Allocation allocation : view.liveAllocationsOn(ordinal)) {
                GpuTrace.Pod pod = podOfJob.get(allocation.slot().job().id());
                if (pod == null) {
                    wrong.add("nobody asked for " + allocation.slot().name() + " on " + node.id());
                    continue;
                }
                cpuMilli += pod.cpuMilli();
                memoryMib += pod.memoryMib();
                if (!hasItsGpus(allocation, pod)) {
                    wrong.add(pod.name() + " has not what it wanted on " + node.id() + ": " + allocation.held());
                }
                for (Held.Device device : allocation.held().devices()) {
                    int milli = device.thousandths() == 0 ? GpuTrace.WHOLE : device.thousandths();
                    device.instances()
                            .forEach(gpu -> givenMilli.merge(device.group() + " " + gpu, milli, Integer::sum));
                }
            }
            if (cpuMilli > node.capacity().cpuMhz()
                    || memoryMib > node.capacity().memoryMb()) {
                wrong.add(node.id() + " gave " + cpuMilli + " CPU milli and " + memoryMib + " MiB, and has "
                        + node.capacity());
            }
            givenMilli.forEach((gpu, milli) -> {
                if (milli > GpuTrace.WHOLE) {
                    wrong.add(node.id() + " gave " + milli + " thousandths of " + gpu);
                }
            });
        }
        return wrong;
    }

    private static boolean hasItsGpus(Allocation allocation, GpuTrace.Pod pod) {
        long givenMilli = 0;
        for (Held.Device device : allocation.held().devices()) {
            String model = device.group().substring(device.group().lastIndexOf('/') + 1);
            if (!pod.models().isEmpty() && !pod.models().contains(model)) {
                return false;
            }
            givenMilli += (long) device.instances().size()
                    * (device.thousandths() == 0 ? GpuTrace.WHOLE : device.thousandths());
        }
        return givenMilli == pod.wantedMilli();
    }
}
