package dev.steppe.fsm;

import dev.steppe.command.DecisionFields.LostParts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides in apply what a node whose size a client detects has certainly lost, at level 4. Logs of that level are
 * replayed, so these answers never change. The policy of later levels is {@code leader.ShrinkPolicy}.
 */
final class OldShrinkPolicy {
    private OldShrinkPolicy() {}

    /**
     * The parts that the node has lost; null if none. A part is lost once the client neither offers it nor reports it
     * as missing, which requires a setting or a confirmation.
     */
    static @Nullable LostParts lostParts(Node before, Node now) {
        if (MissingParts.hasLostRecord(now, before)) {
            return null;
        }
        Node comparable = MissingParts.shareRecord(now, before) ? before : now;
        Resources limits = limits(comparable, now);
        Set<Integer> lostCores = cores(comparable);
        lostCores.removeAll(cores(now));
        Set<String> lostDevices = devices(comparable);
        lostDevices.removeAll(devices(now));
        boolean isWhole = limits.equals(Resources.MAX)
                && NodeLoss.keepsAmounts(before, now)
                && lostCores.isEmpty()
                && lostDevices.isEmpty();
        return isWhole ? null : new LostParts(now.id(), limits, List.copyOf(lostCores), List.copyOf(lostDevices));
    }

    /**
     * The sum of offered and missing capacity in each dimension in which that sum has fallen. The other dimensions are
     * unlimited.
     */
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
}
