package dev.steppe.agent.http;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A body that is read from the connection only as fast as its parts are taken. What arrives after the response is
 * dropped. Its state is owned by the event loop of the connection.
 */
final class VertxUpload implements HttpServer.Upload {
    private final HttpServerRequest request;
    private final Context context;
    private final CompletableFuture<Content> end = new CompletableFuture<>();
    private @Nullable CompletableFuture<Content> wanted;

    VertxUpload(HttpServerRequest request, Context context) {
        this.request = request;
        this.context = context;
        request.pause();
        request.handler(this::onPart);
        request.endHandler(ended -> {
            end.complete(Content.NONE);
            passEnd();
        });
        request.exceptionHandler(fault -> {
            end.completeExceptionally(fault);
            passEnd();
        });
    }

    @Override
    public CompletionStage<Content> next() {
        CompletableFuture<Content> part = new CompletableFuture<>();
        context.runOnContext(now -> {
            wanted = part;
            if (end.isDone()) {
                passEnd();
            } else {
                request.fetch(1);
            }
        });
        return part;
    }

    private void onPart(Buffer bytes) {
        CompletableFuture<Content> part = wanted;
        if (bytes.length() == 0) {
            request.fetch(1);
        } else if (part != null) {
            wanted = null;
            part.complete(Content.of(bytes.getBytes()));
        }
    }

    private void passEnd() {
        CompletableFuture<Content> part = wanted;
        wanted = null;
        if (part != null) {
            CompletableFuture<Boolean> _ = end.handle(
                    (none, fault) -> fault == null ? part.complete(none) : part.completeExceptionally(fault));
        }
    }
}
