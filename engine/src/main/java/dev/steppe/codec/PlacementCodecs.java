package dev.steppe.codec;

import dev.steppe.model.field.Fields;
import dev.steppe.model.job.AmountRules;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationFields;
import dev.steppe.model.placement.Blockage;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.GroupFailure;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.PackedTaskStates;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.reason.ReleasedSpelling;
import java.util.List;
import java.util.SortedMap;

/** Codecs of allocations, and of evaluations with their placement failures. */
public final class PlacementCodecs {
    private static final ValueCodec<List<Integer>> CORE_IDS = BasicCodecs.NUMBER.rows();
    private static final ValueCodec<SortedMap<String, Integer>> COUNTS = BasicCodecs.NUMBER.byName();
    private static final ValueCodec<SortedMap<String, Integer>> FILTERED =
            ReasonCodecs.counts(ReleasedSpelling.FILTERED);
    private static final ValueCodec<SortedMap<String, Integer>> EXHAUSTED =
            ReasonCodecs.counts(ReleasedSpelling.EXHAUSTED);
    private static final ValueCodec<List<String>> MISSING =
            ReasonCodecs.spelled(ReleasedSpelling.MISSING).rows();
    private static final ValueCodec<String> STOP_CAUSE = ReasonCodecs.spelled(ReleasedSpelling.STOP);
    private static final ValueCodec<SortedMap<String, Boolean>> CLASSES = BasicCodecs.FLAG.byName();

    private static final ValueCodec<List<Held.Port>> PORTS = ValueCodec.<Held.Port>of(
                    (port, out) -> out.text(port.label())
                            .var(port.number())
                            .var(port.to())
                            .text(port.address())
                            .flag(port.shared()),
                    in -> new Held.Port(in.text(), in.number(), in.number(), in.text(), in.flag()))
            .rows();

    private static final ValueCodec<List<Held.Device>> DEVICES = ValueCodec.<Held.Device>of(
                    (device, out) -> {
                        out.text(device.task()).text(device.group());
                        BasicCodecs.TEXTS.put(device.instances(), out);
                        out.var(device.thousandths());
                    },
                    in -> new Held.Device(in.text(), in.text(), BasicCodecs.TEXTS.take(in), in.number()))
            .rows();

    /** Written before the number of ports if named amounts come first. */
    private static final int HAS_AMOUNTS = -1;

    private static final ValueCodec<SortedMap<String, Long>> AMOUNTS = ValueCodec.<Long>of(
                    (amount, out) -> out.var(amount), WireReader::var)
            .byName();

    /** Ports, cores and devices of an allocation; one byte if there are none. */
    public static final ValueCodec<Held> HELD = ValueCodec.<Held>of(
                    (held, out) -> {
                        if (held.hasAmounts()) {
                            AMOUNTS.put(held.amounts().toMap(), out.var(HAS_AMOUNTS));
                            AMOUNTS.put(held.limits().toMap(), out);
                        }
                        PORTS.put(held.ports(), out);
                        CORE_IDS.put(held.cores(), out);
                        DEVICES.put(held.devices(), out);
                        out.var(held.memoryMaxMb());
                    },
                    PlacementCodecs::takeHeld)
            .unless(Held.NONE);

    private static final ValueCodec<GroupFailure.Detail> DETAIL = ValueCodec.<GroupFailure.Detail>of(
                    (detail, out) -> {
                        out.var(detail.nodesInPool());
                        COUNTS.put(detail.availableIn(), out);
                        COUNTS.put(detail.classFiltered(), out);
                        COUNTS.put(detail.classExhausted(), out);
                    },
                    in -> new GroupFailure.Detail(in.number(), COUNTS.take(in), COUNTS.take(in), COUNTS.take(in)))
            .unless(GroupFailure.Detail.NONE);

