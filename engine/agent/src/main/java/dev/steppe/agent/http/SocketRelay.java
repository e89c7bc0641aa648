package dev.steppe.agent.http;

import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Sends what it receives to another WebSocket, which closes with its own one. A slow reader slows the sender down. */
final class SocketRelay implements SocketReceiver {
    private final boolean isComplete;
    private final Runnable ended;
    private final CompletableFuture<Socket> target = new CompletableFuture<>();

    /** {@code isComplete}: whether every text is passed on before the other WebSocket closes and {@code ended} runs. */
    SocketRelay(boolean isComplete, Runnable ended) {
        this.ended = ended;
        this.isComplete = isComplete;
    }

    /** The other WebSocket is open; until then, texts wait. */
    void connect(Socket other) {
        target.complete(other);
    }

    @Override
    public CompletionStage<Void> onText(String text) {
        return target.thenCompose(other -> other.send(Content.of(text)));
    }

    @Override
    public void onClosed() {
        if (!isComplete) {
            close();
        }
    }

    @Override
    public void onEnd() {
        close();
    }

    private void close() {
        CompletableFuture<Void> _ = target.thenAccept(Socket::close);
        ended.run();
    }
}
