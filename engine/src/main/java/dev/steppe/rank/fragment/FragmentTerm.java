package dev.steppe.rank.fragment;

import dev.steppe.capacity.Dimension;
import dev.steppe.model.job.Resources;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.rank.score.DeviceCapacity;
import dev.steppe.rank.score.GroupRequest;
import dev.steppe.rank.score.Millionths;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * The term of the policy {@code fgd} for one kind of request on every node, cached until the node changes. Owned by the
 * policy that created it.
 *
 * <p>For a request with devices the term is 500,000 if the placement does not change the waste of the node (see
 * {@link DeviceDemand}), lower if it increases the waste, and higher if it reduces it. The fullness of the node counts
 * for a twentieth of a device, which decides between nodes whose devices are equally useful. A request without devices
 * is scored by fullness, as in {@code binpack}, minus the devices that it strands: a tenth of a device weighs half as
 * much as the score of a full node.
 */
public final class FragmentTerm {
    /** The request does not fit on the node. */
    public static final int NO_CAPACITY = Integer.MIN_VALUE;

    /** The reasons of {@link #shortage}; the first one means that nothing is lacking. */
    public static final List<CodedReason> SHORTAGES = List.of(
            ReasonCode.NONE.reason(),
            ReasonCode.DEVICES_IN_USE.reason(),
            Dimension.CPU.shortage(),
            Dimension.MEMORY.shortage());

    private static final int NO_DEVICES = NO_CAPACITY;
    private static final int NO_CPU = NO_CAPACITY + 1;
    private static final int NO_MEMORY = NO_CAPACITY + 2;
    private static final int WORST = NO_CAPACITY + 3;
    private static final int FULLNESS_PARTS = 20;
    private static final int STRANDED_TIMES = 10;

    private final FleetCapacity fleet;
    private final DeviceDemand deviceDemand;
    private final DeviceCosts costs;
    private final Resources requested;
    private final int coreCount;
    private final boolean requestsDevices;
    private final int deviceThousandths;
    private final boolean
            isSharedByEqualNodes; // whether nodes with equal capacity and equal free amounts have equal values
    private final NodeValues values = new NodeValues(); // the term, before rounding if devices are requested
    private long seenChanges;

    /** The term of requests for {@code requested} and {@code needs}; {@code costs} are those of their devices. */
    FragmentTerm(FleetCapacity fleet, DeviceDemand demand, DeviceCosts costs, GroupRequest needs, Resources requested) {
        this.fleet = fleet;
        this.deviceDemand = demand;
        this.costs = costs;
        this.requested = requested;
        coreCount = needs.coreCount();
        isSharedByEqualNodes = coreCount == 0 && !needs.isAboutInstances();
        requestsDevices = needs.requestsDevices();
        deviceThousandths = needs.deviceThousandths();
    }

    /** Updates the term for the nodes that changed; must be called after each change of the plan. */
    public void refresh() {
        fleet.catchUp();
        int nodeCount = fleet.nodeCount();
        if (!values.hasCapacityFor(nodeCount) || !fleet.remembers(seenChanges)) {
            computeAll(nodeCount);
        } else {
            for (long change = seenChanges; change < fleet.changeCount(); change++) {
                int ordinal = fleet.changedAt(change);
                if (ordinal >= 0) {
                    values.set(ordinal, worth(ordinal));
                }
            }
        }
        seenChanges = fleet.changeCount();
    }

    private void computeAll(int nodeCount) {
        FreeColumns free = fleet.free();
        for (int i = 0; i < nodeCount; i++) {
            boolean isKnown = isSharedByEqualNodes && free.isEqualToPrevious(i);
            values.set(i, isKnown ? values.at(i - 1) : worth(i));
        }
    }

    /** The term on the node, in millionths; {@link #NO_CAPACITY} if it has too little CPU, memory or devices. */
    public int on(int ordinal) {
        return term(values.at(ordinal));
    }

    /** The value that {@link #best} compares; finer than the term. */
    int exact(int ordinal) {
        return values.at(ordinal);
    }

    private int term(int worth) {
        if (worth < WORST) {
            return NO_CAPACITY;
        }
        return requestsDevices ? (int) ((Millionths.ONE + bounded(worth)) / 2) : worth;
    }

    /** Whether any node limits its number of allocations; this class does not check that limit. */
    public boolean hasAllocationLimits() {
        return fleet.boundedCount() > 0;
    }

    /** What the node lacks, devices first, as an index into {@link #SHORTAGES}; 0 if the request fits. */
    public int shortage(int ordinal) {
        int worth = values.at(ordinal);
        return worth < WORST ? worth - NO_CAPACITY + 1 : 0;
    }

    /**
     * The node of [{@code from}, {@code to}) with the highest value among those that {@code isOption} accepts, the
     * first one among equals; -1 if the request fits on none. {@code isOption} is called only for nodes that would be
     * the best so far. Distinguishes nodes whose terms are equal after rounding.
     */
    public int best(int from, int to, IntPredicate isOption) {
        return values.best(from, to, WORST - 1, isOption);
    }

    /** A modifiable copy of the free devices of the node, valid until the next call. */
    public DeviceCapacity devicesOn(int ordinal) {
        fleet.catchUp();
        return fleet.at(ordinal).scratch();
    }

    /**
     * The term of a node that needs preemption; depends on fullness alone, as it is unknown which devices will be free.
     */
    public int afterPreemption(int fullness) {
        return requestsDevices ? term(fullness / FULLNESS_PARTS) : fullness;
    }

    int worth(int ordinal) {
        FreeColumns free = fleet.free();
        int devices = free.deviceThousandths[ordinal];
        if (devices < deviceThousandths) {
            return NO_DEVICES; // the usual case in a full fleet
        }
        long waste = requestsDevices ? costs.on(ordinal) : 0;
        if (waste == GroupRequest.TOO_FEW) {
            return NO_DEVICES;
        }
        int cpuMhz = free.cpuMhz[ordinal];
        int memoryMb = free.memoryMb[ordinal];
        int leftCpuMhz = cpuMhz - requested.cpuMhz() - (coreCount == 0 ? 0 : coresMhz(ordinal));
        int leftMemoryMb = memoryMb - requested.memoryMb();
        if (leftCpuMhz < 0 || leftMemoryMb < 0) {
            return leftCpuMhz < 0 ? NO_CPU : NO_MEMORY;
        }
        waste += deviceDemand.stranded(devices - deviceThousandths, leftCpuMhz, leftMemoryMb)
                - deviceDemand.stranded(devices, cpuMhz, memoryMb);
        int fullness = free.fullness[ordinal].of(leftCpuMhz, leftMemoryMb);
        if (requestsDevices) {
            return (int) Math.max(WORST, Math.min(Integer.MAX_VALUE, fullness / FULLNESS_PARTS - waste));
        }
        return waste == 0 ? fullness : (int) (fullness - bounded(STRANDED_TIMES * waste));
    }

    private int coresMhz(int ordinal) {
        return coreCount * fleet.at(ordinal).node().equipment().cores().coreMhz();
    }

    /** Maps any number of millionths monotonically to the range -1..1, in millionths; 1 becomes 0.5. */
    private static long bounded(long millionths) {
        return Millionths.ONE * millionths / (Millionths.ONE + Math.abs(millionths));
    }
}
