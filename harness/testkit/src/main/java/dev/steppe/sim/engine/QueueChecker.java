package dev.steppe.sim.engine;

import dev.steppe.keyvalue.QueueSettings;
import dev.steppe.model.config.ReservationConfig;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.sim.engine.Outlook.Load;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Checks that no job waits for long while a node has capacity for it (PL13). The servers must be healthy. */
final class QueueChecker {
    /** How long capacity may stay unused while a job waits for it. */
    private static final long IDLE_MAX_MS = 3_000;
    /** How long an evaluation that has lost its races waits for the next attempt. */
    private static final long RETRY_MS = 60_000;

    private final Findings findings;
    /** Since when each waiting job has had a node. */
    private SortedMap<JobKey, Idle> idle = new TreeMap<>();

    private record Idle(String nodeId, long sinceMs) {}

    QueueChecker(Findings findings) {
        this.findings = findings;
    }

    /** Call it about once a second, with the leader's log time and its queue. */
    void check(StateView view, long nowMs, Supplier<QueueStatus> queue) {
        SortedMap<JobKey, Idle> stillIdle = new TreeMap<>();
        view.forEachOpenEvaluation(row -> {
            String nodeId =
                    row.status() == Evaluation.Status.BLOCKED ? unusedNode(view, row.job(), nowMs, queue) : null;
            if (nodeId != null) {
                Idle known = idle.get(row.job());
                Idle since = known != null && known.nodeId().equals(nodeId) ? known : new Idle(nodeId, nowMs);
                stillIdle.put(row.job(), since);
                boolean awaitsRetry = row.trigger() == Evaluation.Trigger.MAX_PLAN_ATTEMPTS
                        && row.failures().isEmpty();
                boolean isInTime = nowMs - since.sinceMs() <= IDLE_MAX_MS + (awaitsRetry ? RETRY_MS : 0);
                findings.check(isInTime, "PL13", nodeId + " has capacity for", row);
            }
        });
        idle = stillIdle;
    }

    /**
     * A node that the job could use; null if there is none. The nodes that the leader holds for a job that may be ahead
     * are excused, and the quota that such a job needs.
     */
    @Nullable
    String unusedNode(StateView view, JobKey key, long nowMs, Supplier<QueueStatus> queue) {
        JobVersion job = view.job(key);
        JobDemand demand = new JobDemand(view, key);
        String nodeId = demand.unusedNode(Outlook.present(view), nowMs);
        boolean isTimed = Reservations.configOf(view).afterMs() != ReservationConfig.NEVER;
        if (job == null
                || nodeId == null
                || !(isTimed || (Reservations.configOf(view).byPriority() && runsBatchWork(view)))) {
            return nodeId;
        }
        int priorityMin = job.spec().priority()
                + (isTimed || !QueueSettings.WEIGHTS.keys(view).isEmpty() ? 0 : 1);
        Set<String> reserved = queue.get().jobs().stream()
                .filter(holder -> !holder.job().equals(key) && holder.priority() >= priorityMin)
                .flatMap(holder -> holder.reserved().nodeIds().stream())
                .collect(Collectors.toSet()); // look-up only
        findings.metIf(reserved.contains(nodeId), EngineMark.NODE_RESERVED);
        Load held = new Load(row -> true, new Reservations(view).possibleAgainst(job, nowMs));
        return demand.unusedNode(new Outlook(view, Load.PRESENT, held, reserved), nowMs);
    }

    private static boolean runsBatchWork(StateView view) {
        return IntStream.range(0, view.nodeCount())
                .mapToObj(view::liveAllocationsOn)
                .flatMap(List::stream)
                .map(row -> JobDemand.versionOf(row, view))
                .anyMatch(version -> version == null || version.spec().type().runsToCompletion());
    }
}
