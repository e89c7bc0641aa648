package dev.steppe.sim.region;

import dev.steppe.client.driver.TaskExit;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Task;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.TaskLife;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.DesiredStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.StopCause;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Checks the rules of clients in one region, by comparing what the fake driver is told with the state of the servers.
 * It reads nothing of the client itself.
 *
 * <ul>
 *   <li>TK1: A task never runs twice at once. After a success it runs again only if its record was lost. An allocation
 *       that the servers knew to run starts nothing once its records are wiped.
 *   <li>TK2: Once faults have ended, the servers know exactly what runs.
 *   <li>TK3: A client stops a wanted task only for a failure, a restart, lost records or {@code stop_on_client_after}.
 *   <li>TK4: An allocation is not lost before {@code lost_after}, never becomes pending again, and reconnects within 10
 *       seconds of its node's return.
 *   <li>TK5: Without servers, a task stops after {@code stop_on_client_after}, and before its replacement starts.
 *   <li>TK6: After a reboot, only poststop tasks start before a server has responded.
 *   <li>TK7: An allocation fails only if a task failed or its record was lost. A reboot costs no attempt.
 *   <li>TK8: Main tasks start after the prestart tasks have succeeded. Poststop tasks always run, and run last.
 *   <li>TK9: A failed task waits for its restart delay, whatever the wall clock shows.
 *   <li>TK10: A probe that finds too little evicts nothing, and its node is whole again once probes work.
 * </ul>
 */
final class TaskChecker {
    /** Two slow workers in a row, and a duty cycle. */
    private static final long SLACK_MS = 3_500;
    /** The evaluation that ends the wait is timed by a plan, which may take this long to be committed. */
    private static final long EARLY_MS = 5_000;

    /** Enough for a comparison and a report, also with slow entries. */
    private static final long RECONNECT_MAX_MS = 10_000;

    private final SimRegion region;
    private final RegionWorld world;
    private final SortedMap<AllocationId, History> histories = new TreeMap<>();
    private final Set<AllocationId> unknownIds = new TreeSet<>();

    /** What has happened to an allocation. */
    private static final class History {
        private final TaskGroup group;
        private final Set<String> started = new TreeSet<>();
        private final Set<String> succeeded = new TreeSet<>();
        /** When the latest run of each task failed, until the next one starts. */
        private final Map<String, Long> failedMs = new TreeMap<>();

        private boolean hasFailure;
        private boolean hasLostRecord;
        private boolean isForgotten;
        private boolean isRebooted;
        private boolean isRestarted;
        private boolean hasBeenAlone;
        private long unknownSinceMs;
        /** When its client was last unable to report. */
        private long unreachableMs;

        private long lostMs = Long.MIN_VALUE;

        private History(TaskGroup group) {
            this.group = group;
        }

        private Disconnect disconnect() {
            return group.policies().disconnect();
        }

        /** Whether the client can know everything that its tasks have done. */
        private boolean isComplete() {
            return !hasLostRecord && !isRebooted;
        }

        private List<String> tasksOf(TaskLife.Phase phase) {
            return group.tasks().stream()
                    .filter(task -> task.life().phase() == phase && !task.life().sidecar())
                    .map(Task::name)
                    .toList();
        }

        private boolean isOf(TaskLife.Phase phase, SimTask task) {
            return tasksOf(phase).contains(task.name());
        }
    }

    TaskChecker(SimRegion region) {
        this.region = region;
        world = region.world();
    }

    /** The region has applied an entry. */
    void applied(StateView before, StateView after) {
        for (AllocationId id : after.journal().allocations()) {
            Allocation then = before.allocation(id);
            Allocation now = after.allocation(id);
            if (now != null && now.status().health() == Allocation.Health.HEALTHY && after.isFailing(id)) {
                world.met(RegionMark.REPLICA_FAILING);
            }
            if (now != null && then == null) {
                histories.put(id, new History(groupOf(now, after)));
            } else if (now != null
                    && then != null
                    && now.status().client() != then.status().client()) {
                changed(then, now, history(id));
            }
        }
    }

    private static TaskGroup groupOf(Allocation allocation, StateView view) {
        Allocation.Origin origin = allocation.origin();
        JobVersion version = view.jobVersion(allocation.slot().job(), origin.jobCreateIndex(), origin.jobVersion());
        return Objects.requireNonNull(version)
                .spec()
                .group(allocation.slot().group())
                .orElseThrow();
    }

    private History history(AllocationId id) {
        return Objects.requireNonNull(histories.get(id));
    }

