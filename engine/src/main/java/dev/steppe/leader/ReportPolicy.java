package dev.steppe.leader;

import dev.steppe.command.Command;
import dev.steppe.command.DecisionFields;
import dev.steppe.command.DecisionFields.Evaluated;
import dev.steppe.command.NodeReport;
import dev.steppe.command.ReportItem;
import dev.steppe.feasible.PlacementConstraints;
import dev.steppe.model.field.Fields;
import dev.steppe.model.job.JobType;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.node.NodeStatus;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.model.placement.Evaluation.Trigger;
import dev.steppe.model.rollout.Deployment;
import dev.steppe.reconcile.AwaitedHandlers;
import dev.steppe.reconcile.FailedVersions;
import dev.steppe.state.AllocationCursor;
import dev.steppe.state.StateReads;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides which reports evaluate their job, from level 5 on. The entry carries the decision, so a change here needs no
 * apply level. Created for one command, and used by one thread.
 *
 * <p>A rule may read the allocation, its job and its node, and for an end also the job's deployments. Apply notices if
 * one of these has changed since the view, and then takes a fixed course ({@code fsm.ReportDecision}).
 */
final class ReportPolicy {
    private final StateReads view;
    private final List<Evaluated> evaluated = new ArrayList<>();

    private ReportPolicy(StateReads view) {
        this.view = view;
    }

    /** The command with the decision on {@code view}, which has all entries up to {@code viewIndex}. */
    static Command.Report decided(Command.Report command, StateReads view, long viewIndex) {
        ReportPolicy policy = new ReportPolicy(view);
        for (NodeReport report : command.nodes()) {
            policy.decide(report.nodeId(), report.items());
        }
        return new Command.Report(command.nodes(), command.isBatch(), policy.addedTo(command.fields(), viewIndex));
    }

    /** The call of a worker with the decision on {@code view}. Its claims count as reports of a start. */
    static Command.SyncSession decided(Command.SyncSession command, StateReads view, long viewIndex) {
        ReportPolicy policy = new ReportPolicy(view);
        NodeReport report = command.reported();
        policy.decide(report.nodeId(), report.items());
        policy.decide(
                report.nodeId(),
                command.claimed().stream().map(ReportPolicy::startOf).toList());
        Fields fields = policy.addedTo(command.fields(), viewIndex);
        return new Command.SyncSession(command.session(), command.seenIndex(), report, command.claimed(), fields);
    }

    private static ReportItem startOf(AllocationId id) {
        return new ReportItem(id, ClientStatus.RUNNING, Health.UNKNOWN);
    }

    private Fields addedTo(Fields fields, long viewIndex) {
        return fields.with(DecisionFields.REPORT_VIEW_INDEX, viewIndex)
                .with(DecisionFields.EVALUATED, List.copyOf(evaluated));
    }

    private void decide(String nodeId, List<ReportItem> items) {
        NodeRow node = view.node(nodeId);
        for (int i = 0; node != null && i < items.size(); i++) {
            ReportItem item = items.get(i);
            boolean isForClients = item.client() != ClientStatus.LOST && item.client() != ClientStatus.UNKNOWN;
            AllocationCursor row = isForClients ? view.cursorAt(item.id()) : null;
            Trigger trigger = row == null || !row.nodeId().equals(nodeId) ? null : triggerOf(row, item, node);
            if (trigger != null) {
                evaluated.add(new Evaluated(item.id(), trigger));
            }
        }
    }

    /** The trigger of the evaluation that the item causes, or null. {@code row} is the allocation before the report. */
    private @Nullable Trigger triggerOf(AllocationCursor row, ReportItem item, NodeRow node) {
        boolean isEnd = !row.isTerminal() && item.client().isTerminal();
        if (isEnd && item.ending() == Outcome.LOST) {
            return Trigger.NODE_UPDATE;
        } else if (row.status().client() == ClientStatus.UNKNOWN) {
            return Trigger.RECONNECT;
        }
        JobVersion job = isEnd ? view.job(row.job()) : null;
        if (job != null && !isDone(row, item, job)) {
            return job.spec().type().isOnEveryNode() ? Trigger.NODE_UPDATE : Trigger.ALLOC_FAILURE;
        }
        boolean isDecisive = isStartAwaited(row, item, node)
                || changesBudget(row, item)
                || (job != null && lowersSystemGoal(row, job, node))
                || followsSystemStop(row, node)
                || endsAwaitedHandler(row, item);
        return isDecisive ? Trigger.NODE_UPDATE : null;
    }

