package dev.steppe.codec;

import dev.steppe.command.Command.CommitPlans;
import dev.steppe.command.Command.CommitPlans.Numbered;
import dev.steppe.command.PlanColumns;
import dev.steppe.command.sbe.CommitPlansDecoder;
import dev.steppe.command.sbe.CompactPlansDecoder;
import dev.steppe.command.sbe.CompactPlansEncoder;
import dev.steppe.command.sbe.MessageHeaderEncoder;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.model.placement.Plan.Basis;
import dev.steppe.model.placement.Plan.DeploymentChange;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The binary form of an entry with a plan that concludes its evaluation. Plans that only place allocations, which are
 * most of the log, are stored as differences to the row before: a placement takes about 8 bytes. The other plans follow
 * together, as {@link PlanCodec} writes them.
 */
final class CompactPlanCodec {
    /** Evaluation ids end with this many bits that count the evaluations of an entry. */
    private static final int ID_BITS = 16;

    private static final int IS_PLAIN = 1;
    private static final int CONCLUDES = 1 << 1;

    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WordTable names = new WordTable();
    private final WordTable nodes = new WordTable();
    private final WireWriter writer;
    private final WireReader reader;
    private final PlanCodec classic;
    private final WireCursor nested = new WireCursor();
    private final Last last = new Last();

    /** The values of the previous plan and of the previous placement. */
    private static final class Last {
        private long sequence;
        private long evalIndex;
        private long nodeSpecIndex;
        private int ordinal;
        private int score;
        private long conclusion;

        private void clear() {
            conclusion = 0;
            sequence = 0;
            evalIndex = 0;
            nodeSpecIndex = 0;
            score = 0;
        }
    }

    /** Creates a codec; {@code classic} writes and reads the plans that do more than place allocations. */
    CompactPlanCodec(PlanCodec classic) {
        this.classic = classic;
        UnsafeBuffer placeholder = new UnsafeBuffer(new byte[0]);
        writer = new WireWriter(placeholder);
        reader = new WireReader(placeholder);
    }

    void forLevel(int level) {
        writer.forLevel(level);
    }

    /** Whether the entry has this form: at level 0, no plan concludes anything. */
    static boolean isFor(CommitPlans command) {
        for (int i = 0; i < command.plans().size(); i++) {
            if (command.plans().get(i).plan().concludesAt() != 0) {
                return true;
            }
        }
        return false;
    }

    private void begin() {
        names.clear();
        nodes.clear();
        last.clear();
    }

    /** Writes {@code command}; returns the number of bytes. */
    int encode(CommitPlans command, MutableDirectBuffer buffer, int offset) {
        begin();
        writer.begin(
                buffer,
                new CompactPlansEncoder()
                        .wrapAndApplyHeader(buffer, offset, header)
                        .limit());
        writer.var(command.term()).var(command.plans().size());
        List<Numbered> rest = new ArrayList<>();
        for (int i = 0; i < command.plans().size(); i++) {
            Numbered numbered = command.plans().get(i);
            Plan plan = numbered.plan();
            boolean isPlain = isPlain(plan);
            writer.u8((isPlain ? IS_PLAIN : 0) | (plan.concludesAt() == 0 ? 0 : CONCLUDES));
            if (plan.concludesAt() != 0) {
                writer.var(plan.concludesAt() - last.conclusion);
                last.conclusion = plan.concludesAt();
            }
            if (isPlain) {
                put(numbered.sequence(), plan);
            } else {
                rest.add(numbered);
            }
        }
        int end = writer.offset();
        return end - offset + (rest.isEmpty() ? 0 : classic.encode(new CommitPlans(0, rest), buffer, end));
    }

    /** Whether the plan only places new allocations of the current version, without anything but amounts. */
    private static boolean isPlain(Plan plan) {
        Basis basis = plan.basis();
        return PlaceColumns.of(plan.places()).arePlain(basis.jobVersion())
                && PlanDetailCodec.isPlain(plan)
                && !plan.allAtOnce()
                && plan.deployment().isNone()
                && basis.deploymentId() == 0
                && basis.deploymentModifyIndex() == 0
                && plan.stops().isEmpty()
                && plan.updates().isEmpty();
    }

    private void put(long sequence, Plan plan) {
        Basis basis = plan.basis();
        long evalIndex = plan.evalId() >>> ID_BITS;
        writer.var(sequence - last.sequence)
                .var(evalIndex - last.evalIndex)
                .var(plan.evalId() & (1 << ID_BITS) - 1)
                .var(basis.jobCreateIndex() - evalIndex)
                .var(basis.jobVersion())
                .var(basis.placementIndex() - basis.jobCreateIndex());
        names.put(plan.job().namespace(), writer);
        names.put(plan.job().id(), writer);
        last.sequence = sequence;
        last.evalIndex = evalIndex;
        last.ordinal = -1;
        PlaceColumns places = PlaceColumns.of(plan.places());
        writer.var(places.size());
        for (int row = 0; row < places.size(); row++) {
            putPlace(places, row);
        }
    }

    private void putPlace(PlaceColumns places, int row) {
        names.put(places.group(row), writer);
        nodes.put(places.nodeId(row), writer);
        writer.var(places.nodeSpecIndex(row) - last.nodeSpecIndex)
                .var((long) places.ordinal(row) - last.ordinal - 1)
                .var((long) places.score(row) - last.score);
        last.nodeSpecIndex = places.nodeSpecIndex(row);
        last.ordinal = places.ordinal(row);
        last.score = places.score(row);
    }

