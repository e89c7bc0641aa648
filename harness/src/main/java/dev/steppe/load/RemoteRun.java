package dev.steppe.load;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.model.job.Job;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerWorld;
import dev.steppe.workload.BatchJobGenerator;
import dev.steppe.workload.FleetGenerator;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Runs one load test in a running region, and removes its jobs and nodes however it ends. Owned by one thread. */
final class RemoteRun {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_MS = 10;

    private final LoadOptions options;
    private final RemoteRegion region;
    private final ServerWorld world;
    private final RemoteSession.Listener listener;
    private final String step;
    private final RunMark mark;
    private final AgentClient agent;
    private final ApiConnections connections = new ApiConnections();
    private final RemoteJobs jobs;
    private final JobSubmitter submitter;
    private @Nullable RemoteFleet fleet;
    private @Nullable EvaluationStream evaluations;

    /** {@code step} names the run in its progress. */
    RemoteRun(
            LoadOptions options, RemoteRegion region, ServerWorld world, RemoteSession.Listener listener, String step) {
        this.options = options;
        this.region = region;
        this.world = world;
        this.listener = listener;
        this.step = step;
        mark = RunMark.of(world.entropy().get().nextLong());
        agent = region.in(region.target().namespace());
        jobs = new RemoteJobs(world.clock(), options.nodes() > 0);
        submitter = new JobSubmitter(this::send, jobs, world.clock());
    }

    /** Throws {@link InterruptedException} if the listener cancels the run, after the clean-up. */
    RemoteReport run() throws OperatingFault, InterruptedException {
        int replicas = region.peers().size();
        String failure = "";
        try {
            return measure(replicas);
        } catch (OperatingFault fault) {
            failure = fault.getMessage() + System.lineSeparator();
            throw fault;
        } finally {
            cleanUp(failure);
        }
    }

    private RemoteReport measure(int replicas) throws OperatingFault, InterruptedException {
        if (options.nodes() == 0) {
            submitAll(submissions());
            return new RemoteReport(options, replicas, outcome(0), null, null);
        }
        RemoteFleet nodes = new RemoteFleet(
                region, mark, new FleetGenerator(options.seed(), FleetGenerator.DENSE).nodes(options.nodes()), world);
        fleet = nodes;
        nodes.awaitRegistered();
        boolean isRunning = options.clients() == LoadOptions.Clients.RUNNING;
        if (isRunning) {
            nodes.machines().runAllocations();
            await(nodes.machines()::areUpToDate, "the nodes to request their allocations");
        }
        IntFunction<Submission> submissions = submissions();
        evaluations = new EvaluationStream(
                agent,
                evaluation -> {
                    jobs.onEvaluation(evaluation);
                    submitter.wakeupSignal().raise();
                },
                world.haltSwitch());
        ServerMeter meter = new ServerMeter(region.target(), nodes.apiAddresses(), listener::onWarning);
        submitAll(submissions);
        if (isRunning) { // The reports are a part of what the placements cost.
            await(() -> nodes.machines().reportedCount() >= jobs.placedCount(), "the nodes to report");
        }
        RemoteReport.Servers servers = meter.measure();
        return new RemoteReport(options, replicas, outcome(region.placedCount(mark)), servers, null);
    }

    private RemoteReport.Outcome outcome(long placedCount) {
        return new RemoteReport.Outcome(
                submitter.answeredCount(),
                submitter.acceptedCount(),
                placedCount,
                jobs.lastNs() - submitter.startNs(),
                jobs.submitTimes(),
                jobs.totalTimes());
    }

    /** Makes the next submission with a number of allocations; submits the parent of dispatches now. */
    private IntFunction<Submission> submissions() throws OperatingFault, InterruptedException {
        BatchJobGenerator generator = new BatchJobGenerator("job", options.seed() + 1);
        IntFunction<Job> next =
                count -> mark.apply(generator.next(count), region.target().namespace(), options.nodes() > 0);
        if (options.kind() != LoadProfile.DISPATCH) {
            return count -> new Submission.OfJob(next.apply(count));
        }
        Job parent = Submission.OfChild.asParent(next.apply(options.count()));
        put(new Submission.OfJob(parent));
        int[] childCount = {0};
        return count -> new Submission.OfChild(parent.key(), count, "item-" + childCount[0]++);
    }

