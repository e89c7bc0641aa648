package dev.steppe.leader.node;

import dev.steppe.fsm.CommandRules;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Assigned;
import dev.steppe.gateway.GatewayMessage.Assignment;
import dev.steppe.gateway.GatewayMessage.Refused;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.placement.Allocation;
import dev.steppe.model.placement.Held;
import dev.steppe.model.placement.TaskStatesRow;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.model.time.LogShift;
import dev.steppe.state.StateView;
import dev.steppe.worker.NodeWork;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.Predicate;

/** What the clients of nodes should run, read from a view. */
public final class Assignments {
    /** Most assignments in one response. */
    private static final int ASSIGNMENTS_MAX = 50_000;

    private Assignments() {}

    /** The assignments of all allocations that should run on these nodes. */
    public static Answer of(long requestId, List<String> nodeIds, StateView view) {
        Refusal refusal = CommandRules.nodeIds(nodeIds);
        if (refusal != null) {
            return new Refused(requestId, refusal);
        }
        List<Assignment> assignments = new ArrayList<>();
        NodeWork work = new NodeWork(view);
        for (String nodeId : new LinkedHashSet<>(nodeIds)) {
            for (Allocation allocation : NodeWork.wantedOn(view.node(nodeId), view)) {
                if (work.verdictOn(allocation).mayRun()) {
                    assignments.add(assignment(allocation, view));
                }
            }
            if (assignments.size() > ASSIGNMENTS_MAX) {
                return new Refused(
                        requestId, Refusal.of(RefusalCode.TOO_MANY_ASSIGNMENTS, ASSIGNMENTS_MAX, nodeIds.size()));
            }
        }
        return new Assigned(requestId, view.index(), assignments);
    }

    /** The assignments of the allocations that should run on a node and match {@code mayStart}. */
    public static Answer of(long requestId, String nodeId, StateView view, Predicate<Allocation> mayStart) {
        Refusal refusal = CommandRules.nodeIds(List.of(nodeId));
        if (refusal != null) {
            return new Refused(requestId, refusal);
        }
        List<Assignment> assignments = NodeWork.wantedOn(view.node(nodeId), view).stream()
                .filter(mayStart)
                .map(allocation -> assignment(allocation, view))
                .toList();
        return new Assigned(requestId, view.index(), assignments);
    }

    public static Assignment assignment(Allocation allocation, StateView view) {
        long version = allocation.origin().jobVersion();
        JobVersion row = view.jobVersion(allocation.slot().job(), version);
        Update update = row == null
                ? Update.DEFAULT
                : row.spec()
                        .group(allocation.slot().group())
                        .map(TaskGroup::update)
                        .orElse(Update.DEFAULT);
        return new Assignment(
                allocation.id(),
                allocation.nodeId(),
                allocation.slot(),
                version,
                row == null ? version : row.specVersion(),
                update.minHealthyTimeMs(),
                update.healthyDeadlineMs(),
                withoutAmounts(allocation.held()));
    }

    /** Removes the named amounts: a client enforces none, and a client of an earlier release could not read them. */
    private static Held withoutAmounts(Held held) {
        return held.hasAmounts() ? new Held(held.ports(), held.cores(), held.devices(), held.memoryMaxMb()) : held;
    }

    /** What the servers know of the allocations of a node that have not ended. */
    public static Answer states(GatewayMessage.ReadAllocationStates request, StateView view) {
        NodeRow node = view.node(request.nodeId());
        List<Allocation> rows = NodeWork.wantedOn(node, view);
        List<Allocation> stopped = NodeWork.stoppingOn(node, view);
        return new GatewayMessage.AllocationStates(
                request.requestId(),
                rows.stream().map(row -> state(row, view)).toList(),
                stopped.stream().map(Allocation::id).toList(),
                isRegionNew(view));
    }

    /** Whether the region has never had a job, so that a snapshot may still be restored into it. */
    static boolean isRegionNew(StateView view) {
        return view.jobCount() == 0
                && view.past().lastAllocation() == null
                && view.shift().equals(LogShift.NONE);
    }

    private static GatewayMessage.AllocationState state(Allocation row, StateView view) {
        JobVersion version = NodeWork.versionOf(row, view);
        TaskStatesRow taskStates = view.taskStates(row.id());
        return new GatewayMessage.AllocationState(
                row.id(),
                row.status().client(),
                row.status().health(),
                row.origin().deploymentId(),
                version == null ? 0 : version.specHash(),
                taskStates == null ? 0 : taskStates.states().json().hashCode());
    }

    /** How an allocation is to be stopped. */
    public static Answer shutdown(GatewayMessage.ReadShutdown request, StateView view) {
        Allocation row = view.allocation(request.allocation());
        return new GatewayMessage.Shutdown(
                request.requestId(), row != null && row.history().transition().noShutdownDelay());
    }

    /** The job that an allocation runs. A client starts on this response, so it is refused after a stop. */
    public static Answer spec(GatewayMessage.ReadSpec request, StateView view) {
        Allocation row = view.allocation(request.allocation());
        JobVersion version = row == null || row.isServerTerminal() ? null : NodeWork.versionOf(row, view);
        return row == null || version == null
                ? new Refused(request.requestId(), Refusal.of(RefusalCode.SPEC_NOT_FOUND, request.allocation()))
                : new GatewayMessage.Spec(
                        request.requestId(),
                        version.version(),
                        row.origin().deploymentId(),
                        version.spec(),
                        row.origin().canary());
    }
}
