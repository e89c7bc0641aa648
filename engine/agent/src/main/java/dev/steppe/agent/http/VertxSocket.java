package dev.steppe.agent.http;

import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A WebSocket of Vert.x. Reads a text only when the one before it was taken. */
final class VertxSocket implements Socket {
    /** Shorter than the time after which a silent connection is closed. */
    private static final long PING_MS = 60_000;

    private final WebSocket socket;
    private final Context context;

    /** On the event loop of the connection. */
    VertxSocket(WebSocket socket, Context context, SocketReceiver receiver) {
        this.socket = socket;
        this.context = context;
        long pings = context.owner().setPeriodic(PING_MS, _ -> socket.writePing(Buffer.buffer()));
        socket.textMessageHandler(text -> {
            socket.pause();
            receiver.onText(text).whenComplete((taken, fault) -> context.runOnContext(now -> socket.resume()));
        });
        socket.exceptionHandler(fault -> socket.close());
        socket.endHandler(end -> receiver.onEnd());
        socket.closeHandler(closed -> {
            context.owner().cancelTimer(pings);
            receiver.onClosed();
        });
    }

    @Override
    public CompletionStage<Void> send(Content text) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        context.runOnContext(now -> socket.writeTextMessage(new String(text.bytes(), StandardCharsets.UTF_8))
                .onSuccess(sent::complete)
                .onFailure(sent::completeExceptionally));
        return sent;
    }

    @Override
    public void close() {
        context.runOnContext(now -> socket.close());
    }
}
