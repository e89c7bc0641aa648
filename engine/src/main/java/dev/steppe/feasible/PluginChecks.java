package dev.steppe.feasible;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.state.StateReads;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@link FeasibilityCheck}s of a process, in the order in which they run. Immutable. */
public record PluginChecks(List<FeasibilityCheck> all) {
    private static final class Installed {
        static final PluginChecks CHECKS = new PluginChecks(
                ServiceLoader.load(FeasibilityCheck.class, FeasibilityCheck.class.getClassLoader()).stream()
                        .map(ServiceLoader.Provider::get)
                        .sorted(Comparator.comparing(check -> check.getClass().getName()))
                        .toList());

        private Installed() {}
    }

    /** Takes an ordered copy. */
    public PluginChecks {
        all = List.copyOf(all);
    }

    /** The checks that {@link ServiceLoader} finds. */
    public static PluginChecks installed() {
        return Installed.CHECKS;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    /** Whether a check depends on the allocations of other jobs. */
    public boolean seeNeighbours() {
        return !ofNeighbours(all).isEmpty();
    }

    /** The checks that see neighbours. */
    public static List<NeighbourCheck> ofNeighbours(List<FeasibilityCheck> checks) {
        return checks.isEmpty()
                ? List.of()
                : checks.stream()
                        .filter(NeighbourCheck.class::isInstance)
                        .map(NeighbourCheck.class::cast)
                        .toList();
    }

    /** The first reason against this very node; null if there is none. */
    public @Nullable String refusal(Node node, Job job, TaskGroup group) {
        for (FeasibilityCheck check : all) {
            CodedReason reason = new NodeRequirement.Added(check, job, group).refusal(node);
            if (reason != null) {
                return reason.text();
            }
        }
        return null;
    }

    /** Whether a check that planners run for each node refuses this node. */
    public boolean refusesUniquely(Node node, Job job, TaskGroup group) {
        return requirements(job, group).anyMatch(check -> check.isUnique() && !check.isMetBy(node));
    }

    /**
     * The ordinals of the node's family if the checks that are not unique refuse every node in it, and so whichever
     * node a planner checks for the whole family; otherwise none. Reads every node.
     */
    public BitSet refusedFamily(NodeRow node, Job job, TaskGroup group, StateReads state) {
        NodeFamilies families = new NodeFamilies(null);
        int nodeClass = GroupFeasibility.classOf(state, node.ordinal());
        int family = families.of(node.ordinal(), nodeClass, node.node());
        BitSet refused = new BitSet();
        for (int ordinal = 0; ordinal < state.nodeCount(); ordinal++) {
            Node other = state.nodeAt(ordinal).node();
            if (GroupFeasibility.classOf(state, ordinal) == nodeClass
                    && families.of(ordinal, nodeClass, other) == family) {
                if (requirements(job, group).allMatch(check -> check.isUnique() || check.isMetBy(other))) {
                    return new BitSet();
                }
                refused.set(ordinal);
            }
        }
        return refused;
    }

    private Stream<NodeRequirement> requirements(Job job, TaskGroup group) {
        return all.stream().map(check -> new NodeRequirement.Added(check, job, group));
    }

    /** These checks combined into one check that runs for each node, whatever they declare. */
    public PluginChecks forEachNode() {
        return new PluginChecks(Stream.concat(Stream.of(new ForEachNode(this)), ofNeighbours(all).stream())
                .toList());
    }

    private record ForEachNode(PluginChecks checks) implements FeasibilityCheck {
        @Override
        public @Nullable String refusal(Node node, Job job, TaskGroup group) {
            return checks.refusal(node, job, group);
        }

        @Override
        public boolean isUnique() {
            return true;
        }
    }
}
