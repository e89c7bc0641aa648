package dev.steppe.state.table;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.NamedAmounts;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeNetwork;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.state.page.Cells;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * An allocation on its way into its page: the fields of its {@link AllocationShape}, and its columns
 * ({@link AllocationRow}). The setters have the names of the components of {@link Allocation} and {@link History}, and
 * allocate nothing for values that have columns. A field keeps its value until it is set, and keeps its object if the
 * new one is equal, so that consecutive shapes share objects. Reused by the thread of the transaction.
 */
public final class AllocationDraft {
    final Cells cells = new Cells();
    long term;
    long sequence;

    // As in AllocationShape.
    JobKey job = JobKey.of("none");
    String group = "";
    Allocation.Origin origin = new Allocation.Origin(0, 0, 0);
    Resources resources = Resources.NONE;
    Allocation.Status status = Allocation.Status.PENDING;
    long createIndex;
    long createTimeMs;
    int flags;
    Held held = Held.NONE;
    History history = History.NONE;

    /** The shape of the row that was last written from this draft, which the next row is likely to share. */
    @Nullable
    AllocationShape latestShape;

    /** Begins the allocations of a group that entry {@code index} places: pending, and without history or parts. */
    public AllocationDraft begin(JobKey newJob, String newGroup, long index, long timeMs) {
        cells.clear();
        job = newJob;
        group = newGroup;
        status = Allocation.Status.PENDING;
        createIndex = index;
        createTimeMs = timeMs;
        flags = 0;
        held = Held.NONE;
        history = History.NONE;
        return this;
    }

    /** Becomes a copy of {@code row}. */
    public AllocationDraft copy(Allocation row) {
        return begin(
                        row.slot().job(),
                        row.slot().group(),
                        row.createIndex(),
                        row.history().createTimeMs())
                .id(row.id().term(), row.id().sequence())
                .place(row.slot().ordinal(), row.score())
                .nodeId(row.nodeId())
                .origin(row.origin())
                .resources(row.resources())
                .previous(row.previous())
                .status(row.status())
                .modifyIndex(row.modifyIndex())
                .held(row.held())
                .history(row.history());
    }

    /** Copies the fields of {@code shape}; the caller writes the columns. */
    void copy(AllocationShape shape) {
        job = shape.job;
        group = shape.group;
        origin = shape.origin;
        resources = shape.resources;
        status = shape.status;
        createIndex = shape.createIndex;
        createTimeMs = shape.createTimeMs;
        flags = shape.flags;
        held = shape.held;
        history = shape.history;
    }

    /**
     * Sets the components of the {@link AllocationId}, which must be set before {@link #previous} and {@link #next}.
     */
    public AllocationDraft id(long newTerm, long newSequence) {
        term = newTerm;
        sequence = newSequence;
        return this;
    }

    AllocationDraft place(int ordinal, int score) {
        cells.putNumber(AllocationRow.ORDINAL, ordinal);
        cells.putNumber(AllocationRow.SCORE, score);
        return this;
    }

    public AllocationDraft nodeId(String value) {
        cells.putText(AllocationRow.NODE_ID, value);
        return this;
    }

    public AllocationDraft origin(Allocation.Origin value) {
        if (!Objects.equals(origin, value)) {
            origin = value;
        }
        return this;
    }

    /** Sets the origin of an allocation outside of deployments. */
    public AllocationDraft origin(long jobCreateIndex, long jobVersion) {
        boolean isSame = origin.jobCreateIndex() == jobCreateIndex
                && origin.jobVersion() == jobVersion
                && origin.deploymentId() == 0
                && !origin.canary();
        origin = isSame ? origin : new Allocation.Origin(jobCreateIndex, jobVersion, 0, false);
        return this;
    }

    public AllocationDraft resources(Resources value) {
        if (!Objects.equals(resources, value)) {
            resources = value;
        }
        return this;
    }

    public AllocationDraft status(Allocation.Status value) {
        status = value;
        return this;
    }

    public AllocationDraft modifyIndex(long value) {
        cells.putNumber(AllocationRow.MODIFY_INDEX, value - createIndex);
        return this;
    }

