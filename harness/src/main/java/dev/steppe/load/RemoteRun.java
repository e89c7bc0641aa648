package dev.steppe.load;

import dev.steppe.agent.remote.AgentClient;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.ServerWorld;
import dev.steppe.workload.BatchJobGenerator;
import dev.steppe.workload.FleetGenerator;
import dev.steppe.workload.Workload;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Runs one load test in a running region, and removes what it has created however it ends. Owned by one thread. */
final class RemoteRun {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);
    private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long POLL_MS = 10;
    private static final List<String> LIVE = List.of("Starting", "Running");
    private static final List<String> ONCE_PLACED = List.of("Starting", "Running", "Complete", "Failed", "Lost");

    private final LoadOptions options;
    private final RemoteRegion region;
    private final ServerWorld world;
    private final RemoteSession.Listener listener;
    private final String step;
    private final RunMark mark;
    /** The namespace of the jobs; {@code *} if the run has namespaces of its own. */
    private final String namespace;

    private final AgentClient agent;
    private final ApiConnections connections = new ApiConnections();
    private final SubmittedJobs jobs;
    private final JobSubmitter submitter;
    private @Nullable RemoteFleet fleet;
    private @Nullable EvaluationStream evaluations;
    private @Nullable MixedLoad mixed;

    /** {@code step} names the run in its progress. */
    RemoteRun(
            LoadOptions options, RemoteRegion region, ServerWorld world, RemoteSession.Listener listener, String step) {
        this.options = options;
        this.region = region;
        this.world = world;
        this.listener = listener;
        this.step = step;
        mark = RunMark.of(world.entropy().get().nextLong());
        boolean isMixed = options.kind() == LoadProfile.MIXED;
        namespace = isMixed ? "*" : region.target().namespace();
        agent = region.in(isMixed ? "" : namespace);
        jobs = new SubmittedJobs(options, world.clock());
        submitter = new JobSubmitter(connections.to(agent), jobs, world.clock());
    }

    /** Throws {@link InterruptedException} if the listener cancels the run, after the clean-up. */
    RemoteReport run(boolean allowsOtherWork) throws OperatingFault, InterruptedException {
        int replicas = region.peers().size();
        String failure = "";
        try {
            if (options.kind() == LoadProfile.MIXED) {
                configure(RemoteOperator.features(options.nodes() > 0, allowsOtherWork));
            }
            return measure(replicas);
        } catch (OperatingFault fault) {
            failure = fault.getMessage() + System.lineSeparator();
            throw fault;
        } finally {
            cleanUp(failure);
        }
    }

    private void configure(Set<Workload.Feature> features) throws OperatingFault, InterruptedException {
        RemoteOperator operator = new RemoteOperator(region, mark);
        mixed = new MixedLoad(options, features, jobs, new MarkedRegion(operator), world.clock());
        operator.configure(mixed.workload().settings(options.nodes()), options.nodes() > 0);
    }

    private RemoteReport measure(int replicas) throws OperatingFault, InterruptedException {
        if (options.nodes() == 0) {
            submitAll(submissions());
            listener.onEnd();
            return new RemoteReport(options, replicas, outcome(0), null, region.warmUpJobCount(), null);
        }
        List<Node> plain = mixed == null ? denseNodes() : mixed.workload().nodes(options.nodes());
        RemoteFleet nodes = new RemoteFleet(region, mark, plain, world, options.kind());
        fleet = nodes;
        nodes.awaitRegistered();
        boolean isRunning = options.clients() == LoadOptions.Clients.RUNNING;
        if (isRunning) {
            nodes.machines().runAllocations();
            await(nodes.machines()::areUpToDate, "the nodes to request their allocations");
        }
        IntFunction<Submission> submissions = submissions();
        evaluations = new EvaluationStream(
                region.in(namespace),
                evaluation -> {
                    jobs.onEvaluation(evaluation);
                    submitter.wakeupSignal().raise();
                },
                world.haltSwitch());
        long meteredNs = world.clock().nanoTime();
        RemoteServerMeter meter = new RemoteServerMeter(region.target(), nodes.apiAddresses(), listener::onWarning);
        submitAll(submissions);
        // The reports are a part of what the placements cost.
        if (mixed != null) {
            await(nodes.machines().catchingUp(world.clock()), "the nodes to report");
        } else if (isRunning) {
            await(() -> nodes.machines().reportedCount() >= jobs.placedCount(), "the nodes to report");
        }
        listener.onEnd();
        RemoteReport.Servers servers = meter.measure(world.clock().nanoTime() - meteredNs);
        long placedCount = region.allocationCount(mark, namespace, mixed == null ? LIVE : ONCE_PLACED);
        return new RemoteReport(options, replicas, outcome(placedCount), servers, meter.warmUpJobCount(), null);
    }

    private RemoteReport.Outcome outcome(long placedCount) {
        return new RemoteReport.Outcome(
                submitter.answeredCount(),
                mixed == null ? submitter.acceptedCount() : placedCount,
                placedCount,
                jobs.lastNs() - submitter.startNs(),
                jobs.submitTimes(),
                jobs.totalTimes(),
                mixed == null ? null : mixed.outcome());
    }

    private List<Node> denseNodes() {
        return new FleetGenerator(options.seed(), FleetGenerator.DENSE).nodes(options.nodes());
    }

    /** Makes the next submission with a number of allocations; submits the parent of dispatches now. */
    private IntFunction<Submission> submissions() throws OperatingFault, InterruptedException {
        MixedLoad load = mixed;
        if (load != null) {
            return count -> load.next();
        }
        BatchJobGenerator generator = new BatchJobGenerator("job", options.seed() + 1, denseNodes());
        IntFunction<Job> next = count -> mark.apply(generator.next(count), namespace, options.nodes() > 0);
        if (options.kind() != LoadProfile.DISPATCH) {
            return count -> new Submission.OfJob(next.apply(count));
        }
        Job parent = Submission.OfChild.asParent(next.apply(options.count()));
        Submission first = new Submission.OfJob(parent);
        agent.put(first.path(), first.body());
        int[] childCount = {0};
        return count -> new Submission.OfChild(parent.key(), count, "item-" + childCount[0]++);
    }

    private void submitAll(IntFunction<Submission> submissions) throws OperatingFault, InterruptedException {
        AgentHost host = AgentHost.start(
                "submitter", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), List.of(submitter));
        try {
            listener.onBegin();
            submitter.begin(submissions, options.jobs(), options.count(), options.pace());
            await(this::isOver, "the jobs to be planned");
        } finally {
            host.close();
        }
    }

    /** Whether all jobs are planned, or a closed loop has as many jobs waiting for capacity as it allows. */
    private boolean isOver() {
        boolean isFull = mixed == null
                && options.pace() instanceof Pace.Closed closed
                && jobs.waitingJobCount() >= closed.jobCount();
        long plannedCount = jobs.plannedJobCount();
        return (isFull || plannedCount == options.jobs())
                && submitter.answeredCount() == plannedCount
                && (mixed == null || mixed.isAnswered());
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
            // The nodes of a mixed load always have something to report, which would hide a job that is never planned.
            long count = jobs.plannedJobCount()
                    + submitter.answeredCount()
                    + (fleet == null || mixed != null ? 0 : fleet.machines().reportedCount());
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
                        step,
                        mixed == null ? jobs.placedCount() : jobs.placedJobCount(),
                        options.allocationCount(),
                        nowNs - submitter.startNs()));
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
        if (mixed != null && !mixed.problem().isEmpty()) {
            throw new OperatingFault(mixed.problem());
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
                if (mixed != null) {
                    cleanup.stopJobsOfNomad();
                }
                cleanup.removeJobs(namespace);
            } finally {
                if (fleet != null) {
                    fleet.close();
                }
            }
            if (fleet != null && fleet.hasReachedServer()) {
                cleanup.removeNodes();
            }
            if (mixed != null) {
                cleanup.removeSettings();
            }
        } catch (OperatingFault fault) {
            throw new OperatingFault(
                    failure + "objects named " + mark.prefix() + "-* may be left (" + fault.getMessage()
                            + "): remove them with steppe load --address " + region.target() + " --clean",
                    fault);
        }
    }

    /** Puts the run's mark on the mixed load. */
    private final class MarkedRegion implements MixedLoad.Region {
        private final RemoteOperator operator;

        private MarkedRegion(RemoteOperator operator) {
            this.operator = operator;
        }

        @Override
        public Job own(Job job) {
            return mark.apply(job, mark.name(job.key().namespace()), options.nodes() > 0);
        }

        @Override
        public Node own(Node node) {
            return Objects.requireNonNull(fleet).own(node);
        }

        @Override
        public SubmissionChannel channel() {
            return connections.to(agent);
        }

        @Override
        public SimulatedNodes machines() {
            return Objects.requireNonNull(fleet).machines();
        }

        @Override
        public void operate(Command command, Consumer<String> onResponse) {
            connections.send(() -> operator.drain(command), onResponse);
        }
    }
}