    private void put(Submission submission) throws OperatingFault, InterruptedException {
        agent.put(submission.path(), new String(submission.body(), StandardCharsets.UTF_8));
    }

    private void send(Submission submission, Consumer<String> onResponse) {
        CompletableFuture<Void> unused = connections.send(() -> put(submission)).thenAccept(fault -> {
            if (fault == null) {
                jobs.onAccepted(submission.key().id());
            }
            onResponse.accept(fault == null ? "" : String.valueOf(fault.getMessage()));
            submitter.wakeupSignal().raise();
        });
    }

    private void submitAll(IntFunction<Submission> submissions) throws OperatingFault, InterruptedException {
        AgentHost host = AgentHost.start(
                "submitter", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), List.of(submitter));
        try {
            submitter.begin(submissions, options.jobs(), options.count(), options.pace());
            await(this::isOver, "the jobs to be planned");
        } finally {
            host.close();
        }
    }

    /** Whether all jobs are planned, or a closed loop has as many jobs waiting for capacity as it allows. */
    private boolean isOver() {
        boolean isFull = options.pace() instanceof Pace.Closed closed && jobs.waitingJobCount() >= closed.jobCount();
        long plannedCount = jobs.plannedJobCount();
        return (isFull || plannedCount == options.jobs()) && submitter.answeredCount() == plannedCount;
    }

    private void await(BooleanSupplier done, String what) throws OperatingFault, InterruptedException {
        long progressNs = world.clock().nanoTime();
        long shownNs = progressNs;
        long seenCount = -1;
        check();
        while (!done.getAsBoolean()) {
            Thread.sleep(POLL_MS);
            check();
            long nowNs = world.clock().nanoTime();
            long count = jobs.plannedJobCount()
                    + submitter.answeredCount()
                    + (fleet == null ? 0 : fleet.machines().reportedCount());
            // A trace or a low rate may pause for longer than the timeout.
            boolean isPaused = submitter.startNs() != 0 && !submitter.isDone() && !jobs.hasPendingJobs();
            if (count != seenCount || isPaused) {
                seenCount = count;
                progressNs = nowNs;
            } else if (nowNs - progressNs > TIMEOUT_NS) {
                throw new OperatingFault("waited " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NS) + " s in vain for "
                        + what + ": check that the region has a leader, and that its planners are not paused");
            }
            if (nowNs - shownNs > PROGRESS_NS && submitter.startNs() != 0) {
                shownNs = nowNs;
                listener.onProgress(new LoadSession.Progress(
                        step, jobs.placedCount(), options.allocationCount(), nowNs - submitter.startNs()));
            }
        }
    }

    private void check() throws OperatingFault, InterruptedException {
        if (listener.isCancelled()) {
            throw new InterruptedException("the load run was cancelled");
        }
        if (!submitter.problem().isEmpty()) {
            throw new OperatingFault(submitter.problem());
        }
        if (fleet != null) {
            fleet.check();
        }
        if (evaluations != null) {
            evaluations.check();
        }
    }

    /** The nodes send heartbeats until the jobs are gone, which would otherwise be rescheduled. */
    private void cleanUp(String failure) throws OperatingFault, InterruptedException {
        if (evaluations != null) {
            evaluations.close();
        }
        RemoteCleanup cleanup = new RemoteCleanup(region, mark, world);
        try {
            try {
                connections.close();
                cleanup.removeJobs(region.target().namespace());
            } finally {
                if (fleet != null) {
                    fleet.close();
                }
            }
            if (fleet != null && fleet.hasReachedServer()) {
                cleanup.removeNodes();
            }
        } catch (OperatingFault fault) {
            throw new OperatingFault(
                    failure + "jobs and nodes named " + mark.prefix() + "-* may be left (" + fault.getMessage()
                            + "): remove them with steppe load --address " + region.target() + " --clean",
                    fault);
        }
    }
}
