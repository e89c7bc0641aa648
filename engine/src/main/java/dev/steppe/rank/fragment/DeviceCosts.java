package dev.steppe.rank.fragment;

import dev.steppe.rank.score.GroupRequest;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The cost of giving one kind of request its devices, by the free devices of a node; computed on demand. Shared by
 * requests that differ only in CPU and memory. Owned by one policy, and valid for one {@link DeviceDemand}.
 */
final class DeviceCosts {
    private static final long UNKNOWN = Long.MIN_VALUE;

    private final FleetCapacity fleet;
    private final DeviceDemand deviceDemand;
    private final GroupRequest needs;
    private long[] ofState = {}; // by the number that DeviceStates assigns
    private final BitSet knownKinds = new BitSet();
    private final BitSet uselessKinds = new BitSet();

    DeviceCosts(FleetCapacity fleet, DeviceDemand demand, GroupRequest needs) {
        this.fleet = fleet;
        this.deviceDemand = demand;
        this.needs = needs;
    }

    /**
     * The cost on the node as it is now, in millionths of a device; {@link GroupRequest#TOO_FEW} if it has too few
     * devices.
     */
    long on(int ordinal) {
        if (needs.isAboutInstances()) {
            return compute(fleet.at(ordinal));
        }
        FreeColumns free = fleet.free();
        int kind = free.deviceKind[ordinal];
        if (kind != FreeColumns.MIXED && isUseless(kind)) {
            return GroupRequest.TOO_FEW;
        }
        int state = needs.requestsWholesOnly() ? free.wholesState[ordinal] : free.deviceState[ordinal];
        if (state >= ofState.length) {
            int known = ofState.length;
            ofState = Arrays.copyOf(ofState, Math.max(256, (state + 1) * 2));
            Arrays.fill(ofState, known, ofState.length, UNKNOWN);
        }
        if (ofState[state] == UNKNOWN) {
            ofState[state] = compute(fleet.at(ordinal));
        }
        return ofState[state];
    }

    private boolean isUseless(int kind) {
        if (!knownKinds.get(kind)) {
            knownKinds.set(kind);
            uselessKinds.set(kind, !needs.couldUse(fleet.kinds().example(kind)));
        }
        return uselessKinds.get(kind);
    }

    private long compute(NodeCapacity capacity) {
        return needs.cost(needs.deviceRequestCount() > 1 ? capacity.scratch() : capacity.devices(), deviceDemand);
    }
}
