package dev.steppe.benchmarks.place;

import dev.steppe.api.Engine;
import dev.steppe.api.EngineAnswer;
import dev.steppe.base.OperatingFault;
import dev.steppe.benchmarks.place.FullFleetBenchmark.Features;
import dev.steppe.cluster.ManualRegion;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.config.SchedulerConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.Topology;
import dev.steppe.model.job.need.DeviceAsk;
import dev.steppe.model.job.need.TaskNeeds;
import dev.steppe.model.node.DeviceGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.quota.QuotaLimit;
import dev.steppe.model.retention.Retention;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A full fleet of nodes with 32 cores, and a queue of batch jobs that differ in CPU, memory and time limit. Equal calls
 * do equal work. Owned by one thread.
 *
 * <p>With all features there is a tenant for every two nodes, with a weight and a quota. The quotas add up to 7/6 of
 * the fleet. Jobs have three priorities, preempt, and reserve after ten minutes. A third needs a licence, of which
 * there is one for each tenant, and a third needs bandwidth of its node. A tenth are gangs of up to 16. Once the fleet
 * is full, new jobs form chains of four by their dependencies.
 *
 * <p>With racks, eight nodes form a rack, and there is a tenant for every five nodes. A job needs one, two, four or
 * eight eighths of a node, and a gang two to four whole nodes of one rack. An eighth is four cores. With GPUs it is one
 * GPU and three cores, and the quotas count GPUs.
 */
final class FullFleet implements ManualRegion.Listener, AutoCloseable {
    private static final int NODE_CORES = 32;
    private static final int NODE_MBIT = 1_000;
    private static final int NODE_GPUS = 8;
    private static final int RACK_NODES = 8;
    private static final List<Integer> EIGHTHS = List.of(1, 1, 1, 1, 1, 2, 4, 8);
    private static final String GPU = "gpu";
    private static final String BANDWIDTH = "mbit";
    private static final String LICENCE = "licence";
    private static final Duration RESERVE_AFTER = Duration.ofMinutes(10);
    private static final Duration SHORTEST_LIMIT = Duration.ofHours(1);
    private static final int CHAIN_LENGTH = 4;
    private static final int FULL_PCT = 90;
    private static final int JOBS_AT_ONCE = 50;
    private static final long STEP_MS = 100;

    /** About four jobs fill a node. */
    private static final int FILLING_JOBS_PER_NODE_MAX = 100;

    private final Random random = new Random(1);
    private final int nodeCount;
    private final int tenantCount;
    private final boolean hasFeatures;
    private final boolean hasRacks;
    private final boolean hasGpus;
    private final ManualRegion region;
    private final Engine engine;
    private final Set<JobKey> startedJobs = new HashSet<>(); // look-up only, never iterated

    /** All that run, and some that have ended. */
    private final List<Allocation> started = new ArrayList<>();

    private int submittedCount;
    private long usedMhz;
    private boolean hasChains;
    private int extraLicences;

    /** Opens a region with its nodes, and no job. */
    FullFleet(int nodeCount, Features features) throws OperatingFault {
        this.nodeCount = nodeCount;
        hasFeatures = features != Features.PLAIN;
        hasGpus = features == Features.GPUS;
        hasRacks = hasGpus || features == Features.RACKS;
        tenantCount = Math.max(1, nodeCount / (hasRacks ? 5 : 2));
        region = new ManualRegion(Retention.DEFAULT, this);
        engine = region.engine();
        region.require(engine.register(
                IntStream.range(0, nodeCount).mapToObj(this::node).toList()));
        region.require(engine.putLimit(LICENCE, tenantCount));
        region.require(engine.setReservation(
                hasFeatures ? ReservationConfig.after(RESERVE_AFTER) : ReservationConfig.BY_PRIORITY));
        if (hasFeatures) {
            configureTenants();
        }
    }

    private Node node(int number) {
        Resources capacity =
                Resources.cores(NODE_CORES).memoryGib(4 * NODE_CORES).diskGib(1_000);
        Node node = Node.of("n" + number, "dc1", capacity);
        node = hasFeatures ? node.withAmount(BANDWIDTH, NODE_MBIT) : node;
        node = hasRacks ? node.withMeta("rack", "r" + number / RACK_NODES) : node;
        if (!hasGpus) {
            return node;
        }
        List<DeviceGroup.Instance> gpus = IntStream.range(0, NODE_GPUS)
                .mapToObj(i -> new DeviceGroup.Instance(GPU + i, true))
                .toList();
        DeviceGroup model = new DeviceGroup("acme", GPU, "g1", gpus, new TreeMap<>());
        return node.toBuilder()
                .equipment(node.equipment().toBuilder().devices(List.of(model)).build())
                .build();
    }

    private void configureTenants() throws OperatingFault {
        SchedulerConfig.Preemption always = new SchedulerConfig.Preemption(true, true, true, true);
        region.require(
                engine.configure(new SchedulerConfig(SchedulerConfig.Algorithm.BINPACK, always, false, false, false)));
        for (int tenant = 0; tenant < tenantCount; tenant++) {
            int quotaMhz = (int) (capacityMhz() / tenantCount * (2 + tenant % 4) / 3);
            QuotaLimit quota = hasGpus
                    ? QuotaLimit.NONE.withDevices(
                            GPU, quotaMhz / Resources.cores(coresOfAnEighth()).cpuMhz())
                    : QuotaLimit.of(quotaMhz, QuotaLimit.UNLIMITED);
            region.require(engine.setWeight("t" + tenant, 1 + tenant % 3));
            region.require(engine.putQuota("q" + tenant, quota));
            region.require(engine.assignQuota("t" + tenant, "q" + tenant));
        }
    }

