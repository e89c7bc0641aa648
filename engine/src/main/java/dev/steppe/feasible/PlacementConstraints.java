package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.state.proposal.ProposedRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The requirements of a group that depend on other allocations: volumes, {@code distinct_hosts} and
 * {@code distinct_property} ({@code engine/docs/reference/feasibility.md}), and for planners the {@link Confinement} of
 * a gang. Owned by the planner that makes a plan, or by its verification.
 */
public final class PlacementConstraints {
    private final VolumeRequirements volumes;
    private final DistinctRules distinctRules;
    private final @Nullable NeighbourRules neighbourRules;
    private final @Nullable Confinement confinement;
    private @Nullable ProposedRows proposal;

    /** The requirements of {@code group} of {@code job}, with the volumes of the view in use. */
    public PlacementConstraints(Job job, TaskGroup group) {
        this(job, group, List.of(), null);
    }

    /**
     * The requirements with the embedder's checks, which only planners run, and with a confinement unless that is null.
     */
    PlacementConstraints(Job job, TaskGroup group, List<NeighbourCheck> checks, @Nullable Confinement confinement) {
        this.confinement = confinement;
        neighbourRules = checks.isEmpty() ? null : new NeighbourRules(checks, job, group);
        volumes = new VolumeRequirements(job.key(), group);
        distinctRules = new DistinctRules(job, group);
    }

    /** Whether the group has any such requirement. Reads only the job specification. */
    public static boolean matter(Job job, TaskGroup group) {
        List<VolumeAsk> requests = group.needs().volumes();
        return !requests.isEmpty() || isAboutSiblings(job, group);
    }

    /** Whether the group has {@code distinct_hosts} or {@code distinct_property}. */
    public static boolean isAboutSiblings(Job job, TaskGroup group) {
        return has(job, group, Operator.DISTINCT_HOSTS) || hasDistinctProperty(job, group);
    }

    /** Whether the end of an allocation of the job may make another node feasible. */
    public static boolean linksNodes(Job job) {
        return job.groups().stream()
                .anyMatch(group -> hasDistinctProperty(job, group)
                        || group.needs().volumes().stream().anyMatch(volume -> volume.kind() != VolumeAsk.Kind.HOST));
    }

    /** Whether the group has {@code distinct_property}, by which an allocation excludes nodes other than its own. */
    public static boolean hasDistinctProperty(Job job, TaskGroup group) {
        return has(job, group, Operator.DISTINCT_PROPERTY);
    }

    /** Whether these constraints of a job or a group allow only one of its allocations on a node. */
    public static boolean keepHostsDistinct(List<Constraint> constraints) {
        return constraints.stream()
                .filter(constraint -> constraint.operator() == Operator.DISTINCT_HOSTS)
                .limit(1)
                .anyMatch(first -> !Boolean.FALSE.equals(BooleanText.of(first.right())));
    }

    /** How many allocations a {@code distinct_property} allows for each value; -1 if it states no number. */
    public static int limitOf(Constraint distinctProperty) {
        return DistinctRule.Property.mostOf(distinctProperty.right());
    }

    private static boolean has(Job job, TaskGroup group, Operator operator) {
        return has(job.constraints(), operator) || has(group.constraints(), operator);
    }

    private static boolean has(List<Constraint> constraints, Operator operator) {
        for (int i = 0; i < constraints.size(); i++) {
            if (constraints.get(i).operator() == operator) {
                return true;
            }
        }
        return false;
    }

    /** Sets the allocation that the next calls refer to: its ordinal, and the allocations that would be live. */
    public void use(ProposedRows rows, int ordinal) {
        volumes.use(rows, ordinal);
        distinctRules.use(rows);
        proposal = rows;
    }

    /**
     * Like {@link #use} for another ordinal with the same rows, if the caller reports every {@link #change} of them.
     * Does not count the rows again; do not call {@link #use} after this.
     */
    public void useAgain(ProposedRows rows, int ordinal) {
        volumes.use(rows, ordinal);
    }

    /** Records that one more (1) or one fewer (-1) allocation would be live. */
    public void change(Allocation allocation, int by) {
        distinctRules.change(allocation, by);
    }

    /** Whether the group has no such requirement. */
    boolean isEmpty() {
        return volumes.isEmpty() && distinctRules.isEmpty() && neighbourRules == null && confinement == null;
    }

    /** Whether it has a requirement other than {@code distinct_hosts}. */
    boolean mayRefuseAnyNode() {
        return !volumes.isEmpty() || distinctRules.hasProperty() || neighbourRules != null || confinement != null;
    }

    @Nullable
    Confinement confinement() {
        return confinement;
    }

    VolumeRequirements volumes() {
        return volumes;
    }

    /** Whether the node is feasible. Allocates nothing unless the group has volumes. */
    boolean admit(NodeRow node) {
        return (confinement == null || confinement.has(node.ordinal()))
                && (volumes.isEmpty() || volumes.refusal(node) == null)
                && distinctRules.admit(node)
                && ofNeighbours(node) == null;
    }

    private @Nullable CodedReason ofTopology(NodeRow node) {
        return confinement == null ? null : confinement.refusal(node.ordinal());
    }

    private @Nullable CodedReason ofNeighbours(NodeRow node) {
        return neighbourRules == null ? null : neighbourRules.refusal(node, Objects.requireNonNull(proposal));
    }

    /** The first reason why the node is infeasible, or null. */
    public @Nullable CodedReason refusal(NodeRow node) {
        CodedReason reason = volumes.refusal(node);
        reason = reason == null ? distinctRules.refusal(node) : reason;
        reason = reason == null ? ofTopology(node) : reason;
        return reason == null ? ofNeighbours(node) : reason;
    }

    /** All reasons why the node is infeasible, but only the first one for volumes. */
    List<CodedReason> refusals(NodeRow node) {
        List<CodedReason> reasons = new ArrayList<>();
        CodedReason ofVolumes = volumes.refusal(node);
        if (ofVolumes != null) {
            reasons.add(ofVolumes);
        }
        reasons.addAll(distinctRules.refusals(node));
        Optional.ofNullable(ofTopology(node)).ifPresent(reasons::add);
        Optional.ofNullable(ofNeighbours(node)).ifPresent(reasons::add);
        return reasons;
    }

    /** The distinct constraints that exclude the node; null if anything else excludes it. */
    @Nullable
    List<Constraint> unmetConstraints(NodeRow node) {
        return volumes.refusal(node) != null || ofTopology(node) != null || ofNeighbours(node) != null
                ? null
                : distinctRules.allUnmet(node).stream()
                        .map(DistinctRule::written)
                        .toList();
    }

    /** Volumes that are not registered, as {@code csi-volume:<namespace>:<id>}. */
    List<String> missing() {
        return volumes.missing();
    }
}
