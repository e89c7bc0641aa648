package dev.steppe.benchmarks.place;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.GroupNeeds;
import dev.steppe.model.job.need.NetworkAsk;
import dev.steppe.model.job.policy.Update;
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
import dev.steppe.workload.BatchJobGenerator;
import dev.steppe.workload.FleetGenerator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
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
    private static final int NODES_IN_REPORT = 16;

    private final CommandCodec codec = new CommandCodec();
    private final EntryPosition position = new EntryPosition();
    private final List<DirectBuffer> entries = new ArrayList<>();
    private final int allocationCount;
    private EngineFsm fsm = newStateMachine();
    private StateView view = new StateStore().view();
    private int appliedCount;
    private long planCount;

    private RecordedLog(int nodeCount, int jobCount, int batchSize, IntFunction<Job> jobs) {
        append(new Command.RegisterNodes(new FleetGenerator(SEED, FleetGenerator.DENSE).nodes(nodeCount)));
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (int from = 0; from < jobCount; from += batchSize) {
            List<Command.SubmitJob> batch = IntStream.range(from, Math.min(jobCount, from + batchSize))
                    .mapToObj(number -> new Command.SubmitJob(jobs.apply(number), Command.ANY_INDEX, 0))
                    .toList();
            place(submit(batch), planner);
        }
        allocationCount = view.content().allocationCount();
    }

    /** Jobs of one allocation that came one at a time, each with its own meta. */
    static RecordedLog ofLoneJobs(int nodeCount, int jobCount) {
        Job template = Job.batch("template", TaskGroup.of("work", 1, Task.of("run", "exec", 20, 32)));
        return new RecordedLog(nodeCount, jobCount, 1, number -> {
            String id = "job-" + (number + 1);
            return template.named(JobKey.of(id), id)
                    .withPlace(template.datacenters(), new TreeMap<>(Map.of("item", id)));
        });
    }

    /** The jobs of {@code steppe load}, with {@code jobSize} allocations each, which came {@code batchSize} at once. */
    static RecordedLog ofLoad(int nodeCount, int jobCount, int jobSize, int batchSize) {
        BatchJobGenerator jobs = new BatchJobGenerator("load", SEED);
        return new RecordedLog(nodeCount, jobCount, batchSize, number -> jobs.next(jobSize));
    }

    /** Services of {@code jobSize} allocations with two dynamic ports and a deployment, which came four at once. */
    static RecordedLog ofServices(int nodeCount, int jobCount, int jobSize) {
        NetworkAsk ports = new NetworkAsk(
                "",
                List.of(new NetworkAsk.Port("http", 0, 0, "", false), new NetworkAsk.Port("admin", 0, 0, "", false)));
        TaskGroup group = TaskGroup.of("web", jobSize, Task.of("server", "exec", 50, 64)).toBuilder()
                .update(Update.DEFAULT)
                .needs(new GroupNeeds(ports, List.of(), false, false))
                .build();
        return new RecordedLog(nodeCount, jobCount, 4, number -> Job.of("service-" + number, group));
    }

    /** Appends a report of this status for every allocation, node by node. */
    void report(ClientStatus client) {
        boolean hasEnded = client.isTerminal();
        History.Tasks tasks = new History.Tasks(hasEnded ? appliedCount : 0, hasEnded, appliedCount);
        SortedMap<String, List<Report>> byNode = new TreeMap<>();
        for (JobKey job : jobs()) {
            for (Allocation row : view.allocationsOfJob(job)) {
                byNode.computeIfAbsent(row.nodeId(), unused -> new ArrayList<>())
                        .add(new Report(row.id(), client, Allocation.Health.HEALTHY, tasks));
            }
        }
        List<Command.ReportAllocations> reports = new ArrayList<>();
        byNode.forEach((nodeId, ofNode) -> reports.add(new Command.ReportAllocations(nodeId, ofNode)));
        for (int from = 0; from < reports.size(); from += NODES_IN_REPORT) {
            append(new Command.ReportNodes(reports.subList(from, Math.min(reports.size(), from + NODES_IN_REPORT))));
        }
    }

    /** Appends the stop of each job, and the plan that stops its allocations. */
    void stop() {
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        for (JobKey job : jobs()) {
            append(new Command.StopJob(job));
            List<Evaluation> evaluations = view.evaluationsOfJob(job);
            plan(List.of(evaluations.get(evaluations.size() - 1)), planner);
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
    }

    private List<JobKey> jobs() {
        List<JobKey> keys = new ArrayList<>();
        view.forEachJob(job -> keys.add(job.key()));
        return keys;
    }

    private List<CommandOutcome> submit(List<Command.SubmitJob> batch) {
        return batch.size() == 1
                ? List.of(append(batch.get(0)))
                : ((CommandOutcome.JobsRegistered) append(new Command.SubmitJobs(batch))).jobs();
    }

    private void place(List<CommandOutcome> registrations, Planner planner) {
        plan(
                registrations.stream()
                        .map(registration -> Objects.requireNonNull(
                                view.evaluation(((CommandOutcome.JobRegistered) registration).evalId())))
                        .toList(),
                planner);
    }

    private void plan(List<Evaluation> evaluations, Planner planner) {
        List<EvaluationRun> runs = new ArrayList<>();
        List<Command.CommitPlans.Numbered> plans = new ArrayList<>();
        for (Evaluation evaluation : evaluations) {
            EvaluationRun run = EvaluationRun.pipelined(planner, evaluation, 0);
            if (!(run.plan(view) instanceof EvaluationRun.Step.Submit submit)) {
                throw new IllegalStateException("the fleet is full");
            }
            runs.add(run);
            plans.add(new Command.CommitPlans.Numbered(++planCount, submit.plan()));
        }
        append(new Command.CommitPlans(TERM, plans));
        runs.forEach(run -> run.answered(EvaluationRun.PlanOutcome.FULL, view.index()));
    }

    private EngineFsm newStateMachine() {
        return new EngineFsm(published -> view = published);
    }

    private CommandOutcome append(Command command) {
        ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
        int lengthBytes = codec.encode(command, bytes, 0);
        entries.add(new UnsafeBuffer(Arrays.copyOf(bytes.byteArray(), lengthBytes)));
        return applyNext();
    }

    private CommandOutcome applyNext() {
        DirectBuffer entry = entries.get(appliedCount++);
        CommandOutcome outcome = fsm.apply(position.at(appliedCount, TERM, appliedCount), entry, 0, entry.capacity());
        fsm.applied(appliedCount, appliedCount);
        return outcome;
    }

    /** Starts again with a state that has only the nodes. */
    void rewind() {
        fsm = newStateMachine();
        appliedCount = 0;
        applyNext();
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
