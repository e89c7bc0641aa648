package dev.steppe.leader.node;

import dev.steppe.model.job.Job;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.state.StateSamples;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** A state that a test writes row by row, with nodes {@code n1} and {@code n2}. */
final class NodeRows {
    final StateStore store = new StateStore();
    private long index = 1;

    NodeRows() {
        node("n1", NodeStatus.READY);
        node("n2", NodeStatus.READY);
    }

    static AllocationId id(int sequence) {
        return new AllocationId(1, sequence);
    }

    /** Its address is {@code at-ID}, and its client {@code of-ID}. */
    NodeRow node(String id, NodeStatus status) {
        Node node = StateSamples.node(id, 100_000).toBuilder()
                .attributes(
                        new TreeMap<>(Map.of(Node.ADDRESS_ATTRIBUTE, "at-" + id, Node.CLIENT_ATTRIBUTE, "of-" + id)))
                .build();
        return store.tx().putNode(node, status, index);
    }

    Job job(Job job) {
        store.tx().putJob(StateSamples.version(job, 0, 1));
        return job;
    }

    void put(int sequence, Job job, String nodeId, UnaryOperator<Allocation.Builder> change) {
        Allocation plain = StateSamples.allocation(id(sequence), job, 0, nodeId, 1);
        store.tx()
                .putAllocation(
                        change.apply(plain.toBuilder().modifyIndex(index)).build());
    }

    void put(int sequence, Job job, String nodeId, Allocation.Status status) {
        put(sequence, job, nodeId, row -> row.status(status));
    }

    static Allocation.Status running(ClientStatus client, Health health) {
        return new Allocation.Status(DesiredStatus.RUN, client, health, "");
    }

    static Allocation.Status stopped(ClientStatus client) {
        return new Allocation.Status(DesiredStatus.STOP, client, Health.UNKNOWN, "");
    }

    void drain(String nodeId, DrainSpec spec) {
        store.tx().putDrains(store.tx().node(nodeId), Eligibility.DRAINING, Drains.NONE.begin(spec, 0), index);
    }

    StateView commit() {
        return store.commit(index++, 0);
    }
}
