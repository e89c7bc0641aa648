package dev.steppe.sim.engine;

import dev.steppe.api.Work;
import dev.steppe.check.InvariantViolated;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.Submission;
import dev.steppe.model.job.Dependency;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Progress;
import dev.steppe.pipeline.RunOutcomes;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import dev.steppe.workload.Workload;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks what tasks have really done, by their own {@link TaskRecord}s. It takes the jobs and their order from the log,
 * and decides itself when a run begins and when its work is done. Jobs have one group.
 *
 * <ul>
 *   <li>W1: An allocation or a job succeeds only if each of its tasks has run to its end, in the job's current run.
 *   <li>W2: No task starts before the work of its dependencies is done, or has ended if that is all that it awaits.
 *   <li>W3: No allocation starts twice.
 *   <li>W4: The running tasks never pass the limit.
 *   <li>W5: No two tasks of one name run at once, and each start of a name has a greater fence.
 *   <li>W6: Work whose success is stored is not placed again in the same run.
 *   <li>W7: Once faults have ended, every pipeline ends. It succeeds if it is resumed, or submitted again.
 *   <li>W8: The only worker of a node is neither superseded nor refused, and no call fails without a cause.
 *   <li>W9: A task ends within half an interval after its lease.
 *   <li>W10: A task with a handler is not placed while a connected node has yet to report the end of its earlier run.
 * </ul>
 *
 * <p>A task that is frozen beyond its lease holds neither its name nor a licence.
 */
final class PipelineChecker {
    static final int LICENCES = 3;

    private final EngineWorld world;
    private final Findings findings;
    private final Map<PipelineMark, Long> marks = new EnumMap<>(PipelineMark.class);
    /** The current or last run of each job that has ever existed. */
    private final SortedMap<JobKey, Run> runs = new TreeMap<>();

    private final Map<AllocationId, Attempt> attempts = new HashMap<>(); // look-up only
    private final Map<Allocation.Slot, Long> fences = new HashMap<>(); // look-up only
    private final List<TaskRecord> running = new ArrayList<>();

    private static final class Run {
        /** Those whose work counts for this run. */
        private final List<Attempt> attempts = new ArrayList<>();
        /** The names that must not be placed again. */
        private final BitSet settled = new BitSet();
        /** For each dependency, the {@link #sinceIndex} of the newest run that has met it. Look-up only. */
        private final Map<JobKey, Long> inputs = new HashMap<>();

        private Job job;
        private long sinceIndex;
        /** The last entry at which the engine was free to begin another run. */
        private long mayBeginIndex;
        /** The latest count above 0: scaling to 0 does no work. */
        private int wantedCount;

        Run(Job job, long sinceIndex) {
            this.job = job;
            this.sinceIndex = sinceIndex;
            mayBeginIndex = sinceIndex;
            wantedCount = job.totalCount();
        }

        BitSet doneNames() {
            BitSet names = new BitSet();
            attempts.stream().filter(attempt -> attempt.isDone).forEach(attempt -> names.set(attempt.ordinal));
            return names;
        }

        boolean isDone() {
            return doneNames().nextClearBit(0) >= wantedCount;
        }
    }

    /** An allocation, with the work and the inputs that its run had when it was placed. */
    private static final class Attempt {
        private final int ordinal;
        private final Map<String, String> work;
        private final Map<JobKey, Long> inputs;
        private final Allocation.Slot slot;
        /** The version that it had when it was claimed. */
        private Job job;

        private Run run;
        private boolean isStarted;
        private boolean isDone;

        Attempt(Run run, Allocation.Slot slot) {
            this.run = run;
            this.slot = slot;
            ordinal = slot.ordinal();
            job = run.job;
            work = workOf(run.job);
            inputs = Map.copyOf(run.inputs);
        }
    }

    PipelineChecker(EngineWorld world) {
        this.world = world;
        findings = world.findings();
        world.reference().listen((entry, bytes) -> check(entry));
    }

