package dev.steppe.api;

import dev.steppe.api.WorkerResponse.Start;
import dev.steppe.api.WorkerResponse.Status;
import dev.steppe.base.Internal;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Disconnect;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.placement.Allocation.ClientStatus;
import dev.steppe.model.placement.Allocation.Health;
import dev.steppe.model.placement.Allocation.Outcome;
import dev.steppe.model.placement.AllocationId;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Translates between the records of {@link Engine#sync} and the messages of {@link Engine#exchange}, at the entrance of
 * an engine and in {@link Worker#start}.
 *
 * <p>The released records get no new components, so three facts are encoded in values that release 1.1 reads without
 * harm. A leaving worker adds an id that no allocation has to the list {@code stopping}. A failing service is named
 * there with its term negated. A lease without stored ends is a {@code BUSY} response with a lease.
 */
@Internal
public final class ReleasedCalls {
    private static final AllocationId WHOLE_SESSION = new AllocationId(0, 0);

    private ReleasedCalls() {}

    /** The request as the engine serves it. */
    public static SessionRequest current(WorkerRequest request) {
        Set<AllocationId> stopping = new HashSet<>(request.stopping()); // look-up only
        boolean isLeaving = stopping.remove(WHOLE_SESSION);
        return SessionRequest.builder(request.nodeId(), request.session())
                .index(request.index())
                .node(request.node())
                .reports(new Reports(request.reports(), stopping))
                .startsMax(request.startsMax())
                .waitMs(request.waitMs())
                .leaving(isLeaving)
                .build();
    }

    /** The reports of a {@link WorkerRequest}. Each is translated when it is read, which most never are. Immutable. */
    static final class Reports extends AbstractList<WorkReport> implements RandomAccess {
        private final List<AllocationReport> reports;
        private final Set<AllocationId> stopping;

        private Reports(List<AllocationReport> reports, Set<AllocationId> stopping) {
            this.reports = reports;
            this.stopping = stopping;
        }

        @Override
        public int size() {
            return reports.size();
        }

        @Override
        public WorkReport get(int position) {
            AllocationReport report = reports.get(position);
            return WorkReport.builder(report.id())
                    .outcome(outcomeOf(report))
                    .health(report.health())
                    .message(report.message())
                    .failing(isFailing(report.id()))
                    .stopping(isStopping(report.id()))
                    .build();
        }

        AllocationId idAt(int position) {
            return reports.get(position).id();
        }

        /** See {@link SessionRequest#plainHealthAt}. */
        @Nullable
        Health plainHealthAt(int position) {
            AllocationReport report = reports.get(position);
            boolean isPlain = !report.client().isTerminal()
                    && report.message().isEmpty()
                    && !isStopping(report.id())
                    && !isFailing(report.id());
            return isPlain ? report.health() : null;
        }

        private boolean isStopping(AllocationId id) {
            return !stopping.isEmpty() && stopping.contains(id);
        }

        private boolean isFailing(AllocationId id) {
            return !stopping.isEmpty() && stopping.contains(asFailing(id));
        }
    }

    private static AllocationId asFailing(AllocationId id) {
        return new AllocationId(-id.term(), id.sequence());
    }

    static SessionResponse current(WorkerResponse response) {
        boolean hasOnlyLease = response.status() == Status.BUSY && response.leaseMs() > 0;
        return SessionResponse.builder(hasOnlyLease ? Status.ACCEPTED : response.status())
                .index(response.index())
                .leaseMs(response.leaseMs())
                .stored(response.status() == Status.ACCEPTED)
                .start(response.start().stream().map(ReleasedCalls::current).toList())
                .stop(response.stop())
                .message(response.message())
                .build();
    }

    /**
     * The work with the times that a worker needs, from which {@link #released(Work)} gets the start back. A start does
     * not show whether a deployment or a move awaits its health, so it takes the longer times of the two.
     */
    public static Work current(Start start) {
        TaskGroup group = start.group();
        Disconnect disconnect = group.policies().disconnect();
        Work.Builder work = Work.builder(start.id(), start.slot().name())
                .released(start)
                .lostAfterMs(disconnect.lostAfterMs())
                .stopAfterMs(disconnect.stopOnClientAfterMs());
        if (start.job().hasDeployments()) {
            Update ofUpdate = group.update();
            Update ofMove = group.policies().migrate().healthRules(ofUpdate);
            long deadlineMs = Math.max(ofUpdate.healthyDeadlineMs(), ofMove.healthyDeadlineMs());
            work.service(true)
                    .minHealthyTimeMs(Math.max(ofUpdate.minHealthyTimeMs(), ofMove.minHealthyTimeMs()))
                    .healthyDeadlineMs(deadlineMs);
        }
        return work.build();
    }

    private static @Nullable Outcome outcomeOf(AllocationReport report) {
        if (!report.client().isTerminal()) {
            return null;
        }
        Outcome plain = report.client() == ClientStatus.COMPLETE ? Outcome.SUCCEEDED : Outcome.FAILED;
        return Objects.requireNonNullElse(report.ending(), plain);
    }

    static WorkerRequest released(SessionRequest request) {
        List<AllocationReport> reports = new ArrayList<>(request.reports().size());
        List<AllocationId> stopping = new ArrayList<>(request.isLeaving() ? List.of(WHOLE_SESSION) : List.of());
        for (WorkReport report : request.reports()) {
            reports.add(report.released());
            if (report.isStopping()) {
                stopping.add(report.id());
            }
            if (report.isFailing()) {
                stopping.add(asFailing(report.id()));
            }
        }
        return new WorkerRequest(
                request.nodeId(),
                request.session(),
                request.index(),
                request.node(),
                reports,
                stopping,
                request.isLeaving() ? 0 : request.startsMax(),
                request.waitMs());
    }

    /** The response to a request of {@link Engine#sync}. A worker forgets its ends after {@code ACCEPTED}. */
    public static WorkerResponse released(SessionResponse response) {
        boolean hasOnlyLease = response.status() == Status.ACCEPTED && !response.isStored();
        String message = response.message().isEmpty() && !response.unknown().isEmpty()
                ? "the engine knows no allocation " + response.unknown().get(0) + " on this node, and drops its report"
                : response.message();
        return new WorkerResponse(
                hasOnlyLease ? Status.BUSY : response.status(),
                response.index(),
                response.leaseMs(),
                response.start().stream().map(ReleasedCalls::released).toList(),
                response.stop(),
                message);
    }

    static Start released(Work work) {
        return Objects.requireNonNull(work.released());
    }
}
