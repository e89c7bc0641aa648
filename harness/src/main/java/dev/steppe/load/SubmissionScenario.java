package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.workload.BatchJobGenerator;
import dev.steppe.workload.FleetGenerator;
import java.util.List;

/** Batch jobs, or children of one parameterized job, arrive at a fleet with room. An operation is one job. */
final class SubmissionScenario implements Scenario {
    private static final JobKey PARENT = JobKey.of(PREFIX + "-parent");

    private final LoadOptions options;
    private final List<Node> nodes;
    private final BatchJobGenerator jobs;
    private int childCount;

    SubmissionScenario(LoadOptions options) {
        this.options = options;
        nodes = new FleetGenerator(options.seed(), FleetGenerator.DENSE).nodes(options.nodes());
        jobs = new BatchJobGenerator(PREFIX, options.seed() + 1, nodes);
    }

    @Override
    public List<Node> nodes() {
        return nodes;
    }

    @Override
    public void prepare(LoadRegion region) throws OperatingFault {
        prefill(region);
        if (options.kind() == LoadProfile.DISPATCH) {
            region.submit(List.of(
                    Submission.OfChild.asParent(jobs.next(options.count()).named(PARENT, PARENT.id()))));
        }
    }

    private void prefill(LoadRegion region) throws OperatingFault {
        long wantedMhz =
                nodes().stream().mapToLong(node -> node.capacity().cpuMhz()).sum() * options.prefillPct() / 100;
        BatchJobGenerator counted = new BatchJobGenerator("before", options.seed(), nodes);
        int jobCount = 0;
        for (long heldMhz = 0; heldMhz < wantedMhz; jobCount++) {
            Job job = counted.next(options.count());
            heldMhz += (long) job.groups().get(0).resources().cpuMhz() * options.count();
        }
        BatchJobGenerator before = new BatchJobGenerator("before", options.seed(), nodes);
        region.place(
                count -> new Submission.OfJob(before.next(count)), jobCount, options.count(), new Pace.AsAccepted());
    }

    @Override
    public void refill(LoadRegion region, int wantedCount) {}

    @Override
    public int runRound(LoadRegion region, int wantedCount) throws OperatingFault {
        return region.place(this::next, wantedCount, options.count(), options.pace());
    }

    private Submission next(int count) {
        return options.kind() == LoadProfile.DISPATCH
                ? new Submission.OfChild(PARENT, count, "item-" + childCount++)
                : new Submission.OfJob(jobs.next(count));
    }
}
