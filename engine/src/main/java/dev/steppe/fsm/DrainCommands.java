package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.DrainSpec;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.move.OldDisruptionBudget;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Begins and ends the drains of nodes ({@code engine/docs/operate/nodes.md#draining}). */
final class DrainCommands {
    private DrainCommands() {}

    static CommandOutcome drain(EntryTx entry, Command.DrainNodes command) {
        if (!entry.state().follows(ApplyRule.DRAINS_EMPTY_NODES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "drain nodes");
        }
        String refusal = command.spec().refusal();
        return refusal.isEmpty()
                ? NodeCommands.drain(entry, command.nodeIds(), command.spec())
                : entry.refused(RefusalCode.DRAIN_INVALID, refusal);
    }

    /**
     * Cancels the drains and stores the meta with each node's last drain. A node that was never drained has no record
     * for the meta.
     */
    static CommandOutcome cancel(EntryTx entry, Command.CancelDrain command) {
        List<String> nodeIds = command.eligibility().nodeIds();
        for (NodeRow node : NodeCommands.named(entry, nodeIds)) {
            Drains.Ended last = node.drains()
                    .end(Drains.Outcome.CANCELLED, entry.nowMs())
                    .withLastMeta(command.meta())
                    .last();
            String refusal = DrainSpec.withoutDeadline()
                    .withMeta(last == null ? command.meta() : last.meta())
                    .refusal();
            if (!refusal.isEmpty()) {
                return entry.refused(RefusalCode.DRAIN_INVALID, refusal);
            }
        }
        CommandOutcome outcome = NodeCommands.setEligibility(entry, command.eligibility());
        if (!(outcome instanceof CommandOutcome.Refused)) {
            for (NodeRow node : NodeCommands.named(entry, nodeIds)) {
                entry.state()
                        .putDrains(node, node.eligibility(), node.drains().withLastMeta(command.meta()), entry.index());
            }
        }
        return outcome;
    }

    /** Completes the drains of the nodes. Skips a node whose drain was cancelled, or that is not empty. */
    static CommandOutcome finish(EntryTx entry, Command.FinishDrain command) {
        if (!entry.state().follows(ApplyRule.DRAINS_EMPTY_NODES)) {
            return entry.refused(RefusalCode.LEVEL_TOO_LOW, "drain nodes");
        }
        for (NodeRow node : NodeCommands.named(entry, command.nodeIds())) {
            if (node.eligibility() == Eligibility.DRAINING && isEmpty(entry, node)) {
                entry.state()
                        .putDrains(
                                node,
                                Eligibility.INELIGIBLE,
                                node.drains().end(Drains.Outcome.COMPLETE, entry.nowMs()),
                                entry.index());
            }
        }
        return entry.done();
    }

    /**
     * The allocations of the command that may be marked. The drainer decided on an earlier state, so the deadline may
     * have been postponed since, or a canary promoted.
     */
    static List<AllocationId> spared(EntryTx entry, Command.MarkAllocations command) {
        StateTx state = entry.state();
        if (command.trigger() != Evaluation.Trigger.NODE_DRAIN || !state.follows(ApplyRule.MOVES_SECURE_SUCCESSORS)) {
            return command.ids();
        }
        return state.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)
                ? command.ids().stream().filter(id -> mayLeave(entry, id)).toList()
                : sparedByBudget(entry, command);
    }

    private static boolean mayLeave(EntryTx entry, AllocationId id) {
        Allocation row = entry.state().allocation(id);
        if (row == null || row.isServerTerminal()) {
            return false;
        }
        JobVersion job = entry.state().job(row.slot().job());
        return job == null
                || job.spec().type() != JobType.SERVICE
                || row.origin().canary()
                || !isPaced(entry, row);
    }

    /**
     * The allocations that the disruption budget allows to mark, which level 4 checks again in apply. During an update,
     * plans that have not seen the marks are refused.
     */
    private static List<AllocationId> sparedByBudget(EntryTx entry, Command.MarkAllocations command) {
        StateTx state = entry.state();
        SortedMap<JobKey, Optional<OldDisruptionBudget>> budgets = new TreeMap<>();
        List<AllocationId> spared = new ArrayList<>();
        for (AllocationId id : command.ids()) {
            Allocation row = state.allocation(id);
            if (row != null && row.isServerTerminal()) {
                continue; // With the mark, batch work that was stopped for another reason would count as drained.
            }
            Optional<OldDisruptionBudget> budget = row == null || !isPaced(entry, row)
                    ? Optional.empty()
                    : budgets.computeIfAbsent(row.slot().job(), key -> budgetOf(state, key));
            if (budget.isEmpty() || budget.get().takeForDrain(Objects.requireNonNull(state.cursorAt(id)))) {
                spared.add(id);
            }
        }
        for (JobKey key : budgets.keySet()) {
            if (isBeingUpdated(state, key)) {
                state.putPlacementIndex(key, entry.index());
            }
        }
        return spared;
    }

    /** Whether the allocation is still to leave a draining node whose deadline has not come. */
    private static boolean isPaced(EntryTx entry, Allocation row) {
        NodeRow node = entry.state().node(row.nodeId());
        Drain drain = node == null ? null : node.drains().current();
        return drain != null
                && drain.forceTimeMs() > entry.nowMs()
                && !row.isTerminal()
                && !row.history().transition().migrate();
    }

    /** The disruption budget of the job; empty unless the job is a service. */
    private static Optional<OldDisruptionBudget> budgetOf(StateTx state, JobKey key) {
        JobVersion job = state.job(key);
        return job != null && job.spec().type() == JobType.SERVICE
                ? Optional.of(new OldDisruptionBudget(state, job, id -> false))
                : Optional.empty();
    }

    private static boolean isBeingUpdated(StateTx state, JobKey key) {
        JobVersion job = state.job(key);
        return job != null
                && job.spec().type() == JobType.SERVICE
                && (state.activeDeployment(job) != null
                        || state.cursorOfJob(key).hasLive(row -> !row.origin().isOf(job)));
    }

    /** The drains of a node after an operator set its eligibility. */
    static Drains after(EntryTx entry, NodeRow node, Eligibility eligibility) {
        if (!entry.state().follows(ApplyRule.DRAINS_EMPTY_NODES)) {
            return node.drains();
        }
        return eligibility == Eligibility.DRAINING
                ? node.drains().begin(DrainSpec.withoutDeadline(), entry.nowMs())
                : node.drains().end(Drains.Outcome.CANCELLED, entry.nowMs());
    }

    private static boolean isEmpty(EntryTx entry, NodeRow node) {
        boolean ignoresSystemJobs = node.drains().current() != null
                && node.drains().current().spec().ignoresSystemJobs();
        for (AllocationCursor row = entry.state().liveCursorOn(node.ordinal()); row.next(); ) {
            JobVersion job = entry.state().job(row.job());
            if (!ignoresSystemJobs || job == null || !job.spec().type().isOnEveryNode()) {
                return false;
            }
        }
        return true;
    }
}
