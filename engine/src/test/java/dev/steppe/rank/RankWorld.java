package dev.steppe.rank;

import dev.steppe.model.condition.Affinity;
import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.state.StateStore;
import dev.steppe.state.proposal.PlanPlacements;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A small state in which one group is placed. */
final class RankWorld {
    static final NodeFilter ALL = (ordinal, nodeClass) -> true;

    private final StateStore store = new StateStore();
    private final List<Scorer> scorers = new ArrayList<>();
    private @Nullable PlacementSearch search;
    private @Nullable ProposedState proposal;
    private @Nullable VictimSearch victims;
    private SchedulerConfig config = SchedulerConfig.DEFAULT;
    private NodeSearch nodes = new NodeSearch(Shard.WHOLE);
    private long sequence;

    /** A ready node with {@code amount} of CPU and memory; {@code traits} are attributes, {@code key=value}. */
    RankWorld node(String id, int amount, String... traits) {
        return node(id, new Resources(amount, amount, 100_000), Equipment.PLAIN, traits);
    }

    RankWorld node(String id, Resources capacity, Equipment equipment, String... traits) {
        TreeMap<String, String> attributes = new TreeMap<>();
        for (String trait : traits) {
            attributes.put(trait.substring(0, trait.indexOf('=')), trait.substring(trait.indexOf('=') + 1));
        }
        String datacenter = attributes.getOrDefault("dc", "dc1");
        String nodeClass = attributes.getOrDefault("class", "");
        store.tx()
                .putNode(
                        new Node(
                                id,
                                id,
                                datacenter,
                                nodeClass,
                                attributes,
                                new TreeMap<>(),
                                capacity,
                                attributes.getOrDefault("pool", "default"),
                                equipment),
                        NodeStatus.READY,
                        1);
        return this;
    }

    /** Stores the version, so that its priority is known. */
    JobVersion put(Job job) {
        JobVersion version = versionOf(job);
        store.tx().putJob(version);
        return version;
    }

    static JobVersion versionOf(Job job) {
        return new JobVersion(job, 0, 0, 1, false, false, 0, new JobVersion.Indexes(1, 1, 1, 0));
    }

    /** A live allocation in the view. */
    Allocation live(String job, String group, String nodeId, int amount, Held held) {
        Allocation allocation = allocation(
                AllocationId.of(1, ++sequence, 0), job, group, nodeId, new Resources(amount, amount, 0), held);
        store.tx().putAllocation(allocation);
        return allocation;
    }

    private static Allocation allocation(
            AllocationId id, String job, String group, String nodeId, Resources resources, Held held) {
        return new Allocation(
                id,
                new Allocation.Slot(JobKey.of(job), group, (int) id.sequence()),
                nodeId,
                new Allocation.Origin(1, 0, 0),
                resources,
                null,
                0,
                Allocation.Status.PENDING,
                1,
                1,
                held,
                History.NONE);
    }

    RankWorld config(SchedulerConfig newConfig) {
        config = newConfig;
        return this;
    }

    /** Makes the search use an index, however few nodes there are. */
    RankWorld indexed(Shard shard) {
        return indexedFrom(0, shard);
    }

    /** The same from {@code nodeCount} nodes on; half as many are still compared one by one. */
    RankWorld indexedFrom(int nodeCount, Shard shard) {
        nodes = new NodeSearch(shard, nodeCount);
        return this;
    }

    RankWorld victims(VictimSearch newVictims) {
        victims = newVictims;
        return this;
    }

    RankWorld scorer(Scorer scorer) {
        scorers.add(scorer);
        return this;
    }

    /** The search on the current view. */
    PlacementSearch search() {
        PlacementSearch now = search;
        if (now == null) {
            now = new PlacementSearch(nodes, new PlainReading(), victims, scorers);
            proposal = new ProposedState(store.commit(1, 1));
            now.show(proposal);
            search = now;
        }
        return now;
    }

    ProposedState proposal() {
        search();
        return java.util.Objects.requireNonNull(proposal);
    }

    int ordinal(String nodeId) {
        return java.util.Objects.requireNonNull(proposal().view().node(nodeId)).ordinal();
    }

    /** Adds an allocation of the requested group to the plan, on the node of {@code placementChoice}. */
    Allocation place(Wish request, PlacementChoice placementChoice) {
        Allocation allocation = new Allocation(
                proposal().nextId(),
                new Allocation.Slot(request.version().key(), request.group().name(), request.ordinal()),
                placementChoice.node().node().id(),
                new Allocation.Origin(1, 0, 0),
                placementChoice.resources(),
                null,
                placementChoice.score(),
                Allocation.Status.PENDING,
                1,
                1,
                placementChoice.held(),
                History.NONE);
        search().place(
                        PlanPlacements.of(
                                allocation,
                                placementChoice.nodeOrdinal(),
                                proposal().view()),
                        0);
        List<Allocation> placed = proposal().placedOf(request.version().key());
        return placed.get(placed.size() - 1);
    }

    Wish request(JobVersion version) {
        return request(version, Wish.Where.ANYWHERE, false);
    }

    Wish request(JobVersion version, Wish.Where where, boolean mayPreempt) {
        return new Wish(version, version.spec().groups().get(0), 0, config, where, mayPreempt);
    }

    /** One score term of the request on the node. */
    int term(String name, Wish request, String nodeId) {
        return search().scores(request, ordinal(nodeId)).getOrDefault(name, Integer.MIN_VALUE);
    }

    /** A group {@code g} whose allocations request {@code amount} of CPU and memory, and no disk. */
    static TaskGroup group(int count, int amount) {
        TaskGroup group = TaskGroup.of("g", count, Task.of("t", "exec", amount, amount));
        return TaskGroup.of(group.name(), count)
                .withConstraints(group.constraints())
                .withTasks(group.tasks())
                .withUpdate(group.update())
                .withDiskMb(0)
                .withMeta(group.meta())
                .withOpaque(group.opaque());
    }

    static Affinity affinity(String left, String right, int weight) {
        return new Affinity(new Constraint(left, Operator.EQUAL, right), weight);
    }
}
