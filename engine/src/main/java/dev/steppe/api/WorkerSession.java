package dev.steppe.api;

import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.base.Internal;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rules of a {@link Worker}: what it sends, and what it starts and stops. Deterministic: time is an argument, in
 * milliseconds of a monotonic clock. Owned by one thread.
 *
 * <p>It remembers each allocation from its start until a response has accepted its end. The engine offers an allocation
 * only until then, so nothing starts twice.
 */
@Internal
public final class WorkerSession {
    private final Node node;
    private final String id;
    private final Tasks tasks;
    private final Map<AllocationId, Running> running = new LinkedHashMap<>();
    private final Map<AllocationId, AllocationReport> ended = new LinkedHashMap<>();
    private long index;
    private boolean isOpen;
    private boolean isClosing;
    /** When the last accepted call was sent. */
    private long contactMs;

    private long leaseMs;

    /** Starts and stops tasks; calls {@link #onEnd} later for each start. */
    @Internal
    public interface Tasks {
        void start(Start start);

        void stop(AllocationId id);
    }

    private static final class Running {
        private final AllocationReport report;
        private final Disconnect policy;
        /** Its end if it is being stopped: whatever a stopped task returns, it may not have done its work. */
        private @Nullable AllocationReport end;

        Running(Start start) {
            // Only deployments read the health, and it would cost an entry.
            Health health = start.job().hasDeployments() ? Health.HEALTHY : Health.UNKNOWN;
            report = new AllocationReport(start.id(), ClientStatus.RUNNING, health);
            policy = start.group().policies().disconnect();
        }

        /** How long it may run without contact. */
        long silenceMaxMs(long leaseMs) {
            return policy.stopOnClientAfterMs() > 0
                    ? Math.min(leaseMs, policy.stopOnClientAfterMs())
                    : leaseMs + Math.min(policy.lostAfterMs(), WorkerResponse.UNLIMITED);
        }
    }

    public WorkerSession(Node node, String id, Tasks tasks) {
        this.node = node;
        this.id = id;
        this.tasks = tasks;
    }

    /** The next request. It waits only without ends, as the ends after them would wait too. */
    public WorkerRequest request(long waitMs) {
        List<AllocationReport> reports = new ArrayList<>(ended.values());
        List<AllocationId> stopping = new ArrayList<>();
        for (Running task : running.values()) {
            reports.add(task.report);
            if (task.end != null) {
                stopping.add(task.report.id());
            }
        }
        return new WorkerRequest(
                node.id(),
                id,
                index,
                isOpen ? null : node,
                reports,
                stopping,
                isClosing ? 0 : Integer.MAX_VALUE,
                isOpen && ended.isEmpty() ? waitMs : 0);
    }

    /** The newest request, which was sent at {@code sentMs}, was accepted. */
    public void onAccepted(WorkerRequest request, WorkerResponse response, long sentMs, long nowMs) {
        onTime(nowMs); // A renewal does not revive what has lapsed meanwhile.
        isOpen = true;
        index = Math.max(index, response.index());
        contactMs = sentMs;
        leaseMs = response.leaseMs();
        request.reports().stream()
                .filter(report -> report.client().isTerminal())
                .forEach(report -> ended.remove(report.id()));
        response.stop().forEach(this::stopOnOrder);
        for (Start start : response.start()) {
            if (isClosing) {
                ended.put(start.id(), lost(start.id(), "its worker was closed"));
            } else if (nowMs - sentMs < leaseMs) { // Otherwise the next response offers it again, unless it is lost.
                running.put(start.id(), new Running(start));
                tasks.start(start);
            }
        }
    }

    /** After a restore the engine may want the allocation again. The work is then lost, and no success. */
    private void stopOnOrder(AllocationId allocation) {
        Running task = running.get(allocation);
        AllocationReport end = AllocationReport.ended(allocation, Outcome.LOST);
        if (task == null) {
            ended.putIfAbsent(allocation, end);
        } else {
            stop(task, end);
        }
    }

    private void stop(Running task, AllocationReport end) {
        if (task.end == null) {
            task.end = end;
            tasks.stop(end.id());
        }
    }

    /** The engine does not know the session; the next request opens it. */
    public void onNoSession(WorkerResponse response) {
        isOpen = false;
        index = response.index();
        giveUpAll("its node was removed");
    }

    /** A task has returned, or has thrown {@code failure}. */
    public void onEnd(AllocationId allocation, @Nullable String failure) {
        Running task = running.remove(allocation);
        AllocationReport own =
                failure == null ? AllocationReport.complete(allocation) : AllocationReport.failed(allocation, failure);
        ended.put(allocation, task == null || task.end == null ? own : task.end);
    }

    /** Stops the tasks whose lease has ended; returns when to call it again, or {@code Long.MAX_VALUE}. */
    public long onTime(long nowMs) {
        long nextMs = Long.MAX_VALUE;
        for (Running task : running.values()) {
            long endMs = contactMs + task.silenceMaxMs(leaseMs);
            if (endMs <= nowMs) {
                stop(task, lost(task.report.id(), "the lease of its worker ended"));
            } else {
                nextMs = Math.min(nextMs, endMs);
            }
        }
        return nextMs;
    }

    /** Stops all tasks, and starts no more. */
    public void close() {
        isClosing = true;
        giveUpAll("its worker was closed");
    }

    private void giveUpAll(String reason) {
        running.forEach((allocation, task) -> stop(task, lost(allocation, reason)));
    }

    private static AllocationReport lost(AllocationId allocation, String reason) {
        return AllocationReport.ended(allocation, Outcome.LOST).withMessage(reason);
    }

    public boolean hasTasks() {
        return !running.isEmpty();
    }

    /** Whether the engine still has to learn of an end. */
    public boolean hasEnds() {
        return !ended.isEmpty();
    }
}
