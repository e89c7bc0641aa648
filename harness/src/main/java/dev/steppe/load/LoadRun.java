package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.cluster.Federation;
import dev.steppe.cluster.FederationConfig;
import dev.steppe.cluster.GatewayClient;
import dev.steppe.cluster.ServerDefaults;
import dev.steppe.doctor.Machine;
import dev.steppe.doctor.MachineFiles;
import dev.steppe.load.LoadOptions.Pace;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.IdleChoice;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import dev.steppe.workload.BatchJobGenerator;
import dev.steppe.workload.FleetGenerator;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/**
 * Runs one load test. Owned by the calling thread, which also runs the servers if they have no threads of their own.
 */
final class LoadRun {
    static final String REGION = "load";
    private static final String MEASURED = "load";
    private static final long PATIENCE_MS = 120_000;
    /** Latencies are stamped by the servers, not at a poll; each poll takes a processor from the servers. */
    private static final long POLL_NS = 10_000_000;

    private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(1);
    /** Without progress and without pending evaluations for this long, nothing more will be placed. */
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(300);

    private final LoadOptions options;
    private final ServerWorld world;
    private final StageRecorder recorder;
    private final LoadSession session;
    private @Nullable Timeline timeline;

    /** {@code session} gets the progress each second, on the calling thread. */
    LoadRun(LoadOptions options, ServerWorld world, LoadSession session) {
        this.options = options;
        this.recorder = new StageRecorder(options.servers().replicas(), world.clock());
        this.world = world.with(recorder);
        this.session = session;
    }

    /** Runs the test; a fault says in one sentence which step did not complete. */
    LoadReport run() throws OperatingFault {
        LoadOptions.Servers servers = options.servers();
        long heartbeatMs = options.clients() == LoadOptions.Clients.NONE ? 0 : ServerDefaults.NODE_HEARTBEAT_MS;
        FederationConfig config = FederationConfig.ofAgents(
                List.of(REGION),
                servers.replicas(),
                options.directory(),
                ServerDefaults.work(servers.planners(), servers.layout(), heartbeatMs));
        try (Federation federation = Federation.start(config, world, (region, view) -> {})) {
            List<Node> nodes = new FleetGenerator(options.seed(), FleetGenerator.DENSE).nodes(options.nodes());
            GatewayClient nodeClient = federation.client(REGION, "machines", PATIENCE_MS);
            SimulatedNodes machines = options.clients() == LoadOptions.Clients.NONE
                    ? SimulatedNodes.silent(nodeClient, nodes)
                    : SimulatedNodes.live(nodeClient, nodes, world.clock());
            GatewayClient owner = federation.client(REGION, "owner", PATIENCE_MS);
            JobSubmitter submitter = new JobSubmitter(owner, recorder, world.clock());
            List<Agent> agents = new ArrayList<>(machines.agents());
            agents.add(owner);
            agents.add(submitter);
            try (AgentHost clients =
                    AgentHost.start("clients", ThreadLayout.SHARED, IdleChoice.BACK_OFF, world.haltSwitch(), agents)) {
                Scene scene = new Scene(federation, submitter, clients);
                scene.await(machines::areRegistered, "every machine to register");
                prefill(scene, nodes);
                if (options.clients() == LoadOptions.Clients.RUNNING) {
                    machines.runAllocations();
                    scene.await(machines::areUpToDate, "the machines to start what is placed on them");
                }
                return measure(scene, machines);
            }
        }
    }

    private void prefill(Scene scene, List<Node> nodes) throws OperatingFault {
        long wantedMhz =
                nodes.stream().mapToLong(node -> node.capacity().cpuMhz()).sum() * options.prefillPct() / 100;
        BatchJobGenerator counted = new BatchJobGenerator("before", options.seed());
        int jobCount = 0;
        for (long heldMhz = 0; heldMhz < wantedMhz; jobCount++) {
            Job job = counted.next(options.count());
            heldMhz += (long) job.groups().get(0).resources().cpuMhz() * options.count();
        }
        scene.place(
                new BatchJobGenerator("before", options.seed()),
                jobCount,
                (long) jobCount * options.count(),
                new Pace.AsAccepted());
    }

    private LoadReport measure(Scene scene, SimulatedNodes machines) throws OperatingFault {
        long electionCount = scene.electionCount();
        long reportedCount = machines.reportedCount();
        recorder.begin();
        try (ProcessMeter meter = new ProcessMeter()) {
            Timeline measured = new Timeline(recorder, world.clock(), session, meter);
            timeline = measured;
            scene.place(
                    new BatchJobGenerator(MEASURED, options.seed() + 1),
                    options.jobs(),
                    options.allocationCount(),
                    options.pace());
            measured.onPlaced();
            if (options.clients() == LoadOptions.Clients.RUNNING) {
                // The reports are a part of what the placements cost.
                scene.await(
                        () -> machines.reportedCount() - reportedCount >= recorder.placedCount(),
                        "the machines to report that the jobs run");
            }
            LoadReport.Course course = measured.end();
            timeline = null;
            double cpuSeconds = meter.cpuSeconds();
            double clientCpuSeconds = meter.clientCpuSeconds();
            RegionServer leader = scene.leader();
            RaftStatus status = leader.status();
            StateView view = scene.agreed();
            FinalState end = FinalState.of(view, MEASURED + "-");
            List<String> violations = new ArrayList<>(end.violations());
            violations.addAll(scene.differences(view));
            long elapsedNs = recorder.lastAppliedNs() == 0 ? 0 : recorder.lastAppliedNs() - scene.submitter.startNs();
            return new LoadReport(
                    options,
                    status.durability() == RaftStatus.Durability.FORCED ? "forced" : "unforced",
                    new LoadReport.Outcome(
                            scene.submitter.acceptedCount(),
                            end.placedCount(),
                            elapsedNs,
                            recorder.planCount(),
                            recorder.rejectedCount(),
                            violations,
                            view.stateHash()),
                    measured.stages(),
                    recorder.logUse(),
                    new LoadReport.Health(
                            status.timing().broadcastP999Us(),
                            status.timing().electionTimeoutMs(),
                            scene.electionCount() - electionCount,
                            cpuSeconds,
                            clientCpuSeconds,
                            meter.maxPauseMs(),
                            meter.heapUsedMb()),
                    course,
                    Machine.environment(MachineFiles.REAL),
                    null);
        }
    }

