package dev.steppe.replay;

import dev.steppe.base.Invariant;
import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.runtime.HeapRoom;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import dev.steppe.text.table.TableOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Places the virtual machines of a trace as they arrive and ends them after their lifetime. Used once, by one thread.
 *
 * <p>At each time of the trace, the clients first report the machines that ended; then all orders of that time are
 * processed. Machines without a node are not retried. Finished jobs and allocations stay in the state, since the
 * region's clock stands still.
 */
public final class VmReplay {
    private static final int JOBS_PER_PLANNER = 64;
    /** Enough heap for a machine that is an order of its own. */
    private static final long MACHINE_AMPLE_BYTES = 1_500;

    private final List<Flavor> flavors;
    private final ReplayScheduler scheduler;
    private final AllocationCurve curve;
    private final TreeMap<Long, List<Allocation>> leaving = new TreeMap<>(); // by time
    private long nowS;
    private boolean hasMore; // arrivals
    private int orderCount;
    private int arrivedCount;
    private int placedCount;
    private int leftCount;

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

    private VmReplay(List<Flavor> flavors, ReplayScheduler scheduler, long cpuMhz) {
        this.flavors = flavors;
        this.scheduler = scheduler;
        curve = new AllocationCurve(cpuMhz);
    }

    /** Replays the whole trace in a new region. */
    public static VmReplayReport run(Setup setup) throws OperatingFault, IOException {
        long startNs = System.nanoTime();
        List<Flavor> flavors = Flavor.read(setup.flavors(), setup.tables());
        Lifetimes lifetimes = setup.lifetimes();
        try (ArrivalSequence arrivals = ArrivalSequence.open(setup.arrivals(), flavors, lifetimes, setup.tables())) {
            try {
                return run(setup, flavors, arrivals, startNs);
            } catch (RuntimeException | Error fault) {
                if (!HeapRoom.isLacking(fault)) {
                    throw fault;
                }
                long count = arrivals.countUntil(Long.MAX_VALUE);
                throw ReplayHeap.refusal(
                        count + " machines",
                        setup.nodeCount(),
                        MACHINE_AMPLE_BYTES * count,
                        "name fewer arrivals or --nodes");
            }
        }
    }

    private static VmReplayReport run(Setup setup, List<Flavor> flavors, ArrivalSequence arrivals, long startNs)
            throws OperatingFault, IOException {
        HeapRoom.require(ReplayHeap.NODE_LEAST_BYTES * setup.nodeCount());
        try (ReplayScheduler scheduler =
                new ReplayScheduler(SteppedRegion.builder().racingPlanners(setup.planners()))) {
            List<Node> nodes = VmWorkload.nodes(setup.nodeCount(), setup.seed());
            scheduler.start(nodes, ReservationConfig.OFF);
            long cpuMhz =
                    nodes.stream().mapToLong(node -> node.capacity().cpuMhz()).sum();
            VmReplay replay = new VmReplay(flavors, scheduler, cpuMhz);
            replay.hasMore = arrivals.next();
            while (replay.hasMore) {
                replay.playBatch(arrivals, JOBS_PER_PLANNER * setup.planners());
            }
            long elapsedMs = (System.nanoTime() - startNs) / 1_000_000;
            return new VmReplayReport(
                    replay.report(), replay.orderCount, replay.leftCount, cpuMhz / VmWorkload.MHZ_PER_VCPU, elapsedMs);
        }
    }

    private ReplayReport report() {
        ReplayReport.Speed speed = scheduler.speed();
        StateView view = scheduler.region().view();
        return new ReplayReport(
                arrivedCount,
                placedCount,
                0,
                curve.rows(),
                scheduler.conflictCount(),
                VmAudit.violations(view, flavors, (long) placedCount - leftCount),
                "unforced",
                view.stateHash(),
                speed);
    }

    /** Places up to {@code ordersMax} orders of the next time of the trace. */
    private void playBatch(ArrivalSequence arrivals, int ordersMax) throws OperatingFault, IOException {
        long timeS = arrivals.timeS();
        if (timeS != nowS) {
            nowS = timeS;
            scheduler.cancelWaiting();
            leave();
        }
        List<VmOrder> orders = new ArrayList<>();
        List<Job> jobs = new ArrayList<>();
        while (hasMore && arrivals.timeS() == nowS && orders.size() < ordersMax) {
            VmOrder order = next(arrivals);
            orders.add(order);
            jobs.add(VmWorkload.job("order-" + orderCount++, order, flavors));
        }
        StateView view = scheduler.submit(jobs);
        for (int i = 0; i < jobs.size(); i++) {
            count(orders.get(i), view.allocationsOfJob(jobs.get(i).key()));
        }
    }

    private VmOrder next(ArrivalSequence arrivals) throws OperatingFault, IOException {
        VmOrder order = new VmOrder(flavors.size());
        long batchId = arrivals.batchId();
        while (hasMore && arrivals.timeS() == nowS && arrivals.batchId() == batchId) {
            order.add(arrivals.flavor(), arrivals.lifetimeS());
            hasMore = arrivals.next();
        }
        return order;
    }

    /** Clients report the machines whose lifetime is over, in one report for each client. */
    private void leave() throws OperatingFault {
        TreeMap<String, List<ReportItem>> byNode = new TreeMap<>();
        while (!leaving.isEmpty() && leaving.firstKey() <= nowS) {
            for (Allocation allocation : leaving.pollFirstEntry().getValue()) {
                byNode.computeIfAbsent(allocation.nodeId(), _ -> new ArrayList<>())
                        .add(new ReportItem(allocation.id(), ClientStatus.COMPLETE, Health.UNKNOWN));
                curve.giveBack(allocation.resources().cpuMhz());
                leftCount++;
            }
        }
        List<Command> reports = new ArrayList<>(byNode.size());
        byNode.forEach((nodeId, ended) -> reports.add(Command.Report.of(nodeId, ended)));
        scheduler.write(reports);
    }

    private void count(VmOrder order, List<Allocation> placed) {
        long placedMhz = 0;
        for (Allocation allocation : placed) {
            int lifetimeS =
                    order.lifetimeS(flavorOf(allocation), allocation.slot().ordinal());
            if (lifetimeS != ArrivalReader.STAYS) {
                leaving.computeIfAbsent(nowS + lifetimeS, _ -> new ArrayList<>())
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
