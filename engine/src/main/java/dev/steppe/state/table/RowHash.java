package dev.steppe.state.table;

import dev.steppe.codec.BasicCodecs;
import dev.steppe.codec.EnumCodec;
import dev.steppe.codec.HistoryCodecs;
import dev.steppe.codec.JobCodecs;
import dev.steppe.codec.NodeCodecs;
import dev.steppe.codec.PlacementCodecs;
import dev.steppe.codec.RolloutCodecs;
import dev.steppe.codec.ValueCodec;
import dev.steppe.codec.ValueWriter;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Drains;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.model.rollout.StagedSpec;
import dev.steppe.state.page.Cells;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * Computes 64-bit hashes of rows from their fields, equal in every process
 * ({@code engine/docs/internals/invariants.md#determinism}): no identity hashes, no hash order. {@code codec} lists the
 * fields and their order; the specification of a job enters by its own hash.
 */
public final class RowHash implements ValueWriter {
    // Steele, Lea, Flood: Fast Splittable Pseudorandom Number Generators (2014), the finaliser of SplitMix64.
    private static final long GAMMA = 0x9E3779B97F4A7C15L;
    private static final long MIX_1 = 0xBF58476D1CE4E5B9L;
    private static final long MIX_2 = 0x94D049BB133111EBL;

    /** Brings the high bits of a product, which depend on most of its input, to the low end. */
    private static final int FOLD_ROTATION = 29;

    private static final int FIRST_CELL_FACTOR = 4;

    /** Odd, so that a change of one cell always changes the hash. */
    private static final long[] FACTORS = LongStream.range(0, FIRST_CELL_FACTOR + 2 * Cells.NUMBERS_MAX)
            .map(position -> mix(0, position) | 1)
            .toArray();

    private static final VarHandle WORDS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private long hash;

    private RowHash(int table) {
        var(table);
    }

    /** The hash of a node; {@code nodeClass} is the number of its class. */
    public static long of(NodeRow row, int nodeClass) {
        RowHash hash = new RowHash(1)
                .value(NodeCodecs.NODE, row.node())
                .text(row.status().name())
                .text(row.eligibility().name())
                .var(row.ordinal())
                .var(row.specIndex())
                .var(row.createIndex())
                .var(row.modifyIndex())
                .var(nodeClass);
        // The row of a node that was never drained has the hash that it had before drains were stored.
        return row.drains().equals(Drains.NONE) ? hash.hash : hash.value(NodeCodecs.DRAINS, row.drains()).hash;
    }

    /**
     * The hash of a job. It is 0 for a slot that only refers to allocations, evaluations or deployments, which are
     * hashed as rows of their own.
     */
    public static long of(JobSlot slot) {
        if (slot.versions().isEmpty() && slot.staged() == null) {
            return 0;
        }
        RowHash row = new RowHash(2).value(BasicCodecs.JOB_KEY, slot.key());
        RolloutCodecs.STAGED.putOptional(slot.staged(), row);
        for (StagedSpec staged = slot.staged(); staged != null && staged.covered() != null; staged = staged.covered()) {
            row.value(RolloutCodecs.STAGED, staged.covered());
        }
        for (JobVersion version : slot.versions()) {
            row.value(JobCodecs.VERSION, version);
        }
        return slot.lastLaunchMs() == 0 ? row.hash : row.var(slot.lastLaunchMs()).hash;
    }

    /** The hash of an allocation before {@code ApplyRule.HASHES_SHAPES}. */
    public static long of(Allocation row) {
        return new RowHash(3).value(PlacementCodecs.ALLOCATION, row).hash;
    }

    /** The hash of a shape, from every field but its own hash. */
    static long of(AllocationShape shape) {
        Allocation.Origin origin = shape.origin;
        Allocation.Status status = shape.status;
        long hash = fold(fold(fold(0, shape.job.namespace()), shape.job.id()), shape.group);
        hash = fold(fold(fold(hash, origin.jobCreateIndex()), origin.jobVersion()), origin.deploymentId());
        hash = fold(
                fold(fold(hash, status.desired().name()), status.client().name()),
                status.health().name());
        hash = fold(fold(fold(hash, status.description()), origin.canary() ? 1 : 0), shape.flags);
        hash = fold(fold(fold(hash, shape.resources.cpuMhz()), shape.resources.memoryMb()), shape.resources.diskMb());
        hash = fold(fold(hash, shape.createIndex), shape.createTimeMs);
        hash = fold(hash, shape.held.isNone() ? 0 : new RowHash(7).value(PlacementCodecs.HELD, shape.held).hash);
        return mix(
                hash,
                Objects.equals(shape.history, History.NONE)
                        ? 0
                        : new RowHash(7).value(HistoryCodecs.HISTORY, shape.history).hash);
    }

    /** The hash of an allocation from its id, its shape and those of its columns that are not empty. */
    static long of(long term, long sequence, AllocationShape shape, Cells columns) {
        long hash = fold(fold(shape.hash, term), sequence);
        for (int left = columns.mask(); left != 0; left &= left - 1) {
            int cell = Integer.numberOfTrailingZeros(left);
            hash = fold(hash, (long) cell << Integer.SIZE | Integer.toUnsignedLong(columns.cell(cell)));
        }
        for (int column = 0; column < Cells.TEXTS_MAX; column++) {
            String text = columns.text(column);
            hash = text == null ? hash : fold(hash, text);
        }
        return mix(hash, 0);
    }

    /**
     * Adds a value with a third of the work of {@link #mix}, which must follow; a change of one value always changes
     * the result.
     */
    private static long fold(long hash, long value) {
        return Long.rotateLeft((hash ^ value) * MIX_1, FOLD_ROTATION);
    }

    private static long fold(long hash, String text) {
        return fold(hash, numberOf(text));
    }

    /**
     * The hash of a plain row of {@code job} from its id, its first {@code numberCount} numbers and its first text.
     * Each part has a factor of its own, so that no step waits for the one before.
     */
    static long ofColumns(long id, JobKey job, Cells columns, int numberCount) {
        String text = columns.text(0);
        long sum = FACTORS[0] * id
                + FACTORS[1] * numberOf(job.namespace())
                + FACTORS[2] * numberOf(job.id())
                + FACTORS[3] * (text == null ? 0 : numberOf(text));
        for (int left = columns.mask() & ((1 << (2 * numberCount)) - 1); left != 0; left &= left - 1) {
            int cell = Integer.numberOfTrailingZeros(left);
            sum += FACTORS[FIRST_CELL_FACTOR + cell] * columns.cell(cell);
        }
        return mix(numberCount, sum);
    }

    /** The hash of the task states of an allocation, whose bytes enter eight at a time. */
    public static long of(AllocationId id, TaskStatesRow row) {
        byte[] bytes = row.states().bytes();
        long hash = fold(fold(mix(8, bytes.length), id.term()), id.sequence());
        hash = fold(fold(hash, row.createIndex()), row.modifyIndex());
        long word = 0;
        int offset = 0;
        for (; offset + Long.BYTES <= bytes.length; offset += Long.BYTES) {
            word = (long) WORDS.get(bytes, offset);
            hash = fold(hash, word);
        }
        for (; offset < bytes.length; offset++) {
            word = word << Byte.SIZE | (bytes[offset] & 0xff);
        }
        return mix(hash, word);
    }

    /** The hash of the optional fields of an allocation. */
    public static long of(AllocationId id, Fields fields) {
        return new RowHash(9).var(id.term()).var(id.sequence()).value(PlacementCodecs.ALLOCATION_FIELDS, fields).hash;
    }

    public static long of(Evaluation row) {
        return new RowHash(4).value(PlacementCodecs.EVALUATION, row).hash;
    }

    public static long of(Deployment row) {
        return new RowHash(5).value(RolloutCodecs.DEPLOYMENT, row).hash;
    }

    /** Combines the hash sums of several tables. */
    public static long combined(long... tableSums) {
        RowHash hash = new RowHash(6);
        for (long sum : tableSums) {
            hash.var(sum);
        }
        return hash.hash;
    }

    private <T> RowHash value(ValueCodec<T> valueCodec, T value) {
        valueCodec.put(value, this);
        return this;
    }

    @Override
    public boolean isHash() {
        return true;
    }

    @Override
    public <E extends Enum<E>> RowHash constant(EnumCodec<E> codec, E constant) {
        return text(constant.name());
    }

    /**
     * Uses {@link String#hashCode}, which is specified and cached: most rows name the same few jobs, groups and nodes.
     */
    @Override
    public RowHash text(String text) {
        return var(numberOf(text));
    }

    private static long numberOf(String text) {
        return ((long) text.length() << 32) | (text.hashCode() & 0xFFFF_FFFFL);
    }

    @Override
    public RowHash flag(boolean flag) {
        return var(flag ? 1 : 2);
    }

    @Override
    public RowHash bytes(byte[] value) {
        var(value.length);
        for (byte b : value) {
            var(b);
        }
        return this;
    }

    @Override
    public RowHash i64(long value) {
        return var(value);
    }

    @Override
    public RowHash var(long value) {
        hash = mix(hash, value);
        return this;
    }

    private static long mix(long hash, long value) {
        long mixed = (hash ^ value) + GAMMA;
        mixed = (mixed ^ mixed >>> 30) * MIX_1;
        mixed = (mixed ^ mixed >>> 27) * MIX_2;
        return mixed ^ mixed >>> 31;
    }
}
