package dev.steppe.codec;

import dev.steppe.command.Command.Report;
import dev.steppe.command.Command.SyncSession;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.model.field.Field;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import org.agrona.MutableDirectBuffer;

/**
 * The form of {@link Report} and {@link SyncSession} from level 5 on. Readers of earlier levels get one of the
 * {@link OldReportForms}. Stateless, any thread.
 */
final class ReportCodec {
    static final int REPORT_CODE = 110;
    static final int SYNC_CODE = 111;

    /** Client status and health share a byte, so that an item without fields is no longer than in the old forms. */
    private static final int HEALTH_CODES = 4;

    private static final FieldsCodec ITEM_FIELDS = FieldsCodec.of(ReportItem.FIELDS);
    private static final FieldsCodec COMMAND_FIELDS = FieldsCodec.of(Report.FIELDS);
    private static final ValueCodec<List<AllocationId>> IDS = BasicCodecs.ALLOCATION_ID.rows();

    private static final ValueCodec<List<ReportItem>> ITEMS = ValueCodec.<ReportItem>of(
                    ReportCodec::putItem, ReportCodec::takeItem)
            .rows();

    private static final ValueCodec<NodeReport> NODE = ValueCodec.of(
            (report, out) -> ITEMS.put(report.items(), out.text(report.nodeId())),
            in -> new NodeReport(in.text(), ITEMS.take(in)));

    private static final ValueCodec<List<NodeReport>> NODES = NODE.rows();

    static final ValueCodec<Report> REPORT = ValueCodec.of(
            (command, out) -> {
                out.flag(command.isBatch());
                if (command.isBatch()) {
                    NODES.put(command.nodes(), out);
                } else {
                    NODE.put(command.nodes().get(0), out);
                }
                COMMAND_FIELDS.put(command.fields(), out);
            },
            in -> in.flag()
                    ? new Report(NODES.take(in), true, COMMAND_FIELDS.take(in))
                    : new Report(List.of(NODE.take(in)), false, COMMAND_FIELDS.take(in)));

    static final ValueCodec<SyncSession> SYNC = ValueCodec.of(
            (command, out) -> {
                NODE.put(command.reported(), out.text(command.session()).var(command.seenIndex()));
                IDS.put(command.claimed(), out);
                COMMAND_FIELDS.put(command.fields(), out);
            },
            in -> new SyncSession(in.text(), in.var(), NODE.take(in), IDS.take(in), COMMAND_FIELDS.take(in)));

    private ReportCodec() {}

    /** Writes the report, and returns the end of the message. */
    static int encode(CommandWriter writer, Report command, MutableDirectBuffer buffer, int offset) {
        return writer.level() < Field.TAGGED_LEVEL && OldReportForms.canState(command)
                ? OldReportForms.encode(writer, command, buffer, offset)
                : writer.rare(REPORT_CODE, REPORT::put, command, buffer, offset);
    }

    /** Writes the sync, and returns the end of the message. */
    static int encodeSync(CommandWriter writer, SyncSession command, MutableDirectBuffer buffer, int offset) {
        return writer.level() < Field.TAGGED_LEVEL && OldReportForms.canState(command)
                ? writer.rare(OldReportForms.SYNC_CODE, OldReportForms::putSync, command, buffer, offset)
                : writer.rare(SYNC_CODE, SYNC::put, command, buffer, offset);
    }

    private static void putItem(ReportItem item, ValueWriter out) {
        BasicCodecs.ALLOCATION_ID.put(item.id(), out);
        out.var((long) HEALTH_CODES * EnumCodec.CLIENT_STATUS.code(item.client())
                + EnumCodec.HEALTH.code(item.health()));
        HistoryCodecs.TASKS.put(item.tasks(), out);
        ITEM_FIELDS.put(item.fields(), out);
    }

    private static ReportItem takeItem(WireReader in) throws MalformedBytes {
        AllocationId id = BasicCodecs.ALLOCATION_ID.take(in);
        int code = in.number();
        return new ReportItem(
                id,
                EnumCodec.CLIENT_STATUS.constant(Math.floorDiv(code, HEALTH_CODES)),
                EnumCodec.HEALTH.constant(Math.floorMod(code, HEALTH_CODES)),
                HistoryCodecs.TASKS.take(in),
                ITEM_FIELDS.take(in));
    }
}
