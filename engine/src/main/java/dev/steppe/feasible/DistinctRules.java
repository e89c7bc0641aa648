package dev.steppe.feasible;

import dev.steppe.model.condition.Constraint;
import dev.steppe.model.condition.Constraint.Operator;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.move.MovesUnderWay;
import dev.steppe.reconcile.JobMoves;
import dev.steppe.state.proposal.LiveVisitor;
import dev.steppe.state.proposal.ProposedRows;
import dev.steppe.state.proposal.ProposedState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code distinct_hosts} and {@code distinct_property} constraints of a job and one of its groups. Not thread-safe.
 */
final class DistinctRules implements LiveVisitor {
    private final Job job;
    private final String group;
    /** Rules for all allocations of the job; hosts come before properties. */
    private final List<DistinctRule> ofJob = new ArrayList<>();

    private final List<DistinctRule> ofGroup = new ArrayList<>();
    private final List<DistinctRule> inOrder = new ArrayList<>();

    private ProposedState.@Nullable Tracker tracker;
    private @Nullable ProposedRows proposal;
    private boolean isCounted;

    DistinctRules(Job job, TaskGroup group) {
        this.job = job;
        this.group = group.name();
        if (!job.type().isOnEveryNode()) { // Jobs on every node have one allocation per node anyway.
            addHosts(job.constraints(), ofJob);
            addHosts(group.constraints(), ofGroup);
        }
        addProperties(job.constraints(), ofJob);
        addProperties(group.constraints(), ofGroup);
    }

    private void addHosts(List<Constraint> constraints, List<DistinctRule> rules) {
        for (Constraint constraint : constraints) {
            if (constraint.operator() == Operator.DISTINCT_HOSTS) {
                // The first constraint decides; anything but a false value enables it.
                if (!Boolean.FALSE.equals(BooleanText.of(constraint.right()))) {
                    add(new DistinctRule.Hosts(constraint), rules);
                }
                return;
            }
        }
    }

    private void addProperties(List<Constraint> constraints, List<DistinctRule> rules) {
        for (Constraint constraint : constraints) {
            if (constraint.operator() == Operator.DISTINCT_PROPERTY) {
                add(new DistinctRule.Property(constraint), rules);
            }
        }
    }

    private void add(DistinctRule rule, List<DistinctRule> rules) {
        rules.add(rule);
        inOrder.add(rule);
    }

    boolean isEmpty() {
        return inOrder.isEmpty();
    }

    boolean hasProperty() {
        return !isEmpty() && inOrder.stream().anyMatch(DistinctRule.Property.class::isInstance);
    }

    /** Sets the plan that the next calls refer to. Call it again whenever the plan has changed. */
    void use(ProposedRows newProposal) {
        proposal = newProposal;
        isCounted = inOrder.isEmpty();
    }

    /**
     * Records that one more (1) or one fewer (-1) allocation would be live, for callers that track the changes of a
     * single state themselves. Do not call {@link #use} again after this.
     */
    void change(Allocation allocation, int by) {
        ProposedRows now = proposal;
        if (!isCounted || now == null) {
            return;
        }
        NodeRow node = now.view().node(allocation.nodeId());
        if (node != null
                && (allocation.slot().job().equals(job.key())
                        || !now.view().follows(ApplyRule.VICTIMS_ARE_NO_SIBLINGS))) {
            visit(allocation.slot().group(), allocation.origin(), node, by);
        }
    }

    /** Whether the node can take another allocation. */
    boolean admit(NodeRow node) {
        return unmet(node) == null;
    }

    /** The first reason why the node cannot take another allocation, or null. */
    @Nullable
    CodedReason refusal(NodeRow node) {
        DistinctRule rule = unmet(node);
        return rule == null ? null : rule.reason(node);
    }

    /** All reasons why the node cannot take another allocation. */
    List<CodedReason> refusals(NodeRow node) {
        return allUnmet(node).stream().map(rule -> rule.reason(node)).toList();
    }

    /** All rules that forbid another allocation on the node. */
    List<DistinctRule> allUnmet(NodeRow node) {
        count();
        return inOrder.stream().filter(rule -> !rule.admits(node)).toList();
    }

    private void count() {
        ProposedRows now = proposal;
        if (!isCounted && now != null) {
            count(now);
        }
    }

    private @Nullable DistinctRule unmet(NodeRow node) {
        count();
        for (int i = 0; i < inOrder.size(); i++) {
            if (!inOrder.get(i).admits(node)) {
                return inOrder.get(i);
            }
        }
        return null;
    }

    /** Counts only the differences, if the plan reports them: from one call to the next it changes by a few rows. */
    private void count(ProposedRows now) {
        ProposedState.Tracker changes = tracker;
        if (changes != null && changes.follows(now)) {
            changes.visitChanges(this);
        } else {
            inOrder.forEach(DistinctRule::clear);
            now.visitLive(job.key(), this);
            discountPairs(now);
            tracker = now instanceof ProposedState state ? state.track(job.key()) : null;
        }
        isCounted = true;
    }

    /**
     * Counts a value once if both allocations of a move have it. Either may be the allocation that stays, so the values
     * of both count as used.
     */
    private void discountPairs(ProposedRows now) {
        List<JobMoves.Pair> pairs = MovesUnderWay.ofJob(now.view(), job.key()).pairs();
        for (int i = 0; i < pairs.size(); i++) {
            JobMoves.Pair pair = pairs.get(i);
            NodeRow from = now.view().node(pair.fromNodeId());
            NodeRow to = now.view().node(pair.toNodeId());
            for (DistinctRule rule : pair.group().equals(group) ? inOrder : ofJob) {
                if (from != null && to != null && rule.joins(from, to)) {
                    rule.count(to, -1);
                }
            }
        }
    }

    @Override
    public void visit(String itsGroup, Allocation.Origin origin, NodeRow node, int change) {
        ofJob.forEach(rule -> rule.count(node, change));
        if (itsGroup.equals(group)) {
            ofGroup.forEach(rule -> rule.count(node, change));
        }
    }
}
