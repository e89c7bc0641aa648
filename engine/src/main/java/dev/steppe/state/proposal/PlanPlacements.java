package dev.steppe.state.proposal;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.model.placement.Plan;
import dev.steppe.state.StateView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The placements of one plan, as columns. A placement is written once: the plan takes its {@link #places}, and each
 * {@link ProposedState} refers to the rows until a view contains the plan. Owned by one planner.
 */
public final class PlanPlacements {
    /** In place of an ordinal: the node was removed after the placement. */
    public static final int NO_NODE = -1;

    private final long jobVersion;
    private final PlaceColumns.Builder columns;
    private @Nullable List<Plan.Place> records; // replace the columns from the first placement that is not plain
    private Kind[] kinds;
    private int[] nodeOrdinals;
    private int count;
    private long nodeHash; // of the views in which the ordinals are valid

    /** What many placements have in common. */
    public record Kind(JobKey job, String group, Allocation.Origin origin, Resources resources) {}

    /** Empty columns for a plan of {@code jobVersion} on {@code view}; they grow beyond {@code expectedCount}. */
    public PlanPlacements(StateView view, long jobVersion, int expectedCount) {
        this.jobVersion = jobVersion;
        columns = new PlaceColumns.Builder(jobVersion, expectedCount);
        kinds = new Kind[expectedCount];
        nodeOrdinals = new int[expectedCount];
        nodeHash = view.nodeHash();
    }

    /** The placement of one allocation on the node of {@code view} with this ordinal. */
    public static PlanPlacements of(Allocation allocation, int nodeOrdinal, StateView view) {
        Allocation.Slot slot = allocation.slot();
        Allocation.Origin origin = allocation.origin();
        PlanPlacements single = new PlanPlacements(view, origin.jobVersion(), 1);
        single.add(
                new Kind(slot.job(), slot.group(), origin, allocation.resources()),
                nodeOrdinal,
                new Plan.Place(
                        slot.group(),
                        slot.ordinal(),
                        allocation.nodeId(),
                        view.nodeAt(nodeOrdinal).specIndex(),
                        origin.jobVersion(),
                        false,
                        allocation.previous(),
                        allocation.score(),
                        allocation.held(),
                        origin.canary(),
                        false));
        return single;
    }

    /** Whether {@link #addPlain} accepts a placement of this kind that is plain as in {@link PlaceColumns}. */
    public boolean takesPlain(Kind kind) {
        return records == null && kind.origin().jobVersion() == jobVersion;
    }

    /** Appends a plain placement without creating an object; returns its row. */
    public int addPlain(Kind kind, int nodeOrdinal, int ordinal, String nodeId, long nodeSpecIndex, int score) {
        columns.add(kind.group(), ordinal, nodeId, nodeSpecIndex, score);
        return append(kind, nodeOrdinal);
    }

    /** Appends any placement; returns its row. */
    public int add(Kind kind, int nodeOrdinal, Plan.Place place) {
        if (records == null) {
            records = new ArrayList<>(kinds.length);
            records.addAll(columns.build());
        }
        records.add(place);
        return append(kind, nodeOrdinal);
    }

    private int append(Kind kind, int nodeOrdinal) {
        if (count == kinds.length) {
            kinds = Arrays.copyOf(kinds, Math.max(1, 2 * count));
            nodeOrdinals = Arrays.copyOf(nodeOrdinals, kinds.length);
        }
        kinds[count] = kind;
        nodeOrdinals[count] = nodeOrdinal;
        return count++;
    }

    /** The number of placements. */
    public int count() {
        return count;
    }

    /** The placements so far, for the plan. */
    public List<Plan.Place> places() {
        return records == null ? columns.build() : records;
    }

    /** Whether some placements replace failed allocations. */
    public boolean hasReschedules() {
        return records != null && records.stream().anyMatch(Plan.Place::rescheduled);
    }

    public Kind kind(int row) {
        return kinds[row];
    }

    /** The ordinal of the row's node, or {@link #NO_NODE}. */
    public int nodeOrdinal(int row) {
        return nodeOrdinals[row];
    }

    /** The ports, cores and devices of the row. */
    public Held held(int row) {
        return records == null ? Held.NONE : records.get(row).held();
    }

    /** Makes the ordinals those of {@code view}. Costs nothing unless a node was added, changed or removed. */
    public void moveTo(StateView view) {
        if (view.nodeHash() == nodeHash) {
            return;
        }
        nodeHash = view.nodeHash();
        List<Plan.Place> places = places();
        for (int row = 0; row < count; row++) {
            NodeRow node = view.node(places.get(row).nodeId());
            nodeOrdinals[row] = node == null ? NO_NODE : node.ordinal();
        }
    }

    /** Creates the allocation that the row would become. */
    Allocation allocation(int row, AllocationId id) {
        Kind kind = kinds[row];
        Plan.Place place = places().get(row);
        return new Allocation(
                id,
                new Allocation.Slot(kind.job(), kind.group(), place.ordinal()),
                place.nodeId(),
                kind.origin(),
                kind.resources(),
                place.previous(),
                place.score(),
                Allocation.Status.PENDING,
                0,
                0,
                place.held(),
                History.NONE);
    }
}
