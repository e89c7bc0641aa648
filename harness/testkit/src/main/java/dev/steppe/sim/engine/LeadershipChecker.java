package dev.steppe.sim.engine;

import dev.steppe.applier.PlanAnswer;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.worker.WorkerSessions;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks what leaders do and promise: LD1 to LD3, the leases of PL6, and C3.
 *
 * <ul>
 *   <li>LD1: Plans and conclusions of an earlier term change nothing.
 *   <li>LD2: A plan is acknowledged to its planner only after it is committed.
 *   <li>LD3: A leader gives a node up only in its own term, after the time that it granted has expired, and then does
 *       so.
 *   <li>LD4: Only planning sees uncommitted entries: no view, response, hash, snapshot or archive does.
 * </ul>
 */
final class LeadershipChecker {
    /** A new leader waits 30 intervals for the first heartbeat; the last one is the grace. A session gets a lease. */
    private static final int FAILOVER_INTERVALS = 29;
    /** Far more than are committed before the applier responds. */
    private static final int PLAN_ENTRIES_MAX = 512;

    /** Far more than a change of the state can cause. */
    private static final int FRUITLESS_LEASES_MAX = 20_000;

    private static final long EXPIRED = Long.MIN_VALUE;

    private final Findings findings;
    private final long heartbeatMs;
    private final TreeMap<Long, Term> terms = new TreeMap<>();
    private final TreeMap<Long, List<CommittedPlan>> plans = new TreeMap<>();
    /** Nodes that an operator has set down. Look-up only. */
    private final Set<String> declaredDown = new HashSet<>();

    private long appliedIndex;
    private int leasesSinceEntry;
    private boolean mayLeasesExpire;

    /** The promises of one leader: until which log time it keeps each node that it has heard of. */
    private record Term(long beganMs, SortedMap<String, Long> keptUntilMs) {}

    private record CommittedPlan(JobKey job, int placedCount) {}

    LeadershipChecker(Findings findings, long heartbeatMs) {
        this.findings = findings;
        this.heartbeatMs = heartbeatMs;
    }

    void began(long term, long logTimeMs) {
        terms.put(term, new Term(logTimeMs, new TreeMap<>()));
    }

    void declaredDown(List<String> nodeIds) {
        declaredDown.addAll(nodeIds);
    }

    /** From now on a planner may still work on an evaluation that another planner has leased. */
    void leasesMayExpire() {
        mayLeasesExpire = true;
    }

    void leased(JobKey job) {
        findings.check(++leasesSinceEntry <= FRUITLESS_LEASES_MAX, "PL14", "planned again and again in vain", job);
    }

    void planTaken(JobKey job, boolean isAnotherInFlight) {
        findings.check(!isAnotherInFlight || mayLeasesExpire, "PL6", "two plans are in flight for", job);
    }

    void planResponded(JobKey job, PlanAnswer response) {
        if (response instanceof PlanAnswer.Committed committed) {
            checkCommitted(committed.index(), new CommittedPlan(job, committed.placedCount()));
        } else if (response instanceof PlanAnswer.Partial partial) {
            findings.met(EngineMark.PLAN_PARTIAL);
            checkCommitted(partial.index(), new CommittedPlan(job, partial.placedCount()));
        } else {
            findings.met(response instanceof PlanAnswer.Refused ? EngineMark.PLAN_REFUSED : EngineMark.PLAN_UNKNOWN);
        }
    }

    private void checkCommitted(long index, CommittedPlan plan) {
        boolean isCommitted = plans.getOrDefault(index, List.of()).contains(plan);
        findings.check(isCommitted, "LD2", "entry " + index + " has not committed the acknowledged", plan);
    }

    /** A server that leads {@code ledTerm}, or follows if that is 0, responds to a request. */
    void responded(Ask request, Answer response, long ledTerm, long logTimeMs) {
        // The index of a read may be that of an entry without a command.
        if (response instanceof GatewayMessage.Accepted accepted && !(request instanceof GatewayMessage.Read)) {
            findings.check(accepted.index() <= appliedIndex, "C3", "acknowledged before its commit", request);
        }
        Term term = terms.get(ledTerm);
        if (term != null
                && request instanceof GatewayMessage.Renew renew
                && response instanceof GatewayMessage.Renewed renewed) {
            keep(term, renew.nodeIds(), logTimeMs, renewed.ttlMs());
        } else if (term != null
                && request instanceof GatewayMessage.Beat beat
                && response instanceof GatewayMessage.Accepted) {
            keep(term, beat.nodeIds(), logTimeMs, heartbeatMs);
        }
    }

