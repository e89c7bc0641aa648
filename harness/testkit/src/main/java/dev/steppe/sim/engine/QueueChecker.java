package dev.steppe.sim.engine;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.sim.engine.Outlook.Hold;
import dev.steppe.sim.engine.Outlook.Load;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that no job waits for long beside capacity: neither beside what no other job may reserve (PL13), nor beside
 * more than the jobs ahead can need (PL20). It never asks the leader what is reserved. The servers must be healthy.
 */
final class QueueChecker {
    /** How long capacity may stay unused while a job waits for it. */
    private static final long IDLE_MAX_MS = 3_000;
    /** How long an evaluation that has lost its races waits for the next attempt. */
    private static final long RETRY_MS = 60_000;

    private final Findings findings;
    private final QueueHistory history;
    /** Since when each waiting job has had a node. */
    private SortedMap<JobKey, Idle> idle = new TreeMap<>();

    private @Nullable Reservations reservations;

    /** A node that a job could use, and the rule that says so. */
    record Unused(String rule, String nodeId) {}

    private record Idle(Unused unused, long sinceMs) {}

    QueueChecker(Findings findings, QueueHistory history) {
        this.findings = findings;
        this.history = history;
    }

    /** Call it about once a second, with the present log time. */
    void check(StateView view, long nowMs) {
        SortedMap<JobKey, Idle> stillIdle = new TreeMap<>();
        view.forEachOpenEvaluation(row -> {
            Unused unused = row.status() == Evaluation.Status.BLOCKED ? unused(view, row.job(), nowMs) : null;
            if (unused != null) {
                Idle known = idle.get(row.job());
                Idle since = known != null && known.unused().equals(unused) ? known : new Idle(unused, nowMs);
                stillIdle.put(row.job(), since);
                boolean awaitsRetry = row.trigger() == Evaluation.Trigger.MAX_PLAN_ATTEMPTS
                        && row.failures().isEmpty();
                findings.check(
                        nowMs - since.sinceMs() <= IDLE_MAX_MS + (awaitsRetry ? RETRY_MS : 0),
                        unused.rule(),
                        unused.nodeId() + " has capacity for",
                        row);
            }
        });
        idle = stillIdle;
    }

    /** Null if the job has to wait. */
    @Nullable
    Unused unused(StateView view, JobKey key, long nowMs) {
        Reservations possible = reservationsIn(view);
        Census census = possible.census();
        JobVersion job = view.job(key);
        JobDemand demand = new JobDemand(view, key);
        String nodeId = demand.unusedNode(possible.besideHolds(Outlook.present(census), key, nowMs), nowMs);
        if (job == null || nodeId == null) {
            return null;
        }
        int[] usable = IntStream.range(0, view.nodeCount())
                .filter(ordinal -> NodeUsage.fitsAnyGroup(Outlook.present(census), ordinal, job.spec()))
                .toArray();
        Unused first = null;
        for (List<Hold> choice : possible.choicesOf(possible.against(job, nowMs))) {
            ToLongFunction<Hold> nodeCount = hold -> IntStream.of(usable)
                    .filter(ordinal -> hold.countOn(ordinal) > 0)
                    .limit(hold.onNodesCount())
                    .count();
            List<Hold> holds = choice.stream()
                    .filter(hold ->
                            nodeCount.applyAsLong(hold) > 0 || census.accounts().compete(job.spec(), hold.job()))
                    .toList();
            if (holds.isEmpty()) {
                first = first == null ? new Unused("PL13", nodeId) : first;
                continue;
            }
            // Either the holds fill every node on which they may lie, or each of their allocations closes one node.
            Load held = new Load(row -> true, holds);
            String unneededId =
                    demand.unusedNode(possible.besideHolds(new Outlook(census, held, held, 0), key, nowMs), nowMs);
            if (unneededId == null) {
                int closedCount = (int) Math.min(usable.length, possible.heldNodeCount(holds, nodeCount, nowMs));
                unneededId = demand.unusedNode(
                        possible.besideHolds(new Outlook(census, Load.PRESENT, held, closedCount), key, nowMs), nowMs);
            }
            if (unneededId == null) {
                boolean hasAccounts = demand.unusedNode(new Outlook(census, Load.PRESENT, held, 0), nowMs) != null;
                noteExcuse(job.spec(), hasAccounts, holds);
                return null;
            }
            first = first == null || first.rule().equals("PL13") ? new Unused("PL20", unneededId) : first;
        }
        return first;
    }

    private void noteExcuse(Job job, boolean hasAccounts, List<Hold> holds) {
        Tally need = Tally.of(job.groups().get(0), 0);
        boolean shareLimit = holds.stream()
                .flatMap(hold -> Tally.of(hold.group(), 0).dimensions())
                .anyMatch(dimension -> Tally.isLimit(dimension) && need.get(dimension) > 0);
        EngineMark ofAccounts = shareLimit ? EngineMark.LIMIT_RESERVED : EngineMark.QUOTA_RESERVED;
        findings.met(hasAccounts ? EngineMark.NODE_RESERVED : ofAccounts);
    }

    private Reservations reservationsIn(StateView view) {
        if (reservations == null || reservations.census().view().index() != view.index()) {
            reservations = new Reservations(new Census(view), history);
        }
        return reservations;
    }
}
