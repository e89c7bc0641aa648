package dev.steppe.benchmarks.place;

import dev.steppe.bench.place.Fleet;
import dev.steppe.bench.place.JobShape;
import dev.steppe.benchmarks.fixture.ClientRegion;
import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.ReportItem;
import dev.steppe.command.Submission;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.leader.Decisions;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.retention.Cutoffs;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The log of a region whose jobs came in batches, to be applied again and again: an entry with the submissions and an
 * entry with the plans of each batch, and a view after every entry. Owned by one thread.
 */
final class RecordedLog {
    private static final long SEED = 20_260_101;
    private static final long TERM = 1;

    private final CommandCodec codec = new CommandCodec();
    private final EntryPosition position = new EntryPosition();
    private final List<DirectBuffer> entries = new ArrayList<>();
    private final int fleetEntryCount;
    /** Mixed jobs may wait, or have nothing to place. */
    private final boolean isMixed;

    private int allocationCount;
    private EngineFsm fsm = newStateMachine();
    private StateView view = new StateStore().view();
    private int appliedCount;
    private long planCount;

    /** A log with only the fleet. */
    RecordedLog(Fleet fleet) {
        fleet.commands(fleet.nodeCount()).forEach(this::append);
        fleetEntryCount = entries.size();
        isMixed = fleet.kind() == Fleet.Kind.MIXED;
    }

    /** Jobs of {@code jobSize} allocations, which came {@code batchSize} at once. */
    RecordedLog(Fleet fleet, JobShape shape, int jobCount, int jobSize, int batchSize) {
        this(fleet);
        placeAll(shape.jobs(fleet, jobSize), jobCount, batchSize);
    }

    /** The nodes of {@code steppe load}. */
    static Fleet dense(int nodeCount) {
        return new Fleet(Fleet.Kind.DENSE, nodeCount, SEED);
    }

    /** Jobs of one allocation that came one at a time, each with its own meta. */
    static RecordedLog ofLoneJobs(int nodeCount, int jobCount) {
        Job template = Job.batch("template", TaskGroup.of("work", 1, Task.of("run", "exec", 20, 32)));
        RecordedLog log = new RecordedLog(dense(nodeCount));
        Supplier<Job> jobs = () -> {
            String id = "job-" + (log.view.jobCount() + 1);
            return template.named(JobKey.of(id), id)
                    .withPlace(template.datacenters(), new TreeMap<>(Map.of("item", id)));
        };
        log.placeAll(jobs, jobCount, 1);
        return log;
    }

    private void placeAll(Supplier<Job> jobs, int jobCount, int batchSize) {
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (int from = 0; from < jobCount; from += batchSize) {
            List<Submission> batch = Stream.generate(() -> new Submission(jobs.get(), Command.ANY_INDEX, 0))
                    .limit(Math.min(batchSize, jobCount - from))
                    .toList();
            place(submit(batch), planner);
            int wantedCount = batch.stream()
                    .mapToInt(submission -> submission.job().totalCount())
                    .sum();
            if (!isMixed && view.content().allocationCount() != allocationCount + wantedCount) {
                throw new IllegalStateException(
                        "not every job was placed: choose more nodes, or fewer or smaller jobs");
            }
            allocationCount = view.content().allocationCount();
        }
    }

    /** Appends a report of this status for every allocation, node by node. */
    void report(ClientStatus client) {
        boolean hasEnded = client.isTerminal();
        History.Tasks tasks = new History.Tasks(hasEnded ? appliedCount : 0, hasEnded, appliedCount);
        SortedMap<String, List<ReportItem>> byNode = new TreeMap<>();
        for (JobKey job : jobs()) {
            for (Allocation row : view.allocationsOfJob(job)) {
                byNode.computeIfAbsent(row.nodeId(), _ -> new ArrayList<>())
                        .add(new ReportItem(row.id(), client, Allocation.Health.HEALTHY, tasks));
            }
        }
        ClientRegion.entries(byNode).forEach(this::append);
    }

