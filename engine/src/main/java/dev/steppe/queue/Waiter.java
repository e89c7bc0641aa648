package dev.steppe.queue;

import dev.steppe.claim.Claims;
import dev.steppe.claim.QueuePosition;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Topology;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Usage;
import dev.steppe.planner.Shortfall;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A job in the queue: its blocked evaluation, its demands and its claims. Owned by {@link JobQueue}. */
final class Waiter {
    // The comparators of the queue's trees are written out, because the JIT compiler cannot inline composed ones.
    static final Comparator<Waiter> ORDER = (first, second) -> {
        int byPosition = first.position.compareTo(second.position);
        return byPosition != 0 ? byPosition : Long.compare(first.evalId, second.evalId);
    };

    static final Comparator<Waiter> LONGEST_WAITING = (first, second) -> first.sinceMs != second.sinceMs
            ? Long.compare(first.sinceMs, second.sinceMs)
            : Long.compare(first.evalId, second.evalId);

    final JobKey job;
    final long evalId;
    final QueuePosition byAge;
    /** Changes only while no ordered set has the waiter. */
    QueuePosition position;
    /** Log time since which the job waits. */
    final long sinceMs;
    /** Whether it waits to replace batch work. It has waited for its turn before, so it goes by age and is due. */
    final boolean resumes;
    /** Whether it is a batch gang that waits to replace a member, without which the others may never end. */
    final boolean isStalled;
    /** Whether it is stalled, or would be but for a new version or for being a service. It may be in a deadlock. */
    final boolean lacksMember;

    Evaluation row;
    /**
     * The allocations that could not be placed; null until a planner of this leader has reported them, or they are
     * recovered from the evaluation.
     */
    @Nullable
    Shortfall shortfall;

    List<Demand> demands = List.of();
    /** The topology of the job; none unless the needs of the demands are known. */
    Topology topology = Topology.NONE;
    /** The accounts of all its demands. */
    List<Account> accounts = List.of();

    final List<ClaimTable.Grant> grants = new ArrayList<>();

    /** The number of the last {@link FleetRoom} that was too small for this all-at-once job. */
    long refusedRound = -1;

    /** Whether it has a reservation with a turn, which may free it from claims that hold against the jobs ahead. */
    boolean hasTurn;
    /** Whether its evaluation is on its way to a planner or back. */
    boolean isWoken;
    /** Whether an entry under way names it as the heir for its only allocation. It then counts as woken. */
    boolean isHeir;

    /** Whether something that may help it, other than a node, has changed since it was woken. */
    boolean isOutdated;
    /** The claims under which a planner last found no node for it; null if a planner is worth trying on any node. */
    @Nullable
    Claims failedUnder;
    /** The claims under which a planner last placed nothing of this version, with or without a share; null = none. */
    @Nullable
    Claims attemptedUnder;

    Waiter(Evaluation row, StateView view, long nowMs) {
        this.row = row;
        job = row.job();
        evalId = row.id();
        byAge = QueuePosition.of(row, view);
        position = byAge;
        Blockage.Since since = row.blockage().since();
        sinceMs = since.evalId() == 0 ? nowMs : since.logTimeMs();
        resumes = RoomHoldTracker.resumes(row, view);
        JobVersion version = resumes ? view.job(job) : null;
        isStalled = version != null && version.spec().isGang();
        lacksMember = isStalled || RoomHoldTracker.lacksMember(row, view);
    }

    /** The view of {@link #attemptedUnder}; -1 = none. */
    long failedIndex() {
        return attemptedUnder == null ? -1 : attemptedUnder.viewIndex();
    }

    boolean isAllAtOnce() {
        return demands.get(0).isAllAtOnce();
    }

    /** Whether one of its allocations may use what a running allocation of the job frees. */
    boolean replaces() {
        return demands.get(0).lane.reclaim().replaced() != null;
    }

    /** How many allocations it waits with. */
    int allocationCount() {
        int count = 0;
        for (Demand demand : demands) {
            count += demand.count;
        }
        return count;
    }

    /** The least that all its waiting allocations need of the account. */
    Usage partOf(AccountId account) {
        Usage sum = Usage.NONE;
        for (Demand demand : demands) {
            sum = sum.plus(demand.partOf(account, null).times(demand.count));
        }
        return sum;
    }

    /** See {@link Demand#jobRunMs}. */
    long runMs() {
        return demands.get(0).jobRunMs;
    }
}
