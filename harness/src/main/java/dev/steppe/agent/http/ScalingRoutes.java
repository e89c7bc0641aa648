package dev.steppe.agent.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.api.JobProgress;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.RefusalResponses.Operation;
import dev.steppe.agent.http.RegionState.Table;
import dev.steppe.agent.http.Route.Written;
import dev.steppe.agent.json.Times;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Scales groups of jobs, and keeps who did that: the newest events of each group. */
final class ScalingRoutes {
    private static final int BAD_REQUEST = 400;
    private static final int EVENTS_MAX = 20;
    private static final int EVENT_MAX_BYTES = 4_096;
    /** Above it, fewer events are kept. */
    private static final int EVENTS_MAX_BYTES = 500_000;

    private static final int ATTEMPTS_MAX = 16;

    private final LongSupplier wallClock;

    ScalingRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    List<Route> routes() {
        return List.of(
                Route.read(
                        "/v1/job/{job}/scale",
                        "shows the counts of groups, and who changed them",
                        "JobScale",
                        ScalingRoutes::show),
                Route.write(
                                "PUT",
                                "/v1/job/{job}/scale",
                                "changes the count of a group; without Count, only records an event",
                                "JobWritten",
                                this::scale)
                        .reading(
                                Field.number("Count"),
                                Field.object(
                                        "Target", Field.text("Group"), Field.ofPath("Job", "job"), Inputs.NAMESPACE),
                                Field.text("Message"),
                                Field.flag("Error"),
                                Field.object("Meta"),
                                Field.number("JobModifyIndex"),
                                JobWrites.POLICY_OVERRIDE));
    }

    private static String keyOf(JobKey job) {
        return JobRecords.prefix(JobRecords.SCALINGS, job);
    }

    private static Found show(Call call, RegionState state) {
        JobWriter writer = new JobWriter(state.rows());
        JobVersion job = writer.newest(call.job());
        if (job == null) {
            return Found.nothing(state, Table.JOBS, JobWrites.NO_JOB);
        }
        KeyValue row = events(state.view(), job);
        long jobIndex = Math.max(
                job.indexes().modifyIndex(), JobProgress.of(state.view(), job).modifyIndex());
        return Found.ofJob(job.key(), row == null ? jobIndex : Math.max(jobIndex, row.modifyIndex()), () -> {
            ObjectNode node = writer.scale(job);
            document(row)
                    .properties()
                    .forEach(group -> node.path("TaskGroups")
                            .path(group.getKey())
                            .withObject("")
                            .set("Events", group.getValue()));
            return node;
        });
    }

    private static @Nullable KeyValue events(StateView view, JobVersion job) {
        KeyValue row = view.keyValue(keyOf(job.key()));
        return row != null && JobRecords.isOf(job, row) ? row : null;
    }

    /** The events of each group, newest first. */
    private static ObjectNode document(@Nullable KeyValue row) {
        try {
            return row == null
                    ? JsonNodeFactory.instance.objectNode()
                    : (ObjectNode) Call.parsed(row.value().bytes());
        } catch (IOException malformed) {
            throw new IllegalStateException("the scaling events of a job are no JSON", malformed);
        }
    }

