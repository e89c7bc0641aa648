package dev.steppe.agent.routes.job;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Description;
import dev.steppe.agent.routing.Field;
import dev.steppe.agent.routing.Route;
import dev.steppe.agent.routing.Route.Written;
import dev.steppe.agent.state.RefusalResponses.Operation;
import dev.steppe.agent.state.Region;
import dev.steppe.agent.state.Region.Done;
import dev.steppe.command.ChildRequest;
import dev.steppe.command.Command;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.model.acl.Capability;
import dev.steppe.model.config.ApplyRule;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.Opaque;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/** Routes that start children of parameterized and periodic jobs. */
final class ChildRoutes {
    private final LongSupplier wallClock;

    /** @param wallClock Unix milliseconds */
    ChildRoutes(LongSupplier wallClock) {
        this.wallClock = wallClock;
    }

    List<Route> routes() {
        return List.of(
                Route.write(
                                "PUT",
                                "/v1/job/{job}/dispatch",
                                "starts a child of a parameterized job, once for each idempotency_token",
                                ApiJob.Dispatched.class,
                                this::dispatch)
                        .needs(Capability.DISPATCH_JOB)
                        .reading(
                                JobWrites.JOB_ID,
                                Field.object("Meta"),
                                Field.text("Payload"),
                                Field.text("IdPrefixTemplate"),
                                Field.number("Priority"))
                        .with("idempotency_token"),
                Route.write(
                                "PUT",
                                "/v1/job/{job}/periodic/force",
                                "starts a child of a periodic job now",
                                ApiJob.Changed.class,
                                this::launch)
                        .needs(Capability.FORCE_PERIODIC_JOB));
    }

    private CompletionStage<Written> dispatch(Call call) {
        JsonNode body = call.optionalJson();
        SortedMap<String, String> meta = Call.texts(body, "Meta");
        int priority = JobWrites.priority("Priority", body.path("Priority").asLong());
        ChildRequest command = new ChildRequest(call.job(), meta, Opaque.of(payload(body)), wallClock.getAsLong());
        String prefix = body.path("IdPrefixTemplate").asText("");
        String start = prefix.isEmpty() ? "" : Description.plain("IdPrefixTemplate", prefix) + "-";
        String token = call.query().text("idempotency_token");
        Region region = call.region();
        if (!token.isEmpty()) { // Equal requests name the same child, so that it starts once.
            String name = start + UUID.nameUUIDFromBytes(token.getBytes(StandardCharsets.UTF_8));
            return dispatch(region, command, name, priority).thenApply(Child::written);
        }
        boolean isNamed = !start.isEmpty() || region.access().view().follows(ApplyRule.DISPATCHES_SHARE_ENTRIES);
        return (isNamed ? dispatchNew(region, command, start, priority) : dispatch(region, command, "", priority))
                .thenApply(Child::written);
    }

    /** A child, and the entry that created it or found that it exists. */
    private record Child(JobKey key, Done done) {
        boolean isNew() {
            return done.version() >= 0;
        }

        Written written() {
            ApiJob.Changed change = JobResponses.changed(key, done);
            long createIndex =
                    isNew() ? done.index() : JobResponses.subject(key, done).createIndex();
            return new Written(done.index(), new ApiJob.Dispatched(change, key.id(), createIndex));
        }
    }

    /** Draws names until one is free. Only children with names can share an entry: the others are named after it. */
    private static CompletionStage<Child> dispatchNew(Region region, ChildRequest command, String start, int priority) {
        String digits = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        return dispatch(region, command, start + command.submitTimeMs() / 1_000 + "-" + digits, priority)
                .thenCompose(child -> child.isNew()
                        ? CompletableFuture.completedFuture(child)
                        : dispatchNew(region, command, start, priority));
    }

    /** An empty {@code name} leaves it to the entry; a {@code priority} of 0 is that of the parent. */
    private static CompletionStage<Child> dispatch(Region region, ChildRequest command, String name, int priority) {
        ChildRequest item = (name.isEmpty() ? command : command.named(name)).with(ChildRequest.PRIORITY, priority);
        return region.commit(requestId -> new GatewayMessage.Propose(requestId, new Command.Dispatch(item)))
                .thenApply(done -> new Child(item.childAt(done.index()), done));
    }

    private static byte[] payload(JsonNode body) {
        try {
            JsonNode payload = body.path("Payload");
            return payload.isTextual() ? payload.binaryValue() : new byte[0];
        } catch (IOException e) {
            throw new RequestRefused(BAD_REQUEST, "Payload is not in base64");
        }
    }

    private CompletionStage<Written> launch(Call call) {
        JobWrites.existing(call, Operation.OTHER);
        Command.LaunchPeriodic launch = new Command.LaunchPeriodic(call.job(), wallClock.getAsLong());
        JobKey child = launch.child();
        boolean canForce = call.region().access().view().follows(ApplyRule.JOB_COMMANDS_REFUSE_LESS);
        return call.region().propose(canForce ? launch.forced() : launch).thenApply(done -> {
            if (done.version() < 0 && JobResponses.subject(child, done).createIndex() == 0) {
                throw new RequestRefused(
                        ERROR, "another child of " + call.job().id() + " runs, and it prohibits overlap");
            }
            return JobResponses.written(JobResponses.changed(child, done));
        });
    }
}
