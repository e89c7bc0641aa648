package dev.steppe.codec;

import dev.steppe.command.Command.Report;
import dev.steppe.command.Command.SyncSession;
import dev.steppe.command.NodeReport;
import dev.steppe.command.NodeReport.States;
import dev.steppe.command.ReportItem;
import dev.steppe.command.sbe.ReportAllocationsDecoder;
import dev.steppe.command.sbe.ReportAllocationsDecoder.ReportsDecoder;
import dev.steppe.model.field.Fields;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PackedTaskStates;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * The forms that reports have below level 5, in the log and on links. A report is written in the first form that can
 * express it. These bytes never change. Stateless, any thread.
 *
 * <pre>
 * form                    level   nodes     content
 * ReportAllocations (SBE) 0       one       statuses
 * ReportNodes             1       a batch   statuses
 * ReportWithMessages      3       one       statuses, then messages
 * ReportWithStates        4       one       statuses, then messages, then task states
 * ReportNodesWithStates   4       a batch   the same
 * </pre>
 */
public final class OldReportForms {
    static final int NODES_CODE = 20;
    static final int WITH_MESSAGES_CODE = 60;
    static final int SYNC_CODE = 81;
    static final int WITH_STATES_CODE = 90;
    static final int NODES_WITH_STATES_CODE = 91;

    private static final ValueCodec<List<AllocationId>> IDS = BasicCodecs.ALLOCATION_ID.rows();

    private static final ValueCodec<List<ReportItem>> STATUSES = ValueCodec.<ReportItem>of(
                    (item, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(item.id(), out);
                        EnumCodec.CLIENT_STATUS.put(item.client(), out);
                        EnumCodec.HEALTH.put(item.health(), out);
                        HistoryCodecs.TASKS.put(spelledTasks(item), out);
                    },
                    in -> itemOf(
                            BasicCodecs.ALLOCATION_ID.take(in),
                            EnumCodec.CLIENT_STATUS.take(in),
                            EnumCodec.HEALTH.take(in),
                            HistoryCodecs.TASKS.take(in)))
            .rows();

    private static final ValueCodec<List<States>> STATES = ValueCodec.<States>of(
                    (states, out) -> {
                        BasicCodecs.ALLOCATION_ID.put(states.id(), out);
                        PlacementCodecs.TASK_STATES.put(states.packed(), out);
                    },
                    in -> new States(BasicCodecs.ALLOCATION_ID.take(in), PlacementCodecs.TASK_STATES.take(in)))
            .rows();

    private static final ValueCodec<List<NodeReport>> NODES = ValueCodec.<NodeReport>of(
                    (report, out) -> STATUSES.put(report.items(), out.text(report.nodeId())),
                    in -> new NodeReport(in.text(), STATUSES.take(in)))
            .rows();

    private static final ValueCodec<List<NodeReport>> NODES_WITH_STATES = ValueCodec.<NodeReport>of(
                    OldReportForms::putWithStates, OldReportForms::takeNodeWithStates)
            .rows();

    private OldReportForms() {}

    /**
     * The summary of the item's tasks in the old forms, where a {@code runningSinceMs} of -1, -2 or -3 spells its
     * ending. Below level 4, apply knows no endings, and stores this summary.
     */
    public static History.Tasks spelledTasks(ReportItem item) {
        Outcome ending = item.ending();
        History.Tasks tasks = item.tasks();
        return ending == null
                ? tasks
                : new History.Tasks(
                        tasks.finishedAtMs(), tasks.hasSucceeded(), -1L - ReportItem.ENDINGS.indexOf(ending));
    }

    private static ReportItem itemOf(AllocationId id, ClientStatus client, Health health, History.Tasks spelled) {
        long position = -1 - spelled.runningSinceMs();
        if (!client.isTerminal() || position < 0 || position > ReportItem.ENDINGS.indexOf(Outcome.LOST)) {
            return new ReportItem(id, client, health, spelled);
        }
        return new ReportItem(
                id,
                client,
                health,
                new History.Tasks(spelled.finishedAtMs(), spelled.hasSucceeded(), 0),
                Fields.NONE.with(ReportItem.ENDING, Optional.of(ReportItem.ENDINGS.get((int) position))));
    }

    static boolean canState(Report command) {
        return command.firstFieldAbove(ValueWriter.UNTAGGED_LEVEL) == null;
    }

    static boolean canState(SyncSession command) {
        NodeReport report = command.reported();
        return command.fields().isEmpty()
                && report.firstAbove(ValueWriter.UNTAGGED_LEVEL) == null
                && !report.has(ReportItem.TASK_STATES);
    }

