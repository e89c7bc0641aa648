package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.DecisionFields.LostParts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a node whose size a client detects has certainly lost, from level 5 on
 * ({@code engine/docs/operate/nodes.md#a-node-that-shrinks}). The entry carries the decision, so a change here needs no
 * apply level. Apply finds the allocations that no longer fit, since plans race with the registration. Has no state.
 */
final class ShrinkPolicy {
    private ShrinkPolicy() {}

    /**
     * The command with what its nodes have lost since their registrations in {@code view}.
     *
     * @param proposed by the id of a node, its registrations that may come between the view and this command
     */
    static Command.RegisterNodes decided(
            Command.RegisterNodes command, StateReads view, Function<String, List<Node>> proposed) {
        List<LostParts> losses = new ArrayList<>();
        for (Node node : command.nodes()) {
            if (!MissingParts.isSizeDetected(node)) {
                continue;
            }
            NodeRow stored = view.node(node.id());
            LostParts lost = stored == null ? null : lostParts(stored.node(), node);
            for (Node earlier : proposed.apply(node.id())) {
                lost = union(lost, lostParts(earlier, node));
            }
            if (lost != null) {
                losses.add(lost);
            }
        }
        return command.withOptions(command.options().with(DecisionFields.LOST_PARTS, List.copyOf(losses)));
    }

    private static @Nullable LostParts union(@Nullable LostParts left, @Nullable LostParts right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        return new LostParts(
                left.nodeId(),
                left.limits().min(right.limits()),
                sortedUnion(left.cores(), right.cores()),
                sortedUnion(left.devices(), right.devices()));
    }

    private static <T extends Comparable<T>> List<T> sortedUnion(List<T> left, List<T> right) {
        return Stream.concat(left.stream(), right.stream()).distinct().sorted().toList();
    }

    /**
     * The parts that the node has lost; null if none. A part is lost once the client neither offers it nor lists it as
     * missing, which requires a setting or a confirmation.
     */
    private static @Nullable LostParts lostParts(Node before, Node now) {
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
                && keepsAmounts(before, now)
                && lostCores.isEmpty()
                && lostDevices.isEmpty();
        return isWhole ? null : new LostParts(now.id(), limits, List.copyOf(lostCores), List.copyOf(lostDevices));
    }

    /**
     * Whether the node has kept its named amounts and its limit on allocations. Neither is ever detected by the client.
     */
    private static boolean keepsAmounts(Node before, Node now) {
        return now.amounts().covers(before.amounts())
                && now.equipment().allocationsMax() == before.equipment().allocationsMax();
    }

    /**
     * The capacity that is offered or missing now, in each dimension that has fallen; the other dimensions are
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
