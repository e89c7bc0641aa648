package dev.steppe.rank.preempt;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.rank.preempt.Preemption.Neighbours;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The properties of allocations under the current plan. Caches what it reads of their jobs. */
final class ProposedNeighbours implements Neighbours {
    private static final int PRIORITY_DEFAULT = 50; // the priority of a job that no longer exists

    private final ProposedState proposal;
    private final Map<Kind, Facts> known = new HashMap<>(); // never iterated
    private final Map<JobKey, Optional<Victim>> gangs = new HashMap<>(); // never iterated

    private record Kind(JobKey job, long createIndex, long version, String group) {}

    private record Facts(int priority, int migrateMaxParallel) {}

    ProposedNeighbours(ProposedState proposal) {
        this.proposal = proposal;
    }

    boolean areOf(ProposedState other) {
        return proposal == other;
    }

    @Override
    public int priority(Allocation allocation) {
        return factsOf(allocation).priority();
    }

    @Override
    public int migrateMaxParallel(Allocation allocation) {
        return factsOf(allocation).migrateMaxParallel();
    }

    @Override
    public int evictedCount(Allocation allocation) {
        return proposal.stoppedCount(allocation.slot().job(), allocation.slot().group());
    }

    /**
     * The allocation's gang, read from the view, since a plan stops all members of another job's gang or none. The view
     * lacks the rows of plans in flight, but a plan that evicts is made again once they are in a view.
     */
    @Override
    public @Nullable Victim gangOf(Allocation allocation) {
        return ProposedState.isProvisional(allocation.id())
                ? null
                : gangs.computeIfAbsent(allocation.slot().job(), this::readGang).orElse(null);
    }

    private Optional<Victim> readGang(JobKey key) {
        StateView view = proposal.view();
        return PreemptionSearch.isEvictedWhole(key, view)
                ? Optional.of(Victim.ofGang(view.cursorOfJob(key).records(row -> !row.isTerminal()), this))
                : Optional.empty();
    }

    /** The {@link #priority} of one allocation, without a cache. */
    static int priorityOf(AllocationCursor allocation, StateView view) {
        JobKey job = allocation.job();
        JobVersion own = view.jobVersion(
                job, allocation.origin().jobCreateIndex(), allocation.origin().jobVersion());
        JobVersion version = own == null ? view.job(job) : own;
        return version == null ? PRIORITY_DEFAULT : version.spec().priority();
    }

    private Facts factsOf(Allocation allocation) {
        JobKey job = allocation.slot().job();
        Allocation.Origin origin = allocation.origin();
        Kind kind = new Kind(
                job,
                origin.jobCreateIndex(),
                origin.jobVersion(),
                allocation.slot().group());
        Facts facts = known.get(kind);
        if (facts == null) {
            JobVersion own = proposal.view().jobVersion(job, kind.createIndex(), kind.version());
            facts = facts(own == null ? proposal.view().job(job) : own, kind.group());
            known.put(kind, facts);
        }
        return facts;
    }

    private static Facts facts(@Nullable JobVersion version, String group) {
        if (version == null) {
            return new Facts(PRIORITY_DEFAULT, 0);
        }
        int most = version.spec()
                .group(group)
                .map(TaskGroup::policies)
                .map(policies -> policies.migrate().maxParallel())
                .orElse(0);
        return new Facts(version.spec().priority(), most);
    }
}
