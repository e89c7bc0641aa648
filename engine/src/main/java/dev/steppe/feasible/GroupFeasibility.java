package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.Node;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.state.NodePartition;
import dev.steppe.state.NodePartitions;
import dev.steppe.state.StateReads;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedState;
import dev.steppe.state.table.NodeColumns;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which nodes of one view can run one group of a job, regardless of free capacity
 * ({@code engine/docs/reference/feasibility.md}). Created by a {@link FeasibilityMemo}, and owned by the same planner.
 *
 * <p>Volumes and distinct constraints depend on what the plan has placed so far: call {@link #use} before each
 * allocation. Before the first call the results are those for ordinal 0 on the unchanged view.
 */
public final class GroupFeasibility {
    /** More nodes than these are searched faster through the index. */
    private static final int ONLY_NODES_MAX = 64;

    private final StateView view;
    private final NodeFamilies families;
    private final NodePartitions partitions;
    private final HostVolumeNodes volumeNodes;
    private final FamilyVerdictCache cache;
    private final PlacementConstraints placementConstraints;
    private final int fleet;
    private boolean hasSoughtOnlyNodes;
    private int @Nullable [] onlyNodes;

    GroupFeasibility(
            StateView view,
            NodePartitions partitions,
            HostVolumeNodes volumeNodes,
            FamilyVerdictCache verdicts,
            PlacementConstraints placementConstraints) {
        this.view = view;
        families = verdicts.families();
        this.partitions = partitions;
        this.volumeNodes = volumeNodes;
        this.cache = verdicts;
        this.placementConstraints = placementConstraints;
        fleet = families.fleetIn(view);
    }

    /**
     * Sets the allocation that the next calls refer to: its ordinal, and the plan so far.
     *
     * @param proposal based on the same view
     */
    public void use(ProposedState proposal, int ordinal) {
        if (!placementConstraints.isEmpty()) {
            placementConstraints.use(proposal, ordinal);
        }
    }

    /**
     * Whether the node at {@code nodeOrdinal}, of class {@code nodeClass}, can run the allocation. Allocates nothing
     * after the first node of a family, unless the group has volumes.
     */
    public boolean admits(int nodeOrdinal, int nodeClass) {
        if (cache.isRefused(nodeClass)) {
            return false;
        }
        int known = cache.known(families.known(nodeOrdinal, fleet));
        if (known != FamilyVerdictCache.UNKNOWN
                && (known != FamilyVerdictCache.MET || placementConstraints.isEmpty())) {
            cache.noteUnmet(known, nodeClass);
            return known == FamilyVerdictCache.MET;
        }
        NodeRow row = view.nodeAt(nodeOrdinal);
        Node node = row.node();
        int shared = cache.shared(families.of(nodeOrdinal, nodeClass, node, fleet), nodeClass, node);
        return shared == FamilyVerdictCache.MET
                && cache.all(shared, node) == FamilyVerdictCache.MET
                && placementConstraints.admit(row);
    }

    /** Whether the node can run the group if volumes and distinct constraints allow it. */
    public boolean meetsRequirements(int nodeOrdinal) {
        int known = cache.known(families.known(nodeOrdinal, fleet));
        return (known == FamilyVerdictCache.UNKNOWN ? unmet(view.nodeAt(nodeOrdinal)) : known)
                == FamilyVerdictCache.MET;
    }

    /** The first class from {@code nodeClass} on that is not known to be infeasible. */
    public int nextClass(int nodeClass) {
        return cache.nextClass(nodeClass);
    }

    /**
     * The nodes that have the value which a constraint demands, such as a name or a rack, if they are few; else null.
     * They may fail other requirements. In no defined order; must not be modified.
     */
    public int @Nullable [] onlyNodes() {
        if (!hasSoughtOnlyNodes) {
            hasSoughtOnlyNodes = true;
            List<List<String>> equations = cache.equations();
            for (int i = 0; onlyNodes == null && i < equations.size(); i++) {
                onlyNodes = nodesWith(equations.get(i));
            }
        }
        return onlyNodes;
    }

    /**
     * Like {@link #onlyNodes}, for the allocation in {@link #use}, which may also need a rare host volume or a small
     * domain.
     */
    public int @Nullable [] onlyNodesOfAllocation() {
        Confinement confinement = placementConstraints.confinement();
        int[] named = onlyNodes();
        named = named == null && confinement != null ? confinement.fewNodes() : named;
        return named == null ? placementConstraints.volumes().onlyNodes(volumeNodes, ONLY_NODES_MAX, view) : named;
    }

    private int @Nullable [] nodesWith(List<String> equation) {
        NodePartition partition = partitions.by(equation.subList(0, 1), view);
        int part = partition.partWith(equation.subList(1, 2));
        int count = part == NodePartition.NONE ? 0 : partition.sizeOf(part);
        if (count > ONLY_NODES_MAX) {
            return null;
        }
        int[] ordinals = new int[count];
        for (int i = 0; i < count; i++) {
            ordinals[i] = i == 0 ? partition.firstOf(part) : partition.after(ordinals[i - 1]);
        }
        return ordinals;
    }

    /**
     * The first reason why the node is infeasible, in the order of {@code engine/docs/reference/feasibility.md}; null
     * if it is feasible.
     */
    public @Nullable CodedReason reason(int nodeOrdinal) {
        NodeRow row = view.nodeAt(nodeOrdinal);
        int unmet = unmet(row);
        if (unmet != FamilyVerdictCache.MET) {
            return cache.conditions().requirements().get(unmet).reason(row.node());
        }
        return placementConstraints.refusal(row);
    }

    /** Whether an allocation that is on the node may stay, by {@link GroupConditions#letsStay} and its neighbours. */
    public boolean letsStay(int nodeOrdinal, Allocation allocation) {
        NodeRow row = view.nodeAt(nodeOrdinal);
        Allocation.Origin origin = allocation.origin();
        JobVersion own = view.jobVersion(allocation.slot().job(), origin.jobCreateIndex(), origin.jobVersion());
        return cache.conditions().letsStay(row.node(), own, allocation.slot().group())
                && placementConstraints.refusal(row) == null;
    }

    /**
     * All reasons why the node is infeasible, in the same order. Checks every requirement: for display, not for
     * planners.
     */
    public List<CodedReason> reasons(int nodeOrdinal) {
        NodeRow row = view.nodeAt(nodeOrdinal);
        List<CodedReason> reasons = new ArrayList<>(cache.conditions().refusals(row.node()));
        reasons.addAll(placementConstraints.refusals(row));
        return reasons;
    }

    /** The constraints that exclude the node; empty if anything else excludes it. For display, not for planners. */
    public List<Constraint> unmetConstraints(int nodeOrdinal) {
        NodeRow row = view.nodeAt(nodeOrdinal);
        List<Constraint> distinct = placementConstraints.unmetConstraints(row);
        if (distinct == null) {
            return List.of();
        }
        List<Constraint> unmet = new ArrayList<>(distinct);
        for (NodeRequirement requirement : cache.conditions().requirements()) {
            if (requirement.isMetBy(row.node())) {
                continue;
            }
            if (!(requirement instanceof NodeRequirement.Condition constraint)) {
                return List.of();
            }
            unmet.add(constraint.condition().written());
        }
        return Collections.unmodifiableList(unmet);
    }

    /** The results for all ready nodes, without volumes and distinct constraints. The latest are cached. */
    public FleetFeasibility survey() {
        return families.census().survey(this, cache, fleet);
    }

    /** Whether a node that the {@link #survey} admits may be infeasible although the job has no allocation on it. */
    public boolean mayRefuseAnyNode() {
        return placementConstraints.mayRefuseAnyNode();
    }

    /** Whether a node that the {@link #survey} admits may be infeasible at all. */
    public boolean mayRefuseFurtherNodes() {
        return !placementConstraints.isEmpty();
    }

    /**
     * The infeasible candidates of the survey. Checks each candidate if the group has volumes or distinct constraints.
     */
    public FilteredNodes refusals() {
        Confinement confinement = placementConstraints.confinement();
        FilteredNodes filtered = confinement == null ? survey().refusals() : confinement.reported(survey().refusals());
        return placementConstraints.isEmpty() ? filtered : filtered.narrowedBy(this::reason);
    }

    /**
     * Whether the node is in the job's datacenters and pool. Other nodes are counted neither as evaluated nor as
     * filtered.
     */
    public boolean isCandidate(int nodeOrdinal) {
        return !GroupConditions.isOfCandidates(shared(view.nodeAt(nodeOrdinal)));
    }

    /**
     * Whether results may differ within a class, so that a change of any node may help a blocked evaluation
     * ({@code engine/docs/internals/queue.md#blocked-evaluations}).
     */
    public boolean escapes() {
        return cache.conditions().jobEscapes() || cache.conditions().groupEscapes();
    }

    /**
     * Resources that do not exist at all, such as {@code csi-volume:default:data}; until they do, no node is feasible.
     */
    public List<String> missing() {
        return placementConstraints.missing();
    }

    /** Whether the node is in the job's pool. */
    boolean isInPool(Node node) {
        return cache.conditions().isInPool(node);
    }

    StateView view() {
        return view;
    }

    GroupConditions conditions() {
        return cache.conditions();
    }

    /** Position of the first requirement that the node itself does not meet, or {@link FamilyVerdictCache#MET}. */
    int unmet(NodeRow row) {
        return cache.all(shared(row), row.node());
    }

    /**
     * The nodes whose results or reasons may differ from {@link #unmetInFamily}, ascending: those that the group is
     * pinned to. Null = any node.
     */
    int @Nullable [] exceptions() {
        if (conditions().sharedTargets() == null) {
            return null;
        }
        if (cache.firstUnique() == FamilyVerdictCache.MET) {
            return new int[0];
        }
        List<String> equation =
                conditions().requirements().get(cache.firstUnique()) instanceof NodeRequirement.Condition first
                        ? first.condition().equation()
                        : List.of();
        int[] named = equation.isEmpty() ? null : nodesWith(equation);
        return named == null ? null : Arrays.stream(named).sorted().toArray();
    }

    /** The result of {@link #unmet} for the nodes of the row's family that are not among the {@link #exceptions}. */
    int unmetInFamily(NodeRow row) {
        return Math.min(shared(row), cache.firstUnique());
    }

    private int shared(NodeRow row) {
        int nodeClass = classOf(view, row.ordinal());
        return cache.shared(families.of(row.ordinal(), nodeClass, row.node(), fleet), nodeClass, row.node());
    }

    static int classOf(StateReads view, int nodeOrdinal) {
        return view.nodes()
                .page(nodeOrdinal >> NodeColumns.PAGE_SHIFT)
                .nodeClass()[nodeOrdinal & (NodeColumns.PAGE_ROWS - 1)];
    }
}
