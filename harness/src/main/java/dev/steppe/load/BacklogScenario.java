package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import dev.steppe.workload.FleetGenerator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A full fleet with a queue of jobs of one allocation. An operation: a node reports that a job has ended, and a waiting
 * job is placed instead. Before each round the queue gets as many new jobs as the round will start.
 *
 * <p>Four jobs fill each node. A round has 100 operations, followed by 20 ms without a new entry. Each report is
 * followed until its consequence is committed; otherwise the run fails.
 */
final class BacklogScenario implements Scenario {
    private static final int JOBS_PER_NODE = 4;
    private static final Resources NODE = new Resources(JOBS_PER_NODE * 1_000, 16_384, 100_000);
    private static final TaskGroup GROUP = TaskGroup.of("work", 1, Task.of("run", "exec", 1_000, 1_024));
    private static final int ROUND_MAX_COUNT = 100;

    private final LoadOptions options;
    private int jobCount;
    private int endedCount;

    BacklogScenario(LoadOptions options) {
        this.options = options;
    }

    @Override
    public List<Node> nodes() {
        return new FleetGenerator(options.seed(), List.of(NODE)).nodes(options.nodes());
    }

    @Override
    public void prepare(LoadRegion region) throws OperatingFault {
        int allCount = options.nodes() * JOBS_PER_NODE + options.standingCount();
        region.place(count -> new Submission.OfJob(nextJob()), allCount, 1, new Pace.AsAccepted());
    }

    @Override
    public void refill(LoadRegion region, int wantedCount) throws OperatingFault {
        List<Job> jobs = Stream.generate(this::nextJob)
                .limit(Math.min(wantedCount, ROUND_MAX_COUNT))
                .toList();
        region.submit(jobs);
        region.await(view -> jobs.stream().allMatch(job -> isWaiting(view, job.key())), "the new jobs to be queued");
    }

    private static boolean isWaiting(StateView view, JobKey job) {
        return view.evaluationsOfJob(job).stream()
                .anyMatch(evaluation -> evaluation.status() == Evaluation.Status.BLOCKED);
    }

    private Job nextJob() {
        return Job.batch(PREFIX + "-" + jobCount++, GROUP);
    }

    @Override
    public int runRound(LoadRegion region, int wantedCount) throws OperatingFault {
        int roundCount = Math.min(wantedCount, ROUND_MAX_COUNT);
        for (int i = 0; i < roundCount; i++) {
            int ordinal = endedCount++ % options.nodes();
            List<Allocation> live = region.view().liveAllocationsOn(ordinal);
            long placedCount = region.placedCount();
            region.report(List.of(live.get(0)), Allocation.ClientStatus.COMPLETE, Allocation.Health.UNKNOWN);
            region.await(
                    view -> region.placedCount() > placedCount && view.liveCountOn(ordinal) == JOBS_PER_NODE,
                    "a waiting job to start");
        }
        region.awaitQuietLog(); // Jobs that were woken in vain write their entries after the one that started.
        return roundCount;
    }
}
