package dev.steppe.pipeline;

import dev.steppe.keyvalue.JsonFields;
import dev.steppe.keyvalue.KeyCodec;
import dev.steppe.keyvalue.KeyValueTable;
import dev.steppe.keyvalue.RowCodec;
import dev.steppe.keyvalue.UnreadableRow;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.OrderedCopy;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.reconcile.GroupWork;
import dev.steppe.reconcile.RunVersions;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The current run of a batch or sysbatch job: the versions that share their finished work
 * ({@code engine/docs/jobs/jobs.md#running-a-batch-job-again}). The run is stored because the versions from which it
 * could be derived are soon dropped, and because a version that an earlier release accepted must not begin to run.
 *
 * <p>A change of the work of any group begins a run, which inherits the finished work of the other groups. If version 3
 * changes group {@code b} of a job with the groups {@code a} and {@code b}, the run is {@code (3, {a: 0})}.
 *
 * @param firstVersion the version that began the run
 * @param inherited the groups whose work is older than the run, each with the version that began that work
 */
public record BatchRun(long firstVersion, SortedMap<String, Long> inherited) implements RunVersions {
    /** The first version of a job without a row, all of whose versions are one run. */
    public static final long UNRECORDED = -1;

    /** The run of a job without a row. */
    public static final BatchRun NONE = new BatchRun(UNRECORDED);

    /** The runs, keyed by the job, which owns the row. A job gets a row with its second specification. */
    public static final KeyValueTable<JobKey, BatchRun> TABLE = new KeyValueTable<>(
            "batch-run/",
            KeyCodec.JOB,
            RowCodec.json(1, BatchRun::toFields, BatchRun::ofFields).remembering(),
            (state, job, row) -> !KeyValueTable.isOfJob(state, job, row));

    /** Takes an ordered copy. */
    public BatchRun {
        inherited = OrderedCopy.of(inherited);
    }

    /** A run that does the work of all groups. */
    public BatchRun(long firstVersion) {
        this(firstVersion, Collections.emptySortedMap());
    }

    @Override
    public long firstVersionOf(String group) {
        return inherited.isEmpty() ? firstVersion : inherited.getOrDefault(group, firstVersion);
    }

    public boolean isRecorded() {
        return firstVersion != UNRECORDED;
    }

    /** This run as it is stored with a further version. */
    public BatchRun recorded() {
        return isRecorded() ? this : new BatchRun(0);
    }

    /** Whether the work of the allocation counts for this run of {@code job}, if it succeeds. */
    public boolean includes(JobVersion job, AllocationCursor row) {
        return row.origin().jobCreateIndex() == job.indexes().createIndex()
                && row.origin().jobVersion() >= firstVersionOf(row.group());
    }

    /** The run of {@code current}; {@link #NONE} if it has no readable row. */
    public static BatchRun of(StateReads state, JobVersion current) {
        KeyValue row = hasRuns(state, current) ? TABLE.stored(state, current.key()) : null;
        try {
            return row == null || !KeyValueTable.isOfJob(state, current.key(), row) ? NONE : TABLE.decode(row);
        } catch (UnreadableRow unreadable) {
            return NONE;
        }
    }

    /** The job's run once {@code next} has replaced its current version in {@code state}. */
    public static BatchRun with(StateReads state, JobVersion next) {
        JobVersion before = hasRuns(state, next) ? state.job(next.key()) : null;
        if (before == null) {
            return NONE;
        }
        BatchRun run = of(state, before);
        return before.equals(next) ? run : run.followedBy(state, before, next);
    }

    /**
     * The run of {@code current} as far as it can be derived from the stored versions; null if they are all one run.
     */
    public static @Nullable BatchRun implied(StateReads state, JobVersion current) {
        List<JobVersion> newestFirst = hasRuns(state, current) ? state.jobVersions(current.key()) : List.of();
        BatchRun run = NONE;
        for (int i = newestFirst.size() - 1; i > 0; i--) {
            run = run.followedBy(state, newestFirst.get(i), newestFirst.get(i - 1));
        }
        return run.firstVersion > 0 ? run : null;
    }

    /** Whether a version with the specification {@code next} would continue the run of {@code before}. */
    public static boolean continues(StateReads state, JobVersion before, Job next) {
        if (!state.follows(ApplyRule.ONLY_CHANGED_WORK_REPEATS)) {
            return !before.stopped() && work(before.spec()).equals(work(next));
        }
        return unchangedGroups(before, next).size() == next.groups().size();
    }

    /**
     * Whether a sysbatch job has finished, so that nodes which join later do not run it. Unlike
     * {@link StateReads#isRunOver}, this is also true if its version has placed nothing because all its work had
     * succeeded before.
     */
    public static boolean isOver(StateReads state, JobVersion job) {
        if (state.isRunOver(job)) {
            return true;
        }
        boolean mayBeDone = job.spec().type() == JobType.SYSBATCH
                && !job.stopped()
                && state.follows(ApplyRule.ONLY_CHANGED_WORK_REPEATS)
                && !state.isUnderWay(job.key());
        BatchRun run = mayBeDone ? of(state, job) : NONE;
        return run.isRecorded() && run.hasSucceededEverywhere(job, state.cursorOfJob(job.key()));
    }

    private boolean hasSucceededEverywhere(JobVersion job, AllocationCursor row) {
        long newestWork = job.spec().groups().stream()
                .mapToLong(group -> firstVersionOf(group.name()))
                .max()
                .orElse(firstVersion);
        boolean hasBegun = false;
        while (row.next()) {
            if (includes(job, row) && job.spec().group(row.group()).isPresent()) {
                if (!row.hasSucceeded() && row.history().next() == null) {
                    return false;
                }
                hasBegun |= row.origin().jobVersion() >= newestWork;
            }
        }
        return hasBegun;
    }

    /** The run once {@code next} has replaced {@code before}, whose run this is. */
    private BatchRun followedBy(StateReads state, JobVersion before, JobVersion next) {
        if (continues(state, before, next.spec())) {
            return recorded();
        }
        SortedMap<String, Long> kept = new TreeMap<>();
        // The groups of a gang work together, so none could repeat its work alone.
        if (state.follows(ApplyRule.ONLY_CHANGED_WORK_REPEATS) && !next.spec().isGang()) {
            unchangedGroups(before, next.spec()).forEach(name -> kept.put(name, Math.max(0, firstVersionOf(name))));
        }
        return new BatchRun(next.version(), kept);
    }

    /** The groups of {@code next} that would do the work of {@code before}; none after a stop, which ends a run. */
    private static List<String> unchangedGroups(JobVersion before, Job next) {
        Job spec = before.spec();
        if (before.stopped()
                || !(spec.opaque().equals(next.opaque()) || payload(spec).equals(payload(next)))) {
            return List.of();
        }
        return next.groups().stream()
                .map(TaskGroup::name)
                .filter(name -> GroupWork.isSame(spec, next, name))
                .toList();
    }

    /**
     * The payload of a job; its other uninterpreted fields are only for people. If an embedder has stored bytes that
     * are not JSON, all of them count.
     */
    private static Opaque payload(Job job) {
        try {
            return job.opaque().lengthBytes() == 0
                    ? Opaque.NONE
                    : Opaque.of(JsonFields.parse(job.opaque().text()).text("Payload"));
        } catch (IllegalArgumentException noJson) {
            return job.opaque();
        }
    }

    private JsonFields toFields() {
        JsonFields fields = new JsonFields().put("FirstVersion", firstVersion);
        JsonFields groups = new JsonFields();
        inherited.forEach((group, version) -> groups.put(group, version.longValue()));
        return groups.isEmpty() ? fields : fields.put("Inherited", groups);
    }

    private static BatchRun ofFields(JsonFields fields) {
        JsonFields groups = fields.object("Inherited");
        SortedMap<String, Long> inherited = new TreeMap<>();
        groups.names().forEach(group -> inherited.put(group, groups.number(group)));
        return new BatchRun(fields.number("FirstVersion"), inherited);
    }

    private static boolean hasRuns(StateReads state, JobVersion job) {
        return job.spec().type().runsToCompletion()
                && !job.spec().lineage().isParent()
                && state.follows(ApplyRule.BATCH_WORK_RUNS_AGAIN);
    }

    /**
     * The part of a job that level 3 compares: the job without priority and counts. The values that its multiregion
     * block adds are already part of this region's copy.
     */
    private static Job work(Job job) {
        return job.withPriority(0)
                .withMultiregion(null)
                .withGroups(job.groups().stream().map(BatchRun::work).toList());
    }

    private static TaskGroup work(TaskGroup group) {
        GroupPolicies own = group.policies();
        return group.withCount(0)
                .withPolicies(new GroupPolicies(
                        own.reschedule(), own.migrate(), own.disconnect(), own.maxRunDurationMs(), null));
    }
}
