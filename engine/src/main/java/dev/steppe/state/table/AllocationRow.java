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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The layout of a stored allocation ({@code engine/DESIGN.md#rows-in-memory}): its id, an {@link AllocationShape}, and
 * the columns below. An {@link AllocationDraft} writes them, and an instance reads them. Numbers are stored as
 * differences, so that most are 0 or fit 32 bits; every value of a record can be stored.
 *
 * <p>The numbers of the columns are part of the state's hash.
 *
 * <p>The parts of a row:
 *
 * <ul>
 *   <li>ID, 8 bytes: the sequence; a page shares the term.
 *   <li>The shared shape, 4 bytes: job, group, origin, resources, status, creation, devices, rare history. It is hashed
 *       once.
 *   <li>Place, 12 bytes: node, ordinal, score.
 *   <li>Change, 8 bytes: modify index and time.
 *   <li>Tasks, 4 bytes each: running since, finished at.
 *   <li>Replacement, 4 to 12 bytes each: previous, next.
 *   <li>Ports, 8 to 12 bytes: address, up to four numbers.
 * </ul>
 *
 * <p>A column takes no memory in a chunk of 32 rows where it is 0. Placements stay columns ({@code PlaceColumns}) from
 * the planner through the log to the page; consecutive ones on one node are verified and written as a run.
 */
public class AllocationRow extends RowCursor<AllocationShape> {
    // Numbers
    static final int ORDINAL = 0;
    static final int SCORE = 1;
    static final int MODIFY_INDEX = 2; // less the create index
    static final int MODIFY_TIME = 3; // less the create time
    static final int RUNNING_SINCE = 4; // less the create time; 0 = not known
    static final int FINISHED_AT = 5; // less the create time; 0 = not known
    static final int PREVIOUS = 6; // two columns: term and sequence, less those of the row's own id
    static final int NEXT = 8; // two columns, like PREVIOUS
    static final int PORTS = 10; // the numbers of up to four ports, 16 bits each

    // Texts, which are the node's own strings
    static final int NODE_ID = 0;
    static final int ADDRESS = 1; // of all ports

    private static final int PORT_BITS = 16;
    private static final int PORT_MASK = (1 << PORT_BITS) - 1;

    /** A reader that is at no row yet. */
    public AllocationRow(Rows<AllocationShape> rows) {
        super(rows);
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

    /** The value of {@link #PORTS} for ports that {@link #fitColumns}. */
    static long numbersOf(List<Held.Port> ports) {
        long numbers = 0;
        for (int i = 0; i < ports.size(); i++) {
            numbers |= (long) ports.get(i).number() << (i * PORT_BITS);
        }
        return numbers;
    }

    /**
     * Encodes a time as its difference from the create time. An unknown time (0) stays 0, so the create time itself is
     * encoded as the difference that time 0 would have.
     */
    static long delayOf(long timeMs, long createTimeMs) {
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
        return shared.withParts(List.of(ports), shared.cores(), shared.devices());
    }

    /** Whether the allocation holds a port with this number, on any address. Allocates nothing. */
    public final boolean holdsPort(int number) {
        long numbers = number(PORTS);
        if (numbers == 0 || number == 0) {
            return (numbers == 0 ? object().held : held()).hasPort(number);
        }
        return hasPort(numbers, number); // avoids reading the shape, which is seldom in the cache
    }

    /** False only if the row at {@code ordinal} holds neither port. Does not move. */
    protected final boolean mayHoldPortAt(int ordinal, int number, int other) {
        long numbers = numberAt(ordinal, PORTS);
        return numbers == 0 || number == 0 || other == 0 || hasPort(numbers, number) || hasPort(numbers, other);
    }

    private static boolean hasPort(long numbers, int number) {
        long left = numbers;
        while (left != 0 && (left & PORT_MASK) != number) {
            left >>>= PORT_BITS;
        }
        return left != 0;
    }

    final int portCount() {
        return object().held.ports().size();
    }

    /** The number of the port at {@code position} of {@link #held}. Allocates nothing. */
    final int portAt(int position) {
        return object().has(AllocationShape.HAS_PORT_COLUMNS)
                ? portNumber(position)
                : object().held.ports().get(position).number();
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

    public final History.Transition transition() {
        return object().history.transition();
    }

    /** See {@link History#followUpEvalId()}. */
    public final long followUpEvalId() {
        return object().history.followUpEvalId();
    }

    /** See {@link History#tasks()}. Allocates, unless the client has reported nothing. */
    public final History.Tasks tasks() {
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
        return isTerminal(status());
    }

    static boolean isTerminal(Allocation.Status status) {
        return status.desired() != Allocation.DesiredStatus.RUN
                || status.client().isTerminal();
    }

    /** See {@link Allocation#isShuttingDown()}. */
    public final boolean isShuttingDown() {
        Allocation.Status status = status();
        return status.desired() != Allocation.DesiredStatus.RUN
                && !status.client().isTerminal()
                && (status.client() != Allocation.ClientStatus.PENDING
                        || hasTasks()
                        || !object().held.limits().isEmpty());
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

    /** Makes {@code draft} a copy of this row. */
    public final void copyTo(AllocationDraft draft) {
        read(draft.cells);
        draft.id(high(), low()).copy(object());
    }

    /** Whether {@code draft} has the name, node, resources and parts of this row. */
    public final boolean isPlacedLike(AllocationDraft draft) {
        return object().isPlacedLike(draft)
                && number(ORDINAL) == draft.cells.number(ORDINAL)
                && nodeId().equals(draft.nodeId())
                && number(PORTS) == draft.cells.number(PORTS)
                && Objects.equals(
                        object().has(AllocationShape.HAS_PORT_COLUMNS) ? text(ADDRESS) : null,
                        draft.cells.text(ADDRESS));
    }

    /** Whether {@code draft} is of the entry that wrote this row, and has another desired or client status. */
    public final boolean losesStatusInOwnEntry(AllocationDraft draft) {
        return number(MODIFY_INDEX) == draft.cells.number(MODIFY_INDEX)
                && (status().client() != draft.status.client() || status().desired() != draft.status.desired());
    }

    /** The hash of shape and columns; {@code scratch} is overwritten. */
    final long hash(Cells scratch) {
        read(scratch);
        return RowHash.of(high(), low(), object(), scratch);
    }
}
