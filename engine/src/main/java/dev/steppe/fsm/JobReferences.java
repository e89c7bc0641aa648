package dev.steppe.fsm;

import dev.steppe.keyvalue.KnownAmounts;
import dev.steppe.keyvalue.RegionLimits;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.SettingRules;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.pipeline.CycleSearch;
import dev.steppe.pipeline.DependencyBinding;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateTx;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the amounts, limits and jobs which a job names exist, and that it closes no cycle. Stateless, any thread.
 */
public final class JobReferences {
    private static final int NAMED_MAX = 20;

    private JobReferences() {}

    /** Why the region does not accept {@code job}; null if it does. */
    public static @Nullable Refusal check(StateReads state, Job job) {
        return check(state, job, Set.of());
    }

    /**
     * Why the region does not accept {@code job} if the entry first stores the jobs {@code earlier}, which run to
     * completion; null if it does.
     */
    static @Nullable Refusal check(StateReads state, Job job, Set<JobKey> earlier) {
        if (!SettingRules.hasReferences(job) || !state.follows(ApplyRule.AMOUNTS_HAVE_NAMES)) {
            return null;
        }
        for (TaskGroup group : job.groups()) {
            for (String name : group.amounts().toMap().keySet()) {
                if (!isKnownAmount(state, job, name)) {
                    return Refusal.of(RefusalCode.AMOUNT_UNKNOWN, group.name(), job.key(), name);
                }
            }
            for (String name : group.limits().toMap().keySet()) {
                if (RegionLimits.TABLE.stored(state, name) == null) {
                    return Refusal.of(RefusalCode.LIMIT_UNKNOWN, group.name(), job.key(), name);
                }
            }
        }
        return JobGate.isRenewedBy(state, job) ? checkDependencies(state, job, earlier) : null;
    }

    /**
     * Whether the job may request the named amount. A job may keep the amounts that its current version requests. As
     * with pools, a region without nodes accepts any amount, until it knows at least one. The nodes are read only below
     * the level that records their amounts, and before a refusal.
     */
    private static boolean isKnownAmount(StateReads state, Job job, String name) {
        if (KnownAmounts.has(state, name)) {
            return true;
        }
        JobVersion current = state.job(job.key());
        return (state.nodeCount() == 0 && KnownAmounts.areNone(state))
                || (current != null
                        && current.spec().groups().stream()
                                .anyMatch(group -> group.amounts().get(name) > 0))
                || KnownAmounts.nodeWith(state, name) != null;
    }

    private static @Nullable Refusal checkDependencies(StateReads state, Job job, Set<JobKey> earlier) {
        boolean hasOutcomes = state.follows(ApplyRule.RUNS_HAVE_OUTCOMES);
        Map<JobKey, Dependency> met = hasOutcomes ? DependencyBinding.metBy(state, job.key()) : Map.of();
        for (String id : Dependency.allOf(job)) {
            JobKey key = new JobKey(job.key().namespace(), id);
            if (earlier.contains(key)) {
                continue;
            }
            JobVersion other = state.job(key);
            if (other == null && !met.containsKey(key) && DependencyBinding.isUnknown(state, key)) {
                return Refusal.of(RefusalCode.DEPENDENCY_UNKNOWN, job.key(), key);
            } else if (other != null && !RunOutcomes.isFor(other)) {
                return Refusal.of(RefusalCode.DEPENDENCY_NEVER_ENDS, job.key(), key);
            }
        }
        boolean mayCloseCycle = hasOutcomes ? mayCloseCycle(state, job) : state.job(job.key()) != null;
        return mayCloseCycle ? checkCycle(state, job) : null;
    }

    /**
     * Whether the cycle check is needed, which reads all jobs upstream of this job. It is skipped unless the job has
     * dependents and its dependencies change. Apply also skips it if its order of the jobs rules out a cycle.
     */
    private static boolean mayCloseCycle(StateReads state, Job job) {
        JobVersion current = state.job(job.key());
        List<String> before = current == null ? List.of() : Dependency.allOf(current.spec());
        return !before.equals(Dependency.allOf(job))
                && DependencyRows.hasDependent(state, job.key())
                && (!(state instanceof StateTx tx) || CycleSearch.of(tx).mayBeOnCycle(job));
    }

    private static @Nullable Refusal checkCycle(StateReads state, Job job) {
        String own = job.key().id();
        Map<String, String> awaitedBy = new HashMap<>(); // look-up only
        ArrayDeque<Job> open = new ArrayDeque<>(List.of(job));
        while (!open.isEmpty() && !awaitedBy.containsKey(own)) {
            Job next = open.removeFirst();
            for (String id : Dependency.allOf(next)) {
                JobVersion other = state.job(new JobKey(job.key().namespace(), id));
                if (awaitedBy.putIfAbsent(id, next.key().id()) == null && other != null) {
                    open.add(other.spec());
                }
            }
        }
        ArrayDeque<String> cycle = new ArrayDeque<>();
        for (String id = awaitedBy.get(own); id != null; id = id.equals(own) ? null : awaitedBy.get(id)) {
            cycle.addFirst(id);
        }
        return cycle.isEmpty() ? null : cycleOf(List.copyOf(cycle));
    }

    /** The refusal for a cycle, in which each job awaits the next and the last awaits the first. */
    public static Refusal cycleOf(List<String> ids) {
        String path = ids.stream().limit(NAMED_MAX).collect(Collectors.joining(" -> "))
                + (ids.size() > NAMED_MAX ? " -> ... -> " : " -> ")
                + ids.get(0);
        return Refusal.of(RefusalCode.DEPENDENCY_CYCLE, path);
    }
}
