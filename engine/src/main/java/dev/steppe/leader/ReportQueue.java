package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.NodesReported;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.Heir;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reports of clients that are about to be proposed. While one entry with reports is on its way, the reports that arrive
 * wait, and go together in the next one: many nodes then cost few entries, and a single report waits for nobody. Each
 * is answered when it was applied. From level 4 on they carry the task states too. Owned by the leader agent.
 */
final class ReportQueue {
    /** The most reports that may wait. */
    private static final int WAITING_MAX = 16_384;

    private static final int WAITING_MAX_BYTES = 32 << 20;
    /** An upper bound of the bytes of one allocation in an entry. */
    private static final int ROW_BYTES = 64;

    /**
     * Only an array of at least this size inherits room on a client's node. A client's start takes far longer than a
     * plan, so a hand-over pays only where a planner would read many allocations.
     */
    private static final int HEIR_COUNT_MIN = 256;

    /** The most allocations that one report places. */
    private static final int HEIRS_MAX = 256;

    private final Proposals proposals;

    private final LeaderTasks tasks;
    private final int bytesMax;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private boolean isProposed;

    private record Waiting(long requestId, NodeReport report, int sizeBytes, Consumer<Answer> onResponse) {}

    /** {@code bytesMax}: longest command with the reports of several nodes. */
    ReportQueue(Proposals proposals, LeaderTasks tasks, int bytesMax) {
        this.proposals = proposals;
        this.tasks = tasks;
        this.bytesMax = bytesMax;
    }

    int waitingCount() {
        return waiting.size();
    }

    /** Whether the next report should be refused as {@code Busy}. */
    boolean isFull() {
        return waiting.size() >= WAITING_MAX || waitingBytes >= WAITING_MAX_BYTES;
    }

    /** Queues a report that was validated. */
    void add(long requestId, NodeReport report, Consumer<Answer> onResponse) {
        int sizeBytes = sizeBytes(report);
        waiting.addLast(new Waiting(requestId, report, sizeBytes, onResponse));
        waitingBytes += sizeBytes;
    }

    /** Whether the report is certainly short enough for an entry. */
    boolean fits(NodeReport report) {
        return sizeBytes(report) <= bytesMax;
    }

    /** An upper bound of the bytes in an entry. */
    private static int sizeBytes(NodeReport report) {
        int sizeBytes = ROW_BYTES + 3 * report.nodeId().length();
        for (int i = 0; i < report.items().size(); i++) {
            ReportItem item = report.items().get(i);
            PackedTaskStates states = item.taskStates();
            sizeBytes += item.hasStatus() ? ROW_BYTES + 3 * item.message().length() : 0;
            sizeBytes += states == null ? 0 : ROW_BYTES + states.lengthBytes();
        }
        return sizeBytes;
    }

    /**
     * Proposes the waiting reports, unless earlier reports are in flight; returns the number of reports.
     *
     * @param view the newest view, on which the evaluations of the reports are decided
     * @param level at which a command that is proposed now will be applied
     */
    int doWork(StateView view, int level) {
        int proposedCount = 0;
        while (!waiting.isEmpty() && !isProposed) {
            isProposed = ApplyRule.REPORTS_SHARE_ENTRIES.holdsAt(level);
            List<Waiting> batch = next(level);
            proposedCount += batch.size();
            propose(batch, view, level);
        }
        return proposedCount;
    }

    /** Removes the first report, and those after it that can share its entry. */
    private List<Waiting> next(int level) {
        List<Waiting> batch = new ArrayList<>();
        boolean isShared = mayShare(waiting.getFirst(), level);
        int sizeBytes = 0;
        do {
            sizeBytes += waiting.getFirst().sizeBytes();
            batch.add(waiting.removeFirst());
        } while (isShared
                && !waiting.isEmpty()
                && sizeBytes + waiting.getFirst().sizeBytes() <= bytesMax
                && mayShare(waiting.getFirst(), level));
        waitingBytes -= sizeBytes;
        return batch;
    }

    /** Below level 4, no form of an entry has the messages of several nodes. */
    private static boolean mayShare(Waiting waiter, int level) {
        return ApplyRule.TASK_STATES_ARE_A_COLUMN.holdsAt(level)
                || (ApplyRule.REPORTS_SHARE_ENTRIES.holdsAt(level)
                        && !waiter.report().has(ReportItem.MESSAGE));
    }

    private void propose(List<Waiting> batch, StateView view, int level) {
        List<NodeReport> reports = batch.stream().map(Waiting::report).toList();
        for (NodeReport report : reports) {
            tasks.beforeReport(report);
        }
        Command.Report command =
                reports.size() == 1 ? Command.Report.of(reports.get(0)) : Command.Report.batch(reports);
        if (ApplyRule.LEADERS_DECIDE.holdsAt(level)) {
            command = withHeirs(ReportPolicy.decided(command, view, view.index()));
        }
        proposals.propose(command, new BatchHandler(batch));
        for (NodeReport report : reports) {
            if (!report.hasOnlyStates()) { // A node that returns is awaited until it has reported a status.
                tasks.afterReport(report.nodeId());
            }
        }
    }

    /**
     * Adds the heirs of the freed room to the command. The queue does not track an array's hand-overs, so it needs no
     * outcome.
     */
    private Command.Report withHeirs(Command.Report command) {
        List<Heir> heirs = new ArrayList<>(0);
        for (NodeReport report : command.nodes()) {
            heirs.addAll(tasks.dispatcher().heirsOf(report, HEIRS_MAX, HEIR_COUNT_MIN));
        }
        return heirs.isEmpty()
                ? command
                : new Command.Report(
                        command.nodes(),
                        command.isBatch(),
                        command.fields().with(DecisionFields.HEIRS, List.copyOf(heirs)));
    }

    /** Answers the clients whose reports were in one entry. */
    private final class BatchHandler implements Proposals.OutcomeHandler {
        private final List<Waiting> batch;

        private BatchHandler(List<Waiting> batch) {
            this.batch = batch;
        }

        @Override
        public void applied(CommandOutcome outcome) {
            isProposed = false;
            for (Waiting waiter : batch) {
                String nodeId = waiter.report().nodeId();
                boolean isUnknown = outcome instanceof NodesReported all
                        && all.unknownNodeIds().contains(nodeId)
                        && !waiter.report().hasOnlyStates();
                waiter.onResponse()
                        .accept(
                                isUnknown
                                        ? new Refused(
                                                waiter.requestId(), Refusal.of(RefusalCode.NODE_NOT_FOUND, nodeId))
                                        : Responses.applied(waiter.requestId(), outcome));
            }
        }

        @Override
        public void lost(Proposals.Loss loss, String reason) {
            isProposed = false;
            batch.forEach(waiter -> waiter.onResponse().accept(Responses.lost(waiter.requestId(), loss, reason)));
        }
    }
}
