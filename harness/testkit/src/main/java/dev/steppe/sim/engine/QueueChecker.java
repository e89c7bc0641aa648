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

/**
 * Checks that no job waits for long beside capacity: neither beside what the leader does not hold for another job
 * (PL13), nor beside what no other job can need (PL20). The servers must be healthy.
 */
final class QueueChecker {
    /** How long capacity may stay unused while a job waits for it. */
    private static final long IDLE_MAX_MS = 3_000;
    /** How long a reservation may outlast its reason. */
    private static final long REVIEW_MS = 5_000;
    /** How long an evaluation that has lost its races waits for the next attempt. */
    private static final long RETRY_MS = 60_000;

    private final Findings findings;
    /** Since when each waiting job has had a node. */
    private SortedMap<JobKey, Idle> idle = new TreeMap<>();

    private @Nullable Reservations reservations;
    private long reservedIndex;

    /** A node that a job could use, and the rule that says so. */
    record Unused(String rule, String nodeId) {}

    private record Idle(Unused unused, long sinceMs) {}

    QueueChecker(Findings findings) {
        this.findings = findings;
    }

    /** Call it about once a second, with the leader's log time and its queue. */
    void check(StateView view, long nowMs, Supplier<QueueStatus> queue) {
        SortedMap<JobKey, Idle> stillIdle = new TreeMap<>();
        view.forEachOpenEvaluation(row -> {
            Unused unused = row.status() == Evaluation.Status.BLOCKED ? unused(view, row.job(), nowMs, queue) : null;
            if (unused != null) {
                Idle known = idle.get(row.job());
                Idle since = known != null && known.unused().equals(unused) ? known : new Idle(unused, nowMs);
                stillIdle.put(row.job(), since);
                boolean awaitsRetry = row.trigger() == Evaluation.Trigger.MAX_PLAN_ATTEMPTS
                        && row.failures().isEmpty();
                long idleMaxMs = IDLE_MAX_MS
                        + (awaitsRetry ? RETRY_MS : 0)
                        + (unused.rule().equals("PL20") ? REVIEW_MS : 0);
                findings.check(
                        nowMs - since.sinceMs() <= idleMaxMs,
                        unused.rule(),
                        unused.nodeId() + " has capacity for",
                        row);
            }
        });
        idle = stillIdle;
    }

    /** Null if the job has to wait. */
    @Nullable
    Unused unused(StateView view, JobKey key, long nowMs, Supplier<QueueStatus> queue) {
        JobVersion job = view.job(key);
        JobDemand demand = new JobDemand(view, key);
        String nodeId = demand.unusedNode(Outlook.present(view), nowMs);
        if (job == null || nodeId == null) {
            return null;
        }
        ReservationConfig config = Reservations.configOf(view);
        boolean isTimed = config.afterMs() != ReservationConfig.NEVER;
        if (!isTimed && !(config.byPriority() && runsBatchWork(view))) {
            return new Unused("PL13", nodeId);
        }
        int priorityMin = job.spec().priority()
                + (isTimed || !QueueSettings.WEIGHTS.keys(view).isEmpty() ? 0 : 1);
        Set<String> reserved = queue.get().jobs().stream()
                .filter(holder -> !holder.job().equals(key) && holder.priority() >= priorityMin)
                .flatMap(holder -> holder.reserved().nodeIds().stream())
                .collect(Collectors.toSet());
        Load held = new Load(row -> true, reservationsIn(view).possibleAgainst(job, nowMs));
        String unreservedId = demand.unusedNode(new Outlook(view, Load.PRESENT, held, reserved), nowMs);
        if (unreservedId != null) {
            return new Unused("PL13", unreservedId);
        }
        findings.met(reserved.contains(nodeId) ? EngineMark.NODE_RESERVED : EngineMark.QUOTA_RESERVED);
        String unneededId = demand.unusedNode(new Outlook(view, held, held, Set.of()), nowMs);
        return unneededId == null ? null : new Unused("PL20", unneededId);
    }

    private Reservations reservationsIn(StateView view) {
        if (reservations == null || reservedIndex != view.index()) {
            reservations = new Reservations(view);
            reservedIndex = view.index();
        }
        return reservations;
    }

    private static boolean runsBatchWork(StateView view) {
        return IntStream.range(0, view.nodeCount())
                .mapToObj(view::liveAllocationsOn)
                .flatMap(List::stream)
                .map(row -> JobDemand.versionOf(row, view))
                .anyMatch(version -> version == null || version.spec().type().runsToCompletion());
    }
}
