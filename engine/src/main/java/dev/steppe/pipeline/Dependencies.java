package dev.steppe.pipeline;

import dev.steppe.apply.ApplyTx;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.pipeline.Binding.Verdict;
import dev.steppe.pipeline.DependencyRows.Link;
import dev.steppe.pipeline.DependencyRows.Role;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes the {@link DependencyRows} of jobs together with the counts in their gates
 * ({@code engine/docs/jobs/dependencies.md}). A gate always counts the rows in which its job {@link Role#AWAITS}.
 */
public final class Dependencies {
    private Dependencies() {}

    /**
     * Binds the dependencies of {@code next}, before it is stored. If one has failed, {@link RunEnds} cancels the job.
     *
     * @param resumed see {@link Binding#allOf}
     */
    public static void bind(ApplyTx entry, JobVersion next, boolean isNewRun, Set<JobKey> resumed) {
        StateTx state = entry.state();
        JobVersion before = state.job(next.key());
        if (!hasAny(next) && (before == null || !hasAny(before))) {
            return;
        }
        List<Binding> bindings = Binding.allOf(state, next.spec(), isNewRun, resumed);
        int openCount = store(state, next.key(), bindings, isNewRun, entry.index());
        JobGate gate = JobGate.of(state, next.key()).counting(openCount, firstFailed(bindings));
        GateCommands.put(state, next.key(), gate, entry.index());
    }

    private static boolean hasAny(JobVersion job) {
        return !Dependency.allOf(job.spec()).isEmpty();
    }

    private static String firstFailed(List<Binding> bindings) {
        return bindings.stream()
                .filter(binding -> binding.verdict() == Verdict.FAILED)
                .map(binding -> binding.awaited().id())
                .findFirst()
                .orElse("");
    }

    /** Returns how many are not met. Within a run, a met dependency keeps the index of its row. */
    private static int store(StateTx state, JobKey job, List<Binding> bindings, boolean isNewRun, long index) {
        Map<JobKey, Binding> unwritten = new LinkedHashMap<>();
        bindings.forEach(binding -> unwritten.put(binding.awaited(), binding));
        dropAll(state, job, Role.AWAITS, index);
        for (Link link : DependencyRows.of(state, job, Role.FOLLOWS)) {
            Binding binding = unwritten.get(link.other());
            if (!isNewRun && binding != null && binding.wasMet()) {
                unwritten.remove(link.other());
            } else {
                drop(state, job, Role.FOLLOWS, link.other(), index);
            }
        }
        int openCount = 0;
        for (Binding binding : unwritten.values()) {
            boolean isMet = binding.verdict() == Verdict.MET;
            put(state, job, isMet ? Role.FOLLOWS : Role.AWAITS, new Link(binding.awaited(), binding.kind(), index));
            openCount += isMet ? 0 : 1;
        }
        return openCount;
    }

    /** Records the dependencies of a job that runs already as met. */
    public static void adopt(ApplyTx entry, JobVersion job) {
        if (hasAny(job) && entry.state().follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            List<Binding> bindings = new ArrayList<>();
            Binding.kindsOf(job.spec())
                    .forEach((awaited, kind) -> bindings.add(new Binding(awaited, kind, Verdict.MET, false)));
            store(entry.state(), job.key(), bindings, true, entry.index());
        }
    }

    /** Releases or cancels the jobs that await one which has ended or was stopped. Costs O(log n) for each of them. */
    public static void release(ApplyTx entry, JobKey awaited) {
        StateTx state = entry.state();
        List<Link> waiters = state.hasGates() ? DependencyRows.of(state, awaited, Role.AWAITED_BY) : List.of();
        if (waiters.isEmpty()) {
            return;
        }
        Verdict ofSuccess = Binding.verdictOf(state, awaited, Dependency.SUCCESS);
        Verdict ofEnd = Binding.verdictOf(state, awaited, Dependency.END);
        for (Link link : waiters) {
            JobVersion waiter = state.job(link.other());
            Verdict verdict = link.kind() == Dependency.SUCCESS ? ofSuccess : ofEnd;
            if (waiter != null && verdict == Verdict.MET) {
                meet(entry, waiter, new Link(awaited, link.kind(), entry.index()));
            } else if (waiter != null && verdict == Verdict.FAILED && !waiter.stopped()) {
                fail(entry, waiter, awaited);
            }
        }
    }

    /**
     * Staged versions of {@code awaited} were withdrawn. If they would have begun a run, that run counts as stopped for
     * the jobs that were bound to it. {@link RunEnds} releases the others, once the command has taken its ids.
     *
     * @param runIndex {@link Binding#stagedRunIndex} before the withdrawal
     */
    public static void afterWithdrawal(ApplyTx entry, JobKey awaited, long runIndex) {
        StateTx state = entry.state();
        if (runIndex == 0 || Binding.stagedRunIndex(state, awaited) > 0) {
            return;
        }
        for (Link link : DependencyRows.of(state, awaited, Role.AWAITED_BY)) {
            JobVersion waiter = state.job(link.other());
            if (waiter != null && !waiter.stopped() && link.kind() == Dependency.SUCCESS && link.index() > runIndex) {
                fail(entry, waiter, awaited);
            }
        }
        entry.noteWithdrawal(awaited);
    }

    /** Also for a job that is stopped, which may be resumed. */
    private static void meet(ApplyTx entry, JobVersion waiter, Link met) {
        StateTx state = entry.state();
        drop(state, waiter.key(), Role.AWAITS, met.other(), entry.index());
        put(state, waiter.key(), Role.FOLLOWS, met);
        JobGate before = JobGate.of(state, waiter.key());
        JobGate after = before.counting(Math.max(0, before.openCount() - 1), before.failed());
        GateCommands.put(state, waiter.key(), after, entry.index());
        if (!after.awaitsJobs() && !waiter.stopped()) {
            GateCommands.evaluate(entry, waiter, Trigger.QUEUED_ALLOCS);
            state.noteRun(waiter.key()); // A job without work ends here.
        }
    }

    private static void fail(ApplyTx entry, JobVersion waiter, JobKey awaited) {
        JobGate gate = JobGate.of(entry.state(), waiter.key());
        if (gate.failed().isEmpty()) {
            GateCommands.put(entry.state(), waiter.key(), gate.counting(gate.openCount(), awaited.id()), entry.index());
            entry.state().noteRun(waiter.key());
        }
    }

    /** Turns the lists in the gates of level 3 into rows. What is decided already becomes due for the leader. */
    public static void migrate(StateTx state, long index) {
        state.forEachJob(spec -> !Binding.kindsOf(spec).isEmpty(), job -> {
            JobGate before = JobGate.of(state, job.key());
            List<Binding> bindings = bindingsOf(state, job, before);
            int openCount = store(state, job.key(), bindings, true, index);
            boolean waits = before.awaitsJobs() && !job.stopped();
            String failed = waits ? firstFailed(bindings) : before.failed();
            JobGate after = before.counting(openCount, failed).due(waits && (openCount == 0 || !failed.isEmpty()));
            GateCommands.put(state, job.key(), after, index);
        });
    }

    /** The gate of a canceled job has forgotten which dependencies were met. */
    private static List<Binding> bindingsOf(StateTx state, JobVersion job, JobGate gate) {
        Set<JobKey> listed = new HashSet<>(gate.awaited(job.key().namespace())); // look-up only
        List<Binding> bindings = new ArrayList<>();
        Binding.kindsOf(job.spec()).forEach((awaited, kind) -> {
            JobVersion other = state.job(awaited);
            Verdict verdict = Verdict.MET;
            if (listed.contains(awaited) && other != null && other.indexes().createIndex() > gate.sinceIndex()) {
                verdict = Binding.verdictOf(Outcome.STOPPED, kind);
            } else if (listed.contains(awaited) || !gate.failed().isEmpty()) {
                verdict = Binding.verdictOf(state, awaited, kind);
            }
            bindings.add(new Binding(awaited, kind, verdict, false));
        });
        return bindings;
    }

    /** Removes both rows of each dependency in which the job has this role. */
    static void dropAll(StateTx state, JobKey job, Role role, long index) {
        DependencyRows.of(state, job, role).forEach(link -> drop(state, job, role, link.other(), index));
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
