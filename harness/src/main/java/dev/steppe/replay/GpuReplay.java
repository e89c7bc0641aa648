package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.runtime.HaltSwitch;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Submits pods to a region one after the other, each as a job of its own. Used once, by one thread. */
public final class GpuReplay implements SchedulingLoop.Listener {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /**
     * As many evaluations as a server's planner has in progress. The protocol requires that each pod sees the
     * placements of earlier ones; a planner knows its own without waiting for their commits.
     */
    private static final int JOBS_AT_ONCE = 32;

    private final RegionLog log;
    private final SchedulingLoop loop;
    private final Map<String, GpuTrace.Pod> podOfJob = new HashMap<>(); // looked up, never iterated
    private final List<Job> jobs = new ArrayList<>(); // in order of arrival
    private final Map<String, Boolean> outcomes = new HashMap<>(); // answered out of order, before earlier jobs
    private final AllocationCurve curve;
    private int countedCount;
    private int placedCount;

    /**
     * How the pods are replayed.
     *
     * @param directory of the log; null for no log
     * @param halt for faults of the log
     */
    public record Setup(
            SchedulerConfig.Algorithm policy,
            int planners,
            @Nullable Path directory,
            HaltSwitch halt) {
        /** A fault of the log ends the process. */
        public Setup(SchedulerConfig.Algorithm policy, int planners, @Nullable Path directory) {
            this(policy, planners, directory, HaltSwitch.process());
        }
    }

    private GpuReplay(RegionLog log, int plannerCount, long totalMilli) {
        this.log = log;
        loop = new SchedulingLoop(log, plannerCount, JOBS_AT_ONCE, this);
        curve = new AllocationCurve(totalMilli);
    }

    /** Submits {@code arrivals} to a new region with the nodes of {@code trace}. */
    public static ReplayReport run(GpuTrace trace, List<GpuTrace.Pod> arrivals, Setup setup) throws OperatingFault {
        try (RegionLog log = RegionLog.open(setup.directory(), setup.halt())) {
            registerNodes(log, trace, setup.policy());
            GpuReplay replay = new GpuReplay(log, setup.planners(), trace.totalMilli());
            try (SchedulingLoop loop = replay.loop) {
                return replay.offer(trace, arrivals, loop);
            }
        }
    }

    private static void registerNodes(RegionLog log, GpuTrace trace, SchedulerConfig.Algorithm policy)
            throws OperatingFault {
        SchedulerConfig defaults = SchedulerConfig.DEFAULT;
        List<Command> commands = new ArrayList<>();
        commands.add(new Command.SetSchedulerConfig(
                new SchedulerConfig(policy, defaults.preemption(), false, false, false)));
        commands.add(new Command.RegisterNodes(
                trace.machines().stream().map(GpuWorkload::node).toList()));
        for (CommandOutcome outcome : log.write(commands)) {
            if (!(outcome instanceof CommandOutcome.Done)) {
                throw new OperatingFault("the machines cannot be registered: " + outcome);
            }
        }
    }

    private ReplayReport offer(GpuTrace trace, List<GpuTrace.Pod> arrivals, SchedulingLoop loop) throws OperatingFault {
        // Created in advance, so that converting the trace is not measured.
        for (int i = 0; i < arrivals.size(); i++) {
            jobs.add(GpuWorkload.job(arrivals.get(i), i));
            podOfJob.put(jobs.get(i).key().id(), arrivals.get(i));
        }
        long registeringNs = 0;
        long startCpuNs = THREADS.getCurrentThreadCpuTime();
        long startNs = System.nanoTime();
        int offeredCount = 0;
        while (loop.settle() || offeredCount < jobs.size()) {
            int count = Math.min(jobs.size() - offeredCount, loop.freeSlotCount());
            long registerNs = System.nanoTime();
            loop.register(jobs.subList(offeredCount, offeredCount + count));
            registeringNs += System.nanoTime() - registerNs;
            offeredCount += count;
            loop.plan();
        }
        long tookNs = System.nanoTime() - startNs;
        double cpuShare = (double) (THREADS.getCurrentThreadCpuTime() - startCpuNs) / tookNs;
        return new ReplayReport(
                arrivals.size(),
                placedCount,
                trace.totalMilli(),
                curve.rows(),
                loop.conflictCount(),
                GpuAudit.violations(log.view(), podOfJob),
                log.durability(),
                log.view().stateHash(),
                ReplayReport.Speed.of(loop, cpuShare, tookNs - registeringNs));
    }

    @Override
    public void answered(Evaluation evaluation, EvaluationRun.Step.Conclude response) {
        boolean isPlaced = response.failures().isEmpty() && response.status() == Evaluation.Status.COMPLETE;
        placedCount += isPlaced ? 1 : 0;
        outcomes.put(evaluation.job().id(), isPlaced);
        while (countedCount < jobs.size()) {
            String next = jobs.get(countedCount).key().id();
            Boolean isNextPlaced = outcomes.remove(next);
            if (isNextPlaced == null) {
                return;
            }
            long wantedMilli = Objects.requireNonNull(podOfJob.get(next)).wantedMilli();
            curve.count(wantedMilli, isNextPlaced ? wantedMilli : 0);
            countedCount++;
        }
    }
}
