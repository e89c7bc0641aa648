package dev.steppe.agent.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.steppe.agent.http.RefusalResponses.Operation;
import dev.steppe.agent.http.Route.Written;
import dev.steppe.command.Command;
import dev.steppe.model.job.JobKey;
import dev.steppe.model.job.JobVersion;
import dev.steppe.model.job.Opaque;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/** Routes that start children of parameterized and periodic jobs. */
final class ChildRoutes {
    private static final int BAD_REQUEST = 400;
    private static final int ERROR = 500;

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
                                "JobDispatched",
                                this::dispatch)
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
                        "JobWritten",
                        this::launch));
    }

    private CompletionStage<Written> dispatch(Call call) {
        JsonNode body = call.optionalJson();
        SortedMap<String, String> meta = Call.texts(body, "Meta");
        int priority = JobWrites.priority("Priority", body.path("Priority").asLong());
        Command.DispatchJob command =
                new Command.DispatchJob(call.job(), meta, Opaque.of(payload(body)), wallClock.getAsLong());
        String name = childName(call, body, command.submitTimeMs());
        Command.DispatchNamed named = new Command.DispatchNamed(command, name);
        Command plain = name.isEmpty() ? command : named;
        return call.region()
                .propose(priority == 0 ? plain : new Command.DispatchWithPriority(command, name, priority))
                .thenApply(done -> {
                    JobKey child = name.isEmpty() ? command.childAt(done.index()) : named.child();
                    JobVersion row = done.state().view().job(child);
                    ObjectNode node = JobWrites.outcome(call.region(), child, done, done.evaluationOf(child));
                    node.put("DispatchedJobID", child.id());
                    node.put(
                            "JobCreateIndex",
                            row == null ? done.index() : row.indexes().createIndex());
                    return new Written(done.index(), node);
                });
    }

    /** Equal requests with a token name the same child, so that it starts once; empty = any name. */
    private static String childName(Call call, JsonNode body, long timeMs) {
        String prefix = body.path("IdPrefixTemplate").asText("");
        String token = call.query().text("idempotency_token");
        String start = prefix.isEmpty() ? "" : Description.plain("IdPrefixTemplate", prefix) + "-";
        if (!token.isEmpty()) {
            return start + UUID.nameUUIDFromBytes(token.getBytes(StandardCharsets.UTF_8));
        }
        return prefix.isEmpty()
                ? ""
                : start + timeMs / 1_000 + "-" + UUID.randomUUID().toString().substring(0, 8);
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
        long launchMs = wallClock.getAsLong();
        JobKey child = new JobKey(call.job().namespace(), call.job().id() + "/periodic-" + launchMs / 1_000);
        return call.region()
                .propose(new Command.LaunchPeriodic(call.job(), launchMs))
                .thenApply(done -> {
                    if (done.state().view().job(child) == null) {
                        throw new RequestRefused(
                                ERROR, "another child of " + call.job().id() + " runs, and it prohibits overlap");
                    }
                    return JobWrites.written(call.region(), child, done, done.evaluationOf(child));
                });
    }
}
