package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.runtime.HeapRoom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/**
 * The order in which pods are submitted, following the protocol of the published results: pods are sorted by name and
 * shuffled; then random pods are added until the requested GPUs reach a given percentage of all GPUs. If a trace
 * requests more from the start, random pods are removed instead. Source: Weng et al., USENIX ATC 2023, §6.
 */
public final class PodArrivals {
    private PodArrivals() {}

    /** The pods of {@code trace} in the order given by {@code seed}, up to {@code arrivedPct} of all GPUs. */
    public static List<GpuTrace.Pod> of(GpuTrace trace, int arrivedPct, long seed) throws OperatingFault {
        long wantedMilli = trace.totalMilli() * arrivedPct / 100;
        try {
            return draw(trace, wantedMilli, seed);
        } catch (HeapRoom.Lacking | OutOfMemoryError lack) {
            double meanMilli = trace.pods().stream()
                    .mapToLong(GpuTrace.Pod::wantedMilli)
                    .average()
                    .orElseThrow();
            throw GpuReplay.tooLarge(
                    (long) (wantedMilli / meanMilli), trace.machines().size());
        }
    }

    private static List<GpuTrace.Pod> draw(GpuTrace trace, long wantedMilli, long seed) {
        List<GpuTrace.Pod> sorted = new ArrayList<>(trace.pods());
        sorted.sort(Comparator.comparing(GpuTrace.Pod::name));
        List<GpuTrace.Pod> order = new ArrayList<>(sorted);
        Random random = new Random(seed);
        Collections.shuffle(order, random);
        long requestedMilli =
                order.stream().mapToLong(GpuTrace.Pod::wantedMilli).sum();
        while (requestedMilli > wantedMilli) {
            requestedMilli -= order.remove(random.nextInt(order.size())).wantedMilli();
        }
        while (requestedMilli < wantedMilli) {
            GpuTrace.Pod again = sorted.get(random.nextInt(sorted.size()));
            order.add(again);
            if (order.size() % ReplayHeap.ROWS_PER_CHECK == 0) {
                HeapRoom.require(GpuReplay.POD_LEAST_BYTES * order.size());
            }
            requestedMilli += again.wantedMilli();
        }
        return order;
    }
}
