package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.DecisionFields;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.pipeline.RunEnds;
import dev.steppe.reconcile.AwaitedHandlers;
import dev.steppe.state.AllocationEdit;
import dev.steppe.state.StateTx;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Garbage collection. A named row is skipped unless it passes the {@link CollectionChecks} of the level. */
final class CollectionCommands {
    private final HistorySink history;

    CollectionCommands(HistorySink history) {
        this.history = history;
    }

    CommandOutcome collect(EntryTx entry, Command.Collect command) {
        StateTx state = entry.state();
        // Jobs first, so that the rows of a collected job can be collected in the same entry.
        CollectionChecks jobs = rules(entry, command);
        Set<JobKey> kept = new HashSet<>(); // look-up only
        boolean isDecided = state.follows(ApplyRule.LEADERS_DECIDE);
        // The leader names the jobs in the order of their rows, in which they are found without the index.
        for (JobKey key : isDecided ? command.jobs() : new TreeSet<>(command.jobs())) {
            JobVersion current = state.job(key);
            if (current != null && jobs.isCollectable(current)) {
                RunEnds.beforeRemoval(entry, current);
                state.purgeJob(key);
            } else if (current != null && isDecided) {
                kept.add(key); // The leader chose the job's rows only because it expected the job to go.
            }
        }
        List<AllocationId> silent = isDecided ? command.fields().get(DecisionFields.SILENT) : command.allocations();
        for (AllocationId id : silent) {
            AllocationEdit row = state.editAllocation(id);
            if (row != null && row.isShuttingDown() && jobs.hasEndedInSilence(row.record())) {
                JobVersion job = state.job(row.job());
                boolean isAwaited = AwaitedHandlers.isAwaited(row, job);
                AllocationRows.endShutdown(entry, row, ClientStatus.COMPLETE);
                if (job != null && isAwaited && entry.evaluationsLeft() > 0) {
                    entry.createEvaluation(job, Evaluation.Trigger.NODE_UPDATE, 0, 0);
                }
            }
        }
        CollectionChecks rules = rules(entry, command);
        List<Allocation> allocations = chosen(
                command.allocations(),
                state::allocation,
                row -> !kept.contains(row.slot().job()) && rules.isCollectable(row));
        List<CollectedAllocation> collected = withDetails(state, allocations);
        state.removeAllocations(allocations);
        VolumeClaims.forget(entry, allocations);
        history.collected(collected, entry.nowMs(), state.level());
        List<Evaluation> evaluations = chosen(
                command.evaluations(), state::evaluation, row -> !kept.contains(row.job()) && rules.isCollectable(row));
        state.removeEvaluations(evaluations);
        List<Deployment> deployments = chosen(command.deployments(), state::deployment, rules::isCollectable);
        state.removeDeployments(deployments);
        for (String nodeId : command.nodes()) {
            NodeRow row = state.node(nodeId);
            if (row != null && rules.isCollectable(row)) {
                if (state.follows(ApplyRule.COLLECTED_NODES_LOSE_SHUTDOWNS)) {
                    NodeCommands.loseShutdowns(entry, row);
                }
                NodeCommands.remove(entry, row);
            }
        }
        state.mark(entry.index(), entry.nowMs());
        return entry.done();
    }

    private List<CollectedAllocation> withDetails(StateTx state, List<Allocation> rows) {
        if (!history.keepsDetails()) {
            return rows.stream().map(CollectedAllocation::of).toList();
        }
        Map<JobKey, PlacingEvaluations> byJob = new TreeMap<>();
        List<CollectedAllocation> collected = new ArrayList<>();
        for (Allocation row : rows) {
            NodeRow node = state.node(row.nodeId());
            PlacingEvaluations evaluations =
                    byJob.computeIfAbsent(row.slot().job(), key -> new PlacingEvaluations(state.evaluationsOfJob(key)));
            collected.add(new CollectedAllocation(
                    row,
                    node == null ? "" : node.node().name(),
                    evaluations.of(row),
                    state.taskStates(row.id()),
                    state.allocationFields(row.id())));
        }
        return Collections.unmodifiableList(collected);
    }

    private static CollectionChecks rules(EntryTx entry, Command.Collect command) {
        return entry.state().follows(ApplyRule.LEADERS_DECIDE)
                ? new CollectionDecision(entry.state(), command.fields().get(DecisionFields.COLLECT_VIEW_INDEX))
                : new OldCollectionPolicy(entry.state(), command.cutoffs(), entry.nowMs());
    }

    /** Checks all rows before any is removed. */
    private static <I extends Comparable<I>, T> List<T> chosen(
            List<I> ids, Function<I, @Nullable T> rowOf, Predicate<T> isCollectable) {
        boolean isAscending = true; // Then no id is repeated.
        for (int i = 1; isAscending && i < ids.size(); i++) {
            isAscending = ids.get(i - 1).compareTo(ids.get(i)) < 0;
        }
        List<T> rows = new ArrayList<>();
        for (I id : isAscending ? ids : new LinkedHashSet<>(ids)) {
            T row = rowOf.apply(id);
            if (row != null && isCollectable.test(row)) {
                rows.add(row);
            }
        }
        return rows;
    }
}
