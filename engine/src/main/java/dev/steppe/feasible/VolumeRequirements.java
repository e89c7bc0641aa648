package dev.steppe.feasible;

import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.need.VolumeAsk;
import dev.steppe.model.node.NodeRow;
import dev.steppe.model.reason.CodedReason;
import dev.steppe.model.reason.ReasonCode;
import dev.steppe.state.StateView;
import dev.steppe.state.proposal.ProposedRows;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The volume requests of one group, checked on nodes for one allocation after the other. Not thread-safe.
 *
 * <p>The result depends on what the plan has placed so far: call {@link #use} before each allocation.
 */
final class VolumeRequirements {
    private final JobKey job;
    private final String group;
    private final List<VolumeAsk> volumeRequests;
    private @Nullable Requests current;

    /** The state for one proposal and the current allocation. */
    private record Requests(ProposedRows proposal, HostVolumes host, CsiVolumes csi, List<Request> requests) {}

    /**
     * A request of the current allocation.
     *
     * @param reserved ids of registered volumes of which it must use one; empty = any volume
     */
    private record Request(VolumeAsk volume, String source, Set<String> reserved) {}

    /** The requests of {@code group} of {@code job}. */
    VolumeRequirements(JobKey job, TaskGroup group) {
        this.job = job;
        this.group = group.name();
        volumeRequests = hostFirst(group.needs().volumes());
    }

    private static List<VolumeAsk> hostFirst(List<VolumeAsk> all) {
        if (all.isEmpty()) {
            return all;
        }
        List<VolumeAsk> hostFirst = new ArrayList<>(all);
        hostFirst.sort(Comparator.comparing(request -> request.kind() != VolumeAsk.Kind.HOST));
        return hostFirst;
    }

    /** Whether there are no requests: then every node is feasible, and no other method needs to be called. */
    boolean isEmpty() {
        return volumeRequests.isEmpty();
    }

    /** Sets the allocation that the next calls refer to: its ordinal, and the plan so far. */
    void use(ProposedRows proposal, int ordinal) {
        if (volumeRequests.isEmpty()) {
            return;
        }
        Requests before = current;
        HostVolumes host;
        CsiVolumes csi;
        if (before != null && before.proposal() == proposal) {
            host = before.host();
            csi = before.csi();
        } else {
            VolumeContext context = new VolumeContext(proposal);
            host = new HostVolumes(job, group, context);
            csi = new CsiVolumes(job, context);
        }
        List<Request> requests = new ArrayList<>(volumeRequests.size());
        for (VolumeAsk request : volumeRequests) {
            String source = request.sourceOf(ordinal);
            boolean isSticky = request.kind() == VolumeAsk.Kind.HOST && request.sticky();
            requests.add(new Request(request, source, isSticky ? host.reserved(source) : Set.of()));
        }
        current = new Requests(proposal, host, csi, requests);
    }

    /**
     * The first reason why the allocation cannot have its volumes on the node; null if it can. Host volumes are checked
     * first.
     */
    @Nullable
    CodedReason refusal(NodeRow node) {
        Requests now = current;
        if (now == null) {
            return null;
        }
        for (Request request : now.requests()) {
            CodedReason reason = null;
            if (request.volume().kind() == VolumeAsk.Kind.CSI) {
                reason = now.csi().refusal(node, request.volume(), request.source());
            } else if (!now.host().areOn(node, request.volume(), request.source(), request.reserved())) {
                reason = ReasonCode.MISSING_HOST_VOLUMES.reason();
            }
            if (reason != null) {
                return reason;
            }
        }
        return null;
    }

    /** The nodes that have one of the allocation's host volumes, if they are at most {@code countMax}; else null. */
    int @Nullable [] onlyNodes(HostVolumeNodes index, int countMax, StateView view) {
        Requests now = current;
        int[] ordinals = null;
        for (int i = 0; now != null && ordinals == null && i < now.requests().size(); i++) {
            Request request = now.requests().get(i);
            if (request.volume().kind() == VolumeAsk.Kind.HOST) {
                ordinals = index.with(request.source(), countMax, view);
            }
        }
        return ordinals;
    }

    /** Volumes that are not registered, as {@code csi-volume:<namespace>:<id>}. */
    List<String> missing() {
        Requests now = current;
        return now == null
                ? List.of()
                : now.requests().stream()
                        .filter(request -> request.volume().kind() == VolumeAsk.Kind.CSI)
                        .filter(request -> !now.csi().exists(request.source()))
                        .map(request -> "csi-volume:" + job.namespace() + ":" + request.source())
                        .toList();
    }
}
