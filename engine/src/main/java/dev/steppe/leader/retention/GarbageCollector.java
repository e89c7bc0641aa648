package dev.steppe.leader.retention;

import dev.steppe.base.Invariant;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.AllTables;
import dev.steppe.keyvalue.AclTables;
import dev.steppe.keyvalue.Receipts;
import dev.steppe.leader.node.EphemeralDisks;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.model.retention.Past;
import dev.steppe.model.retention.Retention;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.pipeline.DependencyRows;
import dev.steppe.pipeline.RunEnds;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.pipeline.TaskEnd;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.EvaluationCursor;
import dev.steppe.state.EvaluationView;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds rows that nothing depends on any more, and proposes their removal; see
 * {@code engine/docs/operate/garbage-collection.md}. Owned by the leader agent. Time is log time.
 *
 * <p>A pass scans one table after the other, a few rows in each duty cycle, and continues where it stopped. It proposes
 * one bounded command at a time and waits until a view shows it, so that a long backlog never fills the log. A new
 * leader starts an unfinished pass again: collected rows are gone, and a pass has no other state.
 *
 * <p>That pace is too slow for a busy leader, whose duty cycles and commits each admit thousands of jobs. So every
 * allocation or run that ends during a pass gives the pass credit, for which it scans further rows and has several
 * commands in flight. A finished job is read up to five times in a pass, and an early pass collects a third of the
 * history: 15 reads for each job that it frees. The two ends of a job with one task earn 64, so collection is at least
 * four times as fast as admission.
 */
public final class GarbageCollector {
    /** Rows scanned in one step. A duty cycle without credit makes one step. */
    static final int LOOKS_MAX_COUNT = 512;
    /** The most rows in one command. */
    static final int BATCH_MAX_COUNT = 1_024;
    /** The allocations and evaluations that may go in the entry of their job. */
    private static final int ROWS_WITH_JOB_MAX_COUNT = 16;
    /** The credit for an allocation or a run that has ended. */
    static final int LOOKS_PER_END = 32;
    /** The most steps in one duty cycle, and the most commands in flight, while there is credit. */
    static final int STEPS_MAX_COUNT = 32;
    /** The pause after a command that the log has not accepted. */
    private static final long LOSS_PAUSE_MS = 5_000;

    /**
     * An upload of a snapshot that pauses for longer is abandoned: a restoring agent sends each chunk as soon as the
     * previous chunk is committed.
     */
    private static final long UPLOAD_PAUSE_MAX_MS = 240_000;

    /**
     * The next leader goes on from the time of the last entry. So while a job waits, a pass writes an entry after so
     * long a silence, or an election would take the whole silence off that wait.
     */
    static final long SILENCE_MAX_MS = 600_000;

    private static final Cutoffs NOTHING = new Cutoffs(0, 0, 0, 0, 0);

    private final Retention retention;
    private final EarlyCollection early;
    private final Batch batch = new Batch();
    private @Nullable StateView view;
    private long expiredTokenMs = AclTables.EXPIRED_TOKEN_AGE_MS;
    private Stage stage = Stage.RESTING;
    private Cutoffs cutoffs = NOTHING;
    /** Outcomes count as old in the current pass if their runs ended with this entry or before. */
    private long outcomeCutoffIndex;
    /** The index up to which early passes of this leadership have collected outcomes. */
    private long earlyOutcomeIndex;
    /** The current pass if it is early; otherwise null. */
    private EarlyCollection.@Nullable Pass earlyPass;
    /** The finished jobs, if the current pass is early and collects jobs; otherwise null. */
    private @Nullable FinishedJobs finished;
    /** When the next pass by retention is due. */
    private long regularMs = Long.MAX_VALUE;

    private boolean isForced;
    private boolean isPassForced;
    private long forcedIndex;
    private boolean hasProposed;
    private int nextOrdinal;
    private String lastKey = "";
    private boolean hasLost;
    private boolean isTableDone;
    /** Whether any job has a dependency in the view of the current step. */
    private boolean hasDependencies;
    /** The rows that the pass may scan beyond one step in each duty cycle. */
    private long creditCount;
    /** The commands without an outcome. */
    private int openCount;
    /** The entry of the last command that was applied. */
    private long appliedIndex;

    private long pausedUntilMs;
    private long nextMs = Long.MAX_VALUE;

