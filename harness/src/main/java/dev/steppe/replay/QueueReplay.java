package dev.steppe.replay;

import dev.steppe.base.OperatingFault;
import dev.steppe.command.Command;
import dev.steppe.command.ReportItem;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.GroupPolicies;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.runtime.HeapRoom;
import dev.steppe.server.SteppedRegion;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sends the virtual machines of a trace through the queue of a fleet that is too small for them, and measures how long
 * they wait. Each machine is a batch job whose {@code MaxRunDuration} is its lifetime. After the last arrival the
 * replay goes on until every job has started. Used once, by one thread.
 */
public final class QueueReplay {
    /** The trace has steps of five minutes; a machine that ends within its first one lives for that long. */
    private static final int STEP_S = 300;

    private static final long MS_PER_S = 1_000;
    /** Enough heap for a machine that waits. */
    private static final long MACHINE_AMPLE_BYTES = 4_000;

    private final Setup setup;
    private final List<Flavor> flavors;
    private final ReplayScheduler scheduler;
    private final Map<JobKey, Machine> waiting = new HashMap<>(); // look-up only, never iterated
    private final Map<Machine, Job> templates = new HashMap<>(); // look-up only, never iterated
    private final TreeMap<Long, List<Allocation>> ending = new TreeMap<>(); // by time
    private final SortedMap<Integer, List<Long>> waitsS = new TreeMap<>(); // by virtual CPUs
    private long nowS;
    private long jobCount;
    private long usedMhz;
    private double usedMhzS;

    /**
     * What is replayed, and where.
     *
     * @param lifetimeMaxS machines that live longer, or whose lifetime is not known, are left out
     * @param lengthS so are those that arrive this long after the first one, or later
     */
    public record Setup(VmReplay.Setup trace, int lifetimeMaxS, long lengthS) {}

    /**
     * The result of one replay.
     *
     * @param cpuUsedPct the mean share of the fleet's CPU that was allocated between the first arrival and the last
     * @param waits by size, ascending
     */
    public record Report(ReservationConfig reservation, double cpuUsedPct, List<Waits> waits) {
        /** Takes an ordered copy. */
        public Report {
            waits = List.copyOf(waits);
        }
    }

    /** How long the jobs with this many virtual CPUs waited for their start. */
    public record Waits(int vcpuCount, int jobCount, long meanS, long p50S, long p99S, long maxS) {}

    private record Machine(Flavor flavor, int lifetimeS, long arrivalS) {}

    private QueueReplay(Setup setup, List<Flavor> flavors) throws OperatingFault {
        this.setup = setup;
        this.flavors = flavors;
        scheduler = new ReplayScheduler(SteppedRegion.builder().views(this::onView));
    }

    /** Replays the trace in a new region with this setting. */
    public static Report run(Setup setup, ReservationConfig reservation) throws OperatingFault, IOException {
        VmReplay.Setup trace = setup.trace();
        List<Flavor> flavors = Flavor.read(trace.flavors(), trace.tables());
        try (ArrivalSequence arrivals =
                ArrivalSequence.open(trace.arrivals(), flavors, trace.lifetimes(), trace.tables())) {
            long endS = arrivals.timeS() + setup.lengthS();
            try {
                return run(setup, flavors, arrivals, reservation);
            } catch (RuntimeException | Error fault) {
                if (!HeapRoom.isLacking(fault)) {
                    throw fault;
                }
                long count = arrivals.countUntil(endS);
                throw ReplayHeap.refusal(
                        "up to " + count + " machines",
                        trace.nodeCount(),
                        MACHINE_AMPLE_BYTES * count,
                        "lower --hours or --nodes");
            }
        }
    }

    private static Report run(
            Setup setup, List<Flavor> flavors, ArrivalSequence arrivals, ReservationConfig reservation)
            throws OperatingFault, IOException {
        HeapRoom.require(ReplayHeap.NODE_LEAST_BYTES * setup.trace().nodeCount());
        QueueReplay replay = new QueueReplay(setup, flavors);
        try {
            return replay.replay(arrivals, reservation);
        } finally {
            replay.scheduler.close();
        }
    }