    /** The last specification of each job that has ever existed, apart from the tasks with a handler. */
    List<Job> jobs() {
        return runs.values().stream()
                .map(run -> run.job)
                .filter(job -> !job.hasHandler())
                .toList();
    }

    TaskRecord started(Work start, String nodeId, long leaseEndMs) {
        world.tell(nodeId, "starts " + start);
        Attempt attempt = attempts.get(start.id());
        if (attempt == null) {
            throw new InvariantViolated("W3", start + " starts without a committed allocation");
        }
        findings.check(!attempt.isStarted, "W3", "starts twice", start);
        TaskRecord task = new TaskRecord(start, attempt.slot, attempt.job, leaseEndMs);
        attempt.isStarted = true;
        for (String id : Dependency.allOf(task.job())) {
            findings.check(attempt.inputs.containsKey(keyOf(task.job(), id)), "W2", task + " does not await", id);
            metIf(true, PipelineMark.DEPENDENT_STARTED);
        }
        List<TaskRecord> others = holders();
        metIf(others.size() < running.size(), PipelineMark.TASK_OUTLIVED_LEASE);
        running.add(task);
        for (TaskRecord other : others) {
            findings.check(!other.slot().equals(task.slot()), "W5", task + " starts beside", other);
        }
        Long fence = fences.put(task.slot(), start.fence());
        findings.check(fence == null || fence < start.fence(), "W5", "has an old fence", task);
        List<TaskRecord> licensed =
                holders().stream().filter(each -> licencesOf(each) > 0).toList();
        long licenceCount =
                licensed.stream().mapToLong(PipelineChecker::licencesOf).sum();
        findings.check(licenceCount <= LICENCES, "W4", licenceCount + " licences are used by", licensed);
        metIf(licenceCount == LICENCES, PipelineMark.ALL_LICENCES_USED);
        return task;
    }

    /** The running tasks that hold their name and their licences. */
    private List<TaskRecord> holders() {
        return running.stream().filter(task -> !task.isExcused(world.nowMs())).toList();
    }

    private static long licencesOf(TaskRecord task) {
        return task.job().groups().get(0).limits().get(Workload.LICENCES);
    }

    void ended(TaskRecord task, boolean isComplete) {
        Work start = task.work();
        world.tell("task", task + (isComplete ? " is done" : " ends undone"));
        running.remove(task);
        long graceMs = world.setup().scheduling().heartbeatMs() / 2;
        findings.check(task.overdueMs(world.nowMs()) <= graceMs, "W9", "has outlasted its lease", task);
        metIf(isComplete, PipelineMark.TASK_COMPLETED);
        metIf(task.isInterrupted(), PipelineMark.TASK_INTERRUPTED);
        Attempt attempt = attempts.get(start.id());
        if (attempt != null) {
            attempt.isDone = isComplete
                    && (task.job().hasHandler() || start.tasks().get(0).env().equals(attempt.work));
        }
        meetDependencies(world.view());
    }

    /** What the generators change to have work repeated. */
    private static Map<String, String> workOf(Job job) {
        return job.groups().get(0).tasks().get(0).env();
    }

    private static JobKey keyOf(Job job, String otherId) {
        return new JobKey(job.key().namespace(), otherId);
    }

    private void check(AppliedEntry entry) {
        StateView view = entry.after();
        Set<JobKey> changed = new LinkedHashSet<>();
        List<Submission> submitted = entry.command() instanceof Command.Submit submit ? submit.items() : List.of();
        submitted.forEach(submission -> changed.add(submission.job().key()));
        view.journal().jobs().forEach(changed::add);
        for (JobKey key : changed) {
            JobVersion job = view.job(key);
            if (job != null && !job.spec().holdsTasks() && view.journal().jobs().contains(key)) {
                follow(entry, job);
                meetEarlierRuns(Objects.requireNonNull(runs.get(key)), entry);
            }
        }
        if (submitted.size() == 1
                && !submitted.get(0).togetherIds().isEmpty()
                && entry.outcome() instanceof CommandOutcome.JobRegistered) {
            follow(submitted.get(0), view);
        }
        view.journal().allocationRows().forEach(row -> check(entry, row));
        for (String key : view.journal().keys()) {
            JobKey job = RunOutcomes.TABLE.keyOf(key);
            Progress end = job == null ? null : RunOutcomes.valueOf(RunOutcomes.row(view, job, view.job(job)));
            if (job != null && end != null) {
                checkEnd(job, end, view);
            }
        }
        meetDependencies(view);
    }