    private void keep(Term term, List<String> nodeIds, long logTimeMs, long ttlMs) {
        for (String nodeId : nodeIds) {
            // The entry that follows from a missed heartbeat may be appended long after the next one has come.
            boolean isLate = keptUntilMs(term, nodeId) < logTimeMs;
            term.keptUntilMs().put(nodeId, isLate ? EXPIRED : logTimeMs + ttlMs);
        }
    }

    private long keptUntilMs(Term term, String nodeId) {
        return term.keptUntilMs().getOrDefault(nodeId, term.beganMs() + FAILOVER_INTERVALS * heartbeatMs);
    }

    void check(AppliedEntry entry) {
        appliedIndex = entry.index();
        leasesSinceEntry = 0;
        Command command = entry.command();
        boolean isStale = (command instanceof Command.CommitPlans commit && commit.term() != entry.term())
                || (command instanceof Command.ConcludeEvaluations ends && ends.term() != entry.term());
        findings.metIf(isStale, EngineMark.ENTRY_OF_OLD_TERM);
        findings.check(!isStale || entry.after().journal().rowCount() == 0, "LD1", "changes the state", command);
        if (command instanceof Command.CommitPlans commit
                && entry.outcome() instanceof CommandOutcome.PlansJudged judged) {
            recordPlans(entry, commit, judged);
        }
        terms.headMap(entry.term()).clear();
        Term term = terms.get(entry.term());
        if (term != null && command instanceof Command.RegisterNodes register) {
            for (Node node : register.nodes()) {
                long untilMs =
                        Math.min(keptUntilMs(term, node.id()), entry.after().logTimeMs() + heartbeatMs);
                term.keptUntilMs().put(node.id(), untilMs);
            }
        } else if (command instanceof Command.SetNodeStatus change) {
            change.nodeIds().forEach(nodeId -> checkExpiry(entry, term, nodeId));
        }
    }

    private void recordPlans(AppliedEntry entry, Command.CommitPlans commit, CommandOutcome.PlansJudged judged) {
        List<CommittedPlan> committed = new ArrayList<>();
        int placedCount = 0;
        for (int i = 0; i < judged.plans().size(); i++) {
            CommandOutcome.PlanOutcome outcome = judged.plans().get(i);
            committed.add(new CommittedPlan(commit.plans().get(i).plan().job(), outcome.placedCount()));
            placedCount += outcome.placedCount();
        }
        int newCount = entry.after().content().allocationCount()
                - entry.before().content().allocationCount();
        findings.check(newCount == placedCount, "LD2", newCount + " allocations are stored for", judged);
        plans.put(entry.index(), committed);
        if (plans.size() > PLAN_ENTRIES_MAX) {
            plans.pollFirstEntry();
        }
    }

    /** {@code term}: null if the agents of its leader have not learned of it yet. */
    private void checkExpiry(AppliedEntry entry, @Nullable Term term, String nodeId) {
        if (isHeard(entry.before().node(nodeId))
                && !isHeard(entry.after().node(nodeId))
                && !declaredDown.contains(nodeId)) {
            findings.met(EngineMark.NODE_EXPIRED);
            if (term == null) {
                findings.violate("LD3", "is given up by the leader of an earlier term: " + nodeId);
                return;
            }
            boolean hasSession = WorkerSessions.openIndex(entry.before(), nodeId) > 0;
            long keptUntilMs = hasSession
                    ? term.keptUntilMs().getOrDefault(nodeId, term.beganMs() + heartbeatMs * 3 / 2)
                    : keptUntilMs(term, nodeId);
            long earlyMs = keptUntilMs - entry.after().logTimeMs();
            boolean hasExpired = keptUntilMs == EXPIRED || earlyMs <= 0;
            findings.check(hasExpired, "LD3", "is given up " + earlyMs + " ms early", nodeId);
        }
    }

    private static boolean isHeard(@Nullable NodeRow node) {
        return node != null && (node.status() == NodeStatus.READY || node.status() == NodeStatus.INITIALIZING);
    }
}
