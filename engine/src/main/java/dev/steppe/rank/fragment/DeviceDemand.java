package dev.steppe.rank.fragment;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.rank.score.DeviceCost;
import dev.steppe.rank.score.Millionths;
import dev.steppe.rank.score.NodeReader;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The demand of a region's jobs for devices, which measures how useful the free devices of a node are. Immutable.
 *
 * <p>The waste of a node is counted in millionths of a device and is the sum of three parts:
 *
 * <ol>
 *   <li>fragments: each free part of a device times the share of requests that cannot use it, because it is too small,
 *       of the wrong model, or one of too few on its node [1];
 *   <li>stranded devices: free devices for which the node has no CPU or memory left, by the average need for each
 *       device of the allocations with devices;
 *   <li>scarcity: a device that is taken costs the demand for its model, as a multiple of the mean of all models.
 * </ol>
 *
 * <p>Only differences between two states of one node are meaningful. Sources: Weng et al., "Beware of Fragmentation:
 * Scheduling GPU-Sharing Workloads with Fragmentation Gradient Descent", USENIX ATC 2023 [1]; the second and third part
 * are additions of this project.
 */
final class DeviceDemand implements DeviceCost {
    /** The maximum number of requests that are counted for one group. */
    private static final int COUNT_MAX = 1_000;

    private static final long DEVICE = Millionths.ONE;
    private static final int WHOLE = DeviceCapacity.WHOLE;

    private final Model[] models;
    private final long perCpuMhz; // millionths of a device that one MHz can support, times 2^32
    private final long perMemoryMb;

    /** How useful free devices of one kind are. */
    private static final class Model {
        /** Waste of one device, by its free thousandths. */
        private final long[] wasteOfPart;
        /** Additional waste of whole free devices on one node, by their number; proportional beyond the last entry. */
        private final long[] wasteOfWholes;
        /** Cost of taking one device, in millionths. */
        private final long price;

        Model(long[] wasteOfPart, long[] wasteOfWholes, long price) {
            this.wasteOfPart = wasteOfPart;
            this.wasteOfWholes = wasteOfWholes;
            this.price = price;
        }

        long wasteOfWholes(int count) {
            int most = wasteOfWholes.length - 1;
            return count <= most || most == 0
                    ? wasteOfWholes[Math.min(count, most)]
                    : wasteOfWholes[most] / most * count;
        }
    }

    /** A demand with this average CPU and memory for each device; 0 = no job requests devices. */
    private DeviceDemand(Model[] models, long cpuMhzEach, long memoryMbEach) {
        this.models = models;
        perCpuMhz = cpuMhzEach == 0 ? Long.MAX_VALUE : (DEVICE << 32) / cpuMhzEach;
        perMemoryMb = memoryMbEach == 0 ? Long.MAX_VALUE : (DEVICE << 32) / memoryMbEach;
    }

    /** Equal requests for devices, and their number. */
    private record Request(BitSet kinds, int count, int thousandths, long weight) {
        /** Thousandths of devices that all of these requests need. */
        long amount() {
            return weight * count * thousandths;
        }
    }

    /** The demand of these jobs for devices of these kinds; {@code supply} has the number of devices of each kind. */
    static DeviceDemand of(List<JobVersion> jobs, DeviceKinds kinds, long[] supply, NodeReader reader) {
        Map<DeviceAsk, Long> weights = new LinkedHashMap<>();
        long cpuMhz = 0;
        long memoryMb = 0;
        for (JobVersion job : jobs) {
            for (TaskGroup group : job.spec().groups()) {
                long count = Math.min(COUNT_MAX, group.count());
                if (add(group, count, weights)) {
                    cpuMhz += count * group.resources().cpuMhz();
                    memoryMb += count * group.resources().memoryMb();
                }
            }
        }
        List<Request> requested = weights.entrySet().stream()
                .map(entry -> read(entry.getKey(), entry.getValue(), kinds, reader))
                .toList();
        long amount = requested.stream().mapToLong(Request::amount).sum();
        Model[] models = new Model[kinds.count()];
        for (int kind = 0; kind < models.length; kind++) {
            models[kind] = model(requested, kind, supply, amount);
        }
        return amount == 0
                ? new DeviceDemand(models, 0, 0)
                : new DeviceDemand(
                        models, Math.max(1, cpuMhz * WHOLE / amount), Math.max(1, memoryMb * WHOLE / amount));
    }

