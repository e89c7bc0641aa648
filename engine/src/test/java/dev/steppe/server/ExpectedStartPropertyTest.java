package dev.steppe.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.steppe.api.AllocationReport;
import dev.steppe.api.Engine;
import dev.steppe.model.config.QueuePolicy;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Equipment;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.ExpectedStart;
import dev.steppe.model.placement.QueueStatus.WaitingJob;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.queue.QueueView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * On random mixes, every waiting job gets an expected start, and starts within a minute of it. Jobs arrive over some
 * hours, so the leader has reservations and past use when the forecast is made. After that nothing arrives, and every
 * allocation runs to its time limit. A second forecast follows some hours later. The parameter is the seed.
 */
final class ExpectedStartPropertyTest {
    private static final int JOB_COUNT = 60;
    private static final int NODES_PER_RACK = 4;
    /** With an odd seed, arrivals and time limits are whole ticks, so many allocations end together. */
    private static final Duration TICK = Duration.ofMinutes(10);

    private static final List<Integer> PRIORITIES = List.of(30, 50, 50, 50, 50, 50, 50, 70);
    private static final List<ReservationConfig> RESERVATIONS = List.of(
            ReservationConfig.OFF,
            ReservationConfig.BY_PRIORITY,
            ReservationConfig.after(Duration.ZERO),
            ReservationConfig.after(Duration.ofHours(2)),
            ReservationConfig.after(Duration.ofHours(12)));

    @AutoClose
    private final ManualEngine manual = new ManualEngine().withPast();

    private final Engine engine = manual.engine;
    private final Instant begin = manual.now();
    private final Map<JobKey, Duration> limits = new HashMap<>();
    private final Set<AllocationId> changed = new LinkedHashSet<>();
    private final Set<AllocationId> started = new HashSet<>();
    private final TreeMap<Instant, List<Allocation>> ends = new TreeMap<>();
    /** A real leader meets its deadlines on time, so the clock stops at each of them, and at every tick and end. */
    private final TreeSet<Instant> cycles = new TreeSet<>();

    /** What the forecasts have said of the jobs that have started no allocation since. */
    private final Map<JobKey, List<ExpectedStart>> expected = new TreeMap<>();

