package dev.steppe.state.table;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.state.page.Cells;
import dev.steppe.state.page.RowCursor;
import dev.steppe.state.page.Rows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a stored allocation ({@code engine/DESIGN.md#rows-in-memory}): its id, an {@link AllocationShape}, and
 * the columns below. {@link #split} writes the columns of a record, and an instance reads them. Numbers are stored as
 * differences, so that most are 0 or fit 32 bits; every value of a record can be stored.
 *
 * <p>The numbers of the columns are part of the state's hash.
 */
public class AllocationRow extends RowCursor<AllocationShape> {
    // Numbers
    private static final int ORDINAL = 0;
    private static final int SCORE = 1;
    private static final int MODIFY_INDEX = 2; // less the create index
    private static final int MODIFY_TIME = 3; // less the create time
    private static final int RUNNING_SINCE = 4; // less the create time; 0 = not known
    private static final int FINISHED_AT = 5; // the same
    private static final int PREVIOUS = 6; // two columns: term and sequence, less those of the row's own id
    private static final int NEXT = 8; // the same
    private static final int PORTS = 10; // the numbers of up to four ports, 16 bits each

    // Texts, which are the node's own strings
    private static final int NODE_ID = 0;
    private static final int ADDRESS = 1; // of all ports

    private static final int PORT_BITS = 16;
    private static final int PORT_MASK = (1 << PORT_BITS) - 1;

    /** A reader that is at no row yet. */
    public AllocationRow(Rows<AllocationShape> rows) {
        super(rows);
    }

    /** Writes the columns of {@code row}, which has {@code shape}. */
    static void split(Allocation row, AllocationShape shape, Cells cells) {
        History history = row.history();
        cells.clear();
        putPlace(row.slot().ordinal(), row.score(), row.nodeId(), cells);
        cells.putNumber(MODIFY_INDEX, row.modifyIndex() - shape.createIndex);
        cells.putNumber(MODIFY_TIME, history.modifyTimeMs() - shape.createTimeMs);
        cells.putNumber(RUNNING_SINCE, delayOf(history.tasks().runningSinceMs(), shape.createTimeMs));
        cells.putNumber(FINISHED_AT, delayOf(history.tasks().finishedAtMs(), shape.createTimeMs));
        putId(PREVIOUS, row.previous(), row.id(), cells);
        putId(NEXT, history.next(), row.id(), cells);
        if (shape.has(AllocationShape.HAS_PORT_COLUMNS)) {
            List<Held.Port> ports = row.held().ports();
            long numbers = 0;
            for (int i = 0; i < ports.size(); i++) {
                numbers |= (long) ports.get(i).number() << (i * PORT_BITS);
            }
            cells.putNumber(PORTS, numbers);
            cells.putText(ADDRESS, ports.get(0).address());
        }
    }

    /** Writes the columns in which the plain placements of one group differ. */
    static void putPlace(int ordinal, int score, String nodeId, Cells cells) {
        cells.putNumber(ORDINAL, ordinal);
        cells.putNumber(SCORE, score);
        cells.putText(NODE_ID, nodeId);
    }

    /** Replaces the address, if {@code cells} has an equal one, so that rows keep no copy of it. */
    static void shareAddress(String address, Cells cells) {
        if (address.equals(cells.text(ADDRESS))) {
            cells.putText(ADDRESS, address);
        }
    }

    /** Whether these ports are stored in columns; otherwise they are part of the shape. */
    static boolean fitColumns(List<Held.Port> ports) {
        boolean fit = !ports.isEmpty() && ports.size() <= Long.SIZE / PORT_BITS;
        for (int i = 0; fit && i < ports.size(); i++) {
            Held.Port port = ports.get(i);
            fit = (port.number() & ~PORT_MASK) == 0
                    && port.to() != AllocationShape.TO_SAME_NUMBER
                    && port.address().equals(ports.get(0).address());
        }
        return fit;
    }

    private static void putId(int column, @Nullable AllocationId other, AllocationId own, Cells cells) {
        if (other != null) {
            cells.putNumber(column, other.term() - own.term());
            cells.putNumber(column + 1, other.sequence() - own.sequence());
        }
    }

    /** An unknown time stays 0; the create time itself takes the difference that the unknown time would have. */
    private static long delayOf(long timeMs, long createTimeMs) {
        return timeMs == 0 ? 0 : timeMs == createTimeMs ? -createTimeMs : timeMs - createTimeMs;
    }

    private long timeIn(int column) {
        long delayMs = number(column);
        long createTimeMs = object().createTimeMs;
        return delayMs == 0 ? 0 : delayMs == -createTimeMs ? createTimeMs : createTimeMs + delayMs;
    }

    private @Nullable AllocationId idIn(int column, int flag) {
        return object().has(flag) ? new AllocationId(high() + number(column), low() + number(column + 1)) : null;
    }

    public final AllocationId id() {
        return new AllocationId(high(), low());
    }

    public final JobKey job() {
        return object().job;
    }

    public final String group() {
        return object().group;
    }

    public final int ordinal() {
        return (int) number(ORDINAL);
    }

    public final String nodeId() {
        return text(NODE_ID);
    }

    public final Allocation.Origin origin() {
        return object().origin;
    }

    public final Resources resources() {
        return object().resources;
    }

    public final @Nullable AllocationId previous() {
        return idIn(PREVIOUS, AllocationShape.HAS_PREVIOUS);
    }

    public final Allocation.Status status() {
        return object().status;
    }

    public final long createIndex() {
        return object().createIndex;
    }

    public final long modifyIndex() {
        return object().createIndex + number(MODIFY_INDEX);
    }

    public final Held held() {
        Held shared = object().held;
        if (!object().has(AllocationShape.HAS_PORT_COLUMNS)) {
            return shared;
        }
        Held.Port[] ports = new Held.Port[shared.ports().size()];
        for (int i = 0; i < ports.length; i++) {
            Held.Port port = shared.ports().get(i);
            int number = portNumber(i);
            int to = port.to() == AllocationShape.TO_SAME_NUMBER ? number : port.to();
            ports[i] = new Held.Port(port.label(), number, to, text(ADDRESS), port.shared());
        }
        return new Held(List.of(ports), shared.cores(), shared.devices(), shared.memoryMaxMb());
    }

    /** Whether it holds a port with this number, on any address. Allocates nothing. */
    public final boolean holdsPort(int number) {
        List<Held.Port> ports = object().held.ports();
        boolean hasColumns = object().has(AllocationShape.HAS_PORT_COLUMNS);
        for (int i = 0; i < ports.size(); i++) {
            if (number == (hasColumns ? portNumber(i) : ports.get(i).number())) {
                return true;
            }
        }
        return false;
    }

    private int portNumber(int position) {
        return (int) (number(PORTS) >>> (position * PORT_BITS)) & PORT_MASK;
    }

    public final History history() {
        AllocationShape shape = object();
        History shared = shape.history;
        return new History(
                idIn(NEXT, AllocationShape.HAS_NEXT),
                shared.preemptedBy(),
                shared.transition(),
                shared.tracker(),
                shared.followUpEvalId(),
                shared.states(),
                tasks(),
                shape.createTimeMs,
                shape.createTimeMs + number(MODIFY_TIME));
    }

    private History.Tasks tasks() {
        return hasTasks()
                ? new History.Tasks(
                        timeIn(FINISHED_AT), object().has(AllocationShape.HAS_SUCCEEDED), timeIn(RUNNING_SINCE))
                : History.Tasks.UNHEARD;
    }

    private boolean hasTasks() {
        return number(RUNNING_SINCE) != 0 || number(FINISHED_AT) != 0 || object().has(AllocationShape.HAS_SUCCEEDED);
    }

    @SuppressWarnings("ReferenceEquality") // A shape has no other empty history.
    public final boolean hasPlainHistory() {
        return object().history == History.NONE && !object().has(AllocationShape.HAS_NEXT);
    }

    /** See {@link Allocation#isTerminal()}. */
    public final boolean isTerminal() {
        Allocation.Status status = status();
        return status.desired() != Allocation.DesiredStatus.RUN
                || status.client().isTerminal();
    }

    /** See {@link Allocation#isShuttingDown()}. */
    public final boolean isShuttingDown() {
        Allocation.Status status = status();
        return status.desired() != Allocation.DesiredStatus.RUN
                && !status.client().isTerminal()
                && (status.client() != Allocation.ClientStatus.PENDING || hasTasks());
    }

    /** Whether {@code row} is this allocation, as the same entry wrote it. Allocates nothing. */
    public final boolean isSameAs(Allocation row) {
        return low() == row.id().sequence()
                && high() == row.id().term()
                && modifyIndex() == row.modifyIndex()
                && object().isOf(row);
    }

    public final Allocation record() {
        return new Allocation(
                id(),
                new Allocation.Slot(job(), group(), ordinal()),
                nodeId(),
                origin(),
                resources(),
                previous(),
                (int) number(SCORE),
                status(),
                createIndex(),
                modifyIndex(),
                held(),
                history());
    }

    final AllocationShape shape() {
        return object();
    }

    /** The hash of shape and columns; {@code scratch} is overwritten. */
    final long hash(Cells scratch) {
        read(scratch);
        return RowHash.of(high(), low(), object(), scratch);
    }
}
