package dev.steppe.benchmarks.place;

import dev.steppe.codec.CommandCodec;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.fsm.EngineFsm;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.placement.Evaluation;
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

    private List<CommandOutcome> submit(List<Command.SubmitJob> batch) {
        return batch.size() == 1
                ? List.of(append(batch.get(0)))
                : ((CommandOutcome.JobsRegistered) append(new Command.SubmitJobs(batch))).jobs();
    }

    private void place(List<CommandOutcome> registrations, Planner planner) {
        List<EvaluationRun> runs = new ArrayList<>();
        List<Command.CommitPlans.Numbered> plans = new ArrayList<>();
        for (CommandOutcome registration : registrations) {
            Evaluation evaluation = view.evaluation(((CommandOutcome.JobRegistered) registration).evalId());
            EvaluationRun run = EvaluationRun.pipelined(planner, Objects.requireNonNull(evaluation), 0);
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

    /** Applies the entries of all jobs; returns the number of allocations. */
    int applyJobs() {
        while (appliedCount < entries.size()) {
            applyNext();
        }
        if (view.content().allocationCount() != allocationCount) {
            throw new IllegalStateException("not every job was placed");
        }
        return allocationCount;
    }
}
