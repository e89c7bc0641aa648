package dev.steppe.feasible;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Topology;
import dev.steppe.state.NodePartition;
import dev.steppe.state.StateView;
import dev.steppe.state.VerifyView;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * The nodes of one view by their values of an attribute. The nodes with one value, such as a rack, are a
 * <em>domain</em>. The numbers of domains depend on earlier views, so no result may depend on them; a domain may be
 * empty. Valid until its {@link FeasibilityMemo} is asked about another view.
 */
public final class Domains {
    /** In place of a domain: the node lacks the attribute, or no node has the value. */
    public static final int NONE = NodePartition.NONE;

    private final String attribute;
    private final NodePartition partition;
    private final StateView view;

    Domains(String attribute, NodePartition partition, StateView view) {
        this.attribute = attribute;
        this.partition = partition;
        this.view = view;
    }

    /** The topology of the job, if the region knows topologies. */
    public static Topology topologyOf(Job job, VerifyView view) {
        Topology topology = Topology.of(job);
        return topology.isNone() || view.follows(ApplyRule.GANGS_HAVE_TOPOLOGY) ? topology : Topology.NONE;
    }

    /** All domains are below this number. */
    public int count() {
        return partition.partCount();
    }

    /** The domain of a node, or {@link #NONE}. */
    public int ofNode(int ordinal) {
        int part = partition.partOfNode(ordinal);
        return partition.lacksValue(part) ? NONE : part;
    }

    /** The domain with this value, or {@link #NONE}. */
    public int withValue(String value) {
        return partition.partWith(List.of(value));
    }

    /** The ordinals of its nodes, ascending. */
    public int[] nodesOf(int domain) {
        int[] ordinals = new int[partition.sizeOf(domain)];
        for (int i = 0; i < ordinals.length; i++) {
            ordinals[i] = i == 0 ? partition.firstOf(domain) : partition.after(ordinals[i - 1]);
        }
        Arrays.sort(ordinals);
        return ordinals;
    }

    /** The value of a domain that has a node. */
    String valueOf(int domain) {
        return Objects.requireNonNull(NodeTarget.of(attribute)
                .valueOn(view.nodeAt(partition.firstOf(domain)).node()));
    }

    String attribute() {
        return attribute;
    }

    int nodeCount() {
        return view.nodeCount();
    }
}
