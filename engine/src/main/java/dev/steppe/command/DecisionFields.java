package dev.steppe.command;

import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import java.util.List;

/**
 * The fields in which a command carries what the leader has decided, and the view on which it did so
 * ({@code engine/docs/internals/apply-levels.md#the-leader-decides}). A command without a view has seen no row.
 */
public final class DecisionFields {
    private static final String ACTION = "follow the decisions of its leader";

    private static final FieldType<AllocationId> ID = FieldType.of(
            (id, out) -> out.var(id.term()).var(id.sequence()), in -> new AllocationId(in.var(), in.var()));

    private static final FieldType<Trigger> TRIGGER =
            FieldType.oneOf(List.of(Trigger.NODE_UPDATE, Trigger.ALLOC_FAILURE, Trigger.RECONNECT));

    private static final FieldType<Evaluated> EVALUATED_TYPE = FieldType.of(
            (evaluated, out) -> {
                ID.put(evaluated.id(), out);
                TRIGGER.put(evaluated.trigger(), out);
            },
            in -> new Evaluated(ID.take(in), TRIGGER.take(in)));

    /** The fields of {@link Command.Report} and {@link Command.SyncSession}. */
    static final FieldSet OF_REPORTS = new FieldSet("a report");

    /** The index of the view on which {@link #EVALUATED} was decided. */
    public static final Field<Long> REPORT_VIEW_INDEX =
            OF_REPORTS.declare(1, FieldType.LONG, 0L, Field.TAGGED_LEVEL, ACTION);

    /** The allocations whose reports or claims evaluate their jobs, if they change anything. */
    public static final Field<List<Evaluated>> EVALUATED =
            OF_REPORTS.declare(2, EVALUATED_TYPE.list(), List.of(), Field.TAGGED_LEVEL, ACTION);

    /** The fields of {@link Command.Collect}. */
    static final FieldSet OF_COLLECTIONS = new FieldSet("a collection");

    /** The index of the oldest view on which a row of the collection was chosen. */
    public static final Field<Long> COLLECT_VIEW_INDEX =
            OF_COLLECTIONS.declare(1, FieldType.LONG, 0L, Field.TAGGED_LEVEL, ACTION);

    /** Allocations that are shutting down, and count as complete although their clients have not reported that. */
    public static final Field<List<AllocationId>> SILENT =
            OF_COLLECTIONS.declare(2, ID.list(), List.of(), Field.TAGGED_LEVEL, ACTION);

    /** The report of this allocation evaluates its job, with NODE_UPDATE, ALLOC_FAILURE or RECONNECT. */
    public record Evaluated(AllocationId id, Trigger trigger) {}

    private DecisionFields() {}
}