    /** The table being scanned. The remains of a job are scanned after it, and evaluations after their allocations. */
    private enum Stage {
        RESTING,
        /** The jobs, before an early pass collects any. */
        DEPENDENCIES,
        JOBS,
        ALLOCATIONS,
        EVALUATIONS,
        DEPLOYMENTS,
        /** Scanned backwards: a removed node gives its ordinal to the last node. */
        NODES,
        /** Scanned by their keys, after the rows that own them. */
        KEY_VALUES
    }

    /** The rows that the next command names. */
    private static final class Batch {
        private final List<AllocationId> allocations = new ArrayList<>();
        /** The subset of the allocations that have ended in silence. */
        private final List<AllocationId> silent = new ArrayList<>();

        private final List<Long> evaluations = new ArrayList<>();
        private final List<Long> deployments = new ArrayList<>();
        private final List<JobKey> jobs = new ArrayList<>();
        private final List<String> nodes = new ArrayList<>();
        /** The dependencies of the jobs, whose rows may go with them. */
        private int dependencyCount;
        /** The index of the view on which the first row was chosen. */
        private long viewIndex;

        int rowCount() {
            return allocations.size()
                    + evaluations.size()
                    + deployments.size()
                    + jobs.size()
                    + nodes.size()
                    + dependencyCount;
        }

        void clear() {
            List.of(allocations, silent, evaluations, deployments, jobs, nodes).forEach(List::clear);
            dependencyCount = 0;
        }
    }

    /** A collector of a state without a budget. */
    GarbageCollector(Retention retention) {
        this(retention, () -> StateBudget.UNLIMITED);
    }

    /** A collector that does not lead yet. */
    public GarbageCollector(Retention retention, LongSupplier budgetBytes) {
        this.retention = retention;
        early = new EarlyCollection(budgetBytes);
    }

    /** Sets for how long an expired token is reported as expired rather than unknown. */
    public void keepExpiredTokens(long retentionMs) {
        expiredTokenMs = retentionMs;
    }

    /** This server leads: the next pass is due when it would have been under the leader before. */
    public void start(StateView newView, long nowMs) {
        stop();
        view = newView;
        boolean isPeriodic = retention.intervalMs() > 0;
        nextMs = isPeriodic ? Math.max(nowMs, lastMark(newView).logTimeMs() + retention.intervalMs()) : Long.MAX_VALUE;
        regularMs = nextMs;
        early.start(newView, nowMs);
    }

    /** This server no longer leads: forgets everything. */
    public void stop() {
        view = null;
        stage = Stage.RESTING;
        isForced = false;
        earlyOutcomeIndex = 0;
        openCount = 0;
        appliedIndex = 0;
        pausedUntilMs = 0;
        batch.clear();
        nextMs = Long.MAX_VALUE;
    }

    /** A new view was published; some views may be missing. */
    public void published(StateView newView) {
        if (view != null) {
            view = newView;
            int endCount = retention.intervalMs() == 0 ? 0 : early.onView(newView);
            creditCount += (long) LOOKS_PER_END * endCount;
        }
    }

    /** The room that early passes are about to free. */
    public ReclaimableSpace reclaimableSpace() {
        return retention.intervalMs() == 0 ? ReclaimableSpace.NONE : early;
    }

    /** The outcome of a command of this leadership; null if it was lost. The next pass finds its rows again. */
    public void onOutcome(@Nullable CommandOutcome outcome, long nowMs) {
        openCount--;
        if (outcome instanceof CommandOutcome.Done done) {
            appliedIndex = Math.max(appliedIndex, done.index());
        } else if (outcome == null) {
            hasLost = true;
            pausedUntilMs = nowMs + LOSS_PAUSE_MS;
        }
    }

    /**
     * Starts a pass that collects every row that nothing depends on, regardless of its age; after the current pass, if
     * any.
     */
    public void force(long nowMs) {
        isForced = view != null;
        nextMs = isForced ? Math.min(nextMs, nowMs) : nextMs;
    }

    /** A job is being purged. */
    public void onPurge(long nowMs) {
        if (view != null) {
            early.onPurge(view, nowMs);
        }
    }

