package dev.steppe.replay;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.Command.ReportAllocations.Report;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.planner.EvaluationRun;
import dev.steppe.text.table.TableOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Places the virtual machines of a trace as they arrive and ends them after their lifetime. Used once, by one thread.
 *
 * <p>At each time of the trace, the clients first report the machines that ended; then all orders of that time are
 * processed, while those of the next time are read and registered. Machines without a node are not retried. Finished
 * jobs and allocations stay in the state, since nothing collects garbage here.
 */
public final class VmReplay implements SchedulingLoop.Listener {
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private static final int NODES_AT_ONCE = 1_000;
    private static final int JOBS_AT_ONCE = 64;

    private final List<Flavor> flavors;
    private final VmWorkload world;
    private final RegionLog log;
    private final SchedulingLoop loop;
    private final AllocationCurve curve;
    private final Map<JobKey, VmOrder> orders = new HashMap<>(); // looked up, never iterated
    private final TreeMap<Long, List<Allocation>> leaving = new TreeMap<>(); // by time
    private final long vcpuTotal;
    private long nowS;
    private boolean isAhead; // whether the orders of aheadS are registered, and not planned yet
    private long aheadS;
    private boolean hasMore; // arrivals
    private int orderCount;
    private int arrivedCount;
    private int placedCount;
    private int leftCount;
    private long registeringNs;

    /**
     * What is replayed, and where.
     *
     * @param arrivals tables in any order; their times must not overlap
     * @param durations table of duration bins; the published bins are used if the file does not exist
     * @param tables options for reading the tables
     */
    public record Setup(
            List<Path> arrivals,
            Path flavors,
            Path durations,
            int nodeCount,
            int planners,
            long seed,
            TableOptions tables) {
        /** Takes an ordered copy. */
        public Setup {
            arrivals = List.copyOf(arrivals);
        }

        Lifetimes lifetimes() throws OperatingFault, IOException {
            return Files.exists(durations) ? Lifetimes.read(durations, tables) : Lifetimes.published();
        }
    }

    private VmReplay(Setup setup, List<Flavor> flavors, RegionLog log, long vcpuTotal) {
        this.flavors = flavors;
        this.log = log;
        this.vcpuTotal = vcpuTotal;
        world = new VmWorkload(flavors);
        loop = new SchedulingLoop(log, setup.planners(), JOBS_AT_ONCE, this);
        curve = new AllocationCurve(vcpuTotal * VmWorkload.MHZ_PER_VCPU);
    }

    /** Replays the whole trace in a new region. */
    public static VmReplayReport run(Setup setup) throws OperatingFault, IOException {
        long startNs = System.nanoTime();
        List<Flavor> flavors = Flavor.read(setup.flavors(), setup.tables());
        Lifetimes lifetimes = setup.lifetimes();
        try (RegionLog log = new UnloggedRegion();
                ArrivalSequence arrivals = ArrivalSequence.open(setup.arrivals(), flavors, lifetimes, setup.tables())) {
            List<Node> nodes = VmWorkload.nodes(setup.nodeCount(), setup.seed());
            registerNodes(log, nodes);
            long cpuMhz =
                    nodes.stream().mapToLong(node -> node.capacity().cpuMhz()).sum();
            VmReplay replay = new VmReplay(setup, flavors, log, cpuMhz / VmWorkload.MHZ_PER_VCPU);
            try (SchedulingLoop loop = replay.loop) {
                return replay.replay(arrivals, startNs, loop);
            }
        }
    }

    private static void registerNodes(RegionLog log, List<Node> nodes) throws OperatingFault {
        List<Command> parts = new ArrayList<>();
        for (int from = 0; from < nodes.size(); from += NODES_AT_ONCE) {
            parts.add(new Command.RegisterNodes(nodes.subList(from, Math.min(nodes.size(), from + NODES_AT_ONCE))));
        }
        for (CommandOutcome outcome : log.write(parts)) {
            if (!(outcome instanceof CommandOutcome.Done)) {
                throw new OperatingFault("the nodes cannot be registered: " + outcome);
            }
        }
    }

