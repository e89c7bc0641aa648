package dev.steppe.load;

import dev.steppe.base.OperatingFault;
import dev.steppe.doctor.Machine;
import dev.steppe.doctor.MachineFiles;
import dev.steppe.meter.ProcessorMeter;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.server.RegionServer;
import dev.steppe.server.ServerWorld;
import dev.steppe.state.StateView;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs one load test, and makes its report. Owned by the calling thread. */
final class LoadRun {
    private static final long PROGRESS_NS = TimeUnit.SECONDS.toNanos(1);
    private static final double NS_PER_SECOND = 1e9;

    private final LoadOptions options;
    private final ServerWorld world;
    private final StageRecorder recorder;
    private final LoadSession session;
    private @Nullable Timeline timeline;
    private long startNs;
    private long shownNs;

    /** {@code session} gets the progress each second, on the calling thread. */
    LoadRun(LoadOptions options, ServerWorld world, LoadSession session) {
        this.options = options;
        this.recorder = new StageRecorder();
        this.world = world;
        this.session = session;
        startNs = world.clock().nanoTime();
        shownNs = startNs;
    }

    /** Runs the test; a fault names the step that did not complete. */
    LoadReport run() throws OperatingFault {
        try (LoadRounds rounds = LoadRounds.open(options, world, recorder, this::onPoll)) {
            return measure(rounds, rounds.region());
        }
    }

    private void onPoll() {
        long nowNs = world.clock().nanoTime();
        if (nowNs - shownNs > PROGRESS_NS) {
            shownNs = nowNs;
            // Jobs of mixed sizes are counted as jobs.
            long placedCount = options.kind() == LoadProfile.MIXED ? recorder.placedJobCount() : recorder.placedCount();
            session.report(placedCount, timeline == null ? 0 : options.allocationCount(), nowNs - startNs);
        }
        if (timeline != null) {
            timeline.tick();
        }
    }

    private LoadReport measure(LoadRounds rounds, LoadRegion region) throws OperatingFault {
        long electionCount = electionCount(region);
        long reportedCount = region.machines().reportedCount();
        region.submitter().resetTotals();
        recorder.begin();
        try (PauseRecorder pauses = new PauseRecorder()) {
            ProcessorMeter.Sample start = ProcessorMeter.OWN.sample();
            Timeline measured = new Timeline(recorder, world.clock(), session, pauses);
            timeline = measured;
            startNs = world.clock().nanoTime();
            Operations operations = runRounds(rounds);
            measured.onPlaced();
            MixedOutcome mixed = rounds.mixed();
            long placedCount = recorder.placedCount();
            // The reports are a part of what the placements cost.
            if (mixed != null) {
                region.await(region.machines().catchingUp(world.clock()), "the machines to report");
            } else if (options.clients() == LoadOptions.Clients.RUNNING) {
                region.await(
                        () -> region.machines().reportedCount() - reportedCount >= recorder.placedCount(),
                        "the machines to report that the jobs run");
            }
            LoadReport.Course course = measured.end();
            timeline = null;
            ProcessorMeter.Sample used = ProcessorMeter.OWN.sample().since(start);
            long maxPauseMs = pauses.maxPauseMs(); // before the final check, which is no part of the load
            RaftStatus status = region.leader().status();
            return new LoadReport(
                    options,
                    status.durability() == RaftStatus.Durability.FORCED ? "forced" : "unforced",
                    mixed == null ? outcome(region) : outcome(region, mixed, placedCount, operations.elapsedNs()),
                    measured.stages(),
                    recorder.logUse(),
                    new LoadReport.Health(
                            status.timing().broadcastP999Us(),
                            status.timing().electionTimeoutMs(),
                            electionCount(region) - electionCount,
                            used.processNs() / NS_PER_SECOND,
                            ThreadRole.CLIENTS.usage(used, recorder.leaderId()).cpuNs() / NS_PER_SECOND,
                            maxPauseMs,
                            ManagementFactory.getMemoryMXBean()
                                            .getHeapMemoryUsage()
                                            .getUsed()
                                    >> 20),
                    course,
                    Machine.environment(MachineFiles.REAL, options.directory()),
                    null,
                    operations);
        }
    }

    private Operations runRounds(LoadRounds rounds) throws OperatingFault {
        rounds.refill(options.jobs());
        Operations all = rounds.run(options.jobs());
        while (options.kind().hasRounds() && all.count() < options.jobs()) {
            int leftCount = (int) (options.jobs() - all.count());
            rounds.refill(leftCount);
            all = all.plus(rounds.run(leftCount));
        }
        return all;
    }

    private LoadReport.Outcome outcome(LoadRegion region) throws OperatingFault {
        StateView view = region.agreed();
        FinalState end = FinalState.of(view, Scenario.PREFIX + "-");
        List<String> violations = new ArrayList<>(end.violations());
        for (RegionServer server : region.servers()) {
            StateView other = server.view();
            if (other.index() == view.index() && other.stateHash() != view.stateHash()) {
                violations.add("server " + server.status().memberId() + " has another state at entry " + view.index()
                        + " than the leader");
            }
        }
        JobSubmitter submitter = region.submitter();
        return new LoadReport.Outcome(
                submitter.acceptedCount(),
                // Allocations end during rounds, so the final state does not show all that were placed.
                options.kind().hasRounds() ? recorder.placedCount() : end.placedCount(),
                recorder.lastAppliedNs() == 0 ? 0 : recorder.lastAppliedNs() - submitter.startNs(),
                recorder.planCount(),
                recorder.rejectedCount(),
                violations,
                view.stateHash(),
                null);
    }

    /** Deployments and drains go on placing after the last job, which is not counted. */
    private LoadReport.Outcome outcome(LoadRegion region, MixedOutcome mixed, long placedCount, long elapsedNs)
            throws OperatingFault {
        LoadReport.Outcome end = outcome(region);
        return new LoadReport.Outcome(
                placedCount,
                placedCount,
                elapsedNs,
                end.plans(),
                end.plansRejected(),
                end.violations(),
                end.stateHash(),
                mixed);
    }

    private static long electionCount(LoadRegion region) {
        return region.servers().stream()
                .mapToLong(server -> server.status().timing().elections())
                .sum();
    }
}
