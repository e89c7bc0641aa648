package dev.steppe.agent.routes;

import static dev.steppe.agent.http.HttpStatus.NOT_FOUND;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.PlanWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ServedElsewhere;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.ServerAddresses;
import dev.steppe.jobspec.PublicIds;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.Resources;
import dev.steppe.model.placement.Evaluation;
import dev.steppe.model.placement.QueueStatus;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.state.StateView;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Routes of the queue. The leader answers them, as only it knows which nodes are reserved. */
final class QueueRoutes {
    private static final double WHOLE_DEVICE = 1_000;
    private static final long JOBS_DEFAULT = 1_000;

    private QueueRoutes() {}

    static List<Route> routes() {
        return List.of(
                Route.report(
                                "/v1/queue",
                                "lists the first waiting jobs of each node pool, and sums up what all of them need",
                                "Queue",
                                QueueRoutes::queue)
                        .with("node_pool", "limit"),
                Route.report(
                        "/v1/job/{job}/queue",
                        "shows the place of a job in the queue; null if it does not wait",
                        "WaitingJob",
                        QueueRoutes::ofJob));
    }

    private static JsonNode queue(Call call) {
        String pool = call.query().text("node_pool");
        long limit = call.query().number("limit", JOBS_DEFAULT, "limit must be a number of jobs");
        QueueStatus status = ofLeader(call).queue();
        ObjectNode node = JsonNodeFactory.instance.objectNode().put("Index", status.index());
        ArrayNode jobs = node.putArray("Jobs");
        for (QueueStatus.WaitingJob job : status.jobs()) {
            if (job.place().number() <= limit
                    && (pool.isEmpty() || pool.equals(job.place().nodePool()))) {
                jobs.add(write(job, call.region().ids()));
            }
        }
        ArrayNode demand = node.putArray("Demand");
        status.demand().stream()
                .filter(sum -> pool.isEmpty() || pool.equals(sum.nodePool()))
                .forEach(sum -> write(sum, demand.addObject()));
        return node;
    }

    private static JsonNode ofJob(Call call) {
        StateView view = call.region().access().view();
        if (view.job(call.job()) == null) {
            throw new RequestRefused(NOT_FOUND, "job not found");
        }
        boolean waits =
                view.evaluationsOfJob(call.job()).stream().anyMatch(row -> row.status() == Evaluation.Status.BLOCKED);
        QueueStatus.WaitingJob job = waits ? ofLeader(call).waiting(call.job()).orElse(null) : null;
        return job == null
                ? JsonNodeFactory.instance.nullNode()
                : write(job, call.region().ids());
    }

    private static RegionAccess ofLeader(Call call) {
        Region region = call.region();
        RaftStatus raft = region.access().status();
        boolean isFollower = raft.leaderId() >= 0 && raft.leaderId() != raft.memberId();
        String leader = isFollower && !call.query().flag("stale") ? ServerAddresses.of(region, raft.leaderId()) : "";
        // A leader of an earlier release has no such route, and no reservations either.
        if (!leader.isEmpty() && region.access().view().follows(ApplyRule.QUEUE_HAS_SETTINGS)) {
            throw new ServedElsewhere(leader);
        }
        return region.access();
    }

    private static ObjectNode write(QueueStatus.WaitingJob job, PublicIds ids) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("Namespace", job.job().namespace()).put("JobID", job.job().id());
        node.put("Priority", job.priority());
        PlanWriter.place(node, job.place());
        node.put("Since", time(job.sinceMs())).put("Allocations", job.allocationCount());
        job.waitsFor().forEach(node.putArray("WaitsFor")::add);
        job.reserved().nodeIds().stream().map(ids::nodeText).forEach(node.putArray("ReservedNodes")::add);
        return node.put("ExpectedStart", time(job.reserved().startMs()));
    }

    private static void write(QueueStatus.Demand demand, ObjectNode node) {
        Resources resources = demand.shape().resources();
        node.put("NodePool", demand.nodePool()).put("CPU", resources.cpuMhz());
        node.put("Cores", demand.shape().coreCount()).put("MemoryMB", resources.memoryMb());
        ObjectNode devices = node.put("DiskMB", resources.diskMb()).putObject("Devices");
        demand.shape()
                .deviceThousandths()
                .forEach((name, thousandths) -> devices.put(name, thousandths / WHOLE_DEVICE));
        node.put("Allocations", demand.allocationCount()).put("Jobs", demand.jobCount());
    }

    private static @Nullable String time(long unixMs) {
        return unixMs == 0 ? null : Instant.ofEpochMilli(unixMs).toString();
    }
}