    /** Called in every duty cycle: begins an early pass if one is due. A retention without interval keeps all rows. */
    public void onCycle(long nowMs) {
        StateView current = view;
        if (current == null || retention.intervalMs() == 0) {
            return;
        }
        early.onTime(current, nowMs);
        EarlyCollection.Pass pass = stage == Stage.RESTING && nowMs < nextMs ? early.begin(current, nowMs) : null;
        if (pass != null) {
            begin(current, nowMs);
            earlyPass = pass;
            long index = pass.cutoffIndex();
            cutoffs = new Cutoffs(index, index, pass.isOfPurgedJobs() ? 0 : index, index, 0);
            if (!pass.isOfPurgedJobs()) {
                earlyOutcomeIndex = index;
                outcomeCutoffIndex = Math.max(outcomeCutoffIndex, index);
                finished = new FinishedJobs();
                stage = Stage.DEPENDENCIES;
            }
        }
    }

    /** A number that grows when a forced pass ends: at least the index of the view at its end. 0 before the first. */
    public long forcedIndex() {
        return forcedIndex;
    }

    /** Log time of the next call to {@link #onTime}; {@code Long.MAX_VALUE} = none. */
    public long nextDeadlineMs() {
        return nextMs;
    }

    /**
     * Does the work of one duty cycle, if the time of {@link #nextDeadlineMs()} has come. Each command is followed by a
     * call of {@link #onOutcome}.
     *
     * @return 1 if it is in a hurry and can go on at once, else 0
     */
    public int onTime(long nowMs, Consumer<Command> proposals) {
        StateView current = view;
        if (current == null || nowMs < nextMs || isWaiting(current, nowMs)) {
            return 0;
        }
        if (stage == Stage.RESTING) {
            begin(current, nowMs);
        }
        step(current, nowMs, proposals);
        for (int i = 1; i < STEPS_MAX_COUNT && hasCredit() && !isWaiting(current, nowMs); i++) {
            creditCount -= LOOKS_MAX_COUNT;
            step(current, nowMs, proposals);
        }
        boolean isInHurry = hasCredit() || (stage != Stage.RESTING && earlyPass != null);
        return isInHurry && !isWaiting(current, nowMs) ? 1 : 0;
    }

    private void step(StateView current, long nowMs, Consumer<Command> proposals) {
        if (!isTableDone) {
            isTableDone = stage == Stage.KEY_VALUES ? scanKeyValues(current, nowMs, proposals) : scan(current, nowMs);
        }
        if (batch.rowCount() > 0 && (isTableDone || batch.rowCount() >= BATCH_MAX_COUNT)) {
            proposeBatch(current, proposals);
        }
        if (isTableDone && isAllShown(current)) {
            isTableDone = false;
            advance(current, nowMs, proposals);
        }
    }

    private boolean hasCredit() {
        return stage != Stage.RESTING && creditCount >= LOOKS_MAX_COUNT;
    }

    /**
     * Whether the pass must wait for its commands, or for the pause after a lost command. The next table is scanned
     * only on a view without the collected rows, which may have kept rows of that table from collection.
     */
    private boolean isWaiting(StateView current, long nowMs) {
        return nowMs < pausedUntilMs
                || ((hasCredit() && !isTableDone) ? openCount >= STEPS_MAX_COUNT : !isAllShown(current));
    }

    private boolean isAllShown(StateView current) {
        return openCount == 0 && current.index() >= appliedIndex;
    }

    private void begin(StateView current, long nowMs) {
        Retention rule = isForced ? retention.forced() : retention;
        cutoffs = rule.cutoffs(current.past(), current.index(), current.logTimeMs(), nowMs);
        Past.Mark last = new Past.Mark(current.index(), current.logTimeMs());
        outcomeCutoffIndex = Math.max(earlyOutcomeIndex, current.past().indexAt(nowMs - rule.outcomeMs(), last));
        earlyPass = null;
        finished = null;
        isPassForced = isForced;
        isForced = false;
        hasProposed = false;
        hasLost = false;
        isTableDone = false;
        creditCount = 0;
        stage = Stage.JOBS;
        nextOrdinal = 0;
        lastKey = "";
        nextMs = nowMs;
    }

    /** Proposes the batch. Every such command also records the time of its entry. */
    private void proposeBatch(StateView current, Consumer<Command> proposals) {
        Command.Collect command = new Command.Collect(
                cutoffs, batch.jobs, batch.allocations, batch.evaluations, batch.deployments, batch.nodes);
        boolean decides = current.follows(ApplyRule.LEADERS_DECIDE) && batch.rowCount() > 0;
        hasProposed = true;
        propose(decides ? command.decidedAt(batch.viewIndex, batch.silent) : command, proposals);
        batch.clear();
    }

