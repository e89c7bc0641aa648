package dev.steppe.sim.engine;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Where a gang that requires a topology may run ({@code engine/docs/jobs/all-at-once.md#topology}), without the
 * planner's code. A <em>domain</em> is the set of the ordinals of the nodes with one value.
 */
final class GangDomains {
    private GangDomains() {}

    static boolean isRequired(Job job) {
        return Topology.of(job).isRequired();
    }

    /** The value of the job's attribute; empty if the node lacks it. */
    static String valueOn(Node node, Job job) {
        return NodeUsage.valueOn(node, Topology.of(job).attribute());
    }

    /** The same for the node of the allocation. */
    static String valueOf(Allocation row, Job job, StateView view) {
        NodeRow node = view.node(row.nodeId());
        return node == null ? "" : valueOn(node.node(), job);
    }

    /** By value. */
    static SortedMap<String, BitSet> of(Job job, StateView view) {
        SortedMap<String, BitSet> domains = new TreeMap<>();
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            domains.computeIfAbsent(valueOn(view.nodeAt(ordinal).node(), job), _ -> new BitSet())
                    .set(ordinal);
        }
        domains.remove("");
        return domains;
    }

    /** The values that have most of these members: several in a tie, and none if no member has a value. */
    static List<String> homesOf(List<Allocation> members, Job job, StateView view) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        members.forEach(row -> counts.merge(valueOf(row, job, view), 1, Integer::sum));
        counts.remove("");
        int most = counts.values().stream().reduce(0, Math::max);
        counts.values().removeIf(count -> count < most);
        return List.copyOf(counts.keySet());
    }
}
