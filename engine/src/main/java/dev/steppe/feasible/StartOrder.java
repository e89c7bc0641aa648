package dev.steppe.feasible;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.volume.Volume;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateView;
import dev.steppe.state.VerifyView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Which allocations that are shutting down must end before a new one may start
 * ({@code engine/docs/reference/capacity.md#start-order}). Created for one view and used by one thread; it caches what
 * the allocations of a node or job have in common.
 */
public final class StartOrder {
    /** How long after the kill timeout an end is awaited from a client that has never reported task states. */
    public static final long UNHEARD_WAIT_MS = 600_000;

    private final StateView view;
    private final int shuttingDownCount;

    private final Map<Name, Set<AllocationId>> shuttingDownByName = new HashMap<>(); // look-up only
    private final Set<JobKey> indexedJobs = new HashSet<>(); // look-up only
    /** Rows that may still be read job by job before reading the whole region is cheaper; 0 = it has been read. */
    private int jobRowBudget;

    private @Nullable NodeShutdowns lastNode;

    /** A canary runs beside the allocation whose name it has. */
    private record Name(JobKey job, String group, int ordinal, boolean isCanary) {}

    /**
     * The allocations that are shutting down on one node.
     *
     * @param awaitedIds the allocations whose memory counts, ordered by id
     * @param lackingMemory the new allocations that do not fit beside them
     */
    private record NodeShutdowns(
            int ordinal, List<Allocation> rows, List<AllocationId> awaitedIds, Set<AllocationId> lackingMemory) {}

    public StartOrder(StateView view) {
        this.view = view;
        shuttingDownCount = view.shuttingDownCount();
        jobRowBudget = shuttingDownCount;
    }

    /** Log time since the tasks of a stopped allocation should have been killed; negative until then. */
    public static long overdueMs(Allocation row, VerifyView view, long nowMs) {
        JobVersion version = versionOf(row, view);
        TaskGroup group = version == null
                ? null
                : version.spec().group(row.slot().group()).orElse(null);
        long killTimeoutMs = 0;
        for (Task task : group == null ? List.<Task>of() : group.tasks()) {
            killTimeoutMs = Math.max(killTimeoutMs, task.life().killTimeoutMs());
        }
        return nowMs - row.history().modifyTimeMs() - killTimeoutMs;
    }

    private static @Nullable JobVersion versionOf(Allocation row, VerifyView view) {
        return view.jobVersion(
                row.slot().job(), row.origin().jobCreateIndex(), row.origin().jobVersion());
    }

    /**
     * The allocations, ordered by id, that {@code row} waits for now; empty if it may start, or its client has reported
     * it already. If only memory is missing, they are all on its node, and the end of some may be enough.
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
        return before.isEmpty() && shutdowns.lackingMemory().contains(row.id())
                ? shutdowns.awaitedIds()
                : List.copyOf(before);
    }

    /** Whether it is shutting down, and a report of its end can be expected. */
    private boolean isAwaited(@Nullable Allocation row) {
        if (row == null || !row.isShuttingDown()) {
            return false;
        }
        NodeRow node = view.node(row.nodeId());
        boolean isConnected = node != null
                && node.createIndex() <= row.createIndex()
                && (node.status() == NodeStatus.READY || node.status() == NodeStatus.INITIALIZING);
        return isConnected
                && (!row.history().tasks().equals(History.Tasks.UNHEARD)
                        || overdueMs(row, view, view.logTimeMs()) <= UNHEARD_WAIT_MS);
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
            Name name = new Name(slot.job(), slot.group(), slot.ordinal(), row.origin().canary());
            for (AllocationId id : shuttingDownByName.getOrDefault(name, Set.of())) {
                if (isAwaited(view.allocation(id))) {
                    before.add(id);
                }
            }
        }
    }

    /** False if it may have been stopped or lost before its start. */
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
                Name name = new Name(row.job(), row.group(), row.ordinal(), row.origin().canary());
                shuttingDownByName.computeIfAbsent(name, unused -> new TreeSet<>()).add(row.id());
            }
        }
    }

    private NodeShutdowns shutdownsOn(int ordinal) {
        NodeShutdowns shutdowns = lastNode;
        if (shutdowns == null || shutdowns.ordinal() != ordinal) {
            List<Allocation> rows = view.shuttingDownOn(ordinal);
            List<Allocation> awaited = rows.stream().filter(this::isAwaited).toList();
            shutdowns = new NodeShutdowns(
                    ordinal, rows, awaited.stream().map(Allocation::id).toList(), lackingMemory(ordinal, awaited));
            lastNode = shutdowns;
        }
        return shutdowns;
    }

    /**
     * New allocations get the node's memory in the order of their placement. An earlier one counts even while it waits:
     * it may start at any time, and the start of a later one is not known before its report. It shares its memory with
     * its victims and its predecessor, beside which it never runs.
     */
    private Set<AllocationId> lackingMemory(int ordinal, List<Allocation> awaited) {
        long spareMb = view.freeMemoryMb(ordinal) - memoryMb(awaited);
        if (awaited.isEmpty() || spareMb >= 0) {
            return Set.of();
        }
        Map<AllocationId, Integer> inheritedMb = new HashMap<>(); // look-up only
        for (Allocation row : awaited) {
            History history = row.history();
            AllocationId heir = history.preemptedBy() == null ? history.next() : history.preemptedBy();
            if (heir != null) {
                inheritedMb.merge(heir, row.resources().memoryMb(), Integer::sum);
            }
        }
        List<Allocation> unstarted = view.liveAllocationsOn(ordinal).stream()
                .filter(row -> !row.isReported())
                .toList();
        spareMb += memoryMb(unstarted);
        Set<AllocationId> lacking = new HashSet<>(); // look-up only
        for (Allocation row : unstarted) {
            spareMb -= Math.max(0, row.resources().memoryMb() - inheritedMb.getOrDefault(row.id(), 0));
            if (spareMb < 0) {
                lacking.add(row.id());
            }
        }
        return lacking;
    }

    private static long memoryMb(List<Allocation> rows) {
        return rows.stream().mapToLong(row -> row.resources().memoryMb()).sum();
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

    /** Adds those that still write a CSI volume, on whatever node, unless several may write it. */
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