    private final List<String> wrong = new ArrayList<>();
    private boolean hasTicks;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, 8);
    }

    static IntStream furtherSeeds() {
        return IntStream.rangeClosed(9, 100);
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("furtherSeeds")
    void foretellsEveryStartOfFurtherMixes(int seed) {
        foretellsEveryStartWithinAMinute(seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void foretellsEveryStartWithinAMinute(int seed) {
        Random random = new Random(seed * 0x9E3779B97F4A7C15L);
        hasTicks = seed % 2 == 1;
        engine.watch(change -> change.allocations().forEach(row -> changed.add(row.id())), Runnable::run);
        String settings = configure(random);
        for (int i = 0; i < JOB_COUNT; i++) {
            manual.submit(randomJob("j" + i, random));
            noteDeadlinesOfWait();
            runFor(hasTicks ? TICK.multipliedBy(random.nextInt(4) / 3) : Duration.ofSeconds(random.nextInt(300)));
        }

        int waitingCount = forecast();
        runFor(TICK.multipliedBy(1 + random.nextInt(60)));
        forecast();
        while (!ends.isEmpty() && !expected.isEmpty()) {
            runUntil(ends.firstKey());
        }

        assertTrue(waitingCount >= JOB_COUNT / 6, () -> "only " + waitingCount + " jobs have waited");
        assertEquals(List.of(), wrong, settings);
        assertEquals(Map.of(), expected, settings);
    }

    /** Returns the number of waiting jobs. */
    private int forecast() {
        List<WaitingJob> waiting = engine.queue().jobs();
        waiting.forEach(job ->
                expected.computeIfAbsent(job.job(), _ -> new ArrayList<>()).add(job.expectedStart()));
        return waiting.size();
    }

    /** Returns the settings for the message of a failure. */
    private String configure(Random random) {
        manual.pass(Duration.ofDays(2).toMillis()); // No forecast foresees that the retired node is collected.
        for (int i = 0; i < 2 * NODES_PER_RACK; i++) {
            manual.register(gpuNode(i));
        }
        if (random.nextBoolean()) {
            manual.register(ManualEngine.node("plain").withMeta("rack", "r0"));
        }
        manual.must(engine.putLimit("seats", 4));
        manual.must(engine.putQuota("half", QuotaLimit.of(32_000, QuotaLimit.UNLIMITED)));
        manual.must(engine.assignQuota("t0", "half"));
        manual.must(engine.putQuota("gpus", QuotaLimit.NONE.withDevices("gpu", 32)));
        manual.must(engine.assignQuota("t1", "gpus"));
        boolean hasShares = random.nextInt(3) > 0;
        for (int tenant = 0; hasShares && tenant < 3; tenant++) {
            manual.must(engine.setWeight("t" + tenant, 1 + random.nextInt(3)));
        }
        boolean hasDefaults = random.nextInt(4) == 0;
        ReservationConfig reservation = hasDefaults ? ReservationConfig.DEFAULT : pick(RESERVATIONS, random);
        manual.must(engine.setReservation(reservation));
        QueuePolicy policy = hasDefaults
                ? QueuePolicy.DEFAULT
                : QueuePolicy.builder()
                        .smallFirst(Duration.ofHours(random.nextInt(3) * 6L))
                        .shareHalfLife(Duration.ofHours(random.nextInt(3) * 12L))
                        .build();
        manual.must(engine.setQueuePolicy(policy));
        boolean preempts = random.nextInt(3) == 0;
        if (preempts) {
            manual.allowPreemption();
        }
        return reservation + ", " + policy + ", shares " + hasShares + ", preemption " + preempts;
    }

    private static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    private static Node gpuNode(int number) {
        List<DeviceGroup.Instance> gpus = IntStream.range(0, 8)
                .mapToObj(gpu -> new DeviceGroup.Instance("gpu" + gpu, true))
                .toList();
        List<DeviceGroup> devices = List.of(new DeviceGroup("acme", "gpu", "g1", gpus, new TreeMap<>()));
        return ManualEngine.node("n" + number).withMeta("rack", "r" + number / NODES_PER_RACK).toBuilder()
                .equipment(Equipment.PLAIN.toBuilder().devices(devices).build())
                .build();
    }

    /** An array or a gang, of whole nodes or of eighths, that fits into a rack, the quotas and the limit. */
    private Job randomJob(String id, Random random) {
        int eighths = 1 << random.nextInt(4);
        Task task = Task.of("run", "exec", 1_000 * eighths, 100 + random.nextInt(900 * eighths));
        if (random.nextBoolean()) {
            DeviceAsk gpus = new DeviceAsk("gpu", eighths, 0, List.of(), List.of());
            task = task.withNeeds(new TaskNeeds(0, 0, 0, List.of(gpus)));
        }
        task = random.nextInt(5) == 0 ? task.withLimit("seats", 1) : task;
        Job job = ManualEngine.batch(id, random.nextBoolean() ? 1 : 2 + random.nextInt(3), task);
        Duration limit = hasTicks
                ? TICK.multipliedBy(3 + random.nextInt(36))
                : Duration.ofSeconds(1_800 + random.nextInt(21_600));
        job = job.withGroups(List.of(job.groups().get(0).withMaxRunDuration(limit)))
                .withKey(new JobKey("t" + random.nextInt(3), id))
                .withPriority(pick(PRIORITIES, random));
        limits.put(job.key(), limit);
        return switch (random.nextInt(6)) {
            case 0 -> job.withAllAtOnce(true);
            case 1, 2 -> job.withAllAtOnce(true).withTopology(Topology.require("${meta.rack}"));
            case 3 -> job.withAllAtOnce(true).withTopology(Topology.prefer("${meta.rack}"));
            default -> job;
        };
    }

    private void runFor(Duration time) {
        Instant until = manual.now().plus(time);
        cycles.add(until);
        runUntil(until);
    }

    private void runUntil(Instant until) {
        actAsClients();
        while (manual.now().isBefore(until)) {
            cycles.add(begin.plus(
                    TICK.multipliedBy(Duration.between(begin, manual.now()).dividedBy(TICK) + 1)));
            noteRenewal();
            Instant next = cycles.higher(manual.now());
            manual.pass(Duration.between(manual.now(), next).toMillis());
            actAsClients();
            for (Allocation row : ends.getOrDefault(next, List.of())) {
                engine.report(row.nodeId(), List.of(AllocationReport.complete(row.id())));
            }
            ends.remove(next);
            actAsClients();
        }
    }

    /** For a job that begins to wait now: the times at which it may count as waiting for long, or go by its age. */
    private void noteDeadlinesOfWait() {
        cycles.add(manual.now().plus(TICK));
        for (int hours : List.of(2, 6, 8, 12)) {
            cycles.add(manual.now().plus(Duration.ofHours(hours)));
        }
    }

    /** The next time at which a reservation without a known start lets longer work backfill. */
    private void noteRenewal() {
        QueueView queue = ((EmbeddedEngine) engine).server().queueView();
        if (queue != null && queue.schedule().renewalMs() != Long.MAX_VALUE) {
            cycles.add(Instant.ofEpochMilli(
                    queue.view().timeline().wallMs(queue.schedule().renewalMs())));
        }
    }

    /** Starts the new allocations, and ends the evicted ones. */
    private void actAsClients() {
        for (engine.runUntilIdle(); !changed.isEmpty(); engine.runUntilIdle()) {
            List<AllocationId> ids = List.copyOf(changed);
            changed.clear();
            for (AllocationId id : ids) {
                engine.view().allocation(id).ifPresent(this::follow);
            }
        }
    }

    private void follow(Allocation row) {
        if (!row.isTerminal() && started.add(row.id())) {
            checkStartOf(row.slot().job());
            engine.report(row.nodeId(), List.of(AllocationReport.running(row.id())));
            Instant end = manual.now().plus(limits.get(row.slot().job()));
            ends.computeIfAbsent(end, _ -> new ArrayList<>()).add(row);
            cycles.add(end);
        }
        if (row.isShuttingDown()) {
            noteDeadlinesOfWait();
            ends.values().forEach(due -> due.removeIf(other -> other.id().equals(row.id())));
            engine.report(row.nodeId(), List.of(AllocationReport.complete(row.id())));
        }
    }

    private void checkStartOf(JobKey job) {
        for (ExpectedStart start : expected.getOrDefault(job, List.of())) {
            Duration error = Duration.between(start.time().orElse(Instant.EPOCH), manual.now());
            if (error.abs().compareTo(Duration.ofMinutes(1)) > 0) {
                wrong.add(job + " expected " + start + ", started " + manual.now());
            }
        }
        expected.remove(job);
    }
}
