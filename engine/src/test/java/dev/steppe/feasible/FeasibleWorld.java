package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.condition.Preferences;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A small region for tests of feasibility and of packages that use it: {@code with} stores rows, {@link #view} returns
 * them.
 */
public final class FeasibleWorld {
    private final StateStore store = new StateStore();
    private long index = 1;
    private long sequence;

    /** Stores a ready node; ordinals ascend from 0. */
    public FeasibleWorld with(Node node) {
        store.tx().putNode(node, NodeStatus.READY, index);
        return this;
    }

    /** Stores version 0 of a job. */
    public FeasibleWorld with(Job job) {
        store.tx().putJob(version(job));
        return this;
    }

    /** Everything stored so far, with exactly these volumes. */
    public StateView viewWith(Volume... volumes) {
        store.tx().volumes().forEach(volume -> store.tx().dropVolume(volume.namespace(), volume.id()));
        List.of(volumes).forEach(store.tx()::putVolume);
        return view();
    }

    /** Stores a live allocation of a stored job. */
    public AllocationId run(Job job, String group, int ordinal, String nodeId) {
        Allocation row = allocation(AllocationId.of(1, ++sequence, 0), job, group, ordinal, nodeId);
        store.tx().putAllocation(row);
        return row.id();
    }

    /** Everything stored so far. */
    public StateView view() {
        StateView view = store.commit(index, index);
        index++;
        return view;
    }

    /** Adds an allocation to {@code proposal}. */
    public static AllocationId place(ProposedState proposal, Job job, String group, int ordinal, String nodeId) {
        Allocation row = allocation(proposal.nextId(), job, group, ordinal, nodeId);
        proposal.place(row);
        return row.id();
    }

    private static Allocation allocation(AllocationId id, Job job, String group, int ordinal, String nodeId) {
        return new Allocation(
                id,
                new Allocation.Slot(job.key(), group, ordinal),
                nodeId,
                new Allocation.Origin(1, 0, 0),
                Resources.NONE,
                null,
                0,
                Allocation.Status.PENDING,
                1,
                1);
    }

    /** Version 0 of a job. */
    public static JobVersion version(Job job) {
        return new JobVersion(job, 0, 0, 1, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0));
    }

    /** A service in every datacenter. */
    public static Job job(String id, List<Constraint> constraints, TaskGroup... groups) {
        return job(new JobKey("default", id), JobType.SERVICE, constraints, groups);
    }

    /** A job in every datacenter of the default pool. */
    public static Job job(JobKey key, JobType type, List<Constraint> constraints, TaskGroup... groups) {
        return Job.of(key.id(), groups)
                .withKey(key)
                .withConstraints(constraints)
                .withType(type);
    }

    /** A group of one task with the driver {@code exec}. */
    public static TaskGroup group(String name, Constraint... constraints) {
        return TaskGroup.of(name, 1, Task.of("t", "exec", 100, 100))
                .withConstraints(List.of(constraints))
                .withUpdate(Update.DEFAULT);
    }

    /** The same group with a network and volumes. */
    public static TaskGroup needing(TaskGroup group, NetworkAsk network, VolumeAsk... volumes) {
        return group.with(
                Preferences.NONE, GroupPolicies.OF_SERVICE, new GroupNeeds(network, List.of(volumes), false, false));
    }

    public static Constraint constraint(String left, String operator, String right) {
        Operator found = Arrays.stream(Operator.values())
                .filter(candidate -> candidate.text().equals(operator))
                .findFirst()
                .orElseThrow();
        return new Constraint(left, found, right);
    }

    /** A node in dc1 with these attributes. */
    public static Node node(String id, Map<String, String> attributes) {
        return node(id, attributes, Equipment.PLAIN);
    }

    /** The same with equipment. */
    public static Node node(String id, Map<String, String> attributes, Equipment equipment) {
        return new Node(
                id,
                id,
                "dc1",
                "",
                new TreeMap<>(attributes),
                new TreeMap<>(),
                new Resources(1_000, 1_000, 1_000),
                Job.DEFAULT_POOL,
                equipment);
    }

    /** Equipment with drivers, devices and networks only. */
    public static Equipment equipment(
            Map<String, Boolean> drivers, List<DeviceGroup> devices, List<NodeNetwork> networks) {
        return new Equipment(
                new TreeMap<>(drivers),
                Equipment.Cores.NONE,
                devices,
                networks,
                Equipment.Ports.DEFAULT,
                new TreeMap<>(),
                new TreeMap<>(),
                0);
    }

    /** Equipment with volumes and plugins only. */
    public static Equipment storage(Map<String, Equipment.HostVolume> volumes, Map<String, Equipment.Plugin> plugins) {
        SortedMap<String, Boolean> drivers = new TreeMap<>();
        return new Equipment(
                drivers,
                Equipment.Cores.NONE,
                List.of(),
                List.of(NodeNetwork.HOST),
                Equipment.Ports.DEFAULT,
                new TreeMap<>(volumes),
                new TreeMap<>(plugins),
                0);
    }
}