    private void propose(Command command, Consumer<Command> proposals) {
        openCount++;
        proposals.accept(command);
    }

    private void advance(StateView current, long nowMs, Consumer<Command> proposals) {
        if (stage != Stage.KEY_VALUES) {
            stage = after(stage);
            nextOrdinal = stage == Stage.NODES ? current.nodeCount() - 1 : 0;
            return;
        }
        if (earlyPass == null) {
            regularMs = retention.intervalMs() > 0 ? nowMs + retention.intervalMs() : Long.MAX_VALUE;
            boolean hasUnrecordedWait = current.hasOpenEvaluations() && nowMs - current.logTimeMs() >= SILENCE_MAX_MS;
            if (!hasProposed && (lastMark(current).index() < current.index() || hasUnrecordedWait)) {
                proposeBatch(current, proposals); // An empty command still records the time, by which rows age.
            }
        } else if (!earlyPass.isOfPurgedJobs()) {
            early.end(result(), nowMs);
        }
        stage = Stage.RESTING;
        forcedIndex = isPassForced ? Math.max(forcedIndex + 1, current.index()) : forcedIndex;
        nextMs = isForced ? nowMs : regularMs;
    }

    private EarlyCollection.Result result() {
        if (hasLost) {
            return EarlyCollection.Result.INCOMPLETE;
        }
        return hasProposed ? EarlyCollection.Result.COLLECTED : EarlyCollection.Result.FOUND_NOTHING;
    }

    private static Stage after(Stage stage) {
        return switch (stage) {
            case RESTING, DEPENDENCIES, KEY_VALUES -> Stage.JOBS;
            case JOBS -> Stage.ALLOCATIONS;
            case ALLOCATIONS -> Stage.EVALUATIONS;
            case EVALUATIONS -> Stage.DEPLOYMENTS;
            case DEPLOYMENTS -> Stage.NODES;
            case NODES -> Stage.KEY_VALUES;
        };
    }

    /** Scans the next rows of the table; returns whether it is finished. */
    private boolean scan(StateView current, long nowMs) {
        CollectionPolicy rules = new CollectionPolicy(current, cutoffs, nowMs);
        batch.viewIndex = batch.rowCount() == 0 ? current.index() : batch.viewIndex;
        StateContent rows = current.content();
        hasDependencies = DependencyRows.existIn(current);
        int ordinal = nextOrdinal;
        for (int i = 0; i < LOOKS_MAX_COUNT && batch.rowCount() < BATCH_MAX_COUNT; i++) {
            ordinal = from(rows, ordinal);
            if (ordinal == StateContent.NONE) {
                return true;
            }
            scan(current, rows, ordinal, rules);
            ordinal += stage == Stage.NODES ? -1 : 1;
        }
        nextOrdinal = ordinal;
        return false;
    }

    /** Deletes the rows of typed tables whose owner is gone, and those that have expired; true when all was scanned. */
    private boolean scanKeyValues(StateView current, long nowMs, Consumer<Command> proposals) {
        long wallMs = current.timeline().confirmedWallMs(nowMs);
        long expiredBeforeMs = wallMs - (isPassForced ? 0 : expiredTokenMs);
        List<KeyValue> page = current.keyValues("", lastKey, LOOKS_MAX_COUNT);
        List<Write> deletions = new ArrayList<>();
        List<JobKey> forgotten = new ArrayList<>();
        int dependencyCount = 0; // of the forgotten jobs
        int scannedCount = 0;
        hasDependencies = DependencyRows.existIn(current);
        while (scannedCount < page.size() && dependencyCount < BATCH_MAX_COUNT) {
            KeyValue row = page.get(scannedCount++);
            if (row.key().startsWith(RunOutcomes.TABLE.prefix())) {
                JobKey job = row.modifyIndex() <= outcomeCutoffIndex ? RunOutcomes.TABLE.keyOf(row.key()) : null;
                if (job != null
                        && current.job(job) == null
                        && current.follows(ApplyRule.RUNS_HAVE_OUTCOMES)
                        && !(hasDependencies && RunEnds.isNeeded(current, job, row))) {
                    forgotten.add(job);
                    dependencyCount += hasDependencies ? dependencyCountOf(job, row, current) : 0;
                }
            } else if (isOrphan(current, row)
                    || isAbandonedUpload(row, current, nowMs)
                    || AclTables.isExpired(row, expiredBeforeMs)
                    || Receipts.isExpired(row, wallMs)) {
                // A row that is written meanwhile has an owner again; the next pass then finds the others.
                deletions.add(Write.delete(row.key(), row.modifyIndex()));
            }
        }
        if (!deletions.isEmpty()) {
            propose(new Command.WriteKeyValues(deletions), proposals);
        }
        if (!forgotten.isEmpty()) {
            hasProposed = true;
            propose(new Command.ForgetOutcomes(forgotten, outcomeCutoffIndex), proposals);
        }
        lastKey = page.isEmpty() ? "" : skipping(page.get(scannedCount - 1).key());
        return page.isEmpty();
    }

