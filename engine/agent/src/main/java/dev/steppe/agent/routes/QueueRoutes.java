package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.steppe.agent.api.PlacementWriter;
import dev.steppe.agent.api.RegionRows;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJobState;
import dev.steppe.agent.object.ApiPlacement;
import dev.steppe.agent.object.ApiQueue;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.LeaderForwarding;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.api.DryRun;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.JobState;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;

/**
 * Routes that tell what jobs wait for. The leader answers those of the queue, as only it knows which nodes are
 * reserved.
 */
final class QueueRoutes {

    private static final long JOBS_DEFAULT = 1_000;

    private QueueRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.report(
                                "/v1/queue",
                                "lists the first waiting jobs of each node pool, and sums up what all of them need",
                                ApiQueue.class,
                                QueueRoutes::queue)
                        .needs(Rule.anywhere(Capability.READ_JOB).or(Rule.of(Capability.NODE_READ)))
                        .with("node_pool", "limit"),
                Route.report(
                                "/v1/job/{job}/queue",
                                "shows the place and expected start of a job in the queue; null if it does not wait",
                                ApiQueue.WaitingJob.class,
                                QueueRoutes::ofJob)
                        .needs(Capability.READ_JOB),
                Route.report(
                                "/v1/job/{job}/state",
                                "tells whether a job is converged or being planned, or what it waits for",
                                ApiJobState.class,
                                QueueRoutes::state)
                        .needs(Capability.READ_JOB),
                Route.report(
                                "/v1/job/{job}/placement",
                                "tells why allocations of a job find no node, and which change would help",
                                ApiPlacement.class,
                                QueueRoutes::placement)
                        .needs(Capability.READ_JOB));
    }

    private static ApiQueue queue(Call call) {
        String pool = call.query().text("node_pool");
        long limit = call.query().number("limit", JOBS_DEFAULT, "limit must be a number of jobs");
        QueueStatus status = ofLeader(call).queue();
        return new ApiQueue(
                status.index(),
                status.jobs().stream()
                        .filter(job -> job.place().number() <= limit)
                        .filter(job -> pool.isEmpty() || pool.equals(job.place().nodePool()))
                        .filter(job -> call.rights()
                                .allows(Capability.READ_JOB, job.job().namespace()))
                        .map(job -> describe(job, call))
                        .toList(),
                status.demand().stream()
                        .filter(sum -> pool.isEmpty() || pool.equals(sum.nodePool()))
                        .filter(sum -> call.rights().allows(Capability.NODE_READ)) // The sums are over all namespaces.
                        .map(ApiQueue.Demand::of)
                        .toList());
    }

    private static Object ofJob(Call call) {
        StateView view = call.region().access().view();
        if (view.job(call.job()) == null) {
            throw new RequestRefused(NOT_FOUND, "job not found");
        }
        boolean waits =
                view.evaluationsOfJob(call.job()).stream().anyMatch(row -> row.status() == Evaluation.Status.BLOCKED);
        QueueStatus.WaitingJob job = waits ? ofLeader(call).waiting(call.job()).orElse(null) : null;
        return job == null ? JsonNodeFactory.instance.nullNode() : describe(job, call);
    }

    private static ApiQueue.WaitingJob describe(QueueStatus.WaitingJob job, Call call) {
        return ApiQueue.WaitingJob.of(
                job, call.region().ids(), namespace -> call.rights().allows(Capability.READ_JOB, namespace));
    }

    private static ApiJobState state(Call call) {
        StateView view = call.region().access().view();
        if (view.blockedEvaluationOf(call.job()) != null) {
            LeaderForwarding.preferLeader(call, call.region(), ApplyRule.QUEUE_HAS_A_POLICY);
        }
        JobState state = call.region().access().stateOf(call.job(), view);
        if (state == null) {
            throw new RequestRefused(NOT_FOUND, "job not found");
        }
        return ApiJobState.of(state, view.index());
    }

    /** Plans the job again, but only if it has found no node before. */
    private static ApiPlacement placement(Call call) {
        RegionRows rows = call.region().feed().state().rows();
        JobVersion job = rows.view().job(call.job());
        if (job == null) {
            throw new RequestRefused(NOT_FOUND, "job not found");
        }
        if (job.stopped() || !lacksNodes(rows.view().evaluationsOfJob(job.key()))) {
            return new ApiPlacement(rows.view().index(), null, List.of());
        }
        RegionAccess leader = ofLeader(call);
        // From a region's copy, a group that was scaled to 0 would get the region's count again.
        DryRun run = leader.explain(Objects.requireNonNullElse(Interpolation.submissionOf(job.spec()), job.spec()));
        if (!run.refusal().isEmpty()) {
            throw new RequestRefused(ERROR, "the job cannot be planned again: " + run.refusal());
        }
        return new ApiPlacement(
                run.index(),
                leader.waiting(job.key())
                        .map(waiting -> describe(waiting, call))
                        .orElse(null),
                new PlacementWriter(rows, call.rights().allows(Capability.NODE_READ)).unplaced(run));
    }

    /** A job that runs on every node may have failures without a blocked evaluation. */
    private static boolean lacksNodes(List<Evaluation> evaluations) {
        return evaluations.stream()
                .anyMatch(row -> row.status() == Evaluation.Status.BLOCKED
                        || (row.type().isOnEveryNode() && !row.failures().isEmpty()));
    }

    private static RegionAccess ofLeader(Call call) {
        // A leader of an earlier release has no such route, and no reservations either.
        LeaderForwarding.preferLeader(call, call.region(), ApplyRule.QUEUE_HAS_SETTINGS);
        return call.region().access();
    }
}
