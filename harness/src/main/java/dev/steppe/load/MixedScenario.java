package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.state.StateView;
import dev.steppe.workload.Workload;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/** The {@link MixedLoad} on servers in this process. An operation is one job. */
final class MixedScenario implements Scenario, MixedLoad.Region {
    private final LoadOptions options;
    private final SubmittedJobs jobs;
    private final MixedLoad load;
    private @Nullable LoadRegion region;

    MixedScenario(LoadOptions options, NanoClock clock) {
        this.options = options;
        jobs = new SubmittedJobs(options, clock);
        Set<Workload.Feature> features = Workload.Feature.mixed();
        if (options.via() == LoadOptions.Via.HTTP) { // The API refuses jobs with such volumes.
            features.remove(Workload.Feature.CSI_VOLUMES);
        }
        load = new MixedLoad(options, features, jobs, this, clock);
    }

    @Override
    public List<Node> nodes() {
        return load.workload().nodes(options.nodes());
    }

    /** The recorder times the stages, but does not see that a job waits. */
    @Override
    public JobTracker tracker(JobTracker recorder) {
        return new JobTracker() {
            @Override
            public void submits(JobKey job, int count, long startNs) {
                recorder.submits(job, count, startNs);
                jobs.submits(job, count, startNs);
            }

            @Override
            public void onAccepted(JobKey job) {
                jobs.onAccepted(job);
            }

            @Override
            public long placedJobCount() {
                return jobs.placedJobCount();
            }
        };
    }

    @Override
    public void prepare(LoadRegion newRegion) throws OperatingFault {
        region = newRegion;
        newRegion.awaitNewestLevel();
        for (Command setting : load.workload().settings(options.nodes())) {
            CompletableFuture<String> refusal = new CompletableFuture<>();
            operate(setting, refusal::complete);
            newRegion.await(refusal::isDone, "the settings to be accepted");
            if (!refusal.join().isEmpty()) {
                throw new OperatingFault("a setting was not accepted: " + refusal.join());
            }
        }
        JobSubmitter submitter = newRegion.submitter();
        newRegion.follow(view -> onView(view, submitter));
    }

    private void onView(StateView view, JobSubmitter submitter) {
        for (long id : view.journal().evaluations()) {
            Evaluation evaluation = view.evaluation(id);
            if (evaluation != null) {
                jobs.onEvaluation(evaluation);
                submitter.wakeupSignal().raise();
            }
        }
    }

    @Override
    public void refill(LoadRegion unused, int wantedCount) {}

    @Override
    public int runRound(LoadRegion running, int wantedCount) throws OperatingFault {
        long endCount = jobs.plannedJobCount() + wantedCount;
        JobSubmitter submitter = running.submitter();
        submitter.begin(count -> load.next(), wantedCount, 1, options.pace());
        running.await(
                () -> !load.problem().isEmpty()
                        || (jobs.plannedJobCount() == endCount && submitter.isDone() && load.isAnswered()),
                // The nodes always have something to report, which would hide a job that is never planned.
                () -> jobs.hasPendingJobs() ? jobs.plannedJobCount() : running.nowNs(),
                "the jobs to be planned");
        if (!load.problem().isEmpty()) {
            throw new OperatingFault(load.problem());
        }
        return wantedCount;
    }

    MixedOutcome outcome() {
        return load.outcome();
    }

    @Override
    public Job own(Job job) {
        return job;
    }

    @Override
    public Node own(Node node) {
        return node;
    }

    @Override
    public SubmissionChannel channel() {
        return Objects.requireNonNull(region).channel();
    }

    @Override
    public SimulatedNodes machines() {
        return Objects.requireNonNull(region).machines();
    }

    @Override
    public void operate(Command command, Consumer<String> onResponse) {
        Objects.requireNonNull(region).operate(command, onResponse);
    }
}