    /** The servers and clients of a run. */
    private final class Scene {
        private final Federation federation;
        private final JobSubmitter submitter;
        private final AgentHost clients;

        private Scene(Federation federation, JobSubmitter submitter, AgentHost clients) {
            this.federation = federation;
            this.submitter = submitter;
            this.clients = clients;
        }

        private RegionServer leader() throws OperatingFault {
            await(() -> federation.leader(REGION).isPresent(), "a leader");
            return federation.leader(REGION).orElseThrow();
        }

        private long electionCount() {
            return federation.servers(REGION).stream()
                    .mapToLong(server -> server.status().timing().elections())
                    .sum();
        }

        /** Submits jobs and returns when they are placed, or when no evaluation is pending any more. */
        private void place(BatchJobGenerator jobs, int jobCount, long allocationCount, Pace pace)
                throws OperatingFault {
            long wantedCount = recorder.placedCount() + allocationCount;
            submitter.begin(jobs, jobCount, options.count(), pace);
            IdleDetector idle = new IdleDetector();
            await(
                    () -> submitter.isDone() && (recorder.placedCount() >= wantedCount || idle.isIdle()),
                    "the jobs to be placed");
            if (!submitter.problem().isEmpty()) {
                throw new OperatingFault(submitter.problem() + ": run it again with a lower --rate");
            }
        }

        /** The newest state, once every server has applied it. */
        private StateView agreed() throws OperatingFault {
            List<RegionServer> servers = federation.servers(REGION);
            await(
                    () -> servers.stream()
                                    .mapToLong(one -> one.view().index())
                                    .distinct()
                                    .count()
                            == 1,
                    "every server to apply the last entry");
            return leader().view();
        }

        private List<String> differences(StateView view) {
            List<String> differences = new ArrayList<>();
            for (RegionServer server : federation.servers(REGION)) {
                StateView other = server.view();
                if (other.index() == view.index() && other.stateHash() != view.stateHash()) {
                    differences.add("server " + server.status().memberId() + " has another state at entry "
                            + view.index() + " than the leader");
                }
            }
            return differences;
        }

        /** Detects that nothing has been pending for a while. */
        private final class IdleDetector {
            private long sinceNs = world.clock().nanoTime();
            private long planCount = -1;

            private boolean isIdle() {
                long nowNs = world.clock().nanoTime();
                if (planCount != recorder.planCount()) {
                    planCount = recorder.planCount();
                    sinceNs = nowNs;
                }
                if (nowNs - sinceNs < IDLE_NS) {
                    return false;
                }
                sinceNs = nowNs;
                AtomicInteger pendingCount = new AtomicInteger();
                federation
                        .leader(REGION)
                        .ifPresentOrElse(
                                leader -> leader.view().forEachOpenEvaluation(one -> {
                                    if (one.status() == Evaluation.Status.PENDING) {
                                        pendingCount.incrementAndGet();
                                    }
                                }),
                                pendingCount::incrementAndGet);
                return pendingCount.get() == 0;
            }
        }

        /** Waits for {@code done}; fails if no allocation is placed for too long. */
        private void await(BooleanSupplier done, String what) throws OperatingFault {
            long startNs = world.clock().nanoTime();
            long progressNs = startNs;
            long printedNs = startNs;
            long placedCount = recorder.placedCount();
            while (!done.getAsBoolean()) {
                if (!clients.isRunning()) {
                    throw new OperatingFault("the clients stopped while the run waited for " + what);
                }
                long nowNs = world.clock().nanoTime();
                if (recorder.placedCount() != placedCount) {
                    placedCount = recorder.placedCount();
                    progressNs = nowNs;
                }
                if (nowNs - progressNs > TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS)) {
                    throw new OperatingFault("waited " + PATIENCE_MS / 1_000 + " s in vain for " + what + ", with "
                            + placedCount + " allocations placed: run it with fewer --jobs, or on a quieter machine");
                }
                if (nowNs - printedNs > PROGRESS_NS) {
                    printedNs = nowNs;
                    session.report(placedCount, timeline == null ? 0 : options.allocationCount(), nowNs - startNs);
                }
                if (timeline != null) {
                    timeline.tick();
                }
                if (options.servers().layout() != ThreadLayout.INVOKED) {
                    LockSupport.parkNanos(POLL_NS);
                } else if (federation.doWork() == 0) {
                    Thread.onSpinWait();
                }
            }
        }
    }
}
