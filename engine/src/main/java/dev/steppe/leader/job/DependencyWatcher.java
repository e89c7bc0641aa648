package dev.steppe.leader.job;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Progress;
import dev.steppe.pipeline.DependentRelease;
import dev.steppe.pipeline.JobGate;
import dev.steppe.pipeline.OpenResumption;
import dev.steppe.pipeline.ProgressReader;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.Journal;
import dev.steppe.state.StateView;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Proposes the parts of unfinished releases and resumptions, one at a time, and the evaluations of released or canceled
 * jobs for which their entry had no ids left. Below level 4, notices that a job has ended which others await, and has
 * apply settle their dependencies ({@code engine/docs/jobs/dependencies.md}). Reads no journal of allocations while no
 * gate lists a job. Time is log time. Owned by the leader agent.
 */
public final class DependencyWatcher {
    private static final int JOBS_MAX = 256;
    /** A proposal that no view shows after this long is repeated. */
    private static final long REPEAT_MS = 2_000;

    private final Map<JobKey, List<JobKey>> awaitedBy = new HashMap<>(); // look-up only
    private final Map<JobKey, SortedSet<JobKey>> waitersFor = new HashMap<>(); // look-up only
    /** The jobs whose gates may be outdated. */
    private final TreeSet<JobKey> due = new TreeSet<>();

    private final TreeSet<JobKey> changed = new TreeSet<>();
    private final TreeSet<JobKey> proposed = new TreeSet<>();
    /** The row of the open resumption, or else of the oldest unfinished release; null if there is neither. */
    private @Nullable KeyValue unfinished;

    private long nextPartMs;
    private long checkedIndex;
    private long repeatMs;

    /** This server leads, or has missed views. */
    public void start(StateView view) {
        stop();
        JobGate.TABLE.keys(view).forEach(job -> read(job, view));
        readUnfinished(view);
    }

    public void stop() {
        awaitedBy.clear();
        waitersFor.clear();
        due.clear();
        changed.clear();
        proposed.clear();
        checkedIndex = 0;
        unfinished = null;
    }

    /** Follows the view that comes directly after the last one. */
    public void published(StateView view) {
        if (changesUnfinished(view.journal().keys())) {
            readUnfinished(view);
        }
        if (!view.hasGates() && awaitedBy.isEmpty()) {
            return;
        }
        Journal journal = view.journal();
        journal.keys().stream()
                .map(JobGate.TABLE::keyOf)
                .filter(Objects::nonNull)
                .forEach(job -> read(job, view));
        if (awaitedBy.isEmpty()) {
            return;
        }
        journal.jobs().forEach(this::note);
        for (AllocationCursor row = journal.allocationCursor(); row.next(); ) {
            note(row.job());
        }
        LongStream.of(journal.evaluations())
                .mapToObj(view::evaluation)
                .filter(Objects::nonNull)
                .forEach(row -> note(row.job()));
    }

    private static boolean changesUnfinished(List<String> keys) {
        for (int i = 0; i < keys.size(); i++) {
            if (keys.get(i).startsWith(DependentRelease.TABLE.prefix())
                    || keys.get(i).startsWith(OpenResumption.TABLE.prefix())) {
                return true;
            }
        }
        return false;
    }

    /** Each part changes the row of the resumption, or else that of the oldest release. The next part is then due. */
    private void readUnfinished(StateView view) {
        KeyValue release = view.follows(ApplyRule.ENTRIES_ARE_BOUNDED) ? DependentRelease.first(view) : null;
        KeyValue resumption =
                view.follows(ApplyRule.ENTRIES_ARE_BOUNDED) ? OpenResumption.TABLE.stored(view, "") : null;
        KeyValue row = resumption == null ? release : resumption;
        nextPartMs = Objects.equals(row, unfinished) ? nextPartMs : Long.MIN_VALUE;
        unfinished = row;
    }

    private void note(JobKey job) {
        if (waitersFor.containsKey(job)) {
            changed.add(job);
        }
    }

    private void read(JobKey job, StateView view) {
        for (JobKey other : Objects.requireNonNullElse(awaitedBy.remove(job), List.<JobKey>of())) {
            waitersFor.computeIfPresent(
                    other, (key, waiters) -> waiters.remove(job) && waiters.isEmpty() ? null : waiters);
        }
        proposed.remove(job);
        JobGate gate = JobGate.of(view, job);
        if (gate.isDue()) {
            due.add(job);
        }
        List<JobKey> awaited = gate.awaited(job.namespace());
        if (!awaited.isEmpty()) {
            awaitedBy.put(job, awaited);
            awaited.forEach(other ->
                    waitersFor.computeIfAbsent(other, _ -> new TreeSet<>()).add(job));
            due.add(job);
        }
    }

    /** Proposes what is due in the newest committed view. */
    public void doWork(StateView view, long nowMs, Consumer<Command> proposals) {
        if (unfinished != null && nowMs >= nextPartMs) {
            nextPartMs = nowMs + REPEAT_MS;
            proposals.accept(new Command.SettleDependencies(List.of()));
        }
        if (!proposed.isEmpty() && nowMs >= repeatMs) {
            due.addAll(proposed);
            proposed.clear();
        }
        if (changed.isEmpty() && due.isEmpty()) {
            return;
        }
        Map<JobKey, Progress.Outcome> outcomes = new HashMap<>(); // look-up only
        for (JobKey key = changed.pollFirst(); key != null; key = changed.pollFirst()) {
            JobVersion job = view.job(key);
            // A job that was created anew was purged before.
            if (job == null
                    || job.indexes().createIndex() > checkedIndex
                    || JobGate.isDecisive(outcomes.computeIfAbsent(key, _ -> ProgressReader.outcomeOf(view, job)))) {
                due.addAll(waitersFor.getOrDefault(key, Collections.emptySortedSet()));
            }
        }
        checkedIndex = view.index();
        List<JobKey> outdated = due.stream()
                .filter(key -> !proposed.contains(key) && isOutdated(key, view, outcomes))
                .toList();
        due.clear();
        repeatMs = proposed.isEmpty() ? nowMs + REPEAT_MS : repeatMs;
        proposed.addAll(outdated);
        for (int from = 0; from < outdated.size(); from += JOBS_MAX) {
            proposals.accept(
                    new Command.SettleDependencies(outdated.subList(from, Math.min(outdated.size(), from + JOBS_MAX))));
        }
    }

    private static boolean isOutdated(JobKey key, StateView view, Map<JobKey, Progress.Outcome> outcomes) {
        JobVersion job = view.job(key);
        JobGate gate = JobGate.of(view, key);
        if (view.follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            return gate.isDue();
        }
        return job != null
                && !job.stopped()
                && !gate.settled(view, key.namespace(), outcomes).equals(gate);
    }
}