    /** One entry may submit a job, and after it a new run of its input. The job then takes the run before. */
    private void meetEarlierRuns(Run run, AppliedEntry entry) {
        for (Dependency kind : Dependency.values()) {
            for (String id : kind.of(run.job)) {
                Run input = runs.get(keyOf(run.job, id));
                if (entry.command() instanceof Command.Submit submit
                        && submit.isBatch()
                        && input != null
                        && input.sinceIndex < entry.index()) {
                    meet(run, kind, input.job.key(), entry.before());
                }
            }
        }
    }

    /** A run begins with a new job, with other work, and with a submission after a stop. */
    private void follow(AppliedEntry entry, JobVersion job) {
        JobVersion before = entry.before().job(job.key());
        Run run = runs.get(job.key());
        boolean isSubmission = entry.command() instanceof Command.Submit;
        if (run == null
                || before == null
                || !workOf(before.spec()).equals(workOf(job.spec()))
                || (isSubmission && before.stopped() && job.version() > before.version())) {
            runs.put(job.key(), new Run(job.spec(), entry.index()));
        } else {
            run.job = job.spec();
            KeyValue end = RunOutcomes.row(entry.before(), job.key(), before);
            boolean isFinal = before.stopped() && job.stopped() && end != null && RunOutcomes.isSuccess(end);
            if (job.spec().totalCount() > 0 && !isFinal) {
                run.wantedCount = job.spec().totalCount();
            }
        }
        metIf(entry.command() instanceof Command.ResumePipeline, PipelineMark.JOB_RESUMED);
    }

    /** A step that is submitted with its input must not keep what it made of an earlier run of that input. */
    private void follow(Submission step, StateView view) {
        Run run = Objects.requireNonNull(runs.get(step.job().key()));
        BitSet doneBefore = run.doneNames();
        for (String id : step.togetherIds()) {
            JobKey key = keyOf(run.job, id);
            Run input = runs.get(key);
            if (input != null && view.job(key) != null && run.sinceIndex < input.mayBeginIndex) {
                Long current = input.sinceIndex;
                run.attempts.removeIf(attempt -> !current.equals(attempt.inputs.get(key)));
                run.inputs.computeIfPresent(key, (_, met) -> met.equals(current) ? met : null);
                run.settled.clear();
                run.mayBeginIndex = view.index();
            }
        }
        if (!run.doneNames().equals(doneBefore)) {
            run.sinceIndex = view.index();
            metIf(true, PipelineMark.STEP_REPEATED);
        }
    }

