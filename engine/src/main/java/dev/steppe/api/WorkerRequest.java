package dev.steppe.api;

import dev.steppe.base.Required;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.AllocationId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * All that a worker knows, for {@link Engine#sync} ({@code engine/docs/embed/workers.md#the-earlier-call}). It may be
 * sent again, and may arrive late.
 *
 * @param session identifies this life of the worker: 1 to 128 characters that no other session has had, such as a UUID
 * @param index the index of the last response that the worker has used; 0 before the first
 * @param node the node to register, until a response has accepted the session; then null
 * @param reports {@code RUNNING} for each allocation that it runs, and each end that no response has accepted yet. Work
 *     that it has given up has the outcome {@code LOST}
 * @param stopping the running allocations that it is stopping already
 * @param startsMax how many allocations it would start now; 0 = none
 * @param waitMs how long the response may wait for something to start or stop; 0 = not at all
 */
public record WorkerRequest(
        String nodeId,
        String session,
        long index,
        @Nullable Node node,
        List<AllocationReport> reports,
        List<AllocationId> stopping,
        int startsMax,
        long waitMs) {
    private static final List<ClientStatus> REPORTED =
            List.of(ClientStatus.RUNNING, ClientStatus.COMPLETE, ClientStatus.FAILED);

    /** Refuses values outside their ranges, and the node of another id. */
    public WorkerRequest {
        Required.value("WorkerRequest.nodeId", nodeId);
        Required.value("WorkerRequest.session", session);
        reports = Required.list("WorkerRequest.reports", reports);
        stopping = Required.list("WorkerRequest.stopping", stopping);
        SessionRequest.requireValid(nodeId, session, node);
        if (index < 0 || startsMax < 0 || waitMs < 0) {
            throw new IllegalArgumentException("index, startsMax and waitMs of node " + nodeId + " are " + index + ", "
                    + startsMax + " and " + waitMs + "; none may be negative");
        }
        for (AllocationReport report : reports) {
            if (!REPORTED.contains(report.client())) {
                throw new IllegalArgumentException("node " + nodeId + " reports allocation " + report.id() + " as "
                        + report.client() + "; report it as running, or with AllocationReport.ended");
            }
        }
    }

    /** The first request of a session, which learns the index with which the next one opens it. */
    public static WorkerRequest first(Node node, String session) {
        return new WorkerRequest(
                Required.value("node", node).id(), session, 0, node, List.of(), List.of(), Integer.MAX_VALUE, 0);
    }

    /** The request that follows {@code response}, with the worker's present reports. */
    public WorkerRequest after(WorkerResponse response, List<AllocationReport> newReports) {
        boolean isOpen = response.status() == WorkerResponse.Status.ACCEPTED;
        long newIndex = Math.max(index, response.index());
        return new WorkerRequest(
                nodeId, session, newIndex, isOpen ? null : node, newReports, stopping, startsMax, waitMs);
    }

    /** The same request with other allocations that are being stopped. */
    public WorkerRequest withStopping(List<AllocationId> ids) {
        return new WorkerRequest(nodeId, session, index, node, reports, ids, startsMax, waitMs);
    }

    /** The same request, whose response may wait so long. */
    public WorkerRequest withWaitMs(long newWaitMs) {
        return new WorkerRequest(nodeId, session, index, node, reports, stopping, startsMax, newWaitMs);
    }
}
