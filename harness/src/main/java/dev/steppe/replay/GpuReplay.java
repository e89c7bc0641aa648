package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.raft.api.RaftStatus.Durability;
import dev.steppe.runtime.HaltSwitch;
import dev.steppe.runtime.HeapRoom;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Submits pods to a region one after the other, each as a job of its own. Stateless. */
public final class GpuReplay {
    /** The heap of a pod's job, before and after its submission. */
    static final long POD_LEAST_BYTES = 500;

    private static final long POD_AMPLE_BYTES = 5_000;
    private static final long GPUS_AMPLE_BYTES = 4_000;

    /** Each pod must see the placements of earlier ones; a planner knows its own without waiting for their commits. */
    private static final int JOBS_PER_PLANNER = 32;

    private GpuReplay() {}

    /**
     * How the pods are replayed.
     *
     * @param directory of the log; null for a log in memory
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

    /** Submits {@code arrivals} to a new region with the nodes of {@code trace}. */
    public static ReplayReport run(GpuTrace trace, List<GpuTrace.Pod> arrivals, Setup setup) throws OperatingFault {
        try {
            HeapRoom.require(ReplayHeap.NODE_LEAST_BYTES * trace.machines().size() + POD_LEAST_BYTES * arrivals.size());
            return play(trace, arrivals, setup);
        } catch (RuntimeException | Error fault) {
            if (!HeapRoom.isLacking(fault)) {
                throw fault;
            }
            throw tooLarge(arrivals.size(), trace.machines().size());
        }
    }

    static OperatingFault tooLarge(long podCount, long nodeCount) {
        return ReplayHeap.refusal(podCount + " pods", nodeCount, ampleBytes(podCount, nodeCount), "lower --arrived");
    }

    static long ampleBytes(long podCount, long nodeCount) {
        return POD_AMPLE_BYTES * podCount + GPUS_AMPLE_BYTES * nodeCount;
    }

    private static ReplayReport play(GpuTrace trace, List<GpuTrace.Pod> arrivals, Setup setup) throws OperatingFault {
        // Created in advance, so that converting the trace is not measured.
        List<Job> jobs = new ArrayList<>();
        Map<String, GpuTrace.Pod> podOfJob = new HashMap<>(); // looked up, never iterated
        for (int i = 0; i < arrivals.size(); i++) {
            jobs.add(GpuWorkload.job(arrivals.get(i), i));
            podOfJob.put(jobs.get(i).key().id(), arrivals.get(i));
        }
        try (ReplayScheduler scheduler = open(setup)) {
            scheduler.start(trace.machines().stream().map(GpuWorkload::node).toList(), ReservationConfig.OFF);
            int batchCount = JOBS_PER_PLANNER * setup.planners();
            for (int from = 0; from < jobs.size(); from += batchCount) {
                scheduler.submit(jobs.subList(from, Math.min(jobs.size(), from + batchCount)));
            }
            ReplayReport.Speed speed = scheduler.speed();
            StateView view = scheduler.region().view();
            AllocationCurve curve = new AllocationCurve(trace.totalMilli());
            for (int i = 0; i < jobs.size(); i++) {
                long wantedMilli = arrivals.get(i).wantedMilli();
                curve.count(
                        wantedMilli, view.allocationsOfJob(jobs.get(i).key()).isEmpty() ? 0 : wantedMilli);
            }
            Durability durability = setup.directory() == null
                    ? Durability.UNFORCED
                    : scheduler.region().server().status().durability();
            return new ReplayReport(
                    arrivals.size(),
                    view.content().allocationCount(),
                    trace.totalMilli(),
                    curve.rows(),
                    scheduler.conflictCount(),
                    GpuAudit.violations(view, podOfJob),
                    durability.name().toLowerCase(Locale.ROOT),
                    view.stateHash(),
                    speed);
        }
    }

    private static ReplayScheduler open(Setup setup) throws OperatingFault {
        HaltSwitch halt = (exitCode, message, cause) -> {
            if (!HeapRoom.isLacking(cause)) {
                setup.halt().halt(exitCode, message, cause);
            }
        };
        SteppedRegion.Builder builder =
                SteppedRegion.builder().racingPlanners(setup.planners()).haltSwitch(halt);
        Path directory = setup.directory();
        ReplayScheduler scheduler = new ReplayScheduler(directory == null ? builder : builder.directory(directory));
        scheduler.write(List.of(new Command.SetSchedulerConfig(
                new SchedulerConfig(setup.policy(), SchedulerConfig.DEFAULT.preemption(), false, false, false))));
        return scheduler;
    }
}