    private void check(AppliedEntry entry, Allocation row) {
        Allocation old = entry.before().allocation(row.id());
        Run current = Objects.requireNonNull(runs.get(row.slot().job()));
        Attempt attempt = attempts.computeIfAbsent(row.id(), id -> new Attempt(current, row.slot()));
        JobVersion version = old == null || !old.isReported() ? NodeWork.versionOf(row, entry.after()) : null;
        attempt.job = version == null ? attempt.job : version.spec();
        if (old == null) {
            current.attempts.add(attempt);
            findings.check(!current.settled.get(attempt.ordinal), "W6", "repeats finished work", row);
            if (current.job.hasHandler()) {
                for (Allocation earlier :
                        entry.after().allocationsOfJob(row.slot().job())) {
                    boolean isAwaited = JobDemand.isStoppingHandler(earlier, entry.after());
                    findings.check(!isAwaited, "W10", "is placed before the end of " + earlier.id(), row);
                }
            }
            return;
        }
        if (!old.origin().equals(row.origin())
                && !attempt.run.equals(current)
                && attempt.work.equals(workOf(current.job))) {
            // A run with the same work has begun before a planner could stop the allocation, and has taken it over.
            attempt.run = current;
            current.attempts.add(attempt);
        }
        Allocation.Outcome outcome = row.outcome().orElse(null);
        if (outcome == Allocation.Outcome.SUCCEEDED) {
            findings.check(attempt.isDone, "W1", "has succeeded without doing its work", row);
            // It may belong to a run that the engine was free to leave behind.
            boolean isKept = !row.isServerTerminal() && row.createIndex() > attempt.run.mayBeginIndex;
            attempt.run.settled.set(attempt.ordinal, isKept);
        }
        metIf(outcome == Allocation.Outcome.TIMED_OUT && old.outcome().isEmpty(), PipelineMark.TASK_TIMED_OUT);
    }

    private void checkEnd(JobKey key, Progress end, StateView view) {
        Run run = runs.get(key); // A task that is purged in its backlog has never had a run.
        world.tell("log", key.id() + " ends as " + Findings.label(end.outcome()) + " at " + view.index());
        if (end.outcome() == Progress.Outcome.SUCCEEDED) {
            String name = key.id() + "[" + (run == null ? 0 : run.doneNames().nextClearBit(0)) + "]";
            findings.check(
                    run != null && run.isDone(),
                    "W1",
                    "its job has succeeded, but this run has not done the work of",
                    name);
        }
        metIf(end.outcome() == Progress.Outcome.SUCCEEDED, PipelineMark.JOB_SUCCEEDED);
        metIf(end.outcome() == Progress.Outcome.FAILED, PipelineMark.JOB_FAILED);
        metIf(end.outcome() == Progress.Outcome.CANCELED, PipelineMark.JOB_CANCELED);
        metIf(
                end.failed().stream()
                        .map(view::allocation)
                        .anyMatch(row -> row != null && row.outcome().orElse(null) == Allocation.Outcome.LOST),
                PipelineMark.LOSSES_EXHAUSTED);
    }

    /** A dependency that was met stays met for the whole run of the dependent. */
    private void meetDependencies(StateView view) {
        for (Run run : runs.values()) {
            for (Dependency kind : Dependency.values()) {
                for (String id : kind.of(run.job)) {
                    meet(run, kind, keyOf(run.job, id), view);
                }
            }
        }
    }

    private void meet(Run run, Dependency kind, JobKey awaited, StateView view) {
        Run input = runs.get(awaited);
        if (input != null
                && run.inputs.getOrDefault(awaited, 0L) != input.sinceIndex
                && (input.isDone() || (kind == Dependency.END && hasEnded(input, view)))) {
            run.inputs.put(awaited, input.sinceIndex);
        }
    }

    /** Only the engine knows that it has given up, but the tasks know whether they still run. */
    private boolean hasEnded(Run run, StateView view) {
        JobVersion job = view.job(run.job.key());
        return job == null
                || (RunOutcomes.row(view, job.key(), job) != null
                        && holders().stream()
                                .map(task -> attempts.get(task.work().id()))
                                .noneMatch(attempt -> attempt != null
                                        && run.attempts.contains(attempt)
                                        && attempt.ordinal < run.job.totalCount()));
    }

    void metIf(boolean isMet, PipelineMark mark) {
        if (isMet) {
            marks.merge(mark, 1L, Long::sum);
        }
    }

    /** All counts by label, including those that are 0. */
    SortedMap<String, Long> coverage() {
        SortedMap<String, Long> coverage = new TreeMap<>();
        for (PipelineMark mark : PipelineMark.values()) {
            coverage.put(Findings.label(mark), marks.getOrDefault(mark, 0L));
        }
        return coverage;
    }
}
