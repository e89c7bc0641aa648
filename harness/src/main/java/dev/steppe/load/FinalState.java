package dev.steppe.load;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The final state of a load run, recomputed from its allocations alone, independently of the engine's own totals.
 *
 * @param placedCount live allocations of the measured jobs
 * @param violations one message each
 */
record FinalState(long placedCount, List<String> violations) {
    /** Allocations with distinct ordinals: those of a system job on one node, of one version beside canaries. */
    private record Group(JobKey job, String name, String nodeId, long version) {
        static Group of(Allocation allocation, StateView view) {
            Allocation.Slot slot = allocation.slot();
            JobVersion job = view.job(slot.job());
            boolean isOnEveryNode = job != null && job.spec().type().isOnEveryNode();
            boolean hasCanaries = job != null
                    && job.spec()
                            .group(slot.group())
                            .filter(group -> group.update().canary() > 0)
                            .isPresent();
            return new Group(
                    slot.job(),
                    slot.group(),
                    isOnEveryNode ? allocation.nodeId() : "",
                    hasCanaries ? allocation.origin().jobVersion() : 0);
        }
    }

    /** Whether it is the successor in a move whose predecessor still runs, and names it. */
    private static boolean isBesidePredecessor(Allocation allocation, StateView view) {
        AllocationId id = view.hasMoves() ? allocation.previous() : null;
        Allocation previous = id == null ? null : view.allocation(id);
        return previous != null
                && !previous.isTerminal()
                && previous.status().client() == Allocation.ClientStatus.RUNNING
                && allocation.id().equals(previous.history().next());
    }

    /** Checks every node of {@code view} and counts the allocations of jobs whose ids begin with {@code jobPrefix}. */
    static FinalState of(StateView view, String jobPrefix) {
        List<String> violations = new ArrayList<>();
        Map<Group, BitSet> ordinals = new HashMap<>(); // A set of ten million names would be larger than the state.
        long placedCount = 0;
        for (int ordinal = 0; ordinal < view.nodes().nodeCount(); ordinal++) {
            List<Allocation> live = view.liveAllocationsOn(ordinal);
            checkAmounts(view.nodeAt(ordinal), live, violations);
            checkPorts(view.nodeAt(ordinal), live, violations);
            for (Allocation allocation : live) {
                placedCount += allocation.slot().job().id().startsWith(jobPrefix) ? 1 : 0;
                if (isBesidePredecessor(allocation, view)) {
                    continue; // A drain has started it beside its predecessor, which holds the name.
                }
                Allocation.Slot slot = allocation.slot();
                BitSet taken = ordinals.computeIfAbsent(Group.of(allocation, view), _ -> new BitSet());
                if (taken.get(slot.ordinal())) {
                    violations.add(slot.name() + " runs twice");
                }
                taken.set(slot.ordinal());
            }
        }
        return new FinalState(placedCount, violations);
    }

    private static void checkAmounts(NodeRow node, List<Allocation> live, List<String> violations) {
        long cpuMhz = 0;
        long memoryMb = 0;
        long diskMb = 0;
        for (Allocation allocation : live) {
            cpuMhz += allocation.resources().cpuMhz();
            memoryMb += allocation.resources().memoryMb();
            diskMb += allocation.resources().diskMb();
        }
        Resources capacity = node.node().capacity();
        if (cpuMhz > capacity.cpuMhz() || memoryMb > capacity.memoryMb() || diskMb > capacity.diskMb()) {
            violations.add("node " + node.node().id() + " has " + capacity + " and gave " + cpuMhz + " MHz, " + memoryMb
                    + " MB, " + diskMb + " MB of disk");
        }
    }

    private static void checkPorts(NodeRow node, List<Allocation> live, List<String> violations) {
        Set<String> taken = new HashSet<>();
        for (Allocation allocation : live) {
            for (Held.Port port : allocation.held().ports()) {
                if (!port.shared() && !taken.add(port.address() + " " + port.number())) {
                    violations.add("node " + node.node().id() + " gave port " + port.number() + " twice");
                }
            }
        }
    }
}
