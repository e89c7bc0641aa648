package dev.steppe.replay;

import dev.steppe.api.Engine;
import dev.steppe.base.OperatingFault;
import dev.steppe.claim.QueueSettings;
import dev.steppe.cluster.ManualRegion;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.retention.Retention;
import dev.steppe.replay.GpuJobTrace.Fleet;
import dev.steppe.replay.GpuJobTrace.GpuJob;
import dev.steppe.runtime.HeapRoom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/**
 * Plays the jobs of a GPU trace through the production engine. Fails if a node gives out more GPUs than it has, or a
 * gang starts in part or in several racks. Used once, by one thread.
 *
 * <p>The events of its {@link ReplayClock} are submissions, ends, failures and returns of nodes, and the moments at
 * which a waiting job reaches an age that the settings name.
 */
public final class GpuJobReplay implements ManualRegion.Listener {
    /** Keeps nothing that has ended. A pass reads the whole state, so passes are rare. */
    private static final Retention RETENTION = new Retention(TimeUnit.HOURS.toMillis(6), 0, 0, 0, 0, 0, 0);

    private final GpuJobTrace trace;
    private final Fleet fleet;
    private final Setup setup;
    private final ManualRegion region;
    private final ReplayClock clock;
    private final NodeFailures failures;
    private final List<Run> runs = new ArrayList<>();
    private final int[] busyGpuCounts;
    private final Map<String, String> namespaces = new HashMap<>(); // look-up only, never iterated
    private final NavigableMap<Long, List<Allocation>> endsS = new TreeMap<>();
    private final PriorityQueue<AgeTimer> timers = new PriorityQueue<>(Comparator.comparingLong(AgeTimer::dueS));
    private int waitingCount;
    private int finishedCount;
    private int interruptedCount;
    private long lostGpuS;

    /**
     * What all settings of the queue are played under.
     *
     * @param hasTenants whether each tenant has a namespace of weight 1; otherwise all jobs are in one namespace
     * @param hasLimits whether each job has a round time limit above its run time
     */
    public record Conditions(boolean hasTenants, boolean hasLimits, NodeFailures.Setup failures) {}

    /** The settings of the region, and what happens in it. */
    public record Setup(ReservationConfig reservation, QueuePolicy policy, Conditions conditions) {}

    /**
     * The result of a replay.
     *
     * @param interruptedCount runs that the failure of a node has ended
     * @param lostGpuS the work of these runs
     * @param engineCpuNs processor time of the engine's duty cycles, from the first submission
     */
    public record Result(GpuJobWaits waits, int interruptedCount, long lostGpuS, long engineCpuNs) {}

    private record AgeTimer(long dueS, Run run) {}

    /** The latest run of a job that was submitted. */
    private static final class Run {
        private final GpuJob job;
        private long startS;
        private int rack;
        private int memberCount;
        private boolean isFinished;

        private Run(GpuJob job) {
            this.job = job;
        }

        private boolean waits() {
            return memberCount == 0 && !isFinished;
        }
    }

    private GpuJobReplay(GpuJobTrace trace, Setup setup) throws OperatingFault {
        this.trace = trace;
        this.setup = setup;
        fleet = trace.fleet();
        busyGpuCounts = new int[fleet.nodeCount()];
        List<GpuJob> jobs = trace.jobs();
        failures = new NodeFailures(
                setup.conditions().failures(),
                fleet.nodeCount(),
                jobs.get(0).submitS(),
                jobs.get(jobs.size() - 1).submitS());
        region = new ManualRegion(RETENTION, this);
        clock = new ReplayClock(region, "check that the trace's times are in minutes");
    }

    /**
     * Plays the trace in a new region until all jobs have ended; {@code progress} gets the number of submitted jobs.
     */
    public static Result run(GpuJobTrace trace, Setup setup, IntConsumer progress) throws OperatingFault {
        try {
            HeapRoom.require(ReplayHeap.NODE_LEAST_BYTES * trace.fleet().nodeCount());
            return new GpuJobReplay(trace, setup).run(progress);
        } catch (OperatingFault | RuntimeException | Error fault) {
            if (!(fault instanceof ManualRegion.StateFull) && !HeapRoom.isLacking(fault)) {
                throw fault;
            }
            int jobCount = trace.jobs().size();
            throw GpuJobTrace.tooLarge(Integer.toString(jobCount), jobCount, trace.fleet());
        }
    }

    private Result run(IntConsumer progress) throws OperatingFault {
        try (region) {
            configure();
            long cpuNs = region.engineCpuNs();
            play(progress);
            long[] startsS = runs.stream().mapToLong(run -> run.startS).toArray();
            return new Result(
                    new GpuJobWaits(trace, startsS), interruptedCount, lostGpuS, region.engineCpuNs() - cpuNs);
        }
    }

