package dev.steppe.verify;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.quota.QuotaBudget;
import dev.steppe.state.AllocationCursor;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Verifies the evictions of a plan; see {@code engine/docs/reference/preemption.md}. */
final class EvictionCheck {
    private static final int PRIORITY_LEAD = 10; // the minimum difference of priorities
    private static final int PRIORITY_DEFAULT = 50; // for allocations of purged jobs

    private EvictionCheck() {}

    /** Why the whole plan is refused because of its evictions, or null. */
    static @Nullable String refusal(PlanContext context) {
        List<Plan.Eviction> evictions = context.plan().evictions();
        if (evictions.isEmpty()) {
            return null;
        }
        if (!context.view()
                .config()
                .preemption()
                .isAllowedFor(context.job().spec().type())) {
            return "jobs of type " + context.job().spec().type().text() + " may not evict others";
        }
        Set<AllocationId> seen = new HashSet<>(); // never iterated
        int place = 0;
        for (Plan.Eviction eviction : evictions) {
            if (eviction.place() < place
                    || eviction.place() >= context.plan().places().size()) {
                return "an eviction for place " + eviction.place() + " comes after one for place " + place + " of "
                        + context.plan().places().size();
            }
            place = eviction.place();
            String reason = seen.add(eviction.id())
                    ? ofVictim(context, eviction)
                    : "allocation " + eviction.id() + " is evicted twice";
            if (reason != null) {
                return reason;
            }
        }
        return freesAtOnce(context) ? ofGangs(context) : null;
    }

    /** Whether the plan's evictions give back their quota, and may be on other nodes than their places. */
    static boolean freesAtOnce(PlanContext context) {
        return context.view().follows(ApplyRule.EVICTIONS_FREE_AT_ONCE);
    }

    /** Whether the plan may use the parts of all allocations that are shutting down, so as not to evict others. */
    static boolean mayTakeOver(PlanContext context) {
        return freesAtOnce(context)
                && context.view()
                        .config()
                        .preemption()
                        .isAllowedFor(context.job().spec().type());
    }

    /**
     * Verifies that one place evicts all live members of a gang, so that none is left alone. The gang may have gained
     * members since the planner read it.
     */
    private static @Nullable String ofGangs(PlanContext context) {
        Map<AllocationId, Integer> places = new HashMap<>(); // never iterated
        context.plan().evictions().forEach(eviction -> places.put(eviction.id(), eviction.place()));
        Set<JobKey> seen = new HashSet<>(); // never iterated
        for (Plan.Eviction eviction : context.plan().evictions()) {
            Allocation victim = Objects.requireNonNull(context.view().allocation(eviction.id()));
            JobKey job = victim.slot().job();
            if (victim.isTerminal() || !seen.add(job) || !isGang(context, job)) {
                continue;
            }
            for (AllocationCursor member = context.view().cursorOfJob(job); member.next(); ) {
                if (!member.isTerminal() && places.getOrDefault(member.id(), -1) != eviction.place()) {
                    return "allocation " + victim.id() + " is evicted without " + member.id() + ", and job " + job
                            + " runs all at once";
                }
            }
        }
        return null;
    }

    private static boolean isGang(PlanContext context, JobKey key) {
        JobVersion job = context.view().job(key);
        return job != null && job.spec().isGang();
    }

    /** Whether the plan's job has a quota, to which the eviction of {@code victim} gives something back. */
    static boolean freesQuota(PlanContext context, Allocation victim) {
        QuotaBudget quota = context.quota();
        return quota != null
                && freesAtOnce(context)
                && quota.quota()
                        .equals(context.view().quotaOf(victim.slot().job().namespace()));
    }

    private static @Nullable String ofVictim(PlanContext context, Plan.Eviction eviction) {
        Allocation victim = context.view().allocation(eviction.id());
        if (victim == null) {
            return "allocation " + eviction.id() + " to be evicted does not exist";
        }
        if (victim.slot().job().equals(context.plan().job())) {
            return "allocation " + eviction.id() + " to be evicted is one of the job itself";
        }
        String nodeId = context.places().nodeId(eviction.place());
        boolean mayBeElsewhere = freesQuota(context, victim)
                || (context.view().follows(ApplyRule.EVICTS_FOR_LIMITS)
                        && victim.held()
                                .limits()
                                .overlaps(
                                        context.places().held(eviction.place()).limits()))
                || (freesAtOnce(context) && isGang(context, victim.slot().job()));
        if (!victim.nodeId().equals(nodeId) && !mayBeElsewhere) {
            return "allocation " + eviction.id() + " to be evicted is on " + victim.nodeId() + ", its place on "
                    + nodeId;
        }
        JobVersion owner = ownerOf(context, victim);
        int theirs = owner == null ? PRIORITY_DEFAULT : owner.spec().priority();
        // Beside canaries and in a halted rollout an earlier version is placed, whose own priority counts.
        JobVersion placed =
                context.view().jobVersion(context.plan().job(), context.places().jobVersion(eviction.place()));
        int ours = (placed == null ? context.job() : placed).spec().priority();
        return ours - theirs >= PRIORITY_LEAD
                ? null
                : "allocation " + eviction.id() + " to be evicted has priority " + theirs + ", its place " + ours
                        + ": less than " + PRIORITY_LEAD + " apart";
    }

    /**
     * The version that the allocation runs, whose priority counts; the current version if that one is not stored; null
     * if the job was purged.
     */
    private static @Nullable JobVersion ownerOf(PlanContext context, Allocation victim) {
        Allocation.Origin origin = victim.origin();
        JobVersion own = context.view().jobVersion(victim.slot().job(), origin.jobCreateIndex(), origin.jobVersion());
        return own == null ? context.view().job(victim.slot().job()) : own;
    }

    /**
     * The live allocations that are evicted for place {@code row}. Allocations that have already ended need no
     * eviction.
     */
    static List<Allocation> victims(PlanContext context, int row) {
        List<Plan.Eviction> evictions = context.plan().evictions();
        if (evictions.isEmpty()) {
            return List.of();
        }
        List<Allocation> victims = new ArrayList<>();
        for (int i = firstFrom(row, evictions);
                i < evictions.size() && evictions.get(i).place() == row;
                i++) {
            Allocation victim = context.view().allocation(evictions.get(i).id());
            if (victim != null && !victim.isTerminal()) {
                victims.add(victim);
            }
        }
        return Collections.unmodifiableList(victims);
    }

    /** The position of the first eviction for {@code row} or a later place; {@link #refusal} has checked the order. */
    private static int firstFrom(int row, List<Plan.Eviction> evictions) {
        int from = 0;
        for (int to = evictions.size(); from < to; ) {
            int middle = (from + to) >>> 1;
            if (evictions.get(middle).place() < row) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }
}
