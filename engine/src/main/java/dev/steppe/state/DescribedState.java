package dev.steppe.state;

import dev.steppe.base.Invariant;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.config.NodePool;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.volume.Volume;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;

/**
 * A state built from a description instead of a log. It may contain rows that no log can produce: overcommitted nodes,
 * allocations whose job or node is missing, several live allocations with one name, versions of several incarnations.
 * Rows may be added in any order; rows with ids are sorted by id. Used once, by one thread.
 *
 * <p>A duplicate id breaks an invariant: callers must reject it before.
 */
public final class DescribedState {
    private static final Comparator<JobVersion> NEWEST_FIRST = Comparator.comparingLong(
                    (JobVersion row) -> row.indexes().createIndex())
            .thenComparingLong(JobVersion::version)
            .reversed();

    private final StateLoader loader = new StateLoader();
    private final TreeMap<JobKey, List<JobVersion>> versions = new TreeMap<>();
    private final List<Allocation> allocations = new ArrayList<>();
    private final List<Evaluation> evaluations = new ArrayList<>();
    private final List<Deployment> deployments = new ArrayList<>();

    /** An empty state at the newest level. */
    public DescribedState() {
        loader.putLevel(ApplyRule.NEWEST_LEVEL);
    }

    /** The scheduler configuration; the default if omitted. */
    public void putConfig(SchedulerConfig config) {
        loader.putConfig(config);
    }

    public void putPool(NodePool pool) {
        loader.putPool(pool);
    }

    public void putVolume(Volume volume) {
        loader.putVolume(volume);
    }

    /**
     * Adds a node; the first one gets ordinal 0.
     *
     * @param index log index that the row records as its last write
     */
    public void putNode(Node node, NodeStatus status, NodeRow.Eligibility eligibility, long index) {
        if (loader.tx().node(node.id()) != null) {
            throw Invariant.broken("a node was added twice", node.id());
        }
        loader.tx().putNode(node, status, eligibility, index);
    }

    /** Adds a job version; the one with the highest create index and version is current. */
    public void putJob(JobVersion row) {
        versions.computeIfAbsent(row.key(), _ -> new ArrayList<>()).add(row);
    }

    /** Adds an allocation; if it is live and its node exists, it uses resources there. */
    public void putAllocation(Allocation row) {
        allocations.add(row);
    }

    public void putEvaluation(Evaluation row) {
        evaluations.add(row);
    }

    public void putDeployment(Deployment row) {
        deployments.add(row);
    }

    /**
     * The state as an immutable view.
     *
     * @param index log index of the view, at least the highest index of any row
     * @param logTimeMs log time of the view, milliseconds
     */
    public StateView view(long index, long logTimeMs) {
        return store(index, logTimeMs).view();
    }

    /** The state as a store that accepts further entries; the arguments are those of {@link #view}. */
    public StateStore store(long index, long logTimeMs) {
        versions.forEach((key, rows) -> {
            rows.sort(NEWEST_FIRST);
            loader.putJob(key, rows, null, 0);
        });
        allocations.sort(Comparator.comparing(Allocation::id));
        allocations.forEach(loader::putAllocation);
        evaluations.sort(Comparator.comparingLong(Evaluation::id));
        evaluations.forEach(loader::putEvaluation);
        deployments.sort(Comparator.comparingLong(Deployment::id));
        deployments.forEach(loader::putDeployment);
        StateStore store = new StateStore();
        store.become(loader, index, logTimeMs);
        return store;
    }
}