    private VmReplayReport replay(ArrivalSequence arrivals, long startNs, SchedulingLoop loop)
            throws OperatingFault, IOException {
        long startCpuNs = THREADS.getCurrentThreadCpuTime();
        long loopNs = System.nanoTime();
        hasMore = arrivals.next();
        readAhead(arrivals);
        while (isAhead) {
            long registerNs = System.nanoTime();
            nowS = aheadS;
            isAhead = false;
            loop.admit();
            leave();
            registeringNs += System.nanoTime() - registerNs;
            while (loop.settle()) {
                loop.plan(() -> readAhead(arrivals));
            }
        }
        long endNs = System.nanoTime();
        double cpuShare = (double) (THREADS.getCurrentThreadCpuTime() - startCpuNs) / (endNs - loopNs);
        ReplayReport report = new ReplayReport(
                arrivedCount,
                placedCount,
                0,
                curve.rows(),
                loop.conflictCount(),
                VmAudit.violations(log.view(), flavors, (long) placedCount - leftCount),
                log.durability(),
                log.view().stateHash(),
                ReplayReport.Speed.of(loop, cpuShare, endNs - loopNs - registeringNs));
        return new VmReplayReport(report, orderCount, leftCount, vcpuTotal, (endNs - startNs) / 1_000_000);
    }

    /** Registers a job for each order of the next time of the trace, unless that was done. */
    private void readAhead(ArrivalSequence arrivals) throws OperatingFault, IOException {
        if (isAhead || !hasMore) {
            return;
        }
        long startNs = System.nanoTime();
        isAhead = true;
        aheadS = arrivals.timeS();
        List<Job> jobs = new ArrayList<>();
        while (hasMore && arrivals.timeS() == aheadS) {
            VmOrder order = next(arrivals);
            Job job = world.job("order-" + orderCount++, order);
            orders.put(job.key(), order);
            jobs.add(job);
        }
        loop.registerAhead(jobs);
        registeringNs += System.nanoTime() - startNs;
    }

    private VmOrder next(ArrivalSequence arrivals) throws OperatingFault, IOException {
        VmOrder order = new VmOrder(flavors.size());
        long batchId = arrivals.batchId();
        while (hasMore && arrivals.timeS() == aheadS && arrivals.batchId() == batchId) {
            order.add(arrivals.flavor(), arrivals.lifetimeS());
            hasMore = arrivals.next();
        }
        return order;
    }

    /** Clients report the machines whose lifetime is over, in one report for each client. */
    private void leave() throws OperatingFault {
        TreeMap<String, List<Report>> byNode = new TreeMap<>();
        while (!leaving.isEmpty() && leaving.firstKey() <= nowS) {
            for (Allocation allocation : leaving.pollFirstEntry().getValue()) {
                byNode.computeIfAbsent(allocation.nodeId(), unused -> new ArrayList<>())
                        .add(new Report(allocation.id(), ClientStatus.COMPLETE, Health.UNKNOWN));
                curve.giveBack(allocation.resources().cpuMhz());
                leftCount++;
            }
        }
        List<Command> reports = new ArrayList<>(byNode.size());
        byNode.forEach((nodeId, ended) -> reports.add(new Command.ReportAllocations(nodeId, ended)));
        if (!reports.isEmpty()) {
            log.write(reports);
        }
    }

    @Override
    public void answered(Evaluation evaluation, EvaluationRun.Step.Conclude response) {
        VmOrder order = Objects.requireNonNull(orders.remove(evaluation.job()));
        long placedMhz = 0;
        for (Allocation allocation : log.view().allocationsOfJob(evaluation.job())) {
            int lifetimeS =
                    order.lifetimeS(flavorOf(allocation), allocation.slot().ordinal());
            if (lifetimeS != ArrivalReader.STAYS) {
                leaving.computeIfAbsent(nowS + lifetimeS, unused -> new ArrayList<>())
                        .add(allocation);
            }
            placedCount++;
            placedMhz += allocation.resources().cpuMhz();
        }
        long wantedMhz = 0;
        for (int flavor = 0; flavor < flavors.size(); flavor++) {
            wantedMhz += (long) order.count(flavor) * flavors.get(flavor).vcpuCount() * VmWorkload.MHZ_PER_VCPU;
        }
        arrivedCount += order.machineCount();
        curve.count(wantedMhz, placedMhz);
    }

    private int flavorOf(Allocation allocation) {
        for (int flavor = 0; flavor < flavors.size(); flavor++) {
            if (flavors.get(flavor).name().equals(allocation.slot().group())) {
                return flavor;
            }
        }
        throw Invariant.broken("a machine of no flavor", allocation.slot().name());
    }
}