    /** Writes the report, and returns the end of the message. */
    static int encode(CommandWriter writer, Report command, MutableDirectBuffer buffer, int offset) {
        boolean hasStates = command.has(ReportItem.TASK_STATES);
        boolean isPlain = !hasStates && !command.has(ReportItem.MESSAGE);
        if (command.isBatch()) {
            return isPlain
                    ? writer.rare(NODES_CODE, NODES::put, command.nodes(), buffer, offset)
                    : writer.rare(NODES_WITH_STATES_CODE, NODES_WITH_STATES::put, command.nodes(), buffer, offset);
        }
        NodeReport report = command.nodes().get(0);
        if (isPlain) {
            return writer.reportAllocations(report, buffer, offset);
        }
        return hasStates
                ? writer.rare(WITH_STATES_CODE, OldReportForms::putWithStates, report, buffer, offset)
                : writer.rare(WITH_MESSAGES_CODE, OldReportForms::putWithMessages, report, buffer, offset);
    }

    /** Writes a sync. A worker's form has a message for each status, even if all are empty. */
    static void putSync(SyncSession command, ValueWriter out) {
        NodeReport report = command.reported();
        out.text(command.session()).var(command.seenIndex());
        putStatuses(report.nodeId(), report.items(), true, out);
        IDS.put(command.claimed(), out);
    }

    private static void putWithMessages(NodeReport report, ValueWriter out) {
        putStatuses(report.nodeId(), report.items(), true, out);
    }

    private static void putWithStates(NodeReport report, ValueWriter out) {
        List<ReportItem> statuses = new ArrayList<>(report.items().size());
        List<States> states = new ArrayList<>(report.items().size());
        for (ReportItem item : report.items()) {
            if (item.hasStatus()) {
                statuses.add(item);
            }
            PackedTaskStates packed = item.taskStates();
            if (packed != null) {
                states.add(new States(item.id(), packed));
            }
        }
        putStatuses(report.nodeId(), statuses, report.has(ReportItem.MESSAGE), out);
        STATES.put(states, out);
    }

    private static void putStatuses(String nodeId, List<ReportItem> statuses, boolean hasMessages, ValueWriter out) {
        STATUSES.put(statuses, out.text(nodeId));
        BasicCodecs.TEXTS.put(
                hasMessages ? statuses.stream().map(ReportItem::message).toList() : List.of(), out);
    }

    /** Reads the message {@code ReportAllocations} that the cursor has opened. */
    static Report decode(WireCursor cursor, DirectBuffer buffer, int offset) throws MalformedBytes {
        ReportAllocationsDecoder message = new ReportAllocationsDecoder()
                .wrapAndApplyHeader(buffer, offset, cursor.block(ReportAllocationsDecoder.BLOCK_LENGTH));
        int rowCount = cursor.rows(message, ReportsDecoder.sbeBlockLength());
        ReportsDecoder rows = message.reports();
        List<ReportItem> items = new ArrayList<>(rowCount);
        for (int i = 0; i < rowCount; i++) {
            rows.next();
            items.add(new ReportItem(
                    new AllocationId(rows.term(), rows.sequence()),
                    EnumCodec.CLIENT_STATUS.constant(rows.client()),
                    EnumCodec.HEALTH.constant(rows.health())));
        }
        String nodeId = cursor.text(message);
        List<History.Tasks> tasks =
                cursor.value(message, HistoryCodecs.REPORTED, Collections.nCopies(rowCount, History.Tasks.UNHEARD));
        cursor.end(message);
        if (tasks.size() != rowCount) {
            throw new MalformedBytes(
                    "an entry has the tasks of " + tasks.size() + " allocations, but " + rowCount + " reports");
        }
        for (int i = 0; i < rowCount; i++) {
            ReportItem item = items.get(i);
            items.set(i, itemOf(item.id(), item.client(), item.health(), tasks.get(i)));
        }
        return Report.of(nodeId, items);
    }

    static Report takeNodes(WireReader in) throws MalformedBytes {
        return Report.batch(NODES.take(in));
    }

    static Report takeWithMessages(WireReader in) throws MalformedBytes {
        return Report.of(in.text(), takeStatuses(in));
    }

    static Report takeWithStates(WireReader in) throws MalformedBytes {
        return Report.of(takeNodeWithStates(in));
    }

    static Report takeNodesWithStates(WireReader in) throws MalformedBytes {
        return Report.batch(NODES_WITH_STATES.take(in));
    }

    static SyncSession takeSync(WireReader in) throws MalformedBytes {
        return new SyncSession(in.text(), in.var(), new NodeReport(in.text(), takeStatuses(in)), IDS.take(in));
    }

    private static NodeReport takeNodeWithStates(WireReader in) throws MalformedBytes {
        return NodeReport.of(in.text(), takeStatuses(in), STATES.take(in));
    }

    /** Reads the statuses and their messages. The two lists need not be equally long. */
    private static List<ReportItem> takeStatuses(WireReader in) throws MalformedBytes {
        List<ReportItem> statuses = STATUSES.take(in);
        List<String> messages = BasicCodecs.TEXTS.take(in);
        List<ReportItem> items = messages.isEmpty() ? statuses : new ArrayList<>(statuses);
        for (int i = 0; i < Math.min(items.size(), messages.size()); i++) {
            items.set(i, items.get(i).withMessage(messages.get(i)));
        }
        return items;
    }
}
