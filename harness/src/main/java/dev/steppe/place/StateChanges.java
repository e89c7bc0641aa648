package dev.steppe.place;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.Slot;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.MarkKind;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.place.PlaceResult.Noted;
import dev.steppe.place.PlaceResult.Placement;
import dev.steppe.place.PlaceResult.Stopped;
import dev.steppe.planner.Explanation;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares the state of a {@link ScratchRegion} before and after a plan was committed and its evaluation concluded. */
final class StateChanges {
    private final Plan plan;
    private final StateView before;
    private final StateView after;
    private final JobKey job;
    private final List<Evaluation> evaluations;

    /** {@code plan}: what was committed; it says which rows to look at. */
    StateChanges(Plan plan, StateView before, StateView after) {
        this.plan = plan;
        this.before = before;
        this.after = after;
        job = plan.job();
        evaluations = Arrays.stream(after.journal().evaluations())
                .filter(id -> before.evaluation(id) == null)
                .mapToObj(id -> Objects.requireNonNull(after.evaluation(id)))
                .toList();
    }

    PlaceResult of(Explanation explanation) {
        Evaluation concluded = Objects.requireNonNull(after.evaluation(plan.evalId()));
        return new PlaceResult(
                concluded.status(),
                explanation.counts().queued(),
                explanation.counts().desiredUpdates(),
                explanation.counts().preemptions(),
                placements(),
                marked(MarkKind.FOUND_NO_NODE).stream().map(Noted::id).toList(),
                plan.stops().stream().map(this::stopped).toList(),
                plan.updates().stream().map(Plan.InPlace::id).toList(),
                marked(MarkKind.DISCONNECTED),
                marked(MarkKind.RECONNECTED).stream().map(Noted::id).toList(),
                marked(MarkKind.FOLLOW_UP),
                deployment(),
                ended(),
                evaluations,
                concluded.failures(),
                explanation.nodes(),
                explanation.remedies());
    }

    private List<Placement> placements() {
        if (plan.places().isEmpty()) {
            return List.of();
        }
        Map<AllocationId, List<AllocationId>> preempted = new HashMap<>(); // never iterated
        for (Plan.Eviction eviction : plan.evictions()) {
            AllocationId by = row(eviction.id()).history().preemptedBy();
            if (by != null) {
                preempted.computeIfAbsent(by, _ -> new ArrayList<>()).add(eviction.id());
            }
        }
        List<Placement> placements = new ArrayList<>(plan.places().size());
        for (Allocation row : after.allocationsOfJob(job)) {
            if (before.allocation(row.id()) == null) {
                placements.add(new Placement(
                        row,
                        nameOf(row),
                        Objects.requireNonNull(after.node(row.nodeId())).node().name(),
                        preempted.getOrDefault(row.id(), List.of())));
            }
        }
        return Collections.unmodifiableList(placements);
    }

    /** Allocations of system jobs are printed with the job's name, others with its id. */
    private String nameOf(Allocation row) {
        JobVersion current = after.job(job);
        JobKey named = current != null && current.spec().type().isOnEveryNode()
                ? new JobKey(job.namespace(), current.spec().name())
                : job;
        return new Slot(named, row.slot().group(), row.slot().ordinal()).name();
    }

    private Stopped stopped(Plan.Stop stop) {
        Allocation row = row(stop.id());
        return new Stopped(row, stop.reason(), followUpOf(row));
    }

    private List<Noted> marked(MarkKind kind) {
        return plan.marks().stream()
                .filter(mark -> mark.kind() == kind)
                .map(mark -> new Noted(mark.id(), followUpOf(row(mark.id()))))
                .toList();
    }

    /** The position of the new evaluation that handles the allocation later; 0 = none. */
    private int followUpOf(Allocation row) {
        long id = row.history().followUpEvalId();
        for (int i = 0; id != 0 && i < evaluations.size(); i++) {
            if (evaluations.get(i).id() == id) {
                return i + 1;
            }
        }
        return 0;
    }

    private Allocation row(AllocationId id) {
        return Objects.requireNonNull(after.allocation(id));
    }

    /** The deployment that the plan created, or whose goals it changed; null if there is none. */
    private @Nullable Deployment deployment() {
        if (!plan.deployment().adjust().isEmpty()) {
            return after.deployment(plan.basis().deploymentId());
        }
        return after.deploymentsOfJob(job).stream()
                .filter(row -> before.deployment(row.id()) == null)
                .findFirst()
                .orElse(null);
    }

    /** The deployments that have another status now. */
    private List<Deployment> ended() {
        return after.deploymentsOfJob(job).stream()
                .filter(row -> {
                    Deployment old = before.deployment(row.id());
                    return old != null && old.status() != row.status();
                })
                .toList();
    }
}
