package dev.steppe.offline;

import dev.steppe.capacity.Dimension;
import dev.steppe.capacity.GroupResources;
import dev.steppe.command.Command.AdoptJobs.Running;
import dev.steppe.command.Command.AdoptWork.Work;
import dev.steppe.fsm.Adoption;
import dev.steppe.fsm.JobReferences;
import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.ValidJobs;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRules;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Assignment;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.planner.PlanAttempt;
import dev.steppe.planner.Planner;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateTx;
import dev.steppe.state.StateView;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The state of a region without log, threads or codecs, whose buffers would need a flag of the JVM. Methods throw
 * IllegalArgumentException for input that an engine would refuse. Used by one thread.
 */
public final class OfflineRegion {
    private static final long TERM = 1;

    private final StateStore store;
    private final ValidJobs valid = new ValidJobs();

    /** A region that preempts nothing; {@code leaving} are the ids of nodes that take no allocations. */
    public OfflineRegion(
            List<Node> nodes,
            Set<String> leaving,
            SchedulerConfig.Algorithm algorithm,
            SortedMap<String, Long> limits) {
        store = new StateStore();
        StateTx state = store.tx();
        state.putConfig(new SchedulerConfig(
                algorithm, new SchedulerConfig.Preemption(false, false, false, false), false, false, false));
        limits.forEach((name, amount) -> state.putKeyValue(
                RegionLimits.TABLE.storedKey(name), RegionLimits.TABLE.values().encode(amount), nextIndex()));
        for (Node node : nodes) {
            String violation = state.node(node.id()) == null
                    ? NodeRules.refusalOfNew(List.of(node)).replace("Nodes[0].", "")
                    : "it is listed twice; list it once";
            if (!violation.isEmpty()) {
                throw new IllegalArgumentException("node " + node.id() + ": " + violation);
            }
            state.putNode(
                    node,
                    NodeStatus.READY,
                    leaving.contains(node.id()) ? NodeRow.Eligibility.DRAINING : NodeRow.Eligibility.ELIGIBLE,
                    nextIndex());
            KnownAmounts.record(state, node, nextIndex());
        }
        for (String id : leaving) {
            if (state.node(id) == null) {
                throw new IllegalArgumentException("the leaving node " + id + " is unknown; list it among the nodes");
            }
        }
        commit();
    }

    /** A region that goes on from {@code view}. Copies every row. */
    OfflineRegion(StateView view) {
        store = StateStore.continuing(view);
    }

    public StateView view() {
        return store.view();
    }

