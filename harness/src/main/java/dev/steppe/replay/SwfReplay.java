package dev.steppe.replay;

import static dev.steppe.replay.ReplayClock.NEVER;

import dev.steppe.api.Engine;
import dev.steppe.base.OperatingFault;
import dev.steppe.claim.QueueSettings;
import dev.steppe.cluster.ManualRegion;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.retention.Retention;
import dev.steppe.replay.SwfLog.BatchJob;
import dev.steppe.runtime.HeapRoom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Plays the jobs of a log through the production engine, each as a gang of whole nodes with its user's estimate as its
 * time limit. Fails if a node gets two jobs, or a gang starts in part. Used once, by one thread.
 *
 * <p>The events of its {@link ReplayClock} are submissions, ends, and the moments at which a waiting job reaches an age
 * that the settings name.
 */
public final class SwfReplay implements ManualRegion.Listener {
    private static final long MS_PER_S = 1_000;

    /** Keeps nothing that has ended. A pass reads the whole state, so passes are rare. */
    private static final Retention RETENTION = new Retention(TimeUnit.HOURS.toMillis(6), 0, 0, 0, 0, 0, 0);

    // Processors decide which jobs fit, since they are the only resource that every log records.
    private static final Resources NODE = Resources.cores(8).memoryGib(32).diskGib(1_000);
    private static final Task TASK =
            Task.of("task", "docker", Resources.cores(8).memoryGib(8));

    private final List<BatchJob> jobs;
    private final Setup setup;
    private final ManualRegion region;
    private final ReplayClock clock;
    private final long[] startsS;
    private final int[] startedMembers;
    private final Set<String> busyNodes = new HashSet<>(); // look-up only, never iterated
    private final NavigableMap<Long, List<Allocation>> endsS = new TreeMap<>();
    private final List<AgeTimer> timers = new ArrayList<>();
    private int submittedCount;
    private int startedCount;

    /**
     * The settings of the region.
     *
     * @param weights null = all jobs are in one namespace; otherwise each user has a namespace, by default of weight 1
     */
    public record Setup(
            ReservationConfig reservation,
            QueuePolicy policy,
            @Nullable SortedMap<Long, Integer> weights) {}

    /**
     * The result of a replay.
     *
     * @param engineCpuNs processor time of the engine's duty cycles, from the first submission
     * @param entryCount entries of the log in the same time
     */
    public record Result(BatchWaits waits, long engineCpuNs, long entryCount) {}

    private SwfReplay(SwfLog log, Setup setup) throws OperatingFault {
        this.jobs = log.jobs();
        this.setup = setup;
        startsS = new long[jobs.size()];
        startedMembers = new int[jobs.size()];
        for (long ageMs : List.of(setup.reservation().afterMs(), setup.policy().smallFirstMs())) {
            if (ageMs > 0) {
                timers.add(new AgeTimer((ageMs + MS_PER_S - 1) / MS_PER_S));
            }
        }
        region = new ManualRegion(RETENTION, this);
        clock = new ReplayClock(region, "check that the log's times are in seconds");
    }

    /** Plays the log in a new region until all jobs have ended; {@code progress} gets the number of submitted jobs. */
    public static Result run(SwfLog log, Setup setup, IntConsumer progress) throws OperatingFault {
        try {
            HeapRoom.require(SwfHeap.NODE_LEAST_BYTES * log.nodeCount());
            return new SwfReplay(log, setup).run(log, progress);
        } catch (ManualRegion.StateFull full) {
            throw SwfHeap.tooLarge(log);
        } catch (OperatingFault | RuntimeException | Error fault) {
            if (!HeapRoom.isLacking(fault)) {
                throw fault;
            }
            throw SwfHeap.tooLarge(log);
        }
    }

    private Result run(SwfLog log, IntConsumer progress) throws OperatingFault {
        try (region) {
            configure(log.nodeCount());
            long cpuNs = region.engineCpuNs();
            long index = region.engine().view().index();
            play(progress);
            return new Result(
                    new BatchWaits(log, startsS),
                    region.engineCpuNs() - cpuNs,
                    region.engine().view().index() - index);
        }
    }

