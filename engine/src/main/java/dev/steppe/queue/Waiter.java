package dev.steppe.queue;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.Claims;
import dev.steppe.planner.QueuePosition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A job in the queue: its blocked evaluation, its demands and its claims. Owned by {@link JobQueue}. */
final class Waiter {
    static final Comparator<Waiter> ORDER =
            Comparator.comparing((Waiter waiter) -> waiter.position).thenComparingLong(waiter -> waiter.evalId);

    final JobKey job;
    final long evalId;
    final QueuePosition position;
    /** Log time since which the job waits. */
    final long sinceMs;

    Evaluation row;
    /** The version from which the demands were derived; null if the job is purged. */
    @Nullable
    JobVersion version;

    List<Demand> demands = List.of();
    final List<ClaimTable.Grant> grants = new ArrayList<>();
    /** Ordinals of the nodes that it has reserved. */
    final TreeSet<Integer> reserved = new TreeSet<>();

    /** Whether its evaluation is on its way to a planner or back. */
    boolean isWoken;
    /** Whether something that may help it, other than a node, has changed since it was woken. */
    boolean isOutdated;
    /** The claims under which a planner last found no node for it; null if a planner is worth trying on any node. */
    @Nullable
    Claims failedUnder;
    /** The view in which a planner last placed nothing of this version, with or without a share; -1 = none. */
    long failedIndex = -1;

    Waiter(Evaluation row, long nowMs) {
        this.row = row;
        job = row.job();
        evalId = row.id();
        position = QueuePosition.of(row);
        Blockage.Since since = row.blockage().since();
        sinceMs = since.evalId() == 0 ? nowMs : since.logTimeMs();
    }
}
