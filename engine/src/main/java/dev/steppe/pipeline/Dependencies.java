package dev.steppe.pipeline;

import dev.steppe.apply.ApplyTx;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.pipeline.DependencyBinding.Verdict;
import dev.steppe.pipeline.DependencyRows.Link;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the {@link DependencyRows} of jobs together with the counts in their gates
 * ({@code engine/docs/jobs/dependencies.md}). A gate always counts the rows in which its job {@link Role#AWAITS}.
 */
public final class Dependencies {
    private Dependencies() {}

    /**
     * Binds the dependencies of {@code next}, before it is stored. If one has failed, {@link RunEnds} cancels the job.
     *
     * @param resumed see {@link DependencyBinding#allOf}
     */
    public static void bind(ApplyTx entry, JobVersion next, boolean isNewRun, Set<JobKey> resumed) {
        StateTx state = entry.state();
        JobVersion before = state.job(next.key());
        if (!hasAny(next) && (before == null || !hasAny(before))) {
            return;
        }
        CycleSearch.of(state).onVersion(next.spec());
        List<DependencyBinding> bindings = DependencyBinding.allOf(state, next.spec(), isNewRun, resumed);
        int openCount = store(state, next.key(), bindings, isNewRun, entry.index());
        entry.spend(Math.max(
                bindings.size(),
                before == null ? 0 : Dependency.allOf(before.spec()).size()));
        JobGate gate = JobGate.of(state, next.key()).counting(openCount, firstFailed(bindings));
        GateCommands.put(state, next.key(), gate, entry.index());
    }

    private static boolean hasAny(JobVersion job) {
        return !Dependency.allOf(job.spec()).isEmpty();
    }

    private static String firstFailed(List<DependencyBinding> bindings) {
        return bindings.stream()
                .filter(binding -> binding.verdict() == Verdict.FAILED)
                .map(binding -> binding.awaited().id())
                .findFirst()
                .orElse("");
    }

    /**
     * Stores the dependencies, and returns how many are not met. Within a run, a met dependency keeps the index of its
     * row.
     */
    private static int store(
            StateTx state, JobKey job, List<DependencyBinding> bindings, boolean isNewRun, long index) {
        Map<JobKey, DependencyBinding> unwritten = new LinkedHashMap<>();
        bindings.forEach(binding -> unwritten.put(binding.awaited(), binding));
        int openCount = 0;
        for (Link link : DependencyRows.of(state, job, Role.AWAITS)) {
            if (staysOpen(state, link, unwritten.get(link.other()))) {
                unwritten.remove(link.other());
                openCount++;
            } else {
                drop(state, job, Role.AWAITS, link.other(), index);
            }
        }
        for (Link link : DependencyRows.of(state, job, Role.FOLLOWS)) {
            DependencyBinding binding = unwritten.get(link.other());
            if (!isNewRun && binding != null && binding.wasMet()) {
                unwritten.remove(link.other());
            } else {
                drop(state, job, Role.FOLLOWS, link.other(), index);
            }
        }
        for (DependencyBinding binding : unwritten.values()) {
            boolean isMet = binding.verdict() == Verdict.MET;
            put(state, job, isMet ? Role.FOLLOWS : Role.AWAITS, new Link(binding.awaited(), binding.kind(), index));
            openCount += isMet ? 0 : 1;
        }
        return openCount;
    }

    /** Whether the rows can stay as they are. Their index matters only while the awaited job has a staged run. */
    private static boolean staysOpen(StateTx state, Link link, @Nullable DependencyBinding binding) {
        return state.follows(ApplyRule.ENTRIES_ARE_BOUNDED)
                && binding != null
                && binding.verdict() != Verdict.MET
                && binding.kind() == link.kind()
                && state.staged(link.other()) == null;
    }

    /** Records all dependencies of an adopted job as met, since the job already runs. */
    public static void adopt(ApplyTx entry, JobVersion job) {
        if (hasAny(job) && entry.state().follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            CycleSearch.of(entry.state()).onVersion(job.spec());
            List<DependencyBinding> bindings = new ArrayList<>();
            DependencyBinding.kindsOf(job.spec())
                    .forEach((awaited, kind) -> bindings.add(new DependencyBinding(awaited, kind, Verdict.MET, false)));
            store(entry.state(), job.key(), bindings, true, entry.index());
            entry.spend(bindings.size());
        }
    }

    /** Records that a dependency is met, even for a stopped job, which may be resumed. */
    static void meet(ApplyTx entry, JobVersion waiter, Link met) {
        StateTx state = entry.state();
        drop(state, waiter.key(), Role.AWAITS, met.other(), entry.index());
        put(state, waiter.key(), Role.FOLLOWS, met);
        JobGate before = JobGate.of(state, waiter.key());
        JobGate after = before.counting(Math.max(0, before.openCount() - 1), before.failed());
        GateCommands.put(state, waiter.key(), after, entry.index());
        if (!after.awaitsJobs() && !waiter.stopped()) {
            GateCommands.evaluate(entry, waiter, Trigger.QUEUED_ALLOCS);
            state.noteRun(waiter.key()); // A job without work ends here.
            entry.spend(ApplyTx.JOB_STEPS);
        }
    }

    static void fail(ApplyTx entry, JobVersion waiter, JobKey awaited) {
        JobGate gate = JobGate.of(entry.state(), waiter.key());
        if (gate.failed().isEmpty()) {
            GateCommands.put(entry.state(), waiter.key(), gate.counting(gate.openCount(), awaited.id()), entry.index());
            entry.state().noteRun(waiter.key());
            entry.spend(ApplyTx.JOB_STEPS);
        }
    }

    /**
     * Turns the lists in the gates of level 3 into rows. A gate that is already decided is marked as due for the
     * leader.
     */
    public static void migrate(StateTx state, long index) {
        state.forEachJob(spec -> !DependencyBinding.kindsOf(spec).isEmpty(), job -> {
            JobGate before = JobGate.of(state, job.key());
            List<DependencyBinding> bindings = bindingsOf(state, job, before);
            int openCount = store(state, job.key(), bindings, true, index);
            boolean waits = before.awaitsJobs() && !job.stopped();
            String failed = waits ? firstFailed(bindings) : before.failed();
            JobGate after = before.counting(openCount, failed).due(waits && (openCount == 0 || !failed.isEmpty()));
            GateCommands.put(state, job.key(), after, index);
        });
    }

    /**
     * The dependencies that a gate of level 3 implies. The gate of a canceled job no longer records which of them were
     * met.
     */
    private static List<DependencyBinding> bindingsOf(StateTx state, JobVersion job, JobGate gate) {
        Set<JobKey> listed = new HashSet<>(gate.awaited(job.key().namespace())); // look-up only
        List<DependencyBinding> bindings = new ArrayList<>();
        DependencyBinding.kindsOf(job.spec()).forEach((awaited, kind) -> {
            JobVersion other = state.job(awaited);
            Verdict verdict = Verdict.MET;
            if (listed.contains(awaited) && other != null && other.indexes().createIndex() > gate.sinceIndex()) {
                verdict = DependencyBinding.verdictOf(Outcome.STOPPED, kind);
            } else if (listed.contains(awaited) || !gate.failed().isEmpty()) {
                verdict = DependencyBinding.verdictOf(state, awaited, kind);
            }
            bindings.add(new DependencyBinding(awaited, kind, verdict, false));
        });
        return bindings;
    }

    /** Removes both rows of each dependency in which the job has this role. */
    static void dropAll(ApplyTx entry, JobKey job, Role role) {
        List<Link> links = DependencyRows.of(entry.state(), job, role);
        links.forEach(link -> drop(entry.state(), job, role, link.other(), entry.index()));
        entry.spend(links.size());
    }

    private static void put(StateTx state, JobKey job, Role role, Link link) {
        var value = DependencyRows.TABLE.values().encode(link.kind());
        state.putKeyValue(keyOf(job, role, link.other()), value, link.index());
        state.putKeyValue(keyOf(link.other(), role.opposite(), job), value, link.index());
    }

    private static void drop(StateTx state, JobKey job, Role role, JobKey other, long index) {
        state.dropKeyValue(keyOf(job, role, other), index);
        state.dropKeyValue(keyOf(other, role.opposite(), job), index);
    }

    static String keyOf(JobKey job, Role role, JobKey other) {
        return DependencyRows.TABLE.storedKey(new DependencyRows.Key(job, role, other.id()));
    }
}