    private static boolean add(TaskGroup group, long count, Map<DeviceAsk, Long> weights) {
        boolean requestsAny = false;
        for (Task task : group.tasks()) {
            for (DeviceAsk request : task.needs().devices()) {
                requestsAny = true;
                if (count > 0) {
                    weights.merge(withoutAffinities(request), count, Long::sum);
                }
            }
        }
        return requestsAny;
    }

    private static DeviceAsk withoutAffinities(DeviceAsk request) {
        return request.affinities().isEmpty()
                ? request
                : new DeviceAsk(
                        request.name(), request.count(), request.thousandths(), request.constraints(), List.of());
    }

    private static Request read(DeviceAsk request, long weight, DeviceKinds kinds, NodeReader reader) {
        BitSet wanted = new BitSet();
        var isRequested = reader.devices(request);
        for (int kind = 0; kind < kinds.count(); kind++) {
            wanted.set(kind, isRequested.test(kinds.example(kind)));
        }
        boolean isShare = request.thousandths() > 0;
        return new Request(wanted, isShare ? 1 : request.count(), isShare ? request.thousandths() : WHOLE, weight);
    }

    private static Model model(List<Request> requested, int kind, long[] supply, long amount) {
        int countMax = requested.stream().mapToInt(Request::count).max().orElse(0);
        long all = Math.max(1, requested.stream().mapToLong(Request::weight).sum());
        long[] useless = new long[WHOLE + 1];
        long[] uselessWholes = new long[countMax + 1];
        long load = 0;
        for (Request request : requested) {
            boolean isWanted = request.kinds().get(kind);
            // A single device is useless to a request for several, which is counted by the number of whole devices.
            int most = request.count() == 1 ? WHOLE : WHOLE - 1;
            useless[isWanted ? request.thousandths() - 1 : most] += request.weight();
            if (request.count() > 1) {
                uselessWholes[isWanted ? request.count() - 1 : countMax] += request.weight();
            }
            load += isWanted ? share(request, supply, amount) : 0;
        }
        accumulateFromEnd(useless);
        accumulateFromEnd(uselessWholes);
        for (int free = 0; free <= WHOLE; free++) {
            useless[free] = free * (DEVICE / WHOLE) * useless[free] / all;
        }
        for (int wholes = 0; wholes <= countMax; wholes++) {
            uselessWholes[wholes] = wholes * DEVICE * uselessWholes[wholes] / all;
        }
        return new Model(useless, uselessWholes, load);
    }

    /** Accumulates from the end: a request that cannot use some free amount cannot use a smaller one either. */
    private static void accumulateFromEnd(long[] weights) {
        for (int i = weights.length - 2; i >= 0; i--) {
            weights[i] += weights[i + 1];
        }
    }

    /** The demand of {@code request} for each device that it could use, as a multiple of the mean demand. */
    private static long share(Request request, long[] supply, long amount) {
        long all = 0;
        long usable = 0;
        for (int kind = 0; kind < supply.length; kind++) {
            all += supply[kind];
            usable += request.kinds().get(kind) ? supply[kind] : 0;
        }
        return usable == 0 ? 0 : request.amount() * DEVICE / amount * all / usable;
    }

    @Override
    public long ofShare(DeviceCapacity capacity, int group, int instance, int thousandths) {
        Model model = models[capacity.kind(group)];
        int free = capacity.free(group)[instance];
        long waste =
                model.wasteOfPart[free - thousandths] - model.wasteOfPart[free] + model.price * thousandths / WHOLE;
        int wholes = capacity.wholeCount(group);
        return free < WHOLE ? waste : waste + model.wasteOfWholes(wholes - 1) - model.wasteOfWholes(wholes);
    }

    @Override
    public long ofWholes(DeviceCapacity capacity, int group, int count) {
        Model model = models[capacity.kind(group)];
        int wholes = capacity.wholeCount(group);
        return (model.price - model.wasteOfPart[WHOLE]) * count
                + model.wasteOfWholes(wholes - count)
                - model.wasteOfWholes(wholes);
    }

    /**
     * Free devices for which the node has no CPU or memory left, in millionths of a device.
     *
     * @param freeThousandths free thousandths of all devices
     * @param freeCpuMhz at least 0, like {@code freeMemoryMb}
     */
    long stranded(int freeThousandths, int freeCpuMhz, int freeMemoryMb) {
        if (perCpuMhz == Long.MAX_VALUE) {
            return 0;
        }
        long fed = Math.min(
                Math.multiplyHigh((long) freeCpuMhz << 32, perCpuMhz),
                Math.multiplyHigh((long) freeMemoryMb << 32, perMemoryMb));
        return Math.max(0, freeThousandths * (DEVICE / WHOLE) - fed);
    }
}
