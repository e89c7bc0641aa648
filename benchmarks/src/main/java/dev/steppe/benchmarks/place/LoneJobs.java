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
import dev.steppe.model.placement.Plan;
import dev.steppe.planner.Planner;
import dev.steppe.planner.PlannerConfig;
import dev.steppe.raft.api.machine.EntryPosition;
import dev.steppe.state.StateStore;
import dev.steppe.state.StateView;
import dev.steppe.workload.FleetGenerator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The log of a region to which jobs of one allocation came one at a time, each with its own meta: a submission and a
 * plan for each, and a view after every entry. Owned by one thread.
 */
final class LoneJobs {
    static final int JOB_COUNT = 10_000;
    private static final long SEED = 20_260_101;
    private static final long TERM = 1;

    private final CommandCodec codec = new CommandCodec();
    private final EntryPosition position = new EntryPosition();
    private final List<DirectBuffer> entries = new ArrayList<>();
    private EngineFsm fsm = newStateMachine();
    private StateView view = new StateStore().view();
    private int appliedCount;

    /** Records the log. */
    LoneJobs(int nodeCount) {
        append(new Command.RegisterNodes(new FleetGenerator(SEED, FleetGenerator.DENSE).nodes(nodeCount)));
        Planner planner = new Planner(PlannerConfig.DEFAULT);
        Job template = Job.batch("template", TaskGroup.of("work", 1, Task.of("run", "exec", 20, 32)));
        for (int number = 1; number <= JOB_COUNT; number++) {
            String id = "job-" + number;
            Job job = template.named(JobKey.of(id), id)
                    .withPlace(template.datacenters(), new TreeMap<>(Map.of("item", id)));
            var registered = (CommandOutcome.JobRegistered) append(new Command.SubmitJob(job, Command.ANY_INDEX, 0));
            Evaluation evaluation = Objects.requireNonNull(view.evaluation(registered.evalId()));
            Plan plan = Objects.requireNonNull(planner.attempt(evaluation, view).plan(), "the fleet is full");
            append(new Command.CommitPlans(
                    TERM, List.of(new Command.CommitPlans.Numbered(number, plan.concludingAt(view.index())))));
        }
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

    /** Applies the entries of all jobs; returns the last view. */
    StateView applyJobs() {
        while (appliedCount < entries.size()) {
            applyNext();
        }
        if (view.content().allocationCount() != JOB_COUNT) {
            throw new IllegalStateException("not every job was placed");
        }
        return view;
    }
}
