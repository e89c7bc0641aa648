package dev.steppe.leader.node;

import dev.steppe.command.Command;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeRow.Eligibility;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.placement.History.Transition;
import dev.steppe.move.StoredMove;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateContent;
import dev.steppe.state.StateView;
import dev.steppe.worker.WorkerSessions;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Empties the draining nodes of its region ({@code engine/docs/operate/nodes.md#draining}): has services moved, marks
 * whatever else has to leave, and ends the drains of empty nodes. Time is log time. Owned by the leader agent.
 * Everything it needs is in the state, so that a new leader goes on where the last one stopped.
 */
public final class NodeDrainer {
    /** The most allocations, or nodes, in one proposal. */
    private static final int ROWS_MAX = 256;
    /** Changes within this time are handled together. */
    private static final long PAUSE_MS = 1_000;
    /** A proposal that no view shows after this long is repeated. */
    private static final long REPEAT_MS = 5_000;
    /** A node is not empty until clients report that its allocations ended, or this long after they were stopped. */
    private static final long ENDING_MAX_MS = 300_000;

    private static final Transition MOVE = new Transition(true, false, false, false);
    private static final Transition STOP = new Transition(true, false, false, true);

    private final Mover mover;
    private final TreeSet<String> draining = new TreeSet<>();
    /** Stopped allocations on draining nodes whose clients have not reported their end. */
    private final TreeSet<AllocationId> ending = new TreeSet<>();
    /** Allocations that were proposed to leave, and nodes whose drain was proposed to end: when to repeat it. */
    private final TreeMap<AllocationId, Long> proposed = new TreeMap<>();

    private final TreeMap<String, Long> finishing = new TreeMap<>();
    private Set<JobKey> waitingJobs = Set.of();
    private @Nullable StateView view;
    private boolean hasNewDrain;
    private long notBeforeMs;
    private long nextMs = Long.MAX_VALUE;

    /** Moves the allocations of services off draining nodes. */
    @FunctionalInterface
    public interface Mover {
        /** Proposes moves for these allocations; returns the log time at which to call again. */
        long move(
                StateView view,
                SortedMap<JobKey, SortedSet<AllocationId>> leaving,
                long nowMs,
                Consumer<Command> proposals);
    }

    /** A drainer that does not lead yet. */
    public NodeDrainer(Mover mover) {
        this.mover = mover;
    }

    /** This server leads: goes on with every drain that the view shows. */
    public void start(StateView newView, long nowMs, Consumer<Command> proposals) {
        stop();
        view = newView;
        findAll(newView);
        run(newView, nowMs, proposals);
    }

    /** This server no longer leads: forgets everything. */
    public void stop() {
        draining.clear();
        ending.clear();
        proposed.clear();
        finishing.clear();
        waitingJobs = Set.of();
        view = null;
        notBeforeMs = 0;
        nextMs = Long.MAX_VALUE;
    }

    /** A new view was published; views come in order, some may be missing. */
    public void published(StateView newView, long nowMs, Consumer<Command> proposals) {
        StateView before = view;
        if (before == null || newView.index() <= before.index()) {
            return;
        }
        view = newView;
        boolean isWhole = newView.journal().sinceIndex() > before.index() || newView.level() != before.level();
        if (isWhole) {
            findAll(newView);
        }
        if (isWhole || isConcerned(newView)) {
            wake();
            onTime(nowMs, proposals);
        }
    }

    /** Looks at the drains again as soon as the pause after the last round allows. */
    public void wake() {
        nextMs = Math.min(nextMs, notBeforeMs);
    }

    /** Called when the time of {@link #nextDeadlineMs()} has come. */
    public void onTime(long nowMs, Consumer<Command> proposals) {
        if (view != null && nowMs >= nextMs) {
            run(view, nowMs, proposals);
        }
    }

    /** Log time of the next call to {@link #onTime}; {@code Long.MAX_VALUE} = none. */
    public long nextDeadlineMs() {
        return nextMs;
    }

    private void findAll(StateView newView) {
        draining.clear();
        for (int ordinal = 0; ordinal < newView.nodeCount(); ordinal++) {
            NodeRow row = newView.nodeAt(ordinal);
            if (row.eligibility() == Eligibility.DRAINING) {
                draining.add(row.node().id());
            }
        }
        hasNewDrain = true;
    }

    /**
     * Finds the stopped allocations on draining nodes. No index has them, so this reads all allocations, once for all
     * drains that began during a pause between rounds.
     */
    private void findEnding(StateView newView) {
        hasNewDrain = false;
        ending.clear();
        StateContent content = newView.content();
        int ordinal = content.allocationFrom(0);
        while (ordinal != StateContent.NONE) {
            follow(content.allocationCursorAt(ordinal), newView);
            ordinal = content.allocationFrom(ordinal + 1);
        }
    }

    /**
     * Notes a stopped allocation that a drain awaits. A worker with a session never starts an allocation that was
     * stopped before its claim, so no drain awaits that allocation.
     */
    private void follow(AllocationCursor row, StateView newView) {
        if (isEnding(row.status())
                && draining.contains(row.nodeId())
                && (row.isShuttingDown() || WorkerSessions.openIndex(newView, row.nodeId()) == 0)) {
            ending.add(row.id());
        }
    }

    private static boolean isEnding(Allocation.Status status) {
        return status.desired() != Allocation.DesiredStatus.RUN
                && !status.client().isTerminal();
    }

    /** Whether the latest changes concern a drain. Most do not, and there is rarely a draining node. */
    private boolean isConcerned(StateView newView) {
        boolean isConcerned = false;
        for (int ordinal : newView.journal().nodeOrdinals()) {
            NodeRow row = newView.nodeAt(ordinal);
            if (row.eligibility() == Eligibility.DRAINING) {
                hasNewDrain |= draining.add(row.node().id());
                isConcerned = true;
            }
        }
        if (draining.isEmpty()) {
            return false;
        }
        for (AllocationCursor row = newView.journal().allocationCursor(); row.next(); ) {
            follow(row, newView);
            isConcerned |= waitingJobs.contains(row.job()) || (!ending.isEmpty() && ending.contains(row.id()));
        }
        return isConcerned
                || newView.journal().jobs().stream().anyMatch(waitingJobs::contains)
                || newView.journal().keys().stream().anyMatch(StoredMove::isKey);
    }

    private void run(StateView current, long nowMs, Consumer<Command> proposals) {
        nextMs = Long.MAX_VALUE;
        draining.removeIf(nodeId -> !isDraining(current.node(nodeId)));
        if (draining.isEmpty() || !current.follows(ApplyRule.DRAINS_EMPTY_NODES)) {
            ending.clear();
            proposed.clear();
            finishing.clear();
            waitingJobs = Set.of();
            nextMs = mover.move(current, Collections.emptySortedMap(), nowMs, proposals);
            return;
        }
        notBeforeMs = nowMs + PAUSE_MS;
        if (hasNewDrain) {
            findEnding(current);
        }
        proposed.entrySet().removeIf(entry -> entry.getValue() <= nowMs || hasLeft(current.cursorAt(entry.getKey())));
        finishing.entrySet().removeIf(entry -> entry.getValue() <= nowMs || !draining.contains(entry.getKey()));
        DrainRound round = new DrainRound(current, nowMs, proposed.keySet(), endingNodes(current, nowMs));
        for (String nodeId : draining) {
            NodeRow row = current.node(nodeId);
            if (row != null) {
                round.visit(row);
            }
        }
        if (current.follows(ApplyRule.REPLICAS_SHARE_ONE_BUDGET)) {
            long dueMs = mover.move(current, round.waiting, nowMs, proposals);
            nextMs = Math.min(nextMs, Math.max(notBeforeMs, dueMs));
        } else {
            round.spare();
        }
        waitingJobs = round.waitingJobs();
        mark(round.moving, MOVE, nowMs, proposals);
        mark(round.stopping, STOP, nowMs, proposals);
        List<String> empty = round.emptyNodes.stream()
                .filter(nodeId -> !finishing.containsKey(nodeId))
                .toList();
        inBatches(empty, part -> proposals.accept(new Command.FinishDrain(part)));
        empty.forEach(nodeId -> finishing.put(nodeId, nowMs + REPEAT_MS));
        nextMs = Math.min(nextMs, round.nextForceMs());
        proposed.values().forEach(repeatMs -> nextMs = Math.min(nextMs, repeatMs));
        finishing.values().forEach(repeatMs -> nextMs = Math.min(nextMs, repeatMs));
    }

    private static boolean isDraining(@Nullable NodeRow row) {
        return row != null && row.eligibility() == Eligibility.DRAINING;
    }

    private static boolean hasLeft(@Nullable AllocationCursor row) {
        return row == null || row.isTerminal() || row.transition().migrate();
    }

    /** The nodes on which clients are still stopping allocations. */
    private Set<String> endingNodes(StateView current, long nowMs) {
        TreeSet<String> nodeIds = new TreeSet<>();
        ending.removeIf(id -> {
            AllocationCursor row = current.cursorAt(id);
            return row == null || !isEnding(row.status()) || row.history().modifyTimeMs() + ENDING_MAX_MS <= nowMs;
        });
        for (AllocationId id : ending) {
            AllocationCursor row = current.cursorAt(id);
            NodeRow node = row == null ? null : current.node(row.nodeId());
            if (row != null && node != null && node.status() != NodeStatus.DOWN) {
                nodeIds.add(row.nodeId());
                nextMs = Math.min(nextMs, row.history().modifyTimeMs() + ENDING_MAX_MS);
            }
        }
        return nodeIds;
    }

    private void mark(List<AllocationId> ids, Transition transition, long nowMs, Consumer<Command> proposals) {
        ids.forEach(id -> proposed.put(id, nowMs + REPEAT_MS));
        inBatches(ids, part -> proposals.accept(new Command.MarkAllocations(part, transition, Trigger.NODE_DRAIN)));
    }

    private static <T> void inBatches(List<T> rows, Consumer<List<T>> proposal) {
        for (int from = 0; from < rows.size(); from += ROWS_MAX) {
            proposal.accept(rows.subList(from, Math.min(rows.size(), from + ROWS_MAX)));
        }
    }
}
