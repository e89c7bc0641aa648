package dev.steppe.pipeline;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.DependencyStatus;
import dev.steppe.model.placement.DependencyStatus.Awaited;
import dev.steppe.model.placement.Progress.Outcome;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.pipeline.DependencyRows.Link;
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
 * What keeps a job from starting allocations ({@code engine/docs/jobs/dependencies.md}). The row counts the job's open
 * {@link DependencyRows}, so its size does not depend on their number. Below level 4 it lists them instead.
 *
 * @param successes the ids of jobs that still have to succeed: all below level 4, otherwise those that are
 *     {@linkplain #listing listed}
 * @param ends the ids of jobs that only have to end, listed like {@code successes}
 * @param sinceIndex below level 4, the entry from which they are awaited; a job that was created later is another job
 * @param failed the id of the job because of which this one was canceled; empty if it was not
 * @param openCount how many dependencies are not met; 0 below level 4
 * @param isDue whether the job was released or canceled by an entry that could not create its evaluation
 * @param startMs the start time that the leader's wall clock has yet to reach; 0 = none, as always below level 5
 */
public record JobGate(
        boolean isHeld,
        List<String> successes,
        List<String> ends,
        long sinceIndex,
        String failed,
        int openCount,
        boolean isDue,
        long startMs) {
    /** The gate of a job without a row. */
    public static final JobGate OPEN = new JobGate(false, List.of(), List.of(), 0, "");

    /** The gates, keyed by the job, which owns the row. */
    public static final KeyValueTable<JobKey, JobGate> TABLE = new KeyValueTable<>(
            VerifyView.GATE_PREFIX,
            KeyCodec.JOB,
            RowCodec.json(1, JobGate::toFields, JobGate::ofFields).remembering(),
            (state, job, row) -> !KeyValueTable.isOfJob(state, job, row));

    private static final int NAMED_MAX = 10;

    /** Takes ordered copies. */
    public JobGate {
        successes = List.copyOf(successes);
        ends = List.copyOf(ends);
        sinceIndex = successes.isEmpty() && ends.isEmpty() ? 0 : sinceIndex;
    }

    /** A gate that lists all its dependencies. */
    public JobGate(boolean isHeld, List<String> successes, List<String> ends, long sinceIndex, String failed) {
        this(isHeld, successes, ends, sinceIndex, failed, 0, false, 0);
    }

    private JsonFields toFields() {
        JsonFields fields = new JsonFields()
                .put("Held", isHeld)
                .putUnlessEmpty("Successes", successes)
                .putUnlessEmpty("Ends", ends)
                .put("SinceIndex", sinceIndex)
                .put("Failed", failed);
        fields = awaitsTime() ? fields.put("StartMs", startMs) : fields;
        return openCount == 0 && !isDue
                ? fields
                : fields.put("OpenCount", openCount).put("Due", isDue);
    }

    private static JobGate ofFields(JsonFields fields) {
        return new JobGate(
                fields.flag("Held"),
                fields.texts("Successes"),
                fields.texts("Ends"),
                fields.number("SinceIndex"),
                fields.text("Failed"),
                fields.intNumber("OpenCount"),
                fields.flag("Due"),
                fields.number("StartMs"));
    }

    /** The gate of the job. A row that cannot be read holds the job, until a release replaces the row. */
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

    /** The gate once {@code next} has become the current version of its job; from level 4 on only for dry runs. */
    public static JobGate after(StateReads state, JobVersion next) {
        JobGate before = of(state, next.key());
        Job job = next.spec();
        if ((before.equals(OPEN) && Dependency.allOf(job).isEmpty())
                || job.type() != JobType.BATCH
                || !state.follows(ApplyRule.JOBS_HAVE_GATES)
                || !isRenewedBy(state, job)) {
            return before;
        } else if (state.follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            return before.listingAllOf(state, job);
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

    private JobGate listingAllOf(StateReads state, Job next) {
        JobVersion current = state.job(next.key());
        boolean isNewRun = current == null || !BatchRun.continues(state, current, next);
        List<Link> open = DependencyBinding.allOf(state, next, isNewRun, Set.of()).stream()
                .filter(binding -> binding.verdict() != DependencyBinding.Verdict.MET)
                .map(binding -> new Link(binding.awaited(), binding.kind(), 0))
                .toList();
        return new JobGate(isHeld, idsOf(open, Dependency.SUCCESS), idsOf(open, Dependency.END), 0, "");
    }

    /**
     * This gate of {@code job}, listing up to {@code limit} of the dependencies that it counts. The result must not be
     * stored.
     */
    private JobGate listing(StateReads state, JobKey job, int limit) {
        if (openCount == 0) {
            return this;
        }
        List<Link> open = DependencyRows.of(state, job, DependencyRows.Role.AWAITS, limit);
        return new JobGate(
                isHeld,
                idsOf(open, Dependency.SUCCESS),
                idsOf(open, Dependency.END),
                0,
                failed,
                openCount,
                isDue,
                startMs);
    }

    private static List<String> idsOf(List<Link> links, Dependency kind) {
        return links.stream()
                .filter(link -> link.kind() == kind)
                .map(link -> link.other().id())
                .toList();
    }

    /** The status of this gate of {@code job}, for programs. Its cost is bounded from level 4 on. */
    public DependencyStatus status(StateReads state, JobKey job) {
        return new DependencyStatus(isHeld, awaitedCount(), first(state, job, DependencyStatus.LISTED_MAX), failed);
    }

    private List<Awaited> first(StateReads state, JobKey job, int limit) {
        JobGate listed = listing(state, job, limit);
        return Stream.concat(
                        listed.successes.stream().map(id -> new Awaited(id, Dependency.SUCCESS)),
                        listed.ends.stream().map(id -> new Awaited(id, Dependency.END)))
                .limit(limit)
                .toList();
    }

    /** Below level 4, the jobs that others await. Look-up only. */
    public static Set<JobKey> awaitedIn(StateReads state) {
        Set<JobKey> awaited = new HashSet<>();
        TABLE.keys(state).forEach(key -> awaited.addAll(of(state, key).awaited(key.namespace())));
        return awaited;
    }

    /** The listed jobs, for a job of this namespace. */
    public List<JobKey> awaited(String namespace) {
        return Stream.concat(successes.stream(), ends.stream())
                .map(id -> new JobKey(namespace, id))
                .toList();
    }

    public boolean awaitsJobs() {
        return awaitedCount() > 0;
    }

    private int awaitedCount() {
        return Math.max(openCount, successes.size() + ends.size());
    }

    /** Whether the job must start no allocation. */
    public boolean isClosed() {
        return isHeld || awaitsJobs() || awaitsTime();
    }

    public boolean awaitsTime() {
        return startMs > 0;
    }

    public JobGate held(boolean isHeldNow) {
        return new JobGate(isHeldNow, successes, ends, sinceIndex, failed, openCount, isDue, startMs);
    }

    /** The gate of level 4 with this count, and with this reason of a cancellation. */
    public JobGate counting(int newOpenCount, String newFailed) {
        return new JobGate(isHeld, List.of(), List.of(), 0, newFailed, newOpenCount, isDue, startMs);
    }

    public JobGate due(boolean isDueNow) {
        return new JobGate(isHeld, successes, ends, sinceIndex, failed, openCount, isDueNow, startMs);
    }

    /** A copy that is closed until this time; 0 = no start time. */
    public JobGate startingAt(long newStartMs) {
        return new JobGate(isHeld, successes, ends, sinceIndex, failed, openCount, isDue, newStartMs);
    }

    /** Whether a job with this outcome decides the dependencies on it. */
    public static boolean isDecisive(Outcome outcome) {
        return outcome != Outcome.UNFINISHED && outcome != Outcome.DRAINED;
    }

    /**
     * The gate below level 4 without the dependencies that are met, or without any dependency if one has
     * {@link #failed}. {@code outcomes} is a cache.
     */
    public JobGate settled(StateReads state, String namespace, Map<JobKey, Outcome> outcomes) {
        Function<String, Outcome> outcomeOf = id -> {
            JobVersion other = state.job(new JobKey(namespace, id));
            return other == null || other.indexes().createIndex() > sinceIndex
                    ? Outcome.STOPPED
                    : outcomes.computeIfAbsent(other.key(), _ -> ProgressReader.outcomeOf(state, other));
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

    /** What this gate of {@code job} awaits; the text of each reason completes "the job waits for". */
    public List<CodedReason> reasons(StateReads state, JobKey job) {
        List<CodedReason> reasons = new ArrayList<>(isHeld ? List.of(ReasonCode.GATE_RELEASE.reason()) : List.of());
        if (awaitsTime()) {
            reasons.add(ReasonCode.GATE_TIME.reason());
        }
        for (Awaited each : first(state, job, NAMED_MAX)) {
            reasons.add((each.kind() == Dependency.SUCCESS ? ReasonCode.GATE_SUCCESS : ReasonCode.GATE_END)
                    .with(each.jobId()));
        }
        int moreCount = awaitedCount() - NAMED_MAX;
        if (moreCount > 0) {
            reasons.add(ReasonCode.GATE_MORE.with(moreCount));
        }
        return reasons;
    }
}
