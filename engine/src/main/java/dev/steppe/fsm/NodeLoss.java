package dev.steppe.fsm;

import dev.steppe.capacity.NodeLoad;
import dev.steppe.command.DecisionFields.LostParts;
import dev.steppe.model.config.ApplyRule;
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
    /** Whether the allocation fits beside the allocations kept so far; if so, it is kept too. */
    boolean keeps(Allocation allocation);

    /**
     * The node's loss; null if nothing is lost. An earlier release may have left the node overcommitted, which alone
     * evicts nothing.
     *
     * @param decided what the leader has found lost, from level 5 on
     */
    static @Nullable NodeLoss of(Node before, Node now, @Nullable LostParts decided, StateReads state) {
        if (decided != null) {
            return ofParts(decided, now);
        } else if (!state.follows(ApplyRule.UNCONFIRMED_LOSSES_EVICT_NOTHING) || !MissingParts.isSizeDetected(now)) {
            return ofStated(before, now);
        }
        return state.follows(ApplyRule.LEADERS_DECIDE) ? null : ofDetected(before, now);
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

    /** The loss by the policy of level 4. */
    static @Nullable NodeLoss ofDetected(Node before, Node now) {
        LostParts lost = OldShrinkPolicy.lostParts(before, now);
        return lost == null ? null : ofParts(lost, now);
    }

    private static NodeLoss ofParts(LostParts lost, Node now) {
        Set<Integer> lostCores = new TreeSet<>(lost.cores());
        Set<String> lostDevices = new TreeSet<>(lost.devices());
        NodeLoad kept = new NodeLoad(now.toBuilder().capacity(lost.limits()).build());
        return allocation -> {
            Held held = allocation.held();
            return Collections.disjoint(held.cores(), lostCores)
                    && Collections.disjoint(devices(held), lostDevices)
                    && kept.take(allocation.resources(), held.withParts(List.of(), List.of(), List.of())) == null;
        };
    }

    /**
     * Whether the node keeps its named amounts and its limit on allocations. These are always configured, never
     * detected.
     */
    static boolean keepsAmounts(Node before, Node now) {
        return now.amounts().covers(before.amounts())
                && now.equipment().allocationsMax() == before.equipment().allocationsMax();
    }

    private static Set<String> devices(Held held) {
        Set<String> names = new TreeSet<>();
        for (Held.Device device : held.devices()) {
            device.instances().forEach(instance -> names.add(device.group() + "/" + instance));
        }
        return names;
    }
}
