package dev.steppe.rank.fragment;

import dev.steppe.rank.score.CapacityScore;
import java.util.Arrays;

/**
 * The free capacity of every node, by ordinal, in flat arrays, as terms are computed for all nodes in a row. Written
 * only by the {@link FleetCapacity} that owns it.
 */
final class FreeColumns {
    static final int MIXED = -1;

    int[] cpuMhz = {};
    int[] memoryMb = {};
    int[] deviceThousandths = {};

    /** The number of the free devices' state, from {@link DeviceStates}. */
    int[] deviceState = {};

    /** The number of the state of the whole free devices alone, from {@link DeviceStates}. */
    int[] wholesState = {};

    /** The kind of all devices of the node; {@link #MIXED} if it has several kinds or no devices. */
    int[] deviceKind = {};

    /** The score for the node's capacity. */
    CapacityScore[] fullness = {};

    void grow(int nodeCount) {
        int known = fullness.length;
        cpuMhz = Arrays.copyOf(cpuMhz, nodeCount);
        memoryMb = Arrays.copyOf(memoryMb, nodeCount);
        deviceThousandths = Arrays.copyOf(deviceThousandths, nodeCount);
        deviceState = Arrays.copyOf(deviceState, nodeCount);
        wholesState = Arrays.copyOf(wholesState, nodeCount);
        deviceKind = Arrays.copyOf(deviceKind, nodeCount);
        fullness = Arrays.copyOf(fullness, nodeCount);
        Arrays.fill(fullness, known, nodeCount, CapacityScore.OF_NOTHING);
    }

    /**
     * Whether the node has the same capacity and the same free amounts as the node before it, which is common because
     * equal machines are often registered in a row.
     */
    @SuppressWarnings("ReferenceEquality") // An equal score that is another object only costs a recomputation.
    boolean isEqualToPrevious(int ordinal) {
        int before = ordinal - 1;
        return ordinal > 0
                && deviceState[ordinal] == deviceState[before]
                && cpuMhz[ordinal] == cpuMhz[before]
                && memoryMb[ordinal] == memoryMb[before]
                && fullness[ordinal] == fullness[before];
    }

    void put(int ordinal, NodeCapacity capacity) {
        cpuMhz[ordinal] = capacity.freeCpuMhz();
        memoryMb[ordinal] = capacity.freeMemoryMb();
        deviceThousandths[ordinal] = capacity.devices().freeThousandths();
    }
}