    /** Reads the entry of {@code length} bytes that {@code cursor} has opened. */
    CommitPlans decode(WireCursor cursor, DirectBuffer buffer, int offset, int length) throws MalformedBytes {
        cursor.block(CompactPlansDecoder.BLOCK_LENGTH);
        begin();
        int headerBytes = MessageHeaderEncoder.ENCODED_LENGTH;
        reader.begin(buffer, offset + headerBytes, length - headerBytes);
        long term = reader.var();
        int planCount = reader.count(1);
        PlanColumns.Builder plans = new PlanColumns.Builder(planCount);
        List<Other> rest = new ArrayList<>();
        for (int i = 0; i < planCount; i++) {
            int flags = WireCursor.flags((short) reader.u8(), IS_PLAIN | CONCLUDES);
            long conclusion = (flags & CONCLUDES) == 0 ? 0 : takeConclusion();
            if ((flags & IS_PLAIN) == 0) {
                rest.add(new Other(i, conclusion));
            } else {
                takePlain(plans, i, conclusion);
            }
        }
        if (rest.isEmpty()) {
            reader.end();
        } else {
            insert(rest, plans, buffer);
        }
        if (last.conclusion == 0) {
            throw new MalformedBytes("no plan of a compact entry concludes its evaluation");
        }
        return new CommitPlans(term, plans.build());
    }

    /** A plan that is not plain: its position in the entry, and what it concludes. */
    private record Other(int place, long conclusion) {}

    private long takeConclusion() throws MalformedBytes {
        last.conclusion += reader.var();
        if (last.conclusion == 0) {
            throw new MalformedBytes("a plan is marked as concluding its evaluation, but its index is 0, before byte "
                    + reader.offset());
        }
        return last.conclusion;
    }

    private void insert(List<Other> rest, PlanColumns.Builder plans, DirectBuffer buffer) throws MalformedBytes {
        int lengthBytes = reader.restBytes();
        if (nested.open(buffer, reader.offset(), lengthBytes) != CommitPlansDecoder.TEMPLATE_ID) {
            throw new MalformedBytes(
                    "the non-compact plans of an entry are not a CommitPlans message, at byte " + reader.offset());
        }
        CommitPlans others = classic.decode(nested, buffer, reader.offset());
        if (others.term() != 0 || others.plans().size() != rest.size()) {
            throw new MalformedBytes(
                    others.plans().size() + " non-compact plans follow, but the entry announces " + rest.size());
        }
        for (int i = 0; i < rest.size(); i++) {
            Numbered numbered = others.plans().get(i);
            if (isPlain(numbered.plan())) {
                throw new MalformedBytes("a plan that has a compact form is among the non-compact plans");
            }
            Plan plan = numbered.plan().concludingAt(rest.get(i).conclusion());
            plans.set(rest.get(i).place(), new Numbered(numbered.sequence(), plan));
        }
    }

    private void takePlain(PlanColumns.Builder plans, int position, long conclusion) throws MalformedBytes {
        long sequence = last.sequence + reader.var();
        long evalIndex = last.evalIndex + reader.var();
        long number = reader.var();
        if (number < 0 || number >= 1 << ID_BITS || evalIndex >>> (Long.SIZE - ID_BITS) != 0) {
            throw new MalformedBytes("an evaluation id is out of range, before byte " + reader.offset());
        }
        long jobCreateIndex = evalIndex + reader.var();
        long jobVersion = reader.var();
        long placementIndex = jobCreateIndex + reader.var();
        JobKey job = WireCursor.jobKey(names.take(reader), names.take(reader));
        last.sequence = sequence;
        last.evalIndex = evalIndex;
        last.ordinal = -1;
        long evalId = evalIndex << ID_BITS | number;
        int placeCount = reader.count(5);
        if (placeCount == 1) {
            takePlace(plans.single(position, sequence, evalId, job, conclusion)
                    .basis(position, jobCreateIndex, jobVersion, placementIndex));
            return;
        }
        PlaceColumns.Builder places = new PlaceColumns.Builder(jobVersion, placeCount);
        for (int i = 0; i < placeCount; i++) {
            takePlace(places);
        }
        Plan plan = new Plan(
                evalId,
                job,
                new Basis(jobCreateIndex, jobVersion, placementIndex, 0, 0),
                false,
                places.build(),
                List.of(),
                List.of(),
                DeploymentChange.NONE,
                List.of(),
                List.of(),
                List.of(),
                conclusion);
        plans.set(position, new Numbered(sequence, plan));
    }

    private void takePlace(PlaceColumns.Builder places) throws MalformedBytes {
        if (reader.skipFourZeros()) { // The next allocation of the group on the same node, as most are.
            last.ordinal = number(last.ordinal + 1L);
        } else {
            names.take(reader);
            nodes.take(reader);
            last.nodeSpecIndex += reader.var();
            last.ordinal = number(last.ordinal + 1L + reader.var());
        }
        last.score = number(last.score + reader.var());
        places.add(names.latest(), last.ordinal, nodes.latest(), last.nodeSpecIndex, last.score);
    }

    private int number(long value) throws MalformedBytes {
        if (value != (int) value) {
            throw new MalformedBytes("a number exceeds 32 bits, before byte " + reader.offset());
        }
        return (int) value;
    }
}
