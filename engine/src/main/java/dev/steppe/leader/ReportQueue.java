package dev.steppe.leader;

import dev.steppe.command.Command.ReportAllocations;
import dev.steppe.command.Command.ReportNodes;
import dev.steppe.command.CommandOutcome;
import dev.steppe.command.CommandOutcome.NodesReported;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reports of clients that are about to be proposed. While one entry with reports is on its way, the reports that arrive
 * wait, and go together in the next one: many nodes then cost few entries, and a single report waits for nobody. Each
 * is answered when it was applied. Owned by the leader agent.
 */
final class ReportQueue {
    /** Reports that may wait. */
    private static final int WAITING_MAX = 16_384;
    /** An upper bound of the bytes of one allocation in an entry. */
    private static final int ROW_BYTES = 64;

    private final Proposals proposals;

    private final LeaderTasks tasks;
    private final int bytesMax;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private boolean isProposed;

    private record Waiting(long requestId, ReportAllocations report, Consumer<Answer> onResponse) {
        /** An upper bound of the bytes in an entry. */
        private int sizeBytes() {
            return ROW_BYTES * (1 + report.reports().size())
                    + 3 * report.nodeId().length();
        }
    }

    /** {@code bytesMax}: longest command with the reports of several nodes. */
    ReportQueue(Proposals proposals, LeaderTasks tasks, int bytesMax) {
        this.proposals = proposals;
        this.tasks = tasks;
        this.bytesMax = bytesMax;
    }

    /** Whether the next report should be refused as {@code Busy}. */
    boolean isFull() {
        return waiting.size() >= WAITING_MAX;
    }

    /** Queues a report that was validated. */
    void add(long requestId, ReportAllocations report, Consumer<Answer> onResponse) {
        waiting.addLast(new Waiting(requestId, report, onResponse));
    }

    /**
     * Proposes what waits, unless earlier reports are on their way; returns the number of reports.
     *
     * @param level at which a command that is proposed now will be applied
     */
    int doWork(int level) {
        int proposedCount = 0;
        while (!waiting.isEmpty() && !isProposed) {
            isProposed = ApplyRule.REPORTS_SHARE_ENTRIES.holdsAt(level);
            List<Waiting> batch = next(isProposed ? bytesMax : 0);
            proposedCount += batch.size();
            propose(batch);
        }
        return proposedCount;
    }

    /** Removes the first report, and those after it that fit into {@code limitBytes} with it. */
    private List<Waiting> next(int limitBytes) {
        List<Waiting> batch = new ArrayList<>();
        int sizeBytes = 0;
        do {
            sizeBytes += waiting.getFirst().sizeBytes();
            batch.add(waiting.removeFirst());
        } while (!waiting.isEmpty() && sizeBytes + waiting.getFirst().sizeBytes() <= limitBytes);
        return batch;
    }

    private void propose(List<Waiting> batch) {
        List<ReportAllocations> reports = batch.stream().map(Waiting::report).toList();
        reports.forEach(tasks::beforeReport);
        proposals.propose(reports.size() == 1 ? reports.get(0) : new ReportNodes(reports), new BatchHandler(batch));
        reports.forEach(report -> tasks.afterReport(report.nodeId()));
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
                        && all.unknownNodeIds().contains(nodeId);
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
