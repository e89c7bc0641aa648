package dev.steppe.reconcile;

import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.reconcile.ReconcileResult.Placement;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Compares the desired state of a SYSTEM or SYSBATCH job on every node with its allocations; see
 * {@code engine/docs/jobs/system-jobs.md}. Every ready node in the job's datacenters and pool should run each name of
 * each group.
 */
public final class SystemReconciler {
    private SystemReconciler() {}

    /**
     * The changes for the job. Equal inputs give equal results. Costs a visit to every node for each name, and a query
     * of {@code check} for each allocation to place.
     *
     * @param evaluations the stored evaluations of the job, which record when operators submitted or evaluated it
     */
    public static SystemReconcileResult reconcile(
            ReconcileInput input, SystemNodes systemNodes, NodeCheck check, List<Evaluation> evaluations) {
        JobVersion job = input.job();
        if (job == null || job.stopped()) {
            return new SystemReconcileResult(Reconciler.reconcile(input), Collections.emptySortedMap(), List.of(), "");
        }
        DeploymentContext context = DeploymentContext.of(job, input.stable(), input.deployments(), input.rules());
        ReconcileDraft draft = new ReconcileDraft();
        draft.markStoppedAsLost(input);
        long requestIndex = Stream.concat(evaluations.stream(), Stream.of(input.evaluation()))
                .filter(evaluation -> evaluation.trigger() == Evaluation.Trigger.JOB_REGISTER)
                .mapToLong(Evaluation::createIndex)
                .reduce(job.indexes().jobModifyIndex(), Math::max);
        boolean runsOnce = job.spec().type().runsToCompletion();
        Function<TaskGroup, SystemGroupReconciler> reconciler = group -> new SystemGroupReconciler(
                input, runsOnce ? group.withUpdate(Update.NONE) : group, context, draft, requestIndex);
        Map<String, SystemGroupReconciler> groups = new LinkedHashMap<>();
        job.spec().groups().forEach(group -> groups.put(group.name(), reconciler.apply(group)));
        for (int position = 0; position < input.allocations().count(); position++) {
            Allocation allocation = input.allocations().record(position);
            groups.computeIfAbsent(allocation.slot().group(), name -> reconciler.apply(removedGroup(name)))
                    .classify(allocation, systemNodes);
        }
        List<NodeRow> nodes = systemNodes.nodes().stream()
                .filter(node -> node.isReady() && systemNodes.isCandidate(node))
                .toList();
        boolean mayDeploy = groups.values().stream().anyMatch(group -> group.update.mayBegin())
                && nodes.stream().allMatch(systemNodes::tellsHealth);
        check.free(List.copyOf(draft.stops));
        groups.values().forEach(group -> group.evaluate(nodes, check));
        boolean isCreated = mayDeploy && groups.values().stream().anyMatch(SystemGroupReconciler::needsDeployment);
        return result(groups.values(), context, draft, isCreated);
    }

    private static TaskGroup removedGroup(String name) {
        return TaskGroup.of(name, 0).withUpdate(Update.NONE);
    }

    private static SystemReconcileResult result(
            Collection<SystemGroupReconciler> groups, DeploymentContext context, ReconcileDraft draft, boolean begins) {
        boolean isComplete = true;
        SortedMap<String, Integer> queued = new TreeMap<>();
        List<Placement> waiting = new ArrayList<>();
        for (SystemGroupReconciler step : groups) {
            isComplete &= step.add(begins);
            queued.put(step.group.name(), step.waiting.size());
            waiting.addAll(step.waiting);
        }
        draft.places.addAll(waiting);
        List<String> ruledOut = groups.stream()
                .filter(SystemGroupReconciler::isRuledOut)
                .map(step -> step.group.name())
                .sorted()
                .toList();
        String blockedNodeId = waiting.isEmpty() ? "" : waiting.get(0).onlyNodeId();
        return new SystemReconcileResult(draft.result(context, isComplete), queued, ruledOut, blockedNodeId);
    }
}
