package dev.steppe.api;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import java.util.List;
import java.util.Optional;

/**
 * What changed between two views. Each list has the rows of {@link #view()} that were written after the log entry
 * {@link #sinceIndex()}, each once, as they are in the view. Rows that were collected or purged are absent from the
 * view and from these lists; {@link #removals()} names them.
 *
 * <p>The lists are computed when they are requested: keep them instead of requesting them again. They cost one visit to
 * each changed row, or to each row of the view if the listener missed too much for the changes to be remembered.
 */
public interface StateChange {
    /** Index of the last log entry that the listener has seen already; 0 = none. */
    long sinceIndex();

    /** The state after the change. A later {@code watch} can resume from its index. */
    EngineView view();

    /** Current versions of jobs that were submitted, stopped, placed or marked stable. */
    List<JobVersion> jobs();

    /** Nodes whose registration, status or eligibility was written. */
    List<NodeRow> nodes();

    /** Allocations that were placed or changed, ordered by id. */
    List<Allocation> allocations();

    /** Evaluations that were created or changed, ordered by id. */
    List<Evaluation> evaluations();

    /** Deployments that were created or changed, ordered by id. */
    List<Deployment> deployments();

    /**
     * The rows that were removed. Empty if they are unknown, because the watch resumed at an earlier index, the state
     * was loaded from a snapshot, or the listener missed too much. A listener that keeps a copy of rows must then
     * compare it with {@link #view()}.
     */
    default Optional<RemovedRows> removals() {
        return Optional.empty();
    }
}