    private void changed(Allocation then, Allocation now, History history) {
        String name = now.slot().name() + " (" + now.id() + ")";
        ClientStatus before = then.status().client();
        unknownIds.remove(now.id());
        switch (now.status().client()) {
            case UNKNOWN -> {
                world.met(RegionMark.ALLOCATION_UNKNOWN);
                history.unknownSinceMs = world.nowMs();
                history.unreachableMs = world.nowMs();
                unknownIds.add(now.id());
            }
            case PENDING -> require(false, "TK4", name + " is pending again, and so never reconnects");
            case RUNNING -> {
                if (before == ClientStatus.UNKNOWN) {
                    world.met(RegionMark.ALLOCATION_RECONNECTED);
                }
            }
            case LOST -> {
                history.lostMs = world.nowMs();
                long lostAfterMs = history.disconnect().lostAfterMs();
                boolean isEarly = before == ClientStatus.UNKNOWN
                        && then.status().desired() == DesiredStatus.RUN
                        && !(history.hasLostRecord && now.status().cause() == StopCause.ABANDONED)
                        && world.nowMs() - history.unknownSinceMs < lostAfterMs - EARLY_MS;
                require(!isEarly, "TK4", name + " is lost before its lost_after is over");
            }
            case FAILED ->
                require(
                        history.hasFailure || history.hasLostRecord,
                        "TK7",
                        name + " has failed, though none of its tasks has");
            default -> {}
        }
        if (now.status().client() == ClientStatus.COMPLETE || now.status().client() == ClientStatus.FAILED) {
            boolean isCleaned = history.started.containsAll(history.tasksOf(TaskLife.Phase.POSTSTOP));
            require(
                    isCleaned || history.started.isEmpty() || history.hasLostRecord,
                    "TK8",
                    name + " has ended without its poststop task");
        }
    }

    /** A run is about to start. */
    void starting(SimTask task) {
        History history = history(task.allocationId());
        for (SimTask other : region.runningTasks()) {
            if (other.allocationId().equals(task.allocationId())) {
                require(!other.name().equals(task.name()), "TK1", "starts " + task + " while " + other + " runs");
                require(
                        !history.isOf(TaskLife.Phase.POSTSTOP, task) || history.hasLostRecord,
                        "TK8",
                        "starts " + task + " while " + other + " runs");
            } else if (history.disconnect().stopOnClientAfterMs() > 0) {
                requireStoppedIfLost(other, task);
            }
        }
        require(!history.isForgotten, "TK1", "starts " + task + ", though its allocation ran before the wipe");
        require(
                !history.succeeded.contains(task.name()) || !history.isComplete() || history.isRestarted,
                "TK1",
                "starts " + task + ", which has succeeded before");
        require(
                !history.isOf(TaskLife.Phase.MAIN, task)
                        || history.succeeded.containsAll(history.tasksOf(TaskLife.Phase.PRESTART)),
                "TK8",
                "starts " + task + " before its prestart task has succeeded");
        require(
                !history.isRebooted
                        || history.isOf(TaskLife.Phase.POSTSTOP, task)
                        || task.node().hasContactSinceBoot(),
                "TK6",
                "starts " + task + " after a reboot, before any server has responded");
        requireRestartDelay(task, history);
        history.started.add(task.name());
    }

    /** Only an agent that has run since the loss can have stopped the task. */
    private void requireStoppedIfLost(SimTask earlier, SimTask replacement) {
        History history = history(earlier.allocationId());
        SimAgent agent = earlier.node().agent();
        boolean isWatched = agent.isAlive() && agent.startMs() < history.lostMs;
        require(
                history.disconnect().stopOnClientAfterMs() == 0 || !isWatched,
                "TK5",
                "starts " + replacement + " while the lost " + earlier + " runs");
    }

    /** A restarted agent has only the wall clock to go by. */
    private void requireRestartDelay(SimTask task, History history) {
        Long failedMs = history.failedMs.remove(task.name());
        if (failedMs != null && failedMs > task.node().agent().startMs() && !history.isRestarted) {
            require(
                    world.nowMs() - failedMs >= LocalJobs.RESTART_DELAY_MS
                            || !task.release().isEmpty(),
                    "TK9",
                    "starts " + task + " only " + (world.nowMs() - failedMs) + " ms after its failure");
        }
    }

    /** The driver reports that a run has not started, rightly or not. */
    void failedToStart(SimTask task) {
        History history = history(task.allocationId());
        history.hasFailure = true;
        history.started.add(task.name());
    }

    /** A run fails by itself. */
    void failed(SimTask task) {
        History history = history(task.allocationId());
        history.hasFailure = true;
        history.failedMs.put(task.name(), world.nowMs());
    }

    /** The check of a run fails, for which {@code check_restart} ends it. */
    void failedCheck(SimTask task) {
        history(task.allocationId()).hasFailure = true;
    }

    void ended(SimTask task, TaskExit exit) {
        if (exit.isSuccess()) {
            history(task.allocationId()).succeeded.add(task.name());
        }
    }

    /** The client signals or kills a run. */
    void stopping(SimTask task) {
        History history = history(task.allocationId());
        Allocation allocation = region.view().allocation(task.allocationId());
        boolean isWanted = allocation != null && !allocation.isTerminal();
        boolean isWorkDone = history.tasksOf(TaskLife.Phase.MAIN).stream().anyMatch(history.succeeded::contains);
        boolean hasCause = history.hasFailure || history.hasLostRecord || history.isRestarted || isWorkDone;
        if (isWanted && history.hasBeenAlone) {
            world.met(RegionMark.STOPPED_ON_CLIENT);
        }
        require(!isWanted || hasCause || history.hasBeenAlone, "TK3", "stops " + task + ", which the servers want");
    }

