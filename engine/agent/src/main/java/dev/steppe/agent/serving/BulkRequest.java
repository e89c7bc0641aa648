package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.ERROR;
import static dev.steppe.agent.http.HttpStatus.FAILED_DEPENDENCY;
import static dev.steppe.agent.http.HttpStatus.MULTI_STATUS;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.DelegatingExchange;
import dev.steppe.agent.http.HttpServer;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.Provenance;
import dev.steppe.agent.http.RequestRefused;
import dev.steppe.agent.http.ResponseCollector;
import dev.steppe.agent.object.ApiJob;
import dev.steppe.agent.routing.Call;
import dev.steppe.agent.routing.Responses;
import dev.steppe.agent.serving.BulkSteps.RegionStep;
import dev.steppe.model.refusal.Refusal;
import dev.steppe.model.refusal.RefusalCode;
import dev.steppe.server.JointSubmission;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Serves each job of a request as a request of its own, with its own checks, rights and audit lines, and collects the
 * responses ({@code engine/docs/reference/routes.md#jobs}). If jobs await each other, those of each region are a
 * {@link JointSubmission}. Used once.
 */
final class BulkRequest {
    /** Jobs that are under way at a time, so that one request does not fill the queues of the leader. */
    private static final int OPEN_MAX = 256;

    private final Request whole;
    private final String partPath;
    private final Exchange sender;
    private final Executor executor;
    private final BiConsumer<Request, Exchange> handler;
    private final List<Content> bodies;

    /**
     * Splits the body, or throws {@link RequestRefused}.
     *
     * @param sender tells who has sent the request
     * @param handler serves a request on {@code executor}
     */
    BulkRequest(
            Request whole, String partPath, Exchange sender, Executor executor, BiConsumer<Request, Exchange> handler) {
        this.whole = whole;
        this.partPath = partPath;
        this.sender = sender;
        this.executor = executor;
        this.handler = handler;
        bodies = BulkBody.split(whole.body());
    }

    /** Begins on the calling thread. The response has an outcome for each job, in their order. */
    CompletionStage<Response> serve(Call call) {
        if (bodies.stream().anyMatch(BulkSteps::mayAwait)) {
            return serveInOrder(call, BulkSteps.read(call, bodies));
        }
        List<Part> parts = bodies.stream().map(Part::new).toList();
        return serveFrom(0, parts)
                .thenApply(_ -> combined(parts.stream()
                        .map(part ->
                                part.collector.response().toCompletableFuture().join())
                        .toList()));
    }

    private CompletionStage<Response> serveInOrder(Call call, List<RegionStep> steps) {
        Map<String, List<Integer>> positions = new LinkedHashMap<>();
        for (int i = 0; i < steps.size(); i++) {
            positions
                    .computeIfAbsent(steps.get(i).region(), _ -> new ArrayList<>())
                    .add(i);
        }
        Response[] responses = new Response[steps.size()];
        CompletableFuture<Void> served = CompletableFuture.completedFuture(null);
        for (Map.Entry<String, List<Integer>> region : positions.entrySet()) {
            List<Integer> own = region.getValue();
            StepSender stepSender = new StepSender(
                    own.stream().map(bodies::get).toList(), !call.regions().has(region.getKey()));
            served = served.thenCompose(_ -> JointSubmission.submit(
                            own.stream().map(at -> steps.get(at).step()).toList(), stepSender))
                    .thenAccept(received -> {
                        for (int i = 0; i < own.size(); i++) {
                            responses[own.get(i)] = received.get(i);
                        }
                    });
        }
        return served.thenApply(_ -> combined(List.of(responses)));
    }

    /** Sends the jobs of one region. */
    private final class StepSender implements JointSubmission.Sender<Response> {
        private final List<Content> stepBodies;
        private final boolean isForwarded;

        StepSender(List<Content> stepBodies, boolean isForwarded) {
            this.stepBodies = stepBodies;
            this.isForwarded = isForwarded;
        }

        /** An agent of an earlier release rejects the list of steps, and gets the job without it. */
        @Override
        public CompletableFuture<Response> submit(int position, List<String> togetherIds) {
            Content body = stepBodies.get(position);
            if (togetherIds.isEmpty()) {
                return serveLater(() -> body);
            }
            return serveLater(() -> BulkSteps.withTogetherIds(body, togetherIds))
                    .thenCompose(response -> isForwarded && response.status() == BAD_REQUEST
                            ? serveLater(() -> body)
                            : CompletableFuture.completedFuture(response));
        }

        /** The caller is the thread that has delivered an earlier response, which must not be held up. */
        private CompletableFuture<Response> serveLater(Supplier<Content> body) {
            return CompletableFuture.completedFuture(body)
                    .thenComposeAsync(own -> new Part(own.get()).serve(), executor)
                    .exceptionally(Responses::refusal);
        }

        @Override
        public boolean isAccepted(Response response) {
            return response.status() == OK;
        }

        /** The status does not tell a refusal from an unknown outcome, so {@link #refuse} has words for both. */
        @Override
        public boolean isRefused(Response response) {
            return response.status() != OK && response.status() != UNAVAILABLE;
        }

        @Override
        public Response refuse(int position, Refusal refusal) {
            return refusal.code() == RefusalCode.DEPENDENCY_REFUSED
                    ? Response.text(FAILED_DEPENDENCY, ApiJob.Outcome.notSubmitted(refusal))
                    : Response.text(ERROR, refusal.message());
        }
    }

    private CompletionStage<Void> serveFrom(int first, List<Part> parts) {
        int end = Math.min(parts.size(), first + OPEN_MAX);
        CompletableFuture<Void> served = CompletableFuture.allOf(
                parts.subList(first, end).stream().map(Part::serve).toArray(CompletableFuture<?>[]::new));
        return end == parts.size()
                ? served
                : served.thenComposeAsync(_ -> serveFrom(end, parts), executor).exceptionally(fault -> {
                    parts.forEach(
                            part -> part.respond(Responses.refusal(fault))); // No effect on those with a response.
                    return null;
                });
    }

    /** The result of a job is a JSON text already. */
    private static Response combined(List<Response> responses) {
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        boolean areAccepted = true;
        for (Response response : responses) {
            list.write(list.size() == 0 ? '[' : ',');
            if (response.status() == OK) {
                list.writeBytes("{\"Status\":200,\"Result\":".getBytes(StandardCharsets.UTF_8));
                list.writeBytes(response.body().bytes());
                list.writeBytes(",\"Error\":\"\"}".getBytes(StandardCharsets.UTF_8));
            } else {
                String error = new String(response.body().bytes(), StandardCharsets.UTF_8);
                list.writeBytes(Responses.jsonBytes(new ApiJob.Outcome(response.status(), null, error), false));
                areAccepted = false;
            }
        }
        list.write(']');
        return new Response(
                areAccepted ? OK : MULTI_STATUS, "application/json", Map.of(), Content.of(list.toByteArray()));
    }

    /** The exchange of one job: it has the sender of the whole request, and keeps its response. */
    private final class Part extends DelegatingExchange {
        private final Content body;
        private final ResponseCollector collector = new ResponseCollector();

        Part(Content body) {
            super(sender);
            this.body = body;
        }

        /** A receipt for a repeated write is kept for the whole request. */
        CompletableFuture<Response> serve() {
            Provenance way = new Provenance(
                    whole.provenance().hopCount(), whole.provenance().hasPassedOldAgent(), "");
            handler.accept(
                    new Request(
                            whole.method(),
                            partPath,
                            whole.query(),
                            whole.origin(),
                            whole.host(),
                            way,
                            whole.secret(),
                            body,
                            whole.lacksCertificate()),
                    this);
            return collector.response().toCompletableFuture();
        }

        @Override
        public void respond(Response response) {
            collector.respond(response);
        }

        @Override
        public HttpServer.Stream stream(String contentType, Map<String, String> headers) {
            return collector.stream(contentType, headers);
        }

        @Override
        public void onClosed(Runnable closed) {
            collector.onClosed(closed);
        }
    }
}
