package dev.steppe.fsm;

import dev.steppe.capacity.NodeLoad;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.state.StateReads;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a node has certainly lost between two registrations. Used for one pass over its allocations. */
interface NodeLoss {
    /** Whether the allocation fits beside those that were kept so far; then it is kept too. */
    boolean keeps(Allocation allocation);

    /** Null if nothing is lost: an earlier release may have left the node overcommitted, which alone evicts nothing. */
    static @Nullable NodeLoss of(Node before, Node now, StateReads state) {
        return state.follows(ApplyRule.UNCONFIRMED_LOSSES_EVICT_NOTHING) && MissingParts.isSizeDetected(now)
                ? ofDetected(before, now)
                : ofStated(before, now);
    }

    private static @Nullable NodeLoss ofStated(Node before, Node now) {
        Equipment has = now.equipment();
        Equipment had = before.equipment();
        if (now.capacity().covers(before.capacity())
                && keepsAmounts(before, now)
                && has.cores().equals(had.cores())
                && has.devices().equals(had.devices())) {
            return null;
        }
        NodeLoad kept = new NodeLoad(now);
        return allocation -> kept.take(allocation.resources(), allocation.held()) == null;
    }

    /** A part is lost once the client neither offers nor misses it, which takes a setting or a confirmation. */
    static @Nullable NodeLoss ofDetected(Node before, Node now) {
        if (MissingParts.hasLostRecord(now, before)) {
            return null;
        }
        Node comparable = MissingParts.shareRecord(now, before) ? before : now;
        Resources limits = limits(comparable, now);
        Set<Integer> lostCores = cores(comparable);
        lostCores.removeAll(cores(now));
        Set<String> lostDevices = devices(comparable);
        lostDevices.removeAll(devices(now));
        if (limits.equals(Resources.MAX) && keepsAmounts(before, now) && lostCores.isEmpty() && lostDevices.isEmpty()) {
            return null;
        }
        NodeLoad kept = new NodeLoad(now.toBuilder().capacity(limits).build());
        return allocation -> {
            Held held = allocation.held();
            return Collections.disjoint(held.cores(), lostCores)
                    && Collections.disjoint(devices(held), lostDevices)
                    && kept.take(allocation.resources(), held.withParts(List.of(), List.of(), List.of())) == null;
        };
    }

    /** Named amounts and the number of allocations are never detected. */
    private static boolean keepsAmounts(Node before, Node now) {
        return now.amounts().covers(before.amounts())
                && now.equipment().allocationsMax() == before.equipment().allocationsMax();
    }

    /** What is offered or missing now in each dimension that has fallen; the others are unlimited. */
    private static Resources limits(Node before, Node now) {
        Resources missed = MissingParts.of(before).resources();
        Resources misses = MissingParts.of(now).resources();
        Resources had = before.capacity();
        Resources has = now.capacity();
        return new Resources(
                limit((long) had.cpuMhz() + missed.cpuMhz(), (long) has.cpuMhz() + misses.cpuMhz()),
                limit((long) had.memoryMb() + missed.memoryMb(), (long) has.memoryMb() + misses.memoryMb()),
                limit((long) had.diskMb() + missed.diskMb(), (long) has.diskMb() + misses.diskMb()));
    }

    private static int limit(long before, long now) {
        return now < before ? (int) Math.min(now, Integer.MAX_VALUE) : Integer.MAX_VALUE;
    }

    private static Set<Integer> cores(Node node) {
        Set<Integer> cores = new TreeSet<>(node.equipment().cores().ids());
        cores.addAll(MissingParts.of(node).cores());
        return cores;
    }

    private static Set<String> devices(Node node) {
        Set<String> names = new TreeSet<>();
        for (DeviceGroup group : node.equipment().devices()) {
            group.instances().forEach(instance -> names.add(group.id() + "/" + instance.id()));
        }
        return names;
    }

    private static Set<String> devices(Held held) {
        Set<String> names = new TreeSet<>();
        for (Held.Device device : held.devices()) {
            device.instances().forEach(instance -> names.add(device.group() + "/" + instance));
        }
        return names;
    }
}
