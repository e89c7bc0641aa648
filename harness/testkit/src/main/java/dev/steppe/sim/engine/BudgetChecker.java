package dev.steppe.sim.engine;

import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Drain;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.StopCause;
import dev.steppe.move.StoredMove;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Checks that drains and updates of a service keep the budget that they share with its moves (PL31).
 * {@link MoveChecker} does so for the moves.
 */
final class BudgetChecker {
    private final Findings findings;
    /** The allocations that a drain has taken before its deadline, or a move that is not forced. Look-up only. */
    private final Set<AllocationId> paced = new HashSet<>();

    private record Group(JobKey job, String name) {}

    BudgetChecker(Findings findings) {
        this.findings = findings;
    }

    void check(AppliedEntry entry) {
        StateView before = entry.before();
        Map<Group, List<Allocation>> drained = new LinkedHashMap<>();
        Map<Group, List<Allocation>> updated = new LinkedHashMap<>();
        for (Allocation row : entry.after().journal().allocationRows()) {
            Allocation old = before.allocation(row.id());
            if (old == null || old.isTerminal()) {
                continue;
            }
            Group group = new Group(row.slot().job(), row.slot().group());
            if (row.status().cause() == StopCause.UPDATED) {
                updated.computeIfAbsent(group, unused -> new ArrayList<>()).add(old);
            } else if (row.status().cause() == StopCause.MOVED) {
                StoredMove move = StoredMove.of(before, row.id());
                if (move != null && !move.terms().isForced() && !isMarked(old)) {
                    paced.add(row.id());
                }
            } else if (isMarked(row) && !isMarked(old) && isOfPacedDrain(entry, row)) {
                paced.add(row.id());
                drained.computeIfAbsent(group, unused -> new ArrayList<>()).add(old);
            }
        }
        drained.values().forEach(rows -> judge(before, rows, (budget, group) -> checkDrain(budget, group, rows)));
        updated.values()
                .forEach(rows -> judge(before, rows, (budget, group) -> checkUpdate(entry, budget, group, rows)));
    }

    private static boolean isMarked(Allocation row) {
        return row.history().transition().migrate();
    }

    private static boolean isOfPacedDrain(AppliedEntry entry, Allocation row) {
        NodeRow node = entry.after().node(row.nodeId());
        Drain drain = node == null ? null : node.drains().current();
        return entry.command() instanceof Command.MarkAllocations mark
                && mark.trigger() == Evaluation.Trigger.NODE_DRAIN
                && drain != null
                && drain.forceTimeMs() > entry.after().logTimeMs();
    }

    /** Calls the rule if a serving allocation of a service is among those that are taken from one group. */
    private static void judge(StateView view, List<Allocation> taken, BiConsumer<JobBudget, TaskGroup> rule) {
        JobVersion job = view.job(taken.get(0).slot().job());
        if (job != null && !job.stopped() && job.spec().type() == JobType.SERVICE) {
            JobBudget budget = JobBudget.of(view, job.key());
            TaskGroup group = budget.groupOf(taken.get(0));
            if (group != null && taken.stream().anyMatch(budget::serves)) {
                rule.accept(budget, group);
            }
        }
    }

    private void checkDrain(JobBudget budget, TaskGroup group, List<Allocation> taken) {
        Predicate<Allocation> counts = row -> budget.serves(row) || isAilingByItself(budget, row);
        int countBefore = budget.names(group, counts).cardinality();
        int countAfter = budget.without(taken::contains).names(group, counts).cardinality();
        int lackingCount = group.count() - countAfter;
        findings.check(
                countAfter == countBefore
                        || lackingCount <= group.policies().migrate().maxParallel(),
                "PL31",
                "a drain leaves its group without " + lackingCount + " of " + group.count() + ", by taking",
                taken);
        findings.metIf(
                budget.live().stream().anyMatch(row -> JobBudget.isUnderWay(budget.view(), row.id())),
                EngineMark.DRAINED_BESIDE_MOVE);
    }

    /** Whether it is unhealthy, and neither a move nor the active deployment has put it in the place of another. */
    private static boolean isAilingByItself(JobBudget budget, Allocation row) {
        Allocation previous = budget.previousOf(row);
        return row.status().health() == Health.UNHEALTHY
                && budget.stays(row)
                && (previous == null || (previous.status().cause() != StopCause.MOVED && !budget.isOfDeployment(row)));
    }

    /** A planner cannot know of the newest failures, so only what updates, drains and moves have caused counts. */
    private void checkUpdate(AppliedEntry entry, JobBudget budget, TaskGroup group, List<Allocation> taken) {
        if (group.update().isNone()) {
            return;
        }
        BitSet lacking = budget.names(group, row -> taken.contains(row) || isDisrupted(entry, budget, row));
        lacking.andNot(budget.without(taken::contains).names(group, budget::serves));
        findings.check(
                lacking.cardinality() <= group.update().maxParallel(),
                "PL31",
                "an update leaves its group without " + lacking + ", beyond " + group.update() + ", by taking",
                taken);
    }

    private boolean isDisrupted(AppliedEntry entry, JobBudget budget, Allocation row) {
        Allocation after = entry.after().allocation(row.id());
        boolean isSurplus = after == null || after.status().cause() == StopCause.NOT_NEEDED;
        boolean isStarting = row.status().health() != Health.HEALTHY
                && (budget.isOfDeployment(row) || paced.contains(row.previous()));
        return !isSurplus && JobBudget.isConnected(budget.view(), row) && (isStarting || paced.contains(row.id()));
    }
}