    /** Appends the stop of each job, and the plan that stops its allocations. */
    void stop() {
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (JobKey job : jobs()) {
            append(new Command.StopJob(job));
            List<Evaluation> evaluations = view.evaluationsOfJob(job);
            plan(evaluations.subList(Math.max(0, evaluations.size() - 1), evaluations.size()), planner);
        }
    }

    /** Appends the collection of each job's allocations, which must have ended. */
    void collect() {
        for (JobKey job : jobs()) {
            long index = appliedCount;
            append(new Command.Collect(
                    new Cutoffs(index, index, index, index, index),
                    List.of(job),
                    view.allocationsOfJob(job).stream().map(Allocation::id).toList(),
                    view.evaluationsOfJob(job).stream().map(Evaluation::id).toList(),
                    List.of(),
                    List.of()));
        }
        if (view.content().allocationCount() > 0) {
            throw new IllegalStateException("not every allocation was collected");
        }
    }

    private List<JobKey> jobs() {
        List<JobKey> keys = new ArrayList<>();
        view.forEachJob(job -> keys.add(job.key()));
        return keys;
    }

    private List<CommandOutcome> submit(List<Submission> batch) {
        return batch.size() == 1
                ? List.of(append(new Command.Submit(batch.get(0))))
                : ((CommandOutcome.JobsRegistered) append(new Command.Submit(batch))).jobs();
    }

    private void place(List<CommandOutcome> registrations, Planner planner) {
        plan(
                registrations.stream()
                        .map(registration -> view.evaluation(((CommandOutcome.JobRegistered) registration).evalId()))
                        .filter(Objects::nonNull)
                        .toList(),
                planner);
    }

    private void plan(List<Evaluation> evaluations, Planner planner) {
        List<EvaluationRun> runs = new ArrayList<>();
        List<Command.CommitPlans.Numbered> plans = new ArrayList<>();
        for (Evaluation evaluation : evaluations) {
            EvaluationRun run = EvaluationRun.pipelined(planner, evaluation, 0);
            if (run.plan(view) instanceof EvaluationRun.Step.Submit submit) {
                runs.add(run);
                plans.add(new Command.CommitPlans.Numbered(++planCount, submit.plan()));
            }
        }
        append(new Command.CommitPlans(TERM, plans));
        runs.forEach(run -> run.answered(EvaluationRun.PlanOutcome.FULL, view.index()));
    }

    private EngineFsm newStateMachine() {
        return new EngineFsm(published -> view = published);
    }

    private CommandOutcome append(Command command) {
        ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        int lengthBytes = codec.encode(Decisions.of(command, view, view.index(), appliedCount + 1L), bytes, 0);
        entries.add(new UnsafeBuffer(Arrays.copyOf(bytes.byteArray(), lengthBytes)));
        return applyNext();
    }

    private CommandOutcome applyNext() {
        DirectBuffer entry = entries.get(appliedCount++);
        CommandOutcome outcome = fsm.apply(position.at(appliedCount, TERM, appliedCount), entry, 0, entry.capacity());
        fsm.applied(appliedCount, appliedCount);
        return outcome;
    }

    /** Starts again with a state that has only the fleet. */
    void rewind() {
        fsm = newStateMachine();
        appliedCount = 0;
        applyUntil(fleetEntryCount);
    }

    /** The state after the entries that were applied. */
    StateView view() {
        return view;
    }

    int entryCount() {
        return entries.size();
    }

    /** Applies entries until {@code entryCount} are applied; returns the number of allocations that the log places. */
    int applyUntil(int entryCount) {
        while (appliedCount < entryCount) {
            applyNext();
        }
        return allocationCount;
    }

    /** Applies the entries of all jobs; returns the number of allocations. */
    int applyJobs() {
        applyUntil(entries.size());
        if (view.content().allocationCount() != allocationCount) {
            throw new IllegalStateException("not every job was placed");
        }
        return allocationCount;
    }
}
