package dev.steppe.rank.preempt;

import dev.steppe.capacity.GroupResources;
import dev.steppe.capacity.Occupancy;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.HostAddresses;
import dev.steppe.rank.score.NodeOffer;
import dev.steppe.rank.score.NodeReader;
import java.util.List;

/**
 * What one allocation of a group needs of a node, read once and compared with many nodes.
 *
 * <p>Most needs are countable: CPU, memory, disk, slots where the node limits its number of allocations, cores, whole
 * devices and static ports. If a node lacks none of these, the request fits unless the group needs specific parts; then
 * {@link #hasParts} decides.
 */
final class GroupNeed {
    /** The number of countable measures that all groups have; the named amounts of a group follow them. */
    static final int MEASURES = 7;

    static final int CPU = 0;
    static final int MEMORY = 1;
    private static final int DISK = 2;
    private static final int SLOTS = 3;
    private static final int CORES = 4;
    private static final int DEVICES = 5;
    private static final int PORTS = 6;

    private final TaskGroup group;
    private final GroupResources requested;
    private final GroupRequest request;
    private final List<NetworkAsk.Port> ports;
    private final NodeReader reader;
    private final long[] lackingBound = new long[MEASURES];

    /** {@code request} is the request of {@code group}. */
    GroupNeed(TaskGroup group, GroupRequest request, NodeReader reader) {
        this.group = group;
        this.request = request;
        this.reader = reader;
        requested = GroupResources.of(group);
        ports = group.needs().network().ports().stream()
                .filter(port -> port.isStatic() && !port.ignoreCollision())
                .toList();
    }

    @SuppressWarnings("ReferenceEquality") // Requests are compared by identity.
    boolean isOf(TaskGroup otherGroup, GroupRequest otherRequest) {
        return request == otherRequest && group.equals(otherGroup);
    }

    int measureCount() {
        return MEASURES + request.amounts().size();
    }

    /** Whether it needs ports, cores or devices. */
    boolean requestsParts() {
        return !request.isEverywhere();
    }

    /** What the node lacks in addition to {@code live}, by measure; 0 or less = enough. */
    long[] lackingOn(Node node, List<Allocation> live) {
        Resources demand = requested.on(node);
        long[] lacking = new long[measureCount()];
        lacking[CPU] = (long) demand.cpuMhz() - node.capacity().cpuMhz();
        lacking[MEMORY] = (long) demand.memoryMb() - node.capacity().memoryMb();
        lacking[DISK] = (long) demand.diskMb() - node.capacity().diskMb();
        for (Allocation allocation : live) {
            lacking[CPU] += allocation.resources().cpuMhz();
            lacking[MEMORY] += allocation.resources().memoryMb();
            lacking[DISK] += allocation.resources().diskMb();
        }
        lacking[SLOTS] = slotsShort(node, live.size());
        NamedAmounts need = request.amounts();
        NamedAmounts all = need.isEmpty() ? need : node.amounts();
        for (int i = 0; i < need.size(); i++) {
            lacking[MEASURES + i] = need.amountAt(i) - all.get(need.nameAt(i));
            for (Allocation allocation : live) {
                lacking[MEASURES + i] += allocation.held().amounts().get(need.nameAt(i));
            }
        }
        if (requestsParts()) {
            Occupancy taken = Occupancy.of(node, live, List.of());
            lacking[CORES] = (long) request.coreCount() - freeCores(node, taken);
            lacking[DEVICES] = request.wholeDevicesShort(node, taken);
            lacking[PORTS] = ports.stream()
                    .filter(port -> HostAddresses.of(port, node, reader).stream()
                            .noneMatch(address -> taken.isPortFree(address, port.staticPort(), false)))
                    .count();
        }
        return lacking;
    }

    /**
     * A lower bound of {@link #lackingOn} that does not read the allocations: it ignores ports and named amounts, and
     * accepts devices of any model. The next call overwrites the result.
     */
    long[] lackingAtLeast(Node node, int freeCpuMhz, int freeMemoryMb, int freeDiskMb, RankedAllocations live) {
        Resources demand = requested.on(node);
        long[] lacking = lackingBound;
        lacking[CPU] = (long) demand.cpuMhz() - freeCpuMhz;
        lacking[MEMORY] = (long) demand.memoryMb() - freeMemoryMb;
        lacking[DISK] = (long) demand.diskMb() - freeDiskMb;
        lacking[SLOTS] = live.slotsShort();
        lacking[CORES] = request.coreCount() == 0 ? 0 : request.coreCount() - live.freeCores();
        lacking[DEVICES] = request.wholeDeviceCount() == 0 ? 0 : request.wholeDeviceCount() - live.freeDevices();
        return lacking;
    }

    static long slotsShort(Node node, int liveCount) {
        int slotsMax = node.equipment().allocationsMax();
        return slotsMax == 0 ? 0 : liveCount + 1L - slotsMax;
    }

    /** The number of unreserved cores of the node. */
    static int freeCores(Node node, Occupancy taken) {
        int count = 0;
        for (int core : node.equipment().cores().ids()) {
            count += taken.isCoreTaken(core) ? 0 : 1;
        }
        return count;
    }

    /** An upper bound for what removing the allocation frees, by measure. */
    long[] freedBy(Allocation allocation) {
        long[] freed = new long[measureCount()];
        for (int i = 0; i < request.amounts().size(); i++) {
            freed[MEASURES + i] =
                    allocation.held().amounts().get(request.amounts().nameAt(i));
        }
        for (int measure = 0; measure < MEASURES; measure++) {
            freed[measure] = freedBy(allocation.resources(), allocation.held(), measure);
        }
        for (NetworkAsk.Port port : ports) {
            freed[PORTS] += allocation.held().ports().stream()
                    .filter(theirs -> theirs.number() == port.staticPort())
                    .count();
        }
        return freed;
    }

    /**
     * An upper bound for what removing an allocation frees of one measure; 0 for ports, as each group needs different
     * ports.
     */
    static int freedBy(Resources resources, Held held, int measure) {
        return switch (measure) {
            case CPU -> resources.cpuMhz();
            case MEMORY -> resources.memoryMb();
            case DISK -> resources.diskMb();
            case SLOTS -> 1;
            case CORES -> held.cores().size();
            case DEVICES ->
                held.devices().isEmpty()
                        ? 0
                        : held.devices().stream()
                                .mapToInt(device -> device.instances().size())
                                .sum();
            default -> 0;
        };
    }

    /** The least amount that victims must hold to free what is lacking, comparable with {@link Victim#amount}. */
    static long amountOf(long[] lacking) {
        return Math.max(0, lacking[CPU]) + Math.max(0, lacking[MEMORY]);
    }

    /**
     * Whether the node has the ports, cores and devices in addition to those of {@code staying} and
     * {@code shuttingDown}.
     */
    boolean hasParts(Node node, List<Allocation> staying, List<Allocation> shuttingDown) {
        return !requestsParts()
                || request.on(node, Occupancy.of(node, staying, shuttingDown), 0) instanceof NodeOffer.Given;
    }

    /** Whether nothing is lacking. */
    static boolean isCovered(long[] lacking) {
        for (long amount : lacking) {
            if (amount > 0) {
                return false;
            }
        }
        return true;
    }
}