    /**
     * Adds work that runs or has succeeded already. With {@code mayOverfill}, the work may exceed the capacity of its
     * node.
     */
    public void adopt(List<Assignment> running, boolean mayOverfill) {
        List<Work> all = RunningWork.of(running, view(), mayOverfill);
        // The state allocates no more than the free capacity, but lets a node shrink under its allocations.
        List<Node> overfull = mayOverfill ? overfullNodes(all) : List.of();
        Resources most = new Resources(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
        overfull.forEach(node -> replace(node.toBuilder().capacity(most).build()));
        for (Work work : all) {
            JobVersion job = put(work.job());
            Adoption.store(store.tx(), job, work.running(), TERM, nextIndex(), 0);
            Adoption.storeSucceeded(store.tx(), job, work.succeeded(), TERM, nextIndex(), 0);
        }
        overfull.forEach(this::replace);
        commit();
    }

    private void replace(Node node) {
        store.tx().putNode(node, NodeStatus.READY, nextIndex());
    }

    /** The nodes that lack CPU, memory or disk for the work. */
    private List<Node> overfullNodes(List<Work> all) {
        StateView view = view();
        long[][] loads = new long[view.nodeCount()][Dimension.values().length];
        BitSet overfull = new BitSet();
        for (Work work : all) {
            for (Running row : work.running()) {
                NodeRow node = Objects.requireNonNull(view.node(row.nodeId()));
                Resources need = GroupResources.of(work.job().group(row.group()).orElseThrow())
                        .on(node.node());
                int position = 0;
                for (Dimension dimension : Dimension.values()) {
                    long load = loads[node.ordinal()][position] + dimension.of(need);
                    loads[node.ordinal()][position++] = load;
                    if (load > Integer.MAX_VALUE) {
                        throw new IllegalArgumentException("the work on node " + row.nodeId() + " needs " + load + " "
                                + dimension.unit() + ", which no node can have; correct the jobs");
                    } else if (load > dimension.of(node.node().capacity())) {
                        overfull.set(node.ordinal());
                    }
                }
            }
        }
        return overfull.stream().mapToObj(node -> view.nodeAt(node).node()).toList();
    }

    /** Stores jobs that are to be placed. A job that runs already may have higher counts, and no other change. */
    void submit(List<Job> jobs) {
        Set<JobKey> keys = new HashSet<>(); // look-up only
        for (Job job : jobs) {
            String violation =
                    keys.add(job.key()) ? violation(RunningWork.checked(job, valid)) : "is listed twice; list it once";
            Refusal unknown = violation == null ? JobReferences.check(view(), job) : null;
            if (violation != null || unknown != null) {
                throw new IllegalArgumentException(
                        unknown == null ? "job " + job.key() + " " + violation : unknown.message());
            }
            put(job);
        }
        commit();
    }

    private @Nullable String violation(Job job) {
        if (job.lineage().isParent()
                || job.multiregion() != null
                || !Dependency.allOf(job).isEmpty()) {
            return "is periodic or parameterized, has dependencies or several regions; submit it to an engine";
        }
        JobVersion running = view().job(job.key());
        if (running == null) {
            return null;
        }
        List<TaskGroup> grown = running.spec().groups().stream()
                .map(group -> group.withCount(Math.max(
                        group.count(),
                        job.group(group.name()).map(TaskGroup::count).orElse(0))))
                .toList();
        return running.spec().withGroups(grown).equals(job)
                ? null
                : "differs from its running work in more than higher counts; leave that work out to place it anew";
    }

    /** A job keeps its one version, so that its allocations need no update. */
    private JobVersion put(Job job) {
        JobVersion before = store.tx().job(job.key());
        long index = nextIndex();
        JobVersion row = before == null
                ? new JobVersion(job, 0, 0, 0, false, false, 0, new JobVersion.Indexes(index, index, index, 0))
                : before.toBuilder().spec(job).build();
        store.tx().putJob(row);
        return row;
    }

    /** Stores placements that fit; a view shows them after {@link #commit}. */
    void add(JobKey job, List<Running> placed) {
        Adoption.store(store.tx(), Objects.requireNonNull(store.tx().job(job)), placed, TERM, nextIndex(), 0);
    }

    /** What an engine would place of the job. Changes nothing. */
    PlanAttempt attempt(Job job, Planner planner) {
        long index = nextIndex();
        Evaluation evaluation = new Evaluation(
                Evaluation.idAt(index, 0),
                job.key(),
                job.priority(),
                Evaluation.Trigger.JOB_REGISTER,
                Evaluation.Status.PENDING,
                0,
                0,
                0,
                List.of(),
                index,
                index,
                job.type(),
                "",
                Blockage.NONE);
        return planner.attempt(evaluation, view());
    }

    /** Places what the job lacks, as an engine would; returns why the rest found no node. */
    List<GroupFailure> plan(Job job, Planner planner) {
        PlanAttempt attempt = attempt(job, planner);
        Plan plan = attempt.plan();
        if (plan != null && !plan.stops().isEmpty()) {
            Allocation stopped =
                    Objects.requireNonNull(view().allocation(plan.stops().get(0).id()));
            throw new IllegalArgumentException(stopped.slot().name() + " would have to stop on node " + stopped.nodeId()
                    + "; leave it out of the running work");
        } else if (plan != null && !plan.places().isEmpty()) {
            add(
                    job.key(),
                    plan.places().stream()
                            .map(place -> new Running(place.group(), place.ordinal(), place.nodeId(), place.held()))
                            .toList());
            commit();
        }
        return attempt.failures();
    }

    void commit() {
        store.commit(nextIndex(), 0);
    }

    private long nextIndex() {
        return store.view().index() + 1;
    }
}