    private Report replay(ArrivalSequence arrivals, ReservationConfig reservation) throws OperatingFault, IOException {
        List<Node> nodes =
                VmWorkload.nodes(setup.trace().nodeCount(), setup.trace().seed());
        scheduler.start(nodes, reservation);
        boolean hasMore = arrivals.next();
        long firstS = arrivals.timeS();
        while (hasMore && arrivals.timeS() - firstS < setup.lengthS()) {
            runUntil(arrivals.timeS() - firstS);
            int lifetimeS = arrivals.lifetimeS();
            if (lifetimeS != ArrivalReader.STAYS && lifetimeS <= setup.lifetimeMaxS()) {
                submit(new Machine(flavors.get(arrivals.flavor()), Math.max(STEP_S, lifetimeS), nowS));
            }
            hasMore = arrivals.next();
        }
        double capacityMhzS = (double) nowS
                * nodes.stream().mapToLong(node -> node.capacity().cpuMhz()).sum();
        double cpuUsedPct = nowS == 0 ? 0 : 100 * usedMhzS / capacityMhzS;
        while (!waiting.isEmpty() && !ending.isEmpty()) {
            runUntil(ending.firstKey());
        }
        if (jobCount == 0 || !waiting.isEmpty()) {
            throw new OperatingFault(
                    jobCount == 0
                            ? "no machine has a lifetime within the limit: name tables that have duration_bin"
                            : waiting.size() + " machines are larger than every node: name smaller flavors");
        }
        List<Waits> waits = new ArrayList<>();
        waitsS.forEach((vcpuCount, all) -> waits.add(summary(vcpuCount, all)));
        return new Report(reservation, cpuUsedPct, waits);
    }

    /** Ends the machines whose lifetime is over by then, and starts their successors. */
    private void runUntil(long untilS) throws OperatingFault {
        while (!ending.isEmpty() && ending.firstKey() <= untilS) {
            advanceTo(ending.firstKey());
            for (Allocation ended : ending.pollFirstEntry().getValue()) {
                usedMhz -= ended.resources().cpuMhz();
                scheduler.write(List.of(Command.Report.of(
                        ended.nodeId(), List.of(new ReportItem(ended.id(), ClientStatus.COMPLETE, Health.UNKNOWN)))));
            }
        }
        advanceTo(untilS);
    }

    private void advanceTo(long timeS) {
        usedMhzS += (double) usedMhz * (timeS - nowS);
        long passedMs = (timeS - nowS) * MS_PER_S;
        nowS = timeS;
        scheduler.region().advance(passedMs);
    }

    private void submit(Machine machine) throws OperatingFault {
        JobKey key = JobKey.of("machine-" + jobCount++);
        Job template =
                templates.computeIfAbsent(new Machine(machine.flavor(), machine.lifetimeS(), 0), QueueReplay::job);
        waiting.put(key, machine);
        scheduler.write(List.of(new Command.Submit(template.named(key, key.id()), Command.ANY_INDEX, 0)));
    }

    private static Job job(Machine machine) {
        TaskGroup group = VmWorkload.newGroup(machine.flavor(), 1);
        GroupPolicies policies = group.policies();
        GroupPolicies limited = new GroupPolicies(
                policies.reschedule(), policies.migrate(), policies.disconnect(), machine.lifetimeS() * MS_PER_S, null);
        return TraceJobs.job("machine", List.of(group.with(group.preferences(), limited, group.needs())));
    }

    private void onView(StateView view) {
        for (Allocation row : view.journal().allocationRows()) {
            if (row.createIndex() > view.journal().sinceIndex()) {
                onPlaced(row);
            }
        }
    }

    private void onPlaced(Allocation allocation) {
        Machine machine =
                Objects.requireNonNull(waiting.remove(allocation.slot().job()));
        usedMhz += allocation.resources().cpuMhz();
        waitsS.computeIfAbsent(machine.flavor().vcpuCount(), _ -> new ArrayList<>())
                .add(nowS - machine.arrivalS());
        ending.computeIfAbsent(nowS + machine.lifetimeS(), _ -> new ArrayList<>())
                .add(allocation);
    }

    private static Waits summary(int vcpuCount, List<Long> all) {
        long[] sorted = all.stream().mapToLong(waitS -> waitS).sorted().toArray();
        int last = sorted.length - 1;
        long meanS = Arrays.stream(sorted).sum() / sorted.length;
        return new Waits(
                vcpuCount, sorted.length, meanS, sorted[last / 2], sorted[(int) (last * 99L / 100)], sorted[last]);
    }
}