    /**
     * Whether an end needs no evaluation: the allocation has completed as intended, or its job runs on every node and
     * does not reschedule.
     */
    private static boolean isDone(AllocationCursor row, ReportItem item, JobVersion job) {
        JobType type = job.spec().type();
        boolean hasSucceeded = item.client() == ClientStatus.COMPLETE && item.ending() == null;
        return !affectsOthers(row, job) && (type.isOnEveryNode() || (hasSucceeded && type.runsToCompletion()));
    }

    /** Whether its end changes an update that is held up, or lets a system job run where it could not. */
    private static boolean affectsOthers(AllocationCursor row, JobVersion job) {
        return !row.origin().isOf(job)
                || (job.spec().type() == JobType.SYSTEM && PlacementConstraints.linksNodes(job.spec()));
    }

    /**
     * Whether a planner has to learn of an allocation's first report. It has to if the allocation is stopped and its
     * node is down, if it is live and its node is disconnected, or if its start ends its turn in a system job's update
     * without a deployment.
     */
    private boolean isStartAwaited(AllocationCursor row, ReportItem item, NodeRow node) {
        if (row.status().client() != ClientStatus.PENDING || item.client() == ClientStatus.PENDING) {
            return false;
        } else if (row.isServerTerminal()) {
            return !item.client().isTerminal() && node.status() == NodeStatus.DOWN;
        } else if (node.status() == NodeStatus.DISCONNECTED) {
            return true;
        }
        JobVersion job = row.origin().deploymentId() != 0 || row.previous() == null ? null : systemJobOf(row);
        return job != null
                && job.spec()
                        .group(row.group())
                        .filter(group -> !group.update().isNone())
                        .isPresent();
    }

    /**
     * Whether a change of health changes the budget of an update unnoticed. An update counts the health of all
     * replicas, but the deployment watcher follows only the deployment's own allocations. A deployment that has failed
     * may have left stops that wait for the budget.
     */
    private boolean changesBudget(AllocationCursor row, ReportItem item) {
        Health health = item.health() == Health.UNKNOWN ? row.status().health() : item.health();
        boolean wasFailing = view.hasAllocationFields() && view.isFailing(row.id());
        boolean isChange = (health != row.status().health() || item.isFailing() != wasFailing)
                && !row.isTerminal()
                && !item.client().isTerminal();
        JobVersion job = isChange ? view.job(row.job()) : null;
        if (job == null || job.spec().type().runsToCompletion()) {
            return false;
        }
        Deployment active = view.activeDeployment(job);
        return !row.origin().isOf(job)
                || (active == null
                        ? FailedVersions.hasFailed(job, view)
                        : wasFailing || active.id() != row.origin().deploymentId());
    }

    /**
     * Whether the end lowers the goal of a system job's deployment, which awaits no allocation on a node that is not
     * ready.
     */
    private boolean lowersSystemGoal(AllocationCursor row, JobVersion job, NodeRow node) {
        return job.spec().type() == JobType.SYSTEM
                && row.origin().deploymentId() != 0
                && !node.isReady()
                && view.activeDeployment(job) != null;
    }

    /**
     * Whether an operator has stopped this allocation of a system job, which is replaced only after an event that is
     * newer than its row. A drain marks allocations as an operator does, but its node is not ready.
     */
    private boolean followsSystemStop(AllocationCursor row, NodeRow node) {
        return row.isServerTerminal() && row.transition().migrate() && node.isReady() && systemJobOf(row) != null;
    }

    private boolean endsAwaitedHandler(AllocationCursor row, ReportItem item) {
        return row.isShuttingDown()
                && item.client().isTerminal()
                && AwaitedHandlers.isAwaited(row, view.job(row.job()));
    }

    private @Nullable JobVersion systemJobOf(AllocationCursor row) {
        JobVersion job = view.job(row.job());
        return job != null && job.spec().type() == JobType.SYSTEM ? job : null;
    }
}
