package dev.steppe.worker;

import dev.steppe.apply.ApplyTx;
import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.AllocationCursor;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Commands of a worker's session ({@code engine/docs/embed/workers.md}). A claim is the first report of an allocation,
 * made before its start. The log orders it with every stop: an allocation is either claimed first, and its successor
 * then waits for its end, or it is stopped first, and never starts.
 *
 * <p>A closed session changes the status of its node, and leaves the eligibility to the operator. The node is
 * initializing while its work ends, then down, and ready when the next session opens.
 */
public final class SessionCommands {
    private static final String FORGOTTEN = "its worker began a new session without it";
    private static final String NEVER_CLAIMED = "its worker left before it started";

    /** Applies other commands in the entry of a session's command. */
    public interface NestedCommands {
        CommandOutcome report(Command.Report reports);

        CommandOutcome setStatus(Command.SetNodeStatus status);
    }

    private SessionCommands() {}

    public static CommandOutcome open(ApplyTx entry, Command.OpenSession command, NestedCommands nested) {
        String nodeId = command.nodeId();
        NodeRow node = entry.state().node(nodeId);
        String key = WorkerSessions.TABLE.storedKey(nodeId);
        if (node == null) {
            return entry.refused(RefusalCode.NODE_NOT_FOUND, nodeId);
        } else if (!KeyValue.refusal(key).isEmpty()) {
            return entry.refused(RefusalCode.NODE_INVALID, KeyValue.refusal(key));
        } else if (WorkerSessions.isOpen(entry.state(), nodeId, command.session())) {
            return entry.done();
        } else if (!WorkerSessions.mayOpen(entry.state(), nodeId, command.seenIndex())) {
            return entry.refused(RefusalCode.SESSION_NOT_OPEN, command.session(), nodeId);
        }
        Set<AllocationId> kept = new HashSet<>(command.kept()); // look-up only
        List<ReportItem> losses = NodeWork.startedOn(node, entry.state())
                .filter(row -> !kept.contains(row.id()))
                .map(row -> ReportItem.ended(row.id(), Allocation.Outcome.LOST).withMessage(FORGOTTEN))
                .toList();
        if (losses.size() > entry.evaluationsLeft()) {
            return entry.refused(RefusalCode.TOO_MANY_NODES_CHANGE, 1, losses.size());
        }
        entry.state().putKeyValue(key, Opaque.of(command.session()), entry.index());
        CommandOutcome outcome = nested.report(Command.Report.of(nodeId, losses));
        if (WorkerSessions.isClosed(entry.state(), nodeId)) {
            entry.state().dropKeyValue(WorkerSessions.CLOSED.storedKey(nodeId), entry.index());
            return nested.setStatus(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.READY));
        }
        return outcome;
    }

    public static CommandOutcome sync(ApplyTx entry, Command.SyncSession command, NestedCommands nested) {
        String nodeId = command.reported().nodeId();
        NodeRow node = entry.state().node(nodeId);
        if (node == null || !WorkerSessions.isOpen(entry.state(), nodeId, command.session())) {
            return entry.refused(RefusalCode.SESSION_NOT_OPEN, command.session(), nodeId);
        }
        List<ReportItem> reports = new ArrayList<>();
        for (ReportItem report : command.reported().items()) {
            AllocationCursor row = entry.state().cursorAt(report.id());
            // An end is final, but a late call must not undo a newer health.
            if (report.client().isTerminal() || (row != null && row.modifyIndex() <= command.seenIndex())) {
                reports.add(report);
            }
        }
        if (command.fields().get(DecisionFields.CLOSES)) {
            node = close(entry, node, reports);
        }
        History.Tasks started = new History.Tasks(0, false, Math.max(1, entry.nowMs()));
        for (AllocationId id : command.claimed()) {
            Allocation row = entry.state().allocation(id);
            if (row != null && NodeWork.awaitsStart(row, node)) {
                reports.add(new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN, started));
            }
        }
        CommandOutcome outcome =
                nested.report(new Command.Report(List.of(new NodeReport(nodeId, reports)), false, command.fields()));
        boolean hasLeft = node.status() == NodeStatus.INITIALIZING
                && WorkerSessions.isClosed(entry.state(), nodeId)
                && entry.state().liveCountOn(node.ordinal()) == 0
                && entry.state().shuttingDownOn(node.ordinal()).isEmpty();
        return hasLeft ? nested.setStatus(new Command.SetNodeStatus(List.of(nodeId), NodeStatus.DOWN)) : outcome;
    }

    /**
     * Adds the loss of all unclaimed work to {@code reports}, and returns the node's new row. That row is newer than
     * the leader's view, so each loss evaluates its job.
     */
    private static NodeRow close(ApplyTx entry, NodeRow node, List<ReportItem> reports) {
        String nodeId = node.node().id();
        entry.state().putKeyValue(WorkerSessions.CLOSED.storedKey(nodeId), Opaque.NONE, entry.index());
        NodeStatus status = node.status() == NodeStatus.READY ? NodeStatus.INITIALIZING : node.status();
        entry.state().putNode(node.node(), status, entry.index());
        for (Allocation row : NodeWork.wantedOn(node, entry.state())) {
            if (!row.isReported()) {
                reports.add(ReportItem.ended(row.id(), Allocation.Outcome.LOST).withMessage(NEVER_CLAIMED));
            }
        }
        return Objects.requireNonNull(entry.state().node(nodeId));
    }
}
