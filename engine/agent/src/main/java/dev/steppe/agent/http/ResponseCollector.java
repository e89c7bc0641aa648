package dev.steppe.agent.http;

import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.http.HttpServer.Upload;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Stands for the user where the agent itself needs a response, and collects it. One writer at a time. */
public final class ResponseCollector implements Exchange, Stream {
    private static final int BODY_MAX_BYTES = 64 << 20;

    private final CompletableFuture<Response> response = new CompletableFuture<>();
    private final ByteArrayOutputStream body = new ByteArrayOutputStream();
    private String contentType = "";
    private Map<String, String> headers = Map.of();

    public CompletionStage<Response> response() {
        return response;
    }

    @Override
    public void respond(Response whole) {
        response.complete(whole);
    }

    @Override
    public Stream stream(String streamType, Map<String, String> streamHeaders) {
        contentType = streamType;
        headers = streamHeaders;
        return this;
    }

    @Override
    public boolean write(Content piece) {
        if (body.size() + piece.bytes().length > BODY_MAX_BYTES) {
            respond(Response.text(HttpStatus.BAD_GATEWAY, "the response has more than " + BODY_MAX_BYTES + " bytes"));
        } else {
            body.writeBytes(piece.bytes());
        }
        return true;
    }

    @Override
    public CompletionStage<Void> send(Content piece) {
        write(piece);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void end() {
        respond(new Response(HttpStatus.OK, contentType, headers, Content.of(body.toByteArray())));
    }

    @Override
    public void fail() {
        respond(Response.text(HttpStatus.BAD_GATEWAY, "the response of the other agent was cut short: try again"));
    }

    @Override
    public @Nullable Upload upload() {
        return null;
    }

    @Override
    public boolean isUpgrade() {
        return false;
    }

    @Override
    public CompletionStage<Socket> socket(SocketReceiver receiver) {
        return CompletableFuture.failedFuture(new IllegalStateException("no WebSocket was requested"));
    }

    @Override
    public void onClosed(Runnable closed) {
        var _ = response.thenRun(closed);
    }
}