    /** Why groups found no node. */
    static final ValueCodec<List<GroupFailure>> FAILURES = ValueCodec.<GroupFailure>of(
                    (failure, out) -> {
                        out.text(failure.group())
                                .var(failure.unplacedCount())
                                .var(failure.nodesEvaluated())
                                .var(failure.nodesFiltered())
                                .var(failure.nodesExhausted());
                        FILTERED.put(failure.filteredBy(), out);
                        EXHAUSTED.put(failure.exhaustedBy(), out);
                        DETAIL.put(failure.detail(), out);
                    },
                    in -> new GroupFailure(
                            in.text(),
                            in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            FILTERED.take(in),
                            EXHAUSTED.take(in),
                            DETAIL.take(in)))
            .rows();

    /** Marks that the age of a blockage follows. Below level 2 the text in this place is always empty. */
    private static final String AGE_FOLLOWS = "since";

    /** The capacity changes that would wake a blocked evaluation; one byte if unknown. */
    static final ValueCodec<Blockage> BLOCKAGE = ValueCodec.<Blockage>of(
                    (blockage, out) -> {
                        CLASSES.put(blockage.classes(), out);
                        out.flag(blockage.escaped());
                        MISSING.put(blockage.missing(), out);
                        boolean hasAge = !blockage.since().equals(Blockage.Since.UNKNOWN);
                        out.text(hasAge ? AGE_FOLLOWS : "");
                        if (hasAge) {
                            out.var(blockage.since().evalId())
                                    .var(blockage.since().logTimeMs());
                        }
                        BasicCodecs.RESOURCES.put(blockage.least(), out);
                    },
                    in -> {
                        SortedMap<String, Boolean> classes = CLASSES.take(in);
                        boolean escaped = in.flag();
                        List<String> missing = MISSING.take(in);
                        String marker = in.text();
                        Blockage.Since since =
                                marker.isEmpty() ? Blockage.Since.UNKNOWN : new Blockage.Since(in.var(), in.var());
                        if (!marker.equals(since.equals(Blockage.Since.UNKNOWN) ? "" : AGE_FOLLOWS)) {
                            throw new MalformedBytes(
                                    "a blockage has an invalid marker for its age, before byte " + in.offset());
                        }
                        return new Blockage(classes, escaped, missing, BasicCodecs.RESOURCES.take(in), since);
                    })
            .unless(Blockage.NONE);

    /** An allocation: its id, then everything else. */
    public static final ValueCodec<Allocation> ALLOCATION =
            ValueCodec.of(PlacementCodecs::putAllocation, PlacementCodecs::takeAllocation);

    /** An evaluation. */
    public static final ValueCodec<Evaluation> EVALUATION =
            ValueCodec.of(PlacementCodecs::putEvaluation, PlacementCodecs::takeEvaluation);

    /** The optional fields of a stored allocation. */
    public static final ValueCodec<Fields> ALLOCATION_FIELDS = FieldsCodec.of(AllocationFields.SET);

    /** Task states, undecoded. */
    public static final ValueCodec<PackedTaskStates> TASK_STATES =
            ValueCodec.of((states, out) -> out.bytes(states.bytes()), in -> PackedTaskStates.wrap(in.bytes()));

    /** Task states with the indexes of the entries that created and last changed them. */
    public static final ValueCodec<TaskStatesRow> TASK_STATES_ROW = ValueCodec.of(
            (row, out) -> {
                TASK_STATES.put(row.states(), out);
                out.var(row.createIndex()).var(row.modifyIndex() - row.createIndex());
            },
            in -> {
                PackedTaskStates states = TASK_STATES.take(in);
                long createIndex = in.var();
                return new TaskStatesRow(states, createIndex, createIndex + in.var());
            });

    private PlacementCodecs() {}

    private static void putAllocation(Allocation row, ValueWriter out) {
        BasicCodecs.ALLOCATION_ID.put(row.id(), out);
        out.job(row.slot().job()).text(row.slot().group()).var(row.slot().ordinal());
        out.node(row.nodeId());
        out.var(row.origin().jobCreateIndex())
                .var(row.origin().jobVersion())
                .var(row.origin().deploymentId())
                .flag(row.origin().canary());
        BasicCodecs.RESOURCES.put(row.resources(), out);
        BasicCodecs.ALLOCATION_ID.putOptional(row.previous(), out);
        out.var(row.score());
        out.constant(EnumCodec.DESIRED_STATUS, row.status().desired())
                .constant(EnumCodec.CLIENT_STATUS, row.status().client())
                .constant(EnumCodec.HEALTH, row.status().health());
        STOP_CAUSE.put(row.status().description(), out);
        if (out.isHash()) {
            putHistory(row, out);
            putIndexes(row, out);
        } else {
            putIndexes(row, out);
            putHistory(row, out);
        }
    }

