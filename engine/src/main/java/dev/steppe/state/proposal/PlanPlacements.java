package dev.steppe.state.proposal;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Resources;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.History;
import dev.steppe.model.placement.PlaceColumns;
import dev.steppe.state.StateView;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The placements of one plan, as columns. A placement is written once: the plan takes its {@link #places}, and each
 * {@link ProposedState} refers to the rows until a view contains the plan. Owned by one planner.
 *
 * <p>A placement becomes an {@code Allocation} only for a {@code Scorer}, preemption or volumes.
 */
public final class PlanPlacements {
    /** Replaces the ordinal of a node that was removed after the placement. */
    public static final int NO_NODE = -1;

    private final PlaceColumns.Builder columns;
    private @Nullable PlaceColumns built; // outdated if it has fewer rows
    private Kind[] kinds;
    private int[] nodeOrdinals;
    private int count;
    private long nodeHash; // of the views in which the ordinals are valid

    /** The fields that many placements have in common. */
    public record Kind(JobKey job, String group, Allocation.Origin origin, Resources resources) {}

    /** Empty columns for a plan of {@code jobVersion} on {@code view}; they grow beyond {@code expectedCount}. */
    public PlanPlacements(StateView view, long jobVersion, int expectedCount) {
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
        Kind kind = new Kind(slot.job(), slot.group(), origin, allocation.resources());
        single.add(
                        kind,
                        nodeOrdinal,
                        slot.ordinal(),
                        allocation.nodeId(),
                        view.nodeAt(nodeOrdinal).specIndex(),
                        allocation.score())
                .previous(allocation.previous())
                .held(allocation.held());
        return single;
    }

    /** Appends a placement without creating an object. The caller completes it at once with the result. */
    public PlaceColumns.Builder add(
            Kind kind, int nodeOrdinal, int ordinal, String nodeId, long nodeSpecIndex, int score) {
        if (count == kinds.length) {
            kinds = Arrays.copyOf(kinds, Math.max(1, 2 * count));
            nodeOrdinals = Arrays.copyOf(nodeOrdinals, kinds.length);
        }
        kinds[count] = kind;
        nodeOrdinals[count++] = nodeOrdinal;
        return columns.add(
                        kind.group(),
                        ordinal,
                        nodeId,
                        nodeSpecIndex,
                        kind.origin().jobVersion(),
                        score)
                .canary(kind.origin().canary());
    }

    /** The number of placements. */
    public int count() {
        return count;
    }

    /** The placements so far, for the plan. */
    public PlaceColumns places() {
        if (built == null || built.size() < count) {
            built = columns.build();
        }
        return built;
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
        return places().held(row);
    }

    /**
     * Updates the node ordinals to those of {@code view}. Costs nothing unless a node was added, changed or removed.
     */
    public void moveTo(StateView view) {
        if (view.nodeHash() == nodeHash) {
            return;
        }
        nodeHash = view.nodeHash();
        PlaceColumns places = places();
        for (int row = 0; row < count; row++) {
            NodeRow node = view.node(places.nodeId(row));
            nodeOrdinals[row] = node == null ? NO_NODE : node.ordinal();
        }
    }

    /** Creates the allocation that the row would become. */
    Allocation allocation(int row, AllocationId id) {
        Kind kind = kinds[row];
        PlaceColumns places = places();
        return new Allocation(
                id,
                new Allocation.Slot(kind.job(), kind.group(), places.ordinal(row)),
                places.nodeId(row),
                kind.origin(),
                kind.resources(),
                places.previous(row),
                places.score(row),
                Allocation.Status.PENDING,
                0,
                0,
                places.held(row),
                History.NONE);
    }
}