    /** The dependencies that apply reads to forget the outcome. */
    private static int dependencyCountOf(JobKey job, KeyValue outcome, StateView current) {
        int count = DependencyRows.of(current, job, DependencyRows.Role.FOLLOWS, BATCH_MAX_COUNT)
                .size();
        // Apply reads the dependents of a result, to see whether one is new.
        return TaskEnd.isIn(outcome)
                ? count
                        + DependencyRows.of(current, job, DependencyRows.Role.FOLLOWED_BY, BATCH_MAX_COUNT)
                                .size()
                : count;
    }

    /**
     * The key after which the scan goes on. Outcomes and dependencies grow with all jobs of three days, so a pass skips
     * either table if it would remove none of its rows.
     */
    private String skipping(String key) {
        boolean takesOutcomes = outcomeCutoffIndex > 0 && (earlyPass == null || !earlyPass.isOfPurgedJobs());
        boolean isSkipped = key.startsWith(DependencyRows.TABLE.prefix())
                || (!takesOutcomes && key.startsWith(RunOutcomes.TABLE.prefix()));
        return isSkipped ? key.substring(0, key.indexOf('/')) + (char) ('/' + 1) : key;
    }

    private int from(StateContent rows, int ordinal) {
        return switch (stage) {
            case RESTING, KEY_VALUES -> StateContent.NONE;
            case DEPENDENCIES, JOBS -> rows.jobFrom(ordinal);
            case ALLOCATIONS -> rows.allocationFrom(ordinal);
            case EVALUATIONS -> rows.evaluationFrom(ordinal);
            case DEPLOYMENTS -> rows.deploymentFrom(ordinal);
            case NODES -> Math.min(ordinal, rows.nodeCount() - 1);
        };
    }

    private void scan(StateView current, StateContent rows, int ordinal, CollectionPolicy rules) {
        switch (stage) {
            case RESTING, KEY_VALUES -> throw Invariant.broken("a row is scanned between two passes: ordinal", ordinal);
            case DEPENDENCIES ->
                Objects.requireNonNull(finished).noteDependencies(current, rows.jobVersionsAt(ordinal));
            case JOBS -> {
                List<JobVersion> versions =
                        rows.mayBeIdleSince(ordinal, cutoffs.jobIndex()) ? rows.jobVersionsAt(ordinal) : List.of();
                if (!versions.isEmpty()
                        && rules.isCollectable(versions.get(0))
                        && !(hasDependencies && mayBeResumed(versions.get(0), current))
                        && (finished == null || finished.isHistory(current, versions, early.foundFullIndex()))) {
                    batch.jobs.add(versions.get(0).key());
                    batch.dependencyCount +=
                            Dependency.allOf(versions.get(0).spec()).size();
                    addRowsOf(versions.get(0).key(), current, rules);
                }
            }
            case ALLOCATIONS -> {
                AllocationCursor stored = rows.allocationCursorAt(ordinal);
                if (!rules.mayBeDue(stored) || isSpared(stored.job(), stored.modifyIndex(), current)) {
                    return;
                }
                Allocation row = stored.record();
                if (rules.isCollectable(row)
                        && !isKeptForResuming(row, current)
                        && !EphemeralDisks.isAwaited(row, current)) {
                    batch.allocations.add(row.id());
                } else if (rules.hasEndedInSilence(row)) {
                    batch.allocations.add(row.id());
                    batch.silent.add(row.id());
                }
            }
            case EVALUATIONS -> {
                EvaluationView row = rows.evaluationViewAt(ordinal);
                if (rules.mayBeDue(row)
                        && rules.isCollectable(row.record())
                        && !isSpared(row.job(), row.modifyIndex(), current)) {
                    batch.evaluations.add(row.id());
                }
            }
            case DEPLOYMENTS -> {
                Deployment row = rows.deploymentAt(ordinal);
                if (rules.isCollectable(row) && !isSpared(row.job(), row.modifyIndex(), current)) {
                    batch.deployments.add(row.id());
                }
            }
            case NODES -> {
                NodeRow row = rows.nodeAt(ordinal);
                if (rules.isCollectable(row)) {
                    batch.nodes.add(row.node().id());
                }
            }
        }
    }