    /** What the jobs can use. */
    private long capacityMhz() {
        return (long) nodeCount * Resources.cores(NODE_GPUS * coresOfAnEighth()).cpuMhz();
    }

    /** Beside GPUs some cores stay free, so that only the GPUs show that a node is full. */
    private int coresOfAnEighth() {
        return NODE_CORES / NODE_GPUS - (hasGpus ? 1 : 0);
    }

    /** Submits jobs until the fleet is full and at least so many wait, and lets them wait until they may reserve. */
    void fill(int waitingCount) throws OperatingFault {
        while (usedPct() < FULL_PCT) {
            if (submittedCount > FILLING_JOBS_PER_NODE_MAX * nodeCount) {
                throw new IllegalStateException(
                        "the jobs fill only " + usedPct() + " % of the fleet: choose more nodes");
            }
            submit(Math.min(nodeCount, JOBS_AT_ONCE));
        }
        hasChains = hasFeatures;
        while (waitingCount() < waitingCount) {
            submit(Math.min(waitingCount - waitingCount(), JOBS_AT_ONCE));
        }
        region.moveClockTo(region.nowMs() + RESERVE_AFTER.plusSeconds(1).toMillis());
    }

    private void submit(int jobCount) throws OperatingFault {
        List<Job> jobs = Stream.generate(this::nextJob).limit(jobCount).toList();
        for (EngineAnswer answer : region.await(engine.submitAll(jobs))) {
            ManualRegion.requireAccepted(answer);
        }
    }

    private Job nextJob() {
        int number = submittedCount++;
        boolean isGang = number % 10 == 0;
        int cores = 1 + random.nextInt(16);
        int mbit = 300 + random.nextInt(700);
        Task task = hasRacks
                ? taskOf(isGang ? NODE_GPUS : EIGHTHS.get(random.nextInt(EIGHTHS.size())))
                : Task.of("task", "docker", Resources.cores(cores).memoryMib(cores * (1_024 + random.nextInt(4_096))));
        Duration limit = SHORTEST_LIMIT.plusMinutes(random.nextInt(23 * 60));
        String id = "j" + number;
        if (!hasFeatures) {
            return Job.batch(id, TaskGroup.of("group", 1, task).withMaxRunDuration(limit));
        }
        task = switch (number % 3) {
            case 0 -> task.withLimit(LICENCE, 1);
            case 1 -> task.withAmount(BANDWIDTH, mbit);
            default -> task;
        };
        TaskGroup group = TaskGroup.of("group", isGang ? 2 + random.nextInt(hasRacks ? 3 : 15) : 1, task);
        Job job = Job.batch(id, group.withMaxRunDuration(limit))
                .withKey(new JobKey("t" + number / CHAIN_LENGTH % tenantCount, id))
                .withPriority(30 + 20 * random.nextInt(3))
                .withAllAtOnce(isGang);
        job = isGang && hasRacks ? job.withTopology(Topology.require("${meta.rack}")) : job;
        return hasChains && number % CHAIN_LENGTH > 0 ? job.afterSuccessOf("j" + (number - 1)) : job;
    }

    private Task taskOf(int eighths) {
        Task task = Task.of(
                "task", "docker", Resources.cores(eighths * coresOfAnEighth()).memoryGib(8 * eighths));
        DeviceAsk gpus = new DeviceAsk(GPU, eighths, 0, List.of(), List.of());
        return hasGpus ? task.withNeeds(new TaskNeeds(0, 0, 0, List.of(gpus))) : task;
    }

    /** A tenth of a second passes, a job ends, and another is submitted. */
    void turnOver() throws OperatingFault {
        step();
        region.complete(engine.view().allocations(anyRunning().slot().job()));
        region.require(engine.submit(nextJob()));
    }

    private Allocation anyRunning() {
        while (!started.isEmpty()) {
            int position = random.nextInt(started.size());
            Allocation allocation = started.get(position);
            started.set(position, started.get(started.size() - 1));
            started.remove(started.size() - 1);
            if (region.isRunning(allocation.id())) {
                return allocation;
            }
        }
        throw new IllegalStateException("no job runs any more: choose more nodes");
    }

    /** A second passes, in which nothing ends and nothing is submitted. */
    void rest() throws OperatingFault {
        for (long passedMs = 0; passedMs < 1_000; passedMs += STEP_MS) {
            step();
        }
    }

    private void step() throws OperatingFault {
        if (region.nowMs() >= SHORTEST_LIMIT.toMillis()) {
            throw new IllegalStateException("the first jobs reach their time limit: choose fewer iterations");
        }
        region.moveClockTo(region.nowMs() + STEP_MS);
    }

    /** Adds a licence, or takes it away again. */
    void changeLimit() throws OperatingFault {
        extraLicences = 1 - extraLicences;
        region.require(engine.putLimit(LICENCE, (long) tenantCount + extraLicences));
    }

    /** Jobs that have never started. */
    int waitingCount() {
        return submittedCount - startedJobs.size();
    }

    /** The CPU in use, as a percentage of the CPU that the jobs can use. */
    long usedPct() {
        return 100 * usedMhz / capacityMhz();
    }

    /** The allocations that run. */
    List<Allocation> running() {
        return started.stream().filter(each -> region.isRunning(each.id())).toList();
    }

    /** The entries of the log so far. */
    long entryCount() {
        return engine.view().index();
    }

    @Override
    public void onStart(Allocation allocation) {
        startedJobs.add(allocation.slot().job());
        started.add(allocation);
        usedMhz += allocation.resources().cpuMhz();
    }

    @Override
    public void onEnd(Allocation allocation) {
        usedMhz -= allocation.resources().cpuMhz();
    }

    @Override
    public void close() {
        region.close();
    }
}