    private static void putIndexes(Allocation row, ValueWriter out) {
        out.var(row.createIndex()).var(row.modifyIndex());
    }

    private static void putHistory(Allocation row, ValueWriter out) {
        HELD.put(row.held(), out);
        HistoryCodecs.HISTORY.put(row.history(), out);
    }

    private static Allocation takeAllocation(WireReader in) throws MalformedBytes {
        return new Allocation(
                BasicCodecs.ALLOCATION_ID.take(in),
                new Allocation.Slot(in.job(), in.text(), in.number()),
                in.node(),
                new Allocation.Origin(in.var(), in.var(), in.var(), in.flag()),
                BasicCodecs.RESOURCES.take(in),
                BasicCodecs.ALLOCATION_ID.takeOptional(in),
                in.number(),
                Allocation.Status.of(
                        in.constant(EnumCodec.DESIRED_STATUS),
                        in.constant(EnumCodec.CLIENT_STATUS),
                        in.constant(EnumCodec.HEALTH),
                        STOP_CAUSE.take(in)),
                in.var(),
                in.var(),
                HELD.take(in),
                HistoryCodecs.HISTORY.take(in));
    }

    private static void putEvaluation(Evaluation row, ValueWriter out) {
        out.var(row.id()).job(row.job()).var(row.priority());
        out.constant(EnumCodec.TRIGGER, row.trigger()).constant(EnumCodec.EVALUATION_STATUS, row.status());
        out.var(row.waitUntilMs()).var(row.deploymentId()).var(row.snapshotIndex());
        if (out.isHash()) {
            putSubject(row, out);
            FAILURES.put(row.failures(), out);
            BLOCKAGE.put(row.blockage(), out);
            putIndexes(row, out);
        } else {
            FAILURES.put(row.failures(), out);
            putIndexes(row, out);
            putSubject(row, out);
            BLOCKAGE.put(row.blockage(), out);
        }
    }

    private static void putIndexes(Evaluation row, ValueWriter out) {
        out.var(row.createIndex()).var(row.modifyIndex());
    }

    private static void putSubject(Evaluation row, ValueWriter out) {
        out.constant(EnumCodec.JOB_TYPE, row.type()).text(row.nodeId());
    }

    private static Evaluation takeEvaluation(WireReader in) throws MalformedBytes {
        return new Evaluation(
                in.var(),
                in.job(),
                in.number(),
                in.constant(EnumCodec.TRIGGER),
                in.constant(EnumCodec.EVALUATION_STATUS),
                in.var(),
                in.var(),
                in.var(),
                FAILURES.take(in),
                in.var(),
                in.var(),
                in.constant(EnumCodec.JOB_TYPE),
                in.text(),
                BLOCKAGE.take(in));
    }

    private static Held takeHeld(WireReader in) throws MalformedBytes {
        int startOffset = in.offset();
        if (in.var() != HAS_AMOUNTS) {
            return new Held(PORTS.take(in.moveTo(startOffset)), CORE_IDS.take(in), DEVICES.take(in), in.number());
        }
        NamedAmounts amounts = takeAmounts(in);
        NamedAmounts limits = takeAmounts(in);
        if (amounts.isEmpty() && limits.isEmpty()) {
            throw new MalformedBytes("named amounts are announced and missing before byte " + in.offset());
        }
        return new Held(PORTS.take(in), CORE_IDS.take(in), DEVICES.take(in), in.number(), amounts, limits);
    }

    private static NamedAmounts takeAmounts(WireReader in) throws MalformedBytes {
        SortedMap<String, Long> amounts = AMOUNTS.take(in);
        if (amounts.size() > AmountRules.NAMES_MAX || amounts.containsValue(0L)) {
            throw new MalformedBytes(
                    "there are too many named amounts, or one of them is 0, before byte " + in.offset());
        }
        return NamedAmounts.of(amounts);
    }
}
