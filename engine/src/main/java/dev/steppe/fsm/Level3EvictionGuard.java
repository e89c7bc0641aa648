package dev.steppe.fsm;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.MissingParts;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Prevents needless evictions during an upgrade. At level 3, apply evicts for whatever a probe has missed, and a region
 * is at that level while it is upgraded. So the leader registers such a node with the parts that its allocations use,
 * unless they are lost by the rules of level 4.
 */
public final class Level3EvictionGuard {
    private static final Comparator<DeviceGroup> BY_MODEL = Comparator.comparing(DeviceGroup::vendor)
            .thenComparing(DeviceGroup::type)
            .thenComparing(DeviceGroup::name);

    private Level3EvictionGuard() {}

    /** The node to propose in place of {@code node}, in a region at {@code level}. */
    public static Node of(Node node, StateReads state, int level) {
        boolean evictsOnAGuess = ApplyRule.SHRUNK_NODES_EVICT.holdsAt(level)
                && !ApplyRule.UNCONFIRMED_LOSSES_EVICT_NOTHING.holdsAt(level)
                && MissingParts.isSizeDetected(node);
        NodeRow before = evictsOnAGuess ? state.node(node.id()) : null;
        if (before == null) {
            return node;
        }
        NodeLoss loss = NodeLoss.ofDetected(before.node(), node);
        Resources used = Resources.NONE;
        Set<Integer> cores = new TreeSet<>(node.equipment().cores().ids());
        List<DeviceGroup> devices = new ArrayList<>(node.equipment().devices());
        for (Allocation allocation : ShrunkNode.byImportance(before, state)) {
            if (loss == null || loss.keeps(allocation)) {
                used = used.plus(allocation.resources());
                cores.addAll(allocation.held().cores());
                allocation.held().devices().forEach(held -> addUnhealthy(held, before.node(), devices));
            }
        }
        Equipment equipment = node.equipment().toBuilder()
                .cores(new Equipment.Cores(
                        List.copyOf(cores), node.equipment().cores().coreMhz()))
                .devices(devices)
                .build();
        Node spared = node.toBuilder()
                .capacity(node.capacity().max(used))
                .equipment(equipment)
                .build();
        // The next registration would state a loss of the parts that the client's record lacks.
        boolean isRecorded = MissingParts.shareRecord(node, before.node())
                && node.capacity().plus(MissingParts.of(node).resources()).covers(used);
        return isRecorded || spared.equals(node) ? spared : MissingParts.withoutRecord(spared);
    }

    /** Adds the instances of {@code held} that {@code devices} lacks. */
    private static void addUnhealthy(Held.Device held, Node before, List<DeviceGroup> devices) {
        for (DeviceGroup earlier : before.equipment().devices()) {
            if (!earlier.id().equals(held.group())) {
                continue;
            }
            DeviceGroup listed = devices.stream()
                    .filter(group -> group.id().equals(held.group()))
                    .findFirst()
                    .orElse(null);
            List<DeviceGroup.Instance> instances = new ArrayList<>(listed == null ? List.of() : listed.instances());
            for (String id : held.instances()) {
                if (instances.stream().noneMatch(instance -> instance.id().equals(id))) {
                    instances.add(new DeviceGroup.Instance(id, false));
                }
            }
            DeviceGroup model = listed == null ? earlier : listed;
            devices.remove(model);
            devices.add(new DeviceGroup(model.vendor(), model.type(), model.name(), instances, model.attributes()));
            devices.sort(BY_MODEL);
        }
    }
}
