package dev.steppe.feasible;

import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.volume.Volume;
import dev.steppe.reconcile.DisconnectTimeouts;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.VerifyView;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Which allocations that are shutting down must end before a new one may start
 * ({@code engine/docs/reference/feasibility.md#start-order}). Created for one view and used by one thread; it caches
 * what the allocations of a node or job have in common.
 *
 * <p>New allocations get a node's memory and shares of devices in the order of their placement. If a waiting successor
 * is stopped, its replacement may wait instead. The same holds for processors and disk beside a task with a handler,
 * which no worker can kill.
 *
 * <p>Servers enforce the order by withholding an allocation from its client, because a predecessor may be on another
 * node, and so that clients need not know the rule. That costs the client one more request after the wait. A client
 * must report starts and ends before it requests more work. After its node was down, it first stops whatever is no
 * longer assigned to it.
 */
public final class StartOrder {
    /** How long after the kill timeout an end is awaited from a client that has never reported task states. */
    public static final long UNHEARD_WAIT_MS = 600_000;

    /** How long after its stop a task's handler is expected to return. Other work does not wait longer for its room. */
    public static final long HANDLER_WAIT_MS = 60_000;

    private static final int WHOLE_DEVICE = 1_000;
    /**
     * The number of a job's rows that are skipped in the time that it takes to find and index one row that is shutting
     * down.
     */
    private static final int ROWS_PER_SHUTDOWN = 8;

    private final StateView view;
    private final int shuttingDownCount;

    private final Map<Name, Set<AllocationId>> shuttingDownByName = new HashMap<>(); // look-up only
    private final Set<JobKey> indexedJobs = new HashSet<>(); // look-up only
    /** Rows that may still be read job by job before reading the whole region is cheaper; 0 = it has been read. */
    private int jobRowBudget;

    private @Nullable NodeShutdowns lastNode;
    private @Nullable LimitOrder limitOrder; // null until an allocation with limits needs it

    /** The name of an allocation. A canary counts separately, since it runs beside the allocation whose name it has. */
    private record Name(JobKey job, String group, int ordinal, boolean isCanary) {}

    /**
     * The allocations that are shutting down on one node.
     *
     * @param awaitedIds what the lacking allocations wait for, ordered by id
     * @param lacking the new allocations that do not fit beside them
     */
    private record NodeShutdowns(
            int ordinal, List<Allocation> rows, List<AllocationId> awaitedIds, Set<AllocationId> lacking) {
        static final NodeShutdowns NONE = new NodeShutdowns(-1, List.of(), List.of(), Set.of());
    }

    private record SharedDevice(String group, List<String> instances) {
        /** The allocation's share of the device, in thousandths. */
        long shareOf(Allocation row) {
            return row.held().devices().stream()
                    .filter(device ->
                            device.group().equals(group) && device.instances().equals(instances))
                    .mapToLong(Held.Device::thousandths)
                    .sum();
        }
    }

    public StartOrder(StateView view) {
        this.view = view;
        shuttingDownCount = view.shuttingDownCount();
        jobRowBudget = (int) Math.min(Integer.MAX_VALUE, (long) ROWS_PER_SHUTDOWN * shuttingDownCount);
    }

    /** Log time since the tasks of a stopped allocation should have been killed; negative until then. */
    public static long overdueMs(Allocation row, VerifyView view, long nowMs) {
        return nowMs - killedMs(row, view);
    }

    /** The log time at which the tasks of a stopped allocation should have been killed. */
    public static long killedMs(Allocation row, VerifyView view) {
        JobVersion version = versionOf(row, view);
        TaskGroup group = version == null
                ? null
                : version.spec().group(row.slot().group()).orElse(null);
        long killTimeoutMs = 0;
        for (Task task : group == null ? List.<Task>of() : group.tasks()) {
            killTimeoutMs = Math.max(killTimeoutMs, task.life().killTimeoutMs());
        }
        return row.history().modifyTimeMs() + killTimeoutMs;
    }

    private static @Nullable JobVersion versionOf(Allocation row, VerifyView view) {
        return view.jobVersion(
                row.slot().job(), row.origin().jobCreateIndex(), row.origin().jobVersion());
    }

    /**
     * The allocations, ordered by id, that {@code row} waits for now; empty if it may start, or its client has reported
     * it already. For memory, a share of a device or a limit of the region, the end of some may be enough.
     */
    public List<AllocationId> before(Allocation row) {
        NodeRow node = shuttingDownCount == 0 || row.isTerminal() || row.isReported() ? null : view.node(row.nodeId());
        if (node == null) {
            return List.of();
        }
        NodeShutdowns shutdowns = shutdownsOn(node.ordinal());
        JobVersion job = view.job(row.slot().job());
        boolean isOnEveryNode = job != null && job.spec().type().isOnEveryNode();
        TreeSet<AllocationId> before = new TreeSet<>();
        for (Allocation other : shutdowns.rows()) {
            boolean isSucceeded = row.id().equals(other.history().preemptedBy())
                    || (isOnEveryNode && other.slot().equals(row.slot()));
            if (row.held().excludes(other.held()) || (isSucceeded && isAwaited(other))) {
                before.add(other.id());
            }
        }
        if (!isOnEveryNode) {
            addPredecessors(row, before);
        }
        addVolumeHolders(row, shutdowns.rows(), before);
        if (!row.held().limits().isEmpty() && view.follows(ApplyRule.EVICTS_FOR_LIMITS)) {
            limitOrder = limitOrder == null ? new LimitOrder(view) : limitOrder;
            limitOrder.addHolders(row, before);
        }
        return before.isEmpty() && shutdowns.lacking().contains(row.id())
                ? shutdowns.awaitedIds()
                : List.copyOf(before);
    }

    /**
     * Whether the allocation is shutting down, and either a report of its end can be expected or its client will end it
     * by itself.
     */
    private boolean isAwaited(@Nullable Allocation row) {
        if (row == null || !row.isShuttingDown()) {
            return false;
        }
        NodeRow node = view.node(row.nodeId());
        boolean isConnected = node != null
                && node.createIndex() <= row.createIndex()
                && (node.status() == NodeStatus.READY || node.status() == NodeStatus.INITIALIZING);
        return !row.held().limits().isEmpty() // Its successor may have been placed beyond the limit.
                || (!isConnected && DisconnectTimeouts.silentShutdownMs(row, versionOf(row, view), view::follows) > 0)
                || (isConnected
                        && (!row.history().tasks().equals(History.Tasks.UNHEARD)
                                || overdueMs(row, view, view.logTimeMs()) <= UNHEARD_WAIT_MS));
    }

    /**
     * Adds the allocation that {@code row} replaces, or else the earlier holders of its name: that allocation may have
     * been stopped while it waited itself, and there is no link after a stop of the job or an eviction.
     */
    private void addPredecessors(Allocation row, Set<AllocationId> before) {
        AllocationId previousId = row.previous();
        Allocation previous = previousId == null ? null : view.allocation(previousId);
        if (previous != null && isAwaited(previous)) {
            before.add(previous.id());
        } else if (previous == null || !hasRun(previous)) {
            Allocation.Slot slot = row.slot();
            index(slot.job());
            Name name = new Name(
                    slot.job(), slot.group(), slot.ordinal(), row.origin().canary());
            for (AllocationId id : shuttingDownByName.getOrDefault(name, Set.of())) {
                if (isAwaited(view.allocation(id))) {
                    before.add(id);
                }
            }
        }
    }

    /** Whether the allocation is known to have started; false if it may have been stopped or lost before its start. */
    private static boolean hasRun(Allocation row) {
        return row.status().health() == Allocation.Health.HEALTHY
                || row.status().client() == Allocation.ClientStatus.FAILED;
    }

    private void index(JobKey job) {
        if (jobRowBudget > 0 && indexedJobs.add(job)) {
            jobRowBudget = Math.max(0, jobRowBudget - view.allocationCountOf(job));
            if (jobRowBudget > 0) {
                index(view.cursorOfJob(job));
            } else {
                view.forEachShuttingDown(this::index);
            }
        }
    }

    private void index(AllocationCursor row) {
        while (row.next()) {
            if (row.isShuttingDown()) {
                Name name = new Name(
                        row.job(), row.group(), row.ordinal(), row.origin().canary());
                shuttingDownByName.computeIfAbsent(name, _ -> new TreeSet<>()).add(row.id());
            }
        }
    }

    private NodeShutdowns shutdownsOn(int ordinal) {
        NodeShutdowns shutdowns = lastNode;
        if (shutdowns == null || shutdowns.ordinal() != ordinal) {
            List<Allocation> rows = view.shuttingDownOn(ordinal);
            if (rows.isEmpty()) {
                return NodeShutdowns.NONE;
            }
            if (fitsBeside(ordinal, rows)) {
                shutdowns = new NodeShutdowns(ordinal, rows, List.of(), Set.of());
            } else {
                List<Allocation> awaited = rows.stream().filter(this::isAwaited).toList();
                shutdowns = new NodeShutdowns(
                        ordinal, rows, awaited.stream().map(Allocation::id).toList(), lacking(ordinal, awaited));
            }
            lastNode = shutdowns;
        }
        return shutdowns;
    }

    /**
     * Whether the new allocations surely fit beside {@code rows}. True in the common case: of the resources that count,
     * the rows hold only memory, and the node has as much free.
     */
    private boolean fitsBeside(int ordinal, List<Allocation> rows) {
        long spareMb = view.freeMemoryMb(ordinal);
        for (Allocation row : rows) {
            if (!row.held().devices().isEmpty() || !row.held().amounts().equals(NamedAmounts.NONE) || hasHandler(row)) {
                return false;
            }
            spareMb -= row.resources().memoryMb();
        }
        return spareMb >= 0 && view.freeAmounts(ordinal).covers(NamedAmounts.NONE);
    }

    private boolean hasHandler(Allocation row) {
        JobVersion version = versionOf(row, view);
        return version != null && version.spec().hasHandler();
    }

    /**
     * The new allocations whose memory, named amounts or share of a device do not fit beside {@code awaited}, or whose
     * processors or disk do not fit beside the handlers among them.
     */
    private Set<AllocationId> lacking(int ordinal, List<Allocation> awaited) {
        ToLongFunction<Allocation> memoryMb = row -> row.resources().memoryMb();
        long spareMb = view.freeMemoryMb(ordinal) - sum(awaited, memoryMb);
        List<SharedDevice> devices = awaited.stream()
                .flatMap(row -> row.held().devices().stream())
                .filter(device -> device.thousandths() > 0)
                .map(device -> new SharedDevice(device.group(), device.instances()))
                .distinct()
                .toList();
        NamedAmounts amounts =
                awaited.stream().map(row -> row.held().amounts()).reduce(NamedAmounts.NONE, NamedAmounts::plus);
        List<Allocation> handlers = awaited.stream().filter(this::hasHandler).toList();
        if (awaited.isEmpty()
                || (spareMb >= 0
                        && handlers.isEmpty()
                        && devices.isEmpty()
                        && view.freeAmounts(ordinal).covers(amounts))) {
            return Set.of();
        }
        List<Allocation> live = view.liveAllocationsOn(ordinal);
        List<Allocation> unstarted =
                live.stream().filter(row -> !row.isReported()).toList();
        Set<AllocationId> lacking = new HashSet<>(); // look-up only
        addLacking(unstarted, awaited, memoryMb, spareMb, lacking);
        if (!handlers.isEmpty()) {
            ToLongFunction<Allocation> cpuMhz = row -> row.resources().cpuMhz();
            ToLongFunction<Allocation> diskMb = row -> row.resources().diskMb();
            addLacking(unstarted, handlers, cpuMhz, view.freeCpuMhz(ordinal) - sum(handlers, cpuMhz), lacking);
            addLacking(unstarted, handlers, diskMb, view.freeDiskMb(ordinal) - sum(handlers, diskMb), lacking);
        }
        amounts.toMap()
                .forEach((name, held) -> addLacking(
                        unstarted,
                        awaited,
                        row -> row.held().amounts().get(name),
                        view.freeAmounts(ordinal).get(name) - held,
                        lacking));
        for (SharedDevice device : devices) {
            long spare = WHOLE_DEVICE - sum(live, device::shareOf) - sum(awaited, device::shareOf);
            addLacking(unstarted, awaited, device::shareOf, spare, lacking);
        }
        return Collections.unmodifiableSet(lacking);
    }

    /**
     * Adds the new allocations that lack one resource, which they get in the order of their placement. An earlier
     * allocation counts even while it waits: it may start at any time, and the start of a later one is not known before
     * its report. It shares its amount with its victims and its predecessor, beside which it never runs.
     *
     * @param spare what would be left if all of them ran at once; negative if that is too much
     */
    private static void addLacking(
            List<Allocation> unstarted,
            List<Allocation> awaited,
            ToLongFunction<Allocation> amount,
            long spare,
            Set<AllocationId> lacking) {
        Map<AllocationId, Long> inherited = new HashMap<>(); // look-up only
        for (Allocation row : awaited) {
            History history = row.history();
            AllocationId heir = history.preemptedBy() == null ? history.next() : history.preemptedBy();
            if (heir != null) {
                inherited.merge(heir, amount.applyAsLong(row), Long::sum);
            }
        }
        long left = spare + sum(unstarted, amount);
        for (Allocation row : unstarted) {
            left -= Math.max(0, amount.applyAsLong(row) - inherited.getOrDefault(row.id(), 0L));
            if (left < 0 && amount.applyAsLong(row) > 0) {
                lacking.add(row.id());
            }
        }
    }

    private static long sum(List<Allocation> rows, ToLongFunction<Allocation> amount) {
        return rows.stream().mapToLong(amount).sum();
    }

    private void addVolumeHolders(Allocation row, List<Allocation> onNode, Set<AllocationId> before) {
        List<VolumeAsk> requests = VolumeContext.requestsOf(row, view);
        for (VolumeAsk request : requests == null ? List.<VolumeAsk>of() : requests) {
            if (!request.readOnly()) {
                String source = request.sourceOf(row.slot().ordinal());
                if (request.kind() == VolumeAsk.Kind.CSI) {
                    addWriters(row, request, source, before);
                } else if (HostVolumes.isSingleWriter(request)) {
                    onNode.stream()
                            .filter(allocation -> HostVolumes.mayWrite(
                                    allocation, source, VolumeContext.requestsOf(allocation, view)))
                            .forEach(allocation -> before.add(allocation.id()));
                }
            }
        }
    }

    /** Adds the stopped allocations that still write a CSI volume, on any node, unless several may write it. */
    private void addWriters(Allocation row, VolumeAsk request, String source, Set<AllocationId> before) {
        String namespace = row.slot().job().namespace();
        for (Volume volume : view.volumes()) {
            boolean isRequested = volume.kind() == Volume.Kind.CSI
                    && volume.id().equals(source)
                    && volume.namespace().equals(namespace);
            if (!isRequested || CsiVolumes.isShared(volume, request)) {
                continue;
            }
            for (Volume.Claim claim : volume.claims()) {
                Allocation writer = claim.write() ? view.allocation(claim.allocation()) : null;
                if (writer != null && writer.isShuttingDown()) {
                    before.add(writer.id());
                }
            }
        }
    }
}