    private void configure() throws OperatingFault {
        Engine engine = region.engine();
        region.require(engine.register(IntStream.range(0, fleet.nodeCount())
                .mapToObj(number -> GpuJobSpecs.node(number, fleet))
                .toList()));
        region.require(engine.setReservation(setup.reservation()));
        region.require(engine.setQueuePolicy(setup.policy()));
        if (setup.conditions().hasTenants()) {
            // Namespaces have shares as soon as any of them has a weight.
            region.require(engine.setWeight(namespaceOf(trace.jobs().get(0)), QueueSettings.DEFAULT_WEIGHT));
        }
    }

    /** The name of a tenant need not be one that a namespace may have. */
    private String namespaceOf(GpuJob job) {
        return namespaces.computeIfAbsent(job.tenant(), _ -> "tenant-" + namespaces.size());
    }

    private void play(IntConsumer progress) throws OperatingFault {
        while (finishedCount < trace.jobs().size()) {
            if (!clock.advance(this::nextEventS, waitingCount > 0)) {
                Run stuck = runs.stream().filter(Run::waits).findFirst().orElseThrow();
                throw defect(stuck, "does not start on an idle fleet");
            }
            List<Allocation> ending = endsS.remove(clock.nowS());
            if (ending != null) {
                region.complete(ending);
            }
            while (failures.nextS() <= clock.nowS()) {
                apply(failures.take());
            }
            while (nextSubmitS() <= clock.nowS()) {
                HeapRoom.require(0);
                submitNext();
                progress.accept(runs.size());
            }
        }
    }

    private long nextSubmitS() {
        return runs.size() < trace.jobs().size() ? trace.jobs().get(runs.size()).submitS() : ReplayClock.NEVER;
    }

    private long nextEventS() {
        while (!timers.isEmpty()
                && (timers.element().dueS() <= clock.nowS()
                        || !timers.element().run().waits())) {
            timers.remove();
        }
        long timerS = timers.isEmpty() ? ReplayClock.NEVER : timers.element().dueS();
        long endS = endsS.isEmpty() ? ReplayClock.NEVER : endsS.firstKey();
        return Math.min(Math.min(nextSubmitS(), endS), Math.min(timerS, failures.nextS()));
    }

    private void apply(NodeFailures.Change change) throws OperatingFault {
        Engine engine = region.engine();
        region.require(
                change.isFailure()
                        ? engine.down(GpuJobSpecs.nodeId(change.node()))
                        : engine.register(GpuJobSpecs.node(change.node(), fleet)));
    }

    private void submitNext() throws OperatingFault {
        GpuJob job = trace.jobs().get(runs.size());
        String id = Integer.toString(runs.size());
        Run run = new Run(job);
        runs.add(run);
        beginWait(run);
        JobKey key = setup.conditions().hasTenants() ? new JobKey(namespaceOf(job), id) : JobKey.of(id);
        region.require(region.engine()
                .submit(GpuJobSpecs.job(key, job, fleet, setup.conditions().hasLimits())));
    }

    private void beginWait(Run run) {
        waitingCount++;
        for (long ageMs : List.of(setup.reservation().afterMs(), setup.policy().smallFirstMs())) {
            if (ageMs > 0) {
                timers.add(new AgeTimer(clock.nowS() + TimeUnit.MILLISECONDS.toSeconds(ageMs + 999), run));
            }
        }
    }

    private Run runOf(Allocation allocation) {
        return runs.get(Integer.parseInt(allocation.slot().job().id()));
    }

    @Override
    public void onStart(Allocation allocation) throws OperatingFault {
        Run run = runOf(allocation);
        int node = GpuJobSpecs.numberOf(allocation.nodeId());
        int rack = node / fleet.nodesPerRack();
        if (run.waits()) {
            waitingCount--;
            run.startS = clock.nowS();
            run.rack = rack;
        }
        run.memberCount++;
        busyGpuCounts[node] += run.job.gpusEach();
        if (busyGpuCounts[node] > fleet.gpusPerNode()) {
            throw defect(run, "has got GPUs that another job uses");
        } else if (run.isFinished || run.startS != clock.nowS() || run.memberCount > run.job.nodeCount()) {
            throw defect(run, "has not started once, with all its nodes");
        } else if (run.rack != rack && GpuJobSpecs.needsOneRack(run.job, fleet)) {
            throw defect(run, "has got nodes in several racks");
        }
        endsS.computeIfAbsent(run.startS + run.job.runS(), _ -> new ArrayList<>())
                .add(allocation);
    }

    @Override
    public void onEnd(Allocation allocation) {
        Run run = runOf(allocation);
        busyGpuCounts[GpuJobSpecs.numberOf(allocation.nodeId())] -= run.job.gpusEach();
        if (--run.memberCount > 0) {
            return;
        }
        long ranS = clock.nowS() - run.startS;
        if (ranS >= run.job.runS()) {
            run.isFinished = true;
            finishedCount++;
        } else {
            interruptedCount++;
            lostGpuS += ranS * run.job.gpuCount();
            beginWait(run);
        }
    }

    private static OperatingFault defect(Run run, String finding) {
        return new OperatingFault("the job of row " + run.job.row() + " " + finding + ": report this with the trace");
    }
}
