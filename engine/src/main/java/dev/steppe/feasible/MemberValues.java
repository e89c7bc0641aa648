package dev.steppe.feasible;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Topology;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.VerifyView;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The values that the attribute of a gang's {@link Topology} has on the nodes of its live members. Planners and apply
 * derive from them where further members belong. Immutable.
 *
 * <p>A gang that requires one value can still have several: a node has changed, or the topology is new. The
 * <em>main</em> value is then the one with most members of the current version, so that an update ends where it has
 * begun; then the one with most members, then the first in the alphabet.
 */
public final class MemberValues {
    /** One member of the current version outweighs all others. */
    private static final long CURRENT = 1L << Integer.SIZE;

    private final NodeTarget attribute;
    private final List<String> values;

    /** The values of the live members for which {@code isStopped} is false. Reads all allocations of the job. */
    public MemberValues(JobVersion job, VerifyView view, Predicate<AllocationId> isStopped) {
        attribute = NodeTarget.of(Topology.of(job.spec()).attribute());
        SortedMap<String, Long> weights = new TreeMap<>();
        for (AllocationCursor row = view.cursorOfJob(job.key()); row.nextLive(row.position() + 1); ) {
            NodeRow node = isStopped.test(row.id()) ? null : view.node(row.nodeId());
            String value = node == null ? null : attribute.valueOn(node.node());
            if (value != null) {
                weights.merge(value, row.origin().isOf(job) ? CURRENT + 1 : 1, Long::sum);
            }
        }
        values = weights.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The main value; null if no member is on a node with the attribute. */
    public @Nullable String main() {
        return values.isEmpty() ? null : values.get(0);
    }

    /** The domains of all the values, that of the main value first. */
    public List<Integer> in(Domains domains) {
        return values.stream().map(domains::withValue).toList();
    }

    /** The value of the node; null if it lacks the attribute. */
    public @Nullable String valueOn(Node node) {
        return attribute.valueOn(node);
    }
}