    private void configure(int nodeCount) throws OperatingFault {
        Engine engine = region.engine();
        region.require(engine.register(IntStream.range(0, nodeCount)
                .mapToObj(number -> Node.of("n" + number, "dc1", NODE))
                .toList()));
        region.require(engine.setReservation(setup.reservation()));
        region.require(engine.setQueuePolicy(setup.policy()));
        SortedMap<Long, Integer> weights = setup.weights();
        if (weights != null) {
            // Namespaces have shares as soon as any of them has a weight.
            region.require(engine.setWeight(namespaceOf(jobs.get(0).user()), QueueSettings.DEFAULT_WEIGHT));
            for (Map.Entry<Long, Integer> weight : weights.entrySet()) {
                region.require(engine.setWeight(namespaceOf(weight.getKey()), weight.getValue()));
            }
        }
    }

    private static String namespaceOf(long user) {
        return user < 0 ? "unknown" : "user-" + user;
    }

    private void play(IntConsumer progress) throws OperatingFault {
        while (startedCount < jobs.size() || !endsS.isEmpty()) {
            if (!clock.advance(this::nextEventS, startedCount < submittedCount)) {
                throw neverStarted();
            }
            List<Allocation> ending = endsS.remove(clock.nowS());
            if (ending != null) {
                region.complete(ending);
            }
            while (submittedCount < jobs.size() && jobs.get(submittedCount).submitS() <= clock.nowS()) {
                HeapRoom.require(0);
                submit(submittedCount++);
                progress.accept(submittedCount);
            }
        }
    }

    private long nextEventS() {
        long nextS = submittedCount < jobs.size() ? jobs.get(submittedCount).submitS() : NEVER;
        nextS = Math.min(nextS, endsS.isEmpty() ? NEVER : endsS.firstKey());
        for (AgeTimer timer : timers) {
            nextS = Math.min(nextS, timer.nextS());
        }
        return nextS;
    }

    private void submit(int number) throws OperatingFault {
        BatchJob job = jobs.get(number);
        String id = Integer.toString(number);
        TaskGroup group =
                TaskGroup.of("group", job.nodeCount(), TASK).withMaxRunDuration(Duration.ofSeconds(job.limitS()));
        Job gang = Job.batch(id, group)
                .withKey(setup.weights() == null ? JobKey.of(id) : new JobKey(namespaceOf(job.user()), id))
                .withAllAtOnce(true);
        region.require(region.engine().submit(gang));
    }

    @Override
    public void onStart(Allocation allocation) throws OperatingFault {
        int number = Integer.parseInt(allocation.slot().job().id());
        BatchJob job = jobs.get(number);
        int memberCount = ++startedMembers[number];
        if (memberCount == 1) {
            startsS[number] = clock.nowS();
        }
        if (!busyNodes.add(allocation.nodeId())) {
            throw defect(job, "has got a node that runs another job");
        } else if (startsS[number] != clock.nowS() || memberCount > job.nodeCount()) {
            throw defect(job, "has not started once, with all its nodes");
        }
        startedCount += memberCount == job.nodeCount() ? 1 : 0;
        endsS.computeIfAbsent(clock.nowS() + job.runS(), _ -> new ArrayList<>()).add(allocation);
    }

    @Override
    public void onEnd(Allocation allocation) {
        busyNodes.remove(allocation.nodeId());
    }

    private OperatingFault neverStarted() {
        int number = 0;
        while (startedMembers[number] == jobs.get(number).nodeCount()) {
            number++;
        }
        return defect(jobs.get(number), "does not start on an idle fleet");
    }

    private static OperatingFault defect(BatchJob job, String finding) {
        return new OperatingFault("the job of line " + job.line() + " " + finding + ": report this with the log");
    }

    /** Finds when the next waiting job reaches an age. Jobs do so in the order of their submission. */
    private final class AgeTimer {
        private final long ageS;
        private int next;

        AgeTimer(long ageS) {
            this.ageS = ageS;
        }

        long nextS() {
            while (next < submittedCount && (startedMembers[next] > 0 || dueS() <= clock.nowS())) {
                next++;
            }
            return next < submittedCount ? dueS() : NEVER;
        }

        private long dueS() {
            return jobs.get(next).submitS() + ageS;
        }
    }
}