    private CompletionStage<Written> scale(Call call) {
        JsonNode body = call.json();
        JobVersion job = JobWrites.existing(call, Operation.SCALE);
        String group = body.path("Target").path("Group").asText();
        JsonNode count = body.path("Count");
        boolean isCounted = !count.isMissingNode() && !count.isNull();
        if (isCounted && (!count.isIntegralNumber() || !count.canConvertToInt())) {
            throw new RequestRefused(BAD_REQUEST, "Count must be a whole number");
        }
        if (isCounted && body.path("Error").asBoolean()) {
            throw new RequestRefused(BAD_REQUEST, "an event with Error changes nothing: leave out Count");
        }
        int before = -1;
        for (TaskGroup one : job.spec().groups()) {
            before = one.name().equals(group) ? one.count() : before;
        }
        if (before < 0 && !isCounted) {
            throw call.region().refused(Refusal.of(RefusalCode.GROUP_NOT_FOUND, job.key(), group), Operation.SCALE);
        }
        ObjectNode event = event(body, isCounted, before);
        CompletionStage<Written> scaled = isCounted
                ? JobWrites.propose(call, command(call, group, count.asInt(), body))
                : CompletableFuture.completedFuture(JobWrites.unchanged(
                        job.indexes().jobModifyIndex(),
                        call.region().feed().state().view().index()));
        return scaled.thenCompose(written -> {
            ObjectNode outcome = (ObjectNode) Objects.requireNonNull(written.body());
            event.set("EvalID", isCounted ? outcome.path("EvalID") : null);
            event.put("CreateIndex", written.index());
            return CompletableFuture.completedFuture(event)
                    .thenComposeAsync(
                            whole -> add(call.region(), call.job(), group, whole, ATTEMPTS_MAX),
                            call.region().workers())
                    .handle((unused, fault) -> fault == null ? written : withWarning(written, outcome, fault));
        });
    }

    /** The group was scaled all the same. */
    private static Written withWarning(Written written, ObjectNode outcome, Throwable fault) {
        String warning =
                "the scaling event is not kept: " + Answers.refused(fault).sentence();
        return new Written(written.index(), outcome.put("Warnings", warning));
    }

    /** {@code before}: the count until now. */
    private ObjectNode event(JsonNode body, boolean isCounted, int before) {
        ObjectNode event = JsonNodeFactory.instance.objectNode();
        event.set("Count", isCounted ? body.path("Count") : null);
        event.put("PreviousCount", before)
                .put("Error", body.path("Error").asBoolean())
                .put("Message", body.path("Message").asText(""));
        event.set("Meta", body.path("Meta").isObject() ? body.path("Meta") : null);
        event.put("Time", wallClock.getAsLong() * Times.NANOS_PER_MILLI);
        if (Answers.jsonBytes(event, false).length > EVENT_MAX_BYTES) {
            throw new RequestRefused(
                    BAD_REQUEST, "Message and Meta are too long: use at most " + EVENT_MAX_BYTES + " bytes");
        }
        return event;
    }

    private Command command(Call call, String group, int count, JsonNode body) {
        long checkIndex = body.path("JobModifyIndex").asLong(0);
        return new Command.ScaleGroup(
                call.job(), group, count, checkIndex == 0 ? Command.ANY_INDEX : checkIndex, wallClock.getAsLong());
    }

    /** Adds an event on top of those that are known here, and again if others were added meanwhile. */
    private static CompletionStage<Boolean> add(
            Region region, JobKey job, String group, ObjectNode event, int attempts) {
        StateView view = region.feed().state().view();
        JobVersion current = view.job(job);
        if (current == null || attempts == 0) {
            throw new RequestRefused(503, current == null ? "the job is gone" : "others scale this job all the time");
        }
        KeyValue stored = view.keyValue(keyOf(job));
        ObjectNode events = document(events(view, current));
        events.withArrayProperty(group).insert(0, event);
        byte[] bytes = shortened(events);
        Write write = Write.put(keyOf(job), Opaque.of(bytes), stored == null ? 0 : stored.modifyIndex());
        return region.write(write)
                .thenComposeAsync(
                        result -> result.isWritten()
                                ? CompletableFuture.completedFuture(true)
                                : add(region, job, group, event, attempts - 1),
                        region.workers());
    }

    private static byte[] shortened(ObjectNode events) {
        byte[] bytes = new byte[0];
        for (int kept = EVENTS_MAX; kept > 0; kept /= 2) {
            for (JsonNode group : events) {
                while (group.size() > kept) {
                    ((ArrayNode) group).remove(group.size() - 1);
                }
            }
            bytes = Answers.jsonBytes(events, false);
            if (bytes.length <= EVENTS_MAX_BYTES) {
                return bytes;
            }
        }
        return bytes;
    }
}
