package dev.steppe.fsm;

import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.field.Fields;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStateKeys;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import org.jspecify.annotations.Nullable;

/** The checks of requests with reports, before they are proposed; null means that a request passes. */
final class ReportRules {
    private ReportRules() {}

    static @Nullable Refusal report(Command.Report command, ValidationContext context) {
        return command.isBatch()
                ? Refusal.of(RefusalCode.COMMAND_UNREADABLE, "only the leader collects reports; send one for each node")
                : ofRequest(command.nodes().get(0), command.fields());
    }

    static @Nullable Refusal sync(Command.SyncSession command, ValidationContext context) {
        return ofRequest(command.reported(), command.fields());
    }

    static @Nullable Refusal ownNode(Command.Report command, NodeScope scope) {
        Refusal refusal = null;
        for (int i = 0; refusal == null && i < command.nodes().size(); i++) {
            refusal = scope.checkNode(command.nodes().get(i).nodeId());
        }
        return refusal;
    }

    private static @Nullable Refusal ofRequest(NodeReport report, Fields fields) {
        if (fields.has(DecisionFields.REPORT_VIEW_INDEX)
                || fields.has(DecisionFields.EVALUATED)
                || fields.has(DecisionFields.HEIRS)) {
            return Refusal.of(RefusalCode.COMMAND_UNREADABLE, "only the leader decides on evaluations; leave that out");
        }
        int statusCount = 0;
        int statesCount = 0;
        Refusal refusal = CommandRules.name("node id", report.nodeId());
        for (int i = 0; refusal == null && i < report.items().size(); i++) {
            ReportItem item = report.items().get(i);
            statusCount += item.hasStatus() ? 1 : 0;
            statesCount += item.taskStates() == null ? 0 : 1;
            refusal = ofItem(item);
        }
        return refusal != null ? refusal : CommandRules.rows("allocations", Math.max(statusCount, statesCount));
    }

    /**
     * Checks the sizes of the message and the task states. Apply stores task states unread, and a few compact bytes can
     * expand to a long text.
     */
    private static @Nullable Refusal ofItem(ReportItem item) {
        int messageChars = item.message().length();
        if (messageChars > ReportItem.MESSAGE_MAX_CHARS) {
            return Refusal.of(RefusalCode.NAME_TOO_LONG, "message", messageChars, ReportItem.MESSAGE_MAX_CHARS);
        }
        PackedTaskStates states = item.taskStates();
        int jsonBytes = states == null || states.isNone() ? 0 : states.jsonBytes();
        if (jsonBytes >= 0 && jsonBytes <= TaskStateKeys.VALUE_MAX_BYTES) {
            return null;
        }
        String fault = jsonBytes < 0
                ? " are malformed; send them as JSON"
                : " have " + jsonBytes + " bytes as JSON; they may have at most " + TaskStateKeys.VALUE_MAX_BYTES;
        return Refusal.of(RefusalCode.COMMAND_UNREADABLE, "the task states of " + item.id() + fault);
    }
}
