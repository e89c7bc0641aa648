package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiRehearsal;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Inputs;
import dev.steppe.model.job.Interpolation;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.Multiregion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.job.policy.Update;
import dev.steppe.model.rollout.DeploymentStatus;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reads the scenario of a rehearsal from a request, and refuses one that would cost an agent too much. */
final class RehearsalRequest {
    static final List<Field> FIELDS = List.of(
            Inputs.JOB,
            Field.list("Faults", Field.text("Kind"), Field.text("Region"), Field.text("At")),
            Field.number("Nodes"),
            Field.number("Seed"));

    static final long COMPUTE_MAX_MS = 20_000;

    private static final int REGIONS_MAX = 8;
    private static final int NODES_DEFAULT = 20;
    private static final int NODES_MAX = 50;
    private static final int TASKS_MAX = 500;
    private static final int FAULTS_MAX = 16;
    private static final long WAIT_MAX_MS = TimeUnit.HOURS.toMillis(1);

    private static final List<String> KINDS = List.of("fail", "cut", "kill-leader");
    private static final List<DeploymentStatus> STATUSES = List.of(
            DeploymentStatus.PENDING, DeploymentStatus.RUNNING, DeploymentStatus.BLOCKED, DeploymentStatus.UNBLOCKING);

    private RehearsalRequest() {}

    static ApiRehearsal.Limits limits(boolean isAvailable) {
        return new ApiRehearsal.Limits(
                isAvailable, REGIONS_MAX, NODES_MAX, TASKS_MAX, FAULTS_MAX, WAIT_MAX_MS, COMPUTE_MAX_MS);
    }

    static Rehearser.Scenario scenario(Job job, JsonNode body) {
        Multiregion multiregion = job.multiregion();
        if (multiregion == null) {
            throw new RequestRefused(BAD_REQUEST, "the job names no regions: add a multiregion block");
        }
        long nodeCount = body.path("Nodes").asLong();
        if (nodeCount < 0) {
            throw new RequestRefused(BAD_REQUEST, "Nodes must be between 1 and " + NODES_MAX);
        }
        nodeCount = nodeCount == 0 ? NODES_DEFAULT : nodeCount;
        limit("nodes in a region", nodeCount, NODES_MAX);
        limit("regions", multiregion.regions().size(), REGIONS_MAX);
        limit("faults", body.path("Faults").size(), FAULTS_MAX);
        limit("tasks in all regions", taskCount(job, multiregion, nodeCount), TASKS_MAX);
        limit(
                "seconds of bake time, min_healthy_time or progress_deadline",
                TimeUnit.MILLISECONDS.toSeconds(longestWaitMs(job, multiregion)),
                TimeUnit.MILLISECONDS.toSeconds(WAIT_MAX_MS));
        List<Rehearser.Fault> faults = body.path("Faults")
                .valueStream()
                .map(fault -> fault(fault, multiregion.regionNames()))
                .toList();
        return new Rehearser.Scenario(
                job, faults, (int) nodeCount, body.path("Seed").asLong(1));
    }

    private static void limit(String what, long wanted, long max) {
        if (wanted > max) {
            throw new RequestRefused(
                    BAD_REQUEST,
                    "an agent rehearses at most " + max + " " + what + ", not " + wanted
                            + ": use steppe rehearse on your own machine");
        }
    }

    private static long taskCount(Job job, Multiregion multiregion, long nodeCount) {
        long count = 0;
        for (Multiregion.RegionSpec region : multiregion.regions()) {
            for (TaskGroup group : Interpolation.copyFor(job, region).groups()) {
                count += (job.type().isOnEveryNode() ? nodeCount : group.count())
                        * group.tasks().size();
            }
        }
        return count;
    }

    private static long longestWaitMs(Job job, Multiregion multiregion) {
        long longestMs = multiregion.strategy().bakeMs();
        for (TaskGroup group : job.groups()) {
            Update update = group.update();
            longestMs = Math.max(longestMs, Math.max(update.progressDeadlineMs(), update.minHealthyTimeMs()));
        }
        return longestMs;
    }

    private static Rehearser.Fault fault(JsonNode fault, List<String> regions) {
        List<String> statuses = STATUSES.stream().map(DeploymentStatus::text).toList();
        return new Rehearser.Fault(
                choice(fault, "Kind", KINDS),
                choice(fault, "Region", regions),
                STATUSES.get(statuses.indexOf(choice(fault, "At", statuses))));
    }

    private static String choice(JsonNode fault, String field, List<String> allowed) {
        String value = fault.path(field).asText();
        if (!allowed.contains(value)) {
            throw new RequestRefused(BAD_REQUEST, "Faults." + field + " must be one of " + String.join(", ", allowed));
        }
        return value;
    }
}
