package dev.steppe.agent.serving;

import static dev.steppe.agent.http.HttpStatus.MULTI_STATUS;
import static dev.steppe.agent.http.HttpStatus.OK;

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
import dev.steppe.agent.routing.Responses;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;

/**
 * Serves each job of a request as a request of its own, with its own checks, rights and audit lines, and collects the
 * responses ({@code engine/docs/reference/routes.md#jobs}). Used once.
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
    CompletionStage<Response> serve() {
        List<Part> parts = bodies.stream().map(Part::new).toList();
        return serveFrom(0, parts).thenApply(unused -> combined(parts));
    }

    private CompletionStage<Void> serveFrom(int first, List<Part> parts) {
        int end = Math.min(parts.size(), first + OPEN_MAX);
        CompletableFuture<Void> served = CompletableFuture.allOf(
                parts.subList(first, end).stream().map(Part::serve).toArray(CompletableFuture<?>[]::new));
        return end == parts.size()
                ? served
                : served.thenComposeAsync(unused -> serveFrom(end, parts), executor)
                        .exceptionally(fault -> {
                            parts.forEach(part ->
                                    part.respond(Responses.refusal(fault))); // No effect on those with a response.
                            return null;
                        });
    }

    /** The result of a job is a JSON text already. */
    private static Response combined(List<Part> parts) {
        ByteArrayOutputStream list = new ByteArrayOutputStream();
        boolean areAccepted = true;
        for (Part part : parts) {
            Response response = part.collector.response().toCompletableFuture().join();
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
