package dev.steppe.search.fleet;

import dev.steppe.model.job.Job;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.GoalTerms;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.move.Disruption;
import dev.steppe.search.fleet.FleetSearch.Execution;
import dev.steppe.search.fleet.FleetSearch.Request;
import dev.steppe.search.fleet.SearchAllocations.Cohort;
import dev.steppe.search.fleet.SearchAllocations.Entry;
import dev.steppe.state.StateView;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/** Which nodes and allocations a goal concerns, and which of these allocations may move. Immutable. */
final class Scope {
    private final SearchAllocations allocations;
    private final GoalTerms goal;
    private final @Nullable Execution execution;
    private final BitSet inPool = new BitSet();
    private final BitSet ready = new BitSet();

    /** Throws IllegalArgumentException if the goal's pool or namespace is unknown. */
    Scope(SearchAllocations allocations, Request request) {
        this.allocations = allocations;
        goal = request.goal();
        execution = request.execution();
        StateView view = allocations.view;
        boolean isWhole = goal.pool().isEmpty() || goal.pool().equals(Job.ALL_POOL);
        for (int node = 0; node < view.nodeCount(); node++) {
            NodeRow row = view.nodeAt(node);
            inPool.set(node, isWhole || row.node().nodePool().equals(goal.pool()));
            ready.set(node, inPool.get(node) && row.isReady());
        }
        if (!isWhole && inPool.isEmpty()) {
            throw new IllegalArgumentException("no node is in the pool \"" + goal.pool() + "\"; correct its name");
        } else if (!goal.namespace().isEmpty()
                && allocations.entries.stream().noneMatch(entry -> isInNamespace(entry.slot))
                && request.awaited().stream().noneMatch(row -> isInNamespace(row.slot()))) {
            throw new IllegalArgumentException(
                    "nothing runs in the namespace \"" + goal.namespace() + "\"; correct its name");
        }
    }

    boolean has(int node) {
        return inPool.get(node);
    }

    /** Whether the node is in the scope, and takes allocations. */
    boolean isReady(int node) {
        return ready.get(node);
    }

    private boolean isInNamespace(Allocation.Slot slot) {
        return goal.namespace().isEmpty() || slot.job().namespace().equals(goal.namespace());
    }

    /** Whether the goal concerns the live allocation. */
    boolean has(Entry entry) {
        return has(entry.home) && isInNamespace(entry.slot) && !entry.cohort.isOnEveryNode();
    }

    /** No live allocation moves. */
    void pinAll() {
        allocations.entries.forEach(entry -> entry.pin = entry.isWanted() ? null : Pin.UNCONCERNED);
    }

    /** Pins the live allocations that must stay; {@code waiting} is the job that needs room. */
    void pin(@Nullable JobKey waiting) {
        for (Cohort cohort : allocations.cohorts) {
            Pin ofGroup = cohort.sample == null
                    ? Pin.because("it is about to be stopped")
                    : cohort.work().version().key().equals(waiting)
                            ? Pin.UNCONCERNED
                            : Pin.of(cohort.job(), cohort.group());
            BitSet ordinals = new BitSet();
            BitSet doubled = new BitSet();
            for (Entry entry : cohort.members) {
                doubled.set(entry.slot.ordinal(), ordinals.get(entry.slot.ordinal()));
                ordinals.set(entry.slot.ordinal());
            }
            for (Entry entry : cohort.members) {
                if (!entry.isWanted()) {
                    entry.pin = !has(entry) ? Pin.UNCONCERNED : ofGroup != null ? ofGroup : pinOf(entry);
                }
                if (entry.pin == null && !entry.isWanted() && doubled.get(entry.slot.ordinal())) {
                    entry.pin = Pin.because("it runs beside another allocation of its name");
                }
                if (entry.pin == null && !entry.isWanted() && execution != null) {
                    CodedReason refusal = execution.refusals().apply(entry.live());
                    entry.pin = refusal == null ? null : Pin.because(refusal.text());
                }
            }
        }
    }

    private @Nullable Pin pinOf(Entry entry) {
        StateView view = allocations.view;
        if (!isReady(entry.home) && !goal.repairs() && goal.nodeCost() == 0) {
            return Pin.UNCONCERNED;
        } else if (!isReady(entry.home) && view.nodeAt(entry.home).status() != NodeStatus.READY) {
            return Pin.because("its node is not ready");
        }
        Pin pin = Pin.of(entry.live(), view);
        entry.isOutage = pin == null && Disruption.isOutage(view, entry.live());
        return entry.isOutage && !goal.allowsOutages() ? Pin.OUTAGE : pin;
    }
}
