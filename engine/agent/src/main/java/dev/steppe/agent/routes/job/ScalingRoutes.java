package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.api.JobProgress;
import dev.steppe.agent.api.JobWriter;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.object.JobScale;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Inputs;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.routing.Rule;
import dev.steppe.agent.state.Found;
import dev.steppe.agent.state.RefusalResponses;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.RegionState;
import dev.steppe.agent.state.RegionState.Table;
import dev.steppe.command.Command;
import dev.steppe.command.Command.WriteKeyValues.Write;
import dev.steppe.jobspec.Times;
import dev.steppe.keyvalue.ScalingEvent;
import dev.steppe.keyvalue.ScalingHistory;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.keyvalue.KeyValue;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Scales groups of jobs, and keeps who did that: the newest events of each group. */
public final class ScalingRoutes {
    private static final int EVENT_MAX_BYTES = 4_096;
    private static final int ATTEMPTS_MAX = 16;

    private final LongSupplier wallClock;

    public ScalingRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    public List<Route> routes() {
        return List.of(
                Route.read(
                                "/v1/job/{job}/scale",
                                "shows the counts of groups, and who changed them",
                                JobScale.class,
                                ScalingRoutes::show)
                        .needs(Rule.of(Capability.READ_JOB_SCALING).or(Rule.of(Capability.READ_JOB))),
                Route.write(
                                "PUT",
                                "/v1/job/{job}/scale",
                                "changes the count of a group; without Count, only records an event",
                                ApiJob.Changed.class,
                                this::scale)
                        .needs(Rule.of(Capability.SCALE_JOB).or(Rule.of(Capability.SUBMIT_JOB)))
                        .reading(
                                Field.number("Count"),
                                Field.object(
                                        "Target", Field.text("Group"), Field.ofPath("Job", "job"), Inputs.NAMESPACE),
                                Field.text("Message"),
                                Field.flag("Error"),
                                Field.object("Meta"),
                                Field.number("JobModifyIndex"),
                                Field.flag("EnforceIndex"),
                                JobWrites.POLICY_OVERRIDE));
    }

    private static Found show(Call call, RegionState state) {
        JobWriter writer = new JobWriter(state.rows());
        JobVersion job = writer.newest(call.job());
        if (job == null) {
            return Found.nothing(state, Table.JOBS, RefusalResponses.NO_JOB);
        }
        KeyValue row = ScalingHistory.storedFor(state.view(), job.key());
        long jobIndex = Math.max(
                job.indexes().modifyIndex(), JobProgress.of(state.view(), job).modifyIndex());
        return Found.ofJob(
                job.key(), row == null ? jobIndex : Math.max(jobIndex, row.modifyIndex()), () -> writer.scale(job));
    }

    private CompletionStage<Written> scale(Call call) {
        JsonNode body = call.json();
        JobVersion job = JobWrites.existing(call, Operation.SCALE);
        String group = body.path("Target").path("Group").asText();
        if (group.isEmpty()) {
            throw new RequestRefused(BAD_REQUEST, "missing task group name for scaling action: set Target.Group");
        }
        JsonNode count = body.path("Count");
        boolean isCounted = !count.isMissingNode() && !count.isNull();
        if (isCounted && (!count.isIntegralNumber() || !count.canConvertToInt())) {
            throw new RequestRefused(BAD_REQUEST, "Count must be a whole number");
        }
        if (isCounted && body.path("Error").asBoolean()) {
            throw new RequestRefused(
                    BAD_REQUEST, "scaling action should not contain count if error is true: leave out Count");
        }
        int before = job.spec().group(group).map(TaskGroup::count).orElse(-1);
        if (before < 0 && !isCounted) {
            throw call.region().refused(Refusal.of(RefusalCode.GROUP_NOT_FOUND, job.key(), group), Operation.SCALE);
        }
        ScalingEvent event = event(body, isCounted ? count.asInt() : ScalingEvent.NO_COUNT);
        if (isCounted && call.region().commitsTogether()) {
            Command.ScaleGroup scaling = command(call, group, count.asInt(), body);
            return JobWrites.propose(call, scaling.withEvent(ScalingEvent.CODEC.encode(event)));
        }
        if (!isCounted && call.region().decidesDependentWrites()) {
            return JobWrites.propose(
                    call, new Command.RecordScalingEvent(call.job(), group, ScalingEvent.CODEC.encode(event)));
        }
        CompletionStage<Written> scaled = isCounted
                ? JobWrites.propose(call, command(call, group, count.asInt(), body))
                : CompletableFuture.completedFuture(JobResponses.unchanged(
                        job.indexes().jobModifyIndex(),
                        call.region().feed().state().view().index()));
        return scaled.thenCompose(written -> {
            ApiJob.Changed outcome = (ApiJob.Changed) Objects.requireNonNull(written.body());
            ScalingEvent.Effect effect = new ScalingEvent.Effect(written.index(), 0, outcome.evalId());
            return CompletableFuture.completedFuture(event.applied(before, effect))
                    .thenComposeAsync(
                            whole -> add(call.region(), call.job(), group, whole, ATTEMPTS_MAX),
                            call.region().workers())
                    .handle((_, fault) -> fault == null ? written : withWarning(written, outcome, fault));
        });
    }

    /** The group was scaled all the same. */
    private static Written withWarning(Written written, ApiJob.Changed outcome, Throwable fault) {
        String warning =
                "the scaling event is not kept: " + Responses.refused(fault).message();
        return new Written(written.index(), outcome.withWarnings(warning));
    }

    private ScalingEvent event(JsonNode body, int count) {
        ScalingEvent event = new ScalingEvent(
                count,
                0,
                body.path("Error").asBoolean(),
                body.path("Message").asText(""),
                body.path("Meta").isObject() ? body.path("Meta").toString() : "",
                wallClock.getAsLong() * Times.NANOS_PER_MILLI,
                ScalingEvent.Effect.NONE);
        if (ScalingEvent.CODEC.encode(event).lengthBytes() > EVENT_MAX_BYTES) {
            throw new RequestRefused(
                    BAD_REQUEST, "Message and Meta are too long: use at most " + EVENT_MAX_BYTES + " bytes");
        }
        return event;
    }

    private Command.ScaleGroup command(Call call, String group, int count, JsonNode body) {
        long checkIndex = body.path("JobModifyIndex").asLong(0);
        return new Command.ScaleGroup(
                call.job(),
                group,
                count,
                checkIndex != 0 || body.path("EnforceIndex").asBoolean() ? checkIndex : Command.ANY_INDEX,
                wallClock.getAsLong());
    }

    /** Below level 3: adds an event in an entry of its own, by compare-and-set with retries. */
    private static CompletionStage<Boolean> add(
            Region region, JobKey job, String group, ScalingEvent event, int attempts) {
        StateView view = region.feed().state().view();
        JobVersion current = view.job(job);
        if (current == null || attempts == 0) {
            throw new RequestRefused(503, current == null ? "the job is gone" : "others scale this job all the time");
        }
        KeyValue stored = ScalingHistory.TABLE.stored(view, job);
        ScalingHistory history = ScalingHistory.of(view, job).with(group, event);
        Write write = ScalingHistory.TABLE.put(job, history, stored == null ? 0 : stored.modifyIndex());
        return region.write(write)
                .thenComposeAsync(
                        result -> result.isWritten()
                                ? CompletableFuture.completedFuture(true)
                                : add(region, job, group, event, attempts - 1),
                        region.workers());
    }
}
