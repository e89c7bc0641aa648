package dev.steppe.keyvalue;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.state.StateReads;
import dev.steppe.state.VerifyView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What keeps a job from starting allocations ({@code engine/docs/jobs/dependencies.md}). A dependency leaves the row
 * once it is met, so it stays met when the other job runs again or is collected.
 *
 * @param successes the ids of the jobs that still have to succeed
 * @param ends those that only have to end
 * @param sinceIndex the entry from which they are awaited; a job that was created later is another job
 * @param failed the id of the job because of which this one was canceled; empty if it was not
 */
public record JobGate(boolean isHeld, List<String> successes, List<String> ends, long sinceIndex, String failed) {
    /** Of a job without a row. */
    public static final JobGate OPEN = new JobGate(false, List.of(), List.of(), 0, "");

    /** By the job, which owns the row. */
    public static final KeyValueTable<JobKey, JobGate> TABLE = new KeyValueTable<>(
            VerifyView.GATE_PREFIX,
            ScalingHistory.TABLE.keys(),
            RowCodec.json(
                    1,
                    gate -> new JsonFields()
                            .put("Held", gate.isHeld)
                            .putUnlessEmpty("Successes", gate.successes)
                            .putUnlessEmpty("Ends", gate.ends)
                            .put("SinceIndex", gate.sinceIndex)
                            .put("Failed", gate.failed),
                    fields -> new JobGate(
                            fields.flag("Held"),
                            fields.texts("Successes"),
                            fields.texts("Ends"),
                            fields.number("SinceIndex"),
                            fields.text("Failed"))),
            (state, job, row) -> !ScalingHistory.isOwned(state, job, row));

    private static final int NAMED_MAX = 10;

    /** Takes ordered copies. */
    public JobGate {
        successes = List.copyOf(successes);
        ends = List.copyOf(ends);
        sinceIndex = successes.isEmpty() && ends.isEmpty() ? 0 : sinceIndex;
    }

    /** The gate of the job. A row that cannot be read holds it, until a release replaces the row. */
    public static JobGate of(VerifyView view, JobKey key) {
        KeyValue row = view.hasGates() ? view.keyValue(TABLE.storedKey(key)) : null;
        JobVersion job = row == null ? null : view.job(key);
        try {
            return row == null
                            || job == null
                            || row.modifyIndex() < job.indexes().createIndex()
                    ? OPEN
                    : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return OPEN.held(true);
        }
    }

    /** Whether {@code next} would await its dependencies anew: it begins a run, or has other dependencies. */
    public static boolean isRenewedBy(StateReads state, Job next) {
        JobVersion current = state.job(next.key());
        return current == null
                || !BatchRun.continues(state, current, next)
                || !Dependency.SUCCESS.of(current.spec()).equals(Dependency.SUCCESS.of(next))
                || !Dependency.END.of(current.spec()).equals(Dependency.END.of(next));
    }

    /** The gate once {@code next} has become the current version of its job. */
    public static JobGate after(StateReads state, JobVersion next) {
        JobGate before = of(state, next.key());
        Job job = next.spec();
        if ((before.equals(OPEN) && Dependency.allOf(job).isEmpty())
                || job.type() != JobType.BATCH
                || !state.follows(ApplyRule.JOBS_HAVE_GATES)
                || !isRenewedBy(state, job)) {
            return before;
        }
        JobGate all = new JobGate(
                before.isHeld,
                Dependency.SUCCESS.of(job),
                Dependency.END.of(job),
                next.indexes().jobModifyIndex(),
                "");
        JobGate left = all.settled(state, job.key().namespace(), new HashMap<>());
        return left.failed.isEmpty() ? left : all; // A later entry cancels the job.
    }

    /** The jobs that others await. Look-up only. */
    public static Set<JobKey> awaitedIn(StateReads state) {
        Set<JobKey> awaited = new HashSet<>();
        TABLE.keys(state).forEach(key -> awaited.addAll(of(state, key).awaited(key.namespace())));
        return awaited;
    }

    /** The jobs that a job of this namespace still awaits. */
    public List<JobKey> awaited(String namespace) {
        return Stream.concat(successes.stream(), ends.stream())
                .map(id -> new JobKey(namespace, id))
                .toList();
    }

    public boolean awaitsJobs() {
        return !successes.isEmpty() || !ends.isEmpty();
    }

    /** Whether the job must start no allocation. */
    public boolean isClosed() {
        return isHeld || awaitsJobs();
    }

    public JobGate held(boolean isHeldNow) {
        return new JobGate(isHeldNow, successes, ends, sinceIndex, failed);
    }

    /** Whether a job with this outcome decides the dependencies on it. */
    public static boolean isDecisive(Outcome outcome) {
        return outcome != Outcome.UNFINISHED && outcome != Outcome.DRAINED;
    }

    /** Without the dependencies that are met; without any if one has {@link #failed}. {@code outcomes} is a cache. */
    public JobGate settled(StateReads state, String namespace, Map<JobKey, Outcome> outcomes) {
        Function<String, Outcome> outcomeOf = id -> {
            JobVersion other = state.job(new JobKey(namespace, id));
            return other == null || other.indexes().createIndex() > sinceIndex
                    ? Outcome.STOPPED
                    : outcomes.computeIfAbsent(other.key(), unused -> ProgressReader.outcomeOf(state, other));
        };
        Predicate<String> isOpen = id -> !isDecisive(outcomeOf.apply(id));
        for (String id : successes) {
            if (!isOpen.test(id) && outcomeOf.apply(id) != Outcome.SUCCEEDED) {
                return new JobGate(isHeld, List.of(), List.of(), 0, id);
            }
        }
        return new JobGate(
                isHeld,
                successes.stream().filter(isOpen).toList(),
                ends.stream().filter(isOpen).toList(),
                sinceIndex,
                failed);
    }

    /** For people; each completes "the job waits for". */
    public List<String> reasons() {
        List<String> reasons = new ArrayList<>(isHeld ? List.of("its release") : List.of());
        Stream.concat(
                        successes.stream().map(id -> "the success of job " + id),
                        ends.stream().map(id -> "the end of job " + id))
                .limit(NAMED_MAX)
                .forEach(reasons::add);
        int moreCount = successes.size() + ends.size() - NAMED_MAX;
        if (moreCount > 0) {
            reasons.add(moreCount + " more");
        }
        return reasons;
    }
}