    /**
     * Lets the few rows of a collected job go in the same entry, if all may. Otherwise the later stages and their
     * entries would each look the job up again.
     */
    private void addRowsOf(JobKey job, StateView current, CollectionPolicy rules) {
        if (!current.follows(ApplyRule.LEADERS_DECIDE) || current.rowCountOf(job) > ROWS_WITH_JOB_MAX_COUNT) {
            return;
        }
        long sparedIndex = earlyPass == null ? 0 : early.foundFullIndex();
        List<Allocation> allocations = current.allocationsOfJob(job);
        EvaluationCursor evaluations = current.evaluationCursorOf(job);
        for (Allocation row : allocations) {
            if (!rules.goesWithItsJob(row) || row.modifyIndex() <= sparedIndex) {
                return;
            }
        }
        for (int i = 0; i < evaluations.count(); i++) {
            EvaluationView row = evaluations.at(i);
            if (!rules.goesWithItsJob(row) || row.modifyIndex() <= sparedIndex) {
                return;
            }
        }
        allocations.forEach(row -> batch.allocations.add(row.id()));
        for (int i = 0; i < evaluations.count(); i++) {
            batch.evaluations.add(evaluations.at(i).id());
        }
    }

    /** Whether the row's owner is gone. Skips the keys of dependencies, which may be many and which apply removes. */
    private static boolean isOrphan(StateView current, KeyValue row) {
        return !row.key().startsWith(DependencyRows.TABLE.prefix()) && AllTables.isOrphan(current, row);
    }

    /** Whether the job is a step of a pipeline, and has ended without success within the retention of outcomes. */
    private boolean mayBeResumed(JobVersion job, StateView current) {
        KeyValue row =
                DependencyRows.isInPipeline(current, job.key()) ? RunOutcomes.row(current, job.key(), job) : null;
        return row != null && row.modifyIndex() > outcomeCutoffIndex && !RunOutcomes.isSuccess(row);
    }

    /**
     * Whether the allocation records successful work of a stopped job. Resuming must not repeat that work, so the row
     * is collected only with the job.
     */
    private boolean isKeptForResuming(Allocation row, StateView current) {
        JobVersion job = row.hasSucceeded() ? current.job(row.slot().job()) : null;
        if (job == null
                || !job.stopped()
                || !RunOutcomes.isFor(job)
                || !current.follows(ApplyRule.RUNS_HAVE_OUTCOMES)) {
            return false;
        }
        KeyValue end = RunOutcomes.row(current, job.key(), job);
        return end == null || !RunOutcomes.isSuccess(end);
    }

    /** Whether an early pass keeps a row of the job. The rows of a stopped batch job record which work is done. */
    private boolean isSpared(JobKey key, long modifyIndex, StateView current) {
        if (earlyPass == null) {
            return false;
        }
        JobVersion job = current.job(key);
        return earlyPass.isOfPurgedJobs()
                ? job != null
                : modifyIndex <= early.foundFullIndex()
                        || (job != null && job.stopped() && job.spec().type().runsToCompletion());
    }

    /** Whether the row is a chunk of a snapshot whose upload has stood still for long. */
    private static boolean isAbandonedUpload(KeyValue row, StateView current, long nowMs) {
        if (!row.key().startsWith(Command.StageSnapshot.KEY_PREFIX)) {
            return false;
        }
        long oldIndex = current.past().indexAt(nowMs - UPLOAD_PAUSE_MAX_MS, lastMark(current));
        return row.modifyIndex() <= oldIndex
                && current.keyValues(Command.StageSnapshot.KEY_PREFIX, row.key(), Integer.MAX_VALUE).stream()
                        .allMatch(later -> later.modifyIndex() <= oldIndex);
    }

    private static Past.Mark lastMark(StateView view) {
        List<Past.Mark> marks = view.past().marks();
        return marks.isEmpty() ? new Past.Mark(0, 0) : marks.get(marks.size() - 1);
    }
}
