package dev.steppe.agent.routing;

import com.fasterxml.jackson.databind.JsonNode;
import dev.steppe.agent.http.Content;
import dev.steppe.agent.http.HttpServer;
import java.io.ByteArrayOutputStream;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A list that is sent piece by piece, as fast as its client reads. It keeps its state on the heap until then, and one
 * piece. Used once, by one thread at a time.
 */
final class LongList {
    private static final int PIECE_BYTES = 256 << 10;

    private final Iterator<?> rest;
    private final boolean isPretty;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private @Nullable JsonNode first;

    /** {@code first} has at least one row. */
    LongList(JsonNode first, Iterator<?> rest, boolean isPretty) {
        this.first = first;
        this.rest = rest;
        this.isPretty = isPretty;
    }

    /**
     * Sends the rows, and computes later pieces on {@code executor}. Completes when the stream has ended. After a fault
     * the connection is closed, so that the client does not take a part for the whole.
     */
    CompletionStage<Void> send(HttpServer.Stream stream, Executor executor) {
        try {
            boolean isLast = false;
            ByteArrayOutputStream piece = beginPiece();
            while (piece.size() < PIECE_BYTES && !isLast) {
                isLast = !rest.hasNext();
                piece.write(isLast ? ']' : ',');
                piece.writeBytes(isLast ? new byte[0] : Responses.jsonBytes(rest.next(), isPretty));
            }
            CompletionStage<Void> sent = stream.send(Content.of(piece.toByteArray()));
            CompletionStage<Void> next = isLast
                    ? sent.thenRun(() -> end(stream))
                    : sent.thenRunAsync(() -> send(stream, executor), executor);
            next.exceptionally(fault -> {
                fail(stream);
                return null;
            });
        } catch (RuntimeException fault) {
            var _ = Responses.refused(fault); // Logs what is no refusal.
            fail(stream);
        }
        return ended;
    }

    private ByteArrayOutputStream beginPiece() {
        ByteArrayOutputStream piece = new ByteArrayOutputStream();
        if (first != null) {
            byte[] list = Responses.jsonBytes(first, isPretty);
            piece.write(list, 0, list.length - 1); // without its closing bracket
            first = null;
        }
        return piece;
    }

    private void end(HttpServer.Stream stream) {
        stream.end();
        ended.complete(null);
    }

    private void fail(HttpServer.Stream stream) {
        stream.fail();
        ended.complete(null);
    }
}