    public AllocationDraft modifyTimeMs(long value) {
        cells.putNumber(AllocationRow.MODIFY_TIME, value - createTimeMs);
        return this;
    }

    public AllocationDraft previous(@Nullable AllocationId value) {
        return putId(AllocationRow.PREVIOUS, AllocationShape.HAS_PREVIOUS, value);
    }

    public AllocationDraft next(@Nullable AllocationId value) {
        return putId(AllocationRow.NEXT, AllocationShape.HAS_NEXT, value);
    }

    private AllocationDraft putId(int column, int flag, @Nullable AllocationId other) {
        if (other != null || has(flag)) {
            cells.putNumber(column, other == null ? 0 : other.term() - term);
            cells.putNumber(column + 1, other == null ? 0 : other.sequence() - sequence);
            put(flag, other != null);
        }
        return this;
    }

    public AllocationDraft tasks(History.Tasks value) {
        cells.putNumber(AllocationRow.RUNNING_SINCE, AllocationRow.delayOf(value.runningSinceMs(), createTimeMs));
        cells.putNumber(AllocationRow.FINISHED_AT, AllocationRow.delayOf(value.finishedAtMs(), createTimeMs));
        put(AllocationShape.HAS_SUCCEEDED, value.hasSucceeded());
        return this;
    }

    public AllocationDraft tracker(History.Tracker value) {
        if (!Objects.equals(history.tracker(), value)) {
            history = AllocationShape.withoutColumns(history.withTracker(value));
        }
        return this;
    }

    /** Sets all components of the history but the create time, which never changes. */
    public AllocationDraft history(History value) {
        history = AllocationShape.withoutColumns(value);
        return next(value.next()).tasks(value.tasks()).modifyTimeMs(value.modifyTimeMs());
    }

    public AllocationDraft held(Held value) {
        boolean hasColumns = AllocationRow.fitColumns(value.ports());
        if (hasColumns || has(AllocationShape.HAS_PORT_COLUMNS)) {
            cells.putNumber(AllocationRow.PORTS, hasColumns ? AllocationRow.numbersOf(value.ports()) : 0);
            cells.putText(
                    AllocationRow.ADDRESS, hasColumns ? value.ports().get(0).address() : null);
        }
        if (!hasColumns) {
            held = value;
        } else if (!has(AllocationShape.HAS_PORT_COLUMNS) || !AllocationShape.areAlike(held, value)) {
            held = AllocationShape.withoutColumns(value);
        }
        put(AllocationShape.HAS_PORT_COLUMNS, hasColumns);
        return this;
    }

    /** A new shape with the fields of this draft. */
    public AllocationShape toShape() {
        return new AllocationShape(this);
    }

    /** The draft's columns; not a copy. */
    public Cells cells() {
        return cells;
    }

    /** See {@link Held#amounts()}. */
    public NamedAmounts amounts() {
        return held.amounts();
    }

    /** Refers to the node's own string for the address of its ports, so that rows keep no copy of it. */
    public void shareAddressWith(Node node) {
        String address = cells.text(AllocationRow.ADDRESS);
        for (int network = 0;
                address != null && network < node.equipment().networks().size();
                network++) {
            List<NodeNetwork.Address> addresses =
                    node.equipment().networks().get(network).addresses();
            for (int i = 0; i < addresses.size(); i++) {
                if (addresses.get(i).address().equals(address)) {
                    cells.putText(AllocationRow.ADDRESS, addresses.get(i).address());
                }
            }
        }
    }

    private boolean has(int flag) {
        return (flags & flag) != 0;
    }

    private void put(int flag, boolean value) {
        flags = value ? flags | flag : flags & ~flag;
    }

    public JobKey job() {
        return job;
    }

    String nodeId() {
        return Objects.requireNonNull(cells.text(AllocationRow.NODE_ID));
    }

    public Resources resources() {
        return resources;
    }

    /** See {@link Allocation#isTerminal()}. */
    public boolean isTerminal() {
        return AllocationRow.isTerminal(status);
    }
}