    /** An operator restarts the tasks of an allocation. */
    void restarted(AllocationId id) {
        history(id).isRestarted = true;
    }

    void rebooted(SimNode node) {
        forEachOn(node, history -> history.isRebooted = true);
    }

    void losesRecords(SimNode node) {
        forEachOn(node, history -> history.hasLostRecord = true);
    }

    /** The node is about to lose all its records. */
    void forgets(SimNode node) {
        losesRecords(node);
        for (String folder : node.records().folders()) {
            Allocation row = region.view().allocation(AllocationId.parse(folder));
            if (row != null && row.status().client() == ClientStatus.RUNNING) {
                history(row.id()).isForgotten = true;
            }
        }
    }

    private void forEachOn(SimNode node, Consumer<History> action) {
        node.records().folders().forEach(folder -> action.accept(history(AllocationId.parse(folder))));
    }

    /** Time has passed; the next look follows within {@code nextMs}. */
    void look(SimNode node, long nextMs) {
        unknownIds.forEach(id -> requireReconnection(node, id));
        requireStopWithoutServers(node, nextMs);
    }

    private void requireReconnection(SimNode node, AllocationId id) {
        Allocation allocation = region.view().allocation(id);
        NodeRow row = region.view().node(node.declared().id());
        if (allocation == null
                || row == null
                || !allocation.nodeId().equals(node.declared().id())) {
            return;
        }
        History history = history(id);
        if (allocation.isTerminal()
                || !row.isReady()
                || !node.agent().isAlive()
                || node.isCut()
                || !region.hasLeader()) {
            history.unreachableMs = world.nowMs();
        }
        require(
                world.nowMs() - history.unreachableMs < RECONNECT_MAX_MS,
                "TK4",
                allocation.slot().name() + " (" + id + ") stays unknown, though its node is back");
    }

    private void requireStopWithoutServers(SimNode node, long nextMs) {
        long silenceMs = node.agent().link().silenceMs();
        if (!node.agent().isAlive() || silenceMs + nextMs < LocalJobs.STOP_ON_CLIENT_AFTER_MS) {
            return;
        }
        forEachOn(node, history -> history.hasBeenAlone |= history.disconnect().stopOnClientAfterMs() > 0);
        for (SimTask task : node.runningTasks()) {
            long stopAfterMs = history(task.allocationId()).disconnect().stopOnClientAfterMs();
            require(
                    stopAfterMs == 0 || silenceMs <= stopAfterMs + LocalJobs.KILL_TIMEOUT_MS + SLACK_MS,
                    "TK5",
                    "still runs " + task + " after " + silenceMs + " ms without a server");
        }
    }

    /** The first difference between what the servers believe and what runs; empty if there is none. */
    Optional<String> disagreement() {
        StateView view = region.view();
        Map<AllocationId, Set<String>> running = new TreeMap<>();
        for (SimTask task : region.runningTasks()) {
            Allocation allocation = view.allocation(task.allocationId());
            if (allocation == null || allocation.isTerminal()) {
                return Optional.of(task.node().name() + " runs " + task + " unseen");
            }
            running.computeIfAbsent(task.allocationId(), id -> new TreeSet<>()).add(task.name());
        }
        for (int ordinal = 0; ordinal < view.nodeCount(); ordinal++) {
            NodeRow node = view.nodeAt(ordinal);
            // A node that no longer exists must be missed even if it is ineligible: successors wait for its
            // allocations.
            if (region.nodeIds().contains(node.node().id()) ? !node.isReady() : node.status() == NodeStatus.READY) {
                return Optional.of("the node " + node.node().id() + " is " + node.status());
            }
        }
        for (Map.Entry<AllocationId, History> entry : histories.entrySet()) {
            Allocation allocation = view.allocation(entry.getKey());
            if (allocation != null && !isAgreed(allocation, entry.getValue(), running)) {
                return Optional.of(allocation.slot().name() + " (" + allocation.id() + ") is " + allocation.status()
                        + ", and runs " + running.getOrDefault(allocation.id(), Set.of()));
            }
        }
        return view.nodeCount() < region.nodes().size() ? Optional.of("a node is not registered") : Optional.empty();
    }

    private boolean isAgreed(Allocation allocation, History history, Map<AllocationId, Set<String>> running) {
        ClientStatus status = allocation.status().client();
        if (allocation.isServerTerminal() && !allocation.isReported()) {
            return true; // It was stopped before its client heard of it, and holds nothing.
        }
        if (status.isTerminal() || !region.nodeIds().contains(allocation.nodeId())) {
            return status.isTerminal() || status == ClientStatus.UNKNOWN || allocation.isTerminal();
        }
        return status == ClientStatus.RUNNING
                && running.getOrDefault(allocation.id(), Set.of()).containsAll(history.tasksOf(TaskLife.Phase.MAIN));
    }

    private void require(boolean holds, String rule, String detail) {
        if (!holds) {
            world.violate(rule, region.name() + ": " + detail);
        }
    }
}
