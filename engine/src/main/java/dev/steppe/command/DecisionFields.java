package dev.steppe.command;

import dev.steppe.model.field.Field;
import dev.steppe.model.field.FieldSet;
import dev.steppe.model.field.FieldType;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import java.util.List;

/**
 * The fields in which a command carries what the leader has decided, and the view on which it did so
 * ({@code engine/docs/internals/apply-levels.md#the-leader-decides}). With a view index of 0, every row counts as
 * changed since that view.
 */
public final class DecisionFields {
    static final String ACTION = "follow the decisions of its leader";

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

    private static final FieldType<List<Integer>> NUMBERS = FieldType.NUMBER.list();

    private static final FieldType<LostParts> LOST_PARTS_TYPE = FieldType.of(
            (lost, out) -> {
                Resources limits = lost.limits();
                out.text(lost.nodeId())
                        .var(limits.cpuMhz())
                        .var(limits.memoryMb())
                        .var(limits.diskMb());
                NUMBERS.put(lost.cores(), out);
                FieldType.TEXTS.put(lost.devices(), out);
            },
            in -> new LostParts(
                    in.text(),
                    new Resources(in.number(), in.number(), in.number()),
                    NUMBERS.take(in),
                    FieldType.TEXTS.take(in)));

    /** The fields of {@link Command.Report} and {@link Command.SyncSession}. */
    static final FieldSet OF_REPORTS = new FieldSet("a report");

    /** The index of the view on which {@link #EVALUATED} was decided. */
    public static final Field<Long> REPORT_VIEW_INDEX =
            OF_REPORTS.declare(1, FieldType.LONG, 0L, Field.TAGGED_LEVEL, ACTION);

    /** The allocations whose reports or claims evaluate their jobs, if they change anything. */
    public static final Field<List<Evaluated>> EVALUATED =
            OF_REPORTS.declare(2, EVALUATED_TYPE.list(), List.of(), Field.TAGGED_LEVEL, ACTION);

    /** Whether a {@link Command.SyncSession} closes its session. The worker decides that. */
    public static final Field<Boolean> CLOSES =
            OF_REPORTS.declare(3, FieldType.FLAG, false, Field.TAGGED_LEVEL, "close the sessions of workers");

    /** How many more allocations the worker of a {@link Command.SyncSession} would start than it claims. */
    public static final Field<Integer> SPARE_STARTS =
            OF_REPORTS.declare(4, FieldType.NUMBER, 0, Field.TAGGED_LEVEL, "hand freed room on");

    /** The jobs that get the capacity which the reported ends free, in order. */
    public static final Field<List<Heir>> HEIRS =
            OF_REPORTS.declare(5, Heir.TYPE.list(), List.of(), Field.TAGGED_LEVEL, "hand freed room on");

    /** The fields of {@link Command.Collect}. */
    static final FieldSet OF_COLLECTIONS = new FieldSet("a collection");

    /** The index of the oldest view on which a row of the collection was chosen. */
    public static final Field<Long> COLLECT_VIEW_INDEX =
            OF_COLLECTIONS.declare(1, FieldType.LONG, 0L, Field.TAGGED_LEVEL, ACTION);

    /** Allocations that are shutting down, and count as complete although their clients have not reported that. */
    public static final Field<List<AllocationId>> SILENT =
            OF_COLLECTIONS.declare(2, ID.list(), List.of(), Field.TAGGED_LEVEL, ACTION);

    /** The options of {@link Command.RegisterNodes}. */
    static final FieldSet OF_REGISTRATIONS = new FieldSet("a registration");

    /**
     * The parts that nodes have certainly lost. On a node whose client detects its size, nothing else causes an
     * eviction.
     */
    public static final Field<List<LostParts>> LOST_PARTS =
            OF_REGISTRATIONS.declare(1, LOST_PARTS_TYPE.list(), List.of(), Field.TAGGED_LEVEL, ACTION);

    /** Whether a worker's call registers the nodes. That may be a late call, so it opens no closed session. */
    public static final Field<Boolean> OF_WORKER =
            OF_REGISTRATIONS.declare(2, FieldType.FLAG, false, Field.TAGGED_LEVEL, "close the sessions of workers");

    /**
     * The allocations of the node must fit into {@code limits} and into its named amounts, and must hold none of these
     * cores and devices.
     *
     * @param devices each as {@code GROUP/INSTANCE}
     */
    public record LostParts(String nodeId, Resources limits, List<Integer> cores, List<String> devices) {
        /** Takes ordered copies. */
        public LostParts {
            cores = List.copyOf(cores);
            devices = List.copyOf(devices);
        }
    }

    /** The report of this allocation evaluates its job, with NODE_UPDATE, ALLOC_FAILURE or RECONNECT. */
    public record Evaluated(AllocationId id, Trigger trigger) {}

    private DecisionFields() {}
}
