package dev.steppe.agent.http;

import dev.steppe.access.Principal;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * What the API needs of an HTTP server, so that the library behind it can be changed. A server listens on one loopback
 * port, or under TLS on any, until it is closed.
 */
public interface HttpServer extends AutoCloseable {
    /** The port on which it listens. */
    int port();

    @Override
    void close();

    /** Receives each request, on a thread that must not be blocked. */
    @FunctionalInterface
    interface Handler {
        void onRequest(Request request, Exchange exchange);
    }

    /**
     * A whole request.
     *
     * @param path as sent, with {@code %} escapes
     * @param query as sent; empty if there is none
     * @param origin page from which a browser sent it; null if it is no browser
     * @param host the host that the client requested, with its port
     * @param provenance its way through other agents
     * @param secret of its ACL token; empty if it has none
     * @param lacksCertificate whether it came over TLS without the certificate of an operator or a server
     */
    record Request(
            String method,
            String path,
            String query,
            @Nullable String origin,
            String host,
            Provenance provenance,
            String secret,
            Content body,
            boolean lacksCertificate) {
        /** The header with the secret. */
        static final String TOKEN_HEADER = "X-Nomad-Token";

        /** Whether another agent has relayed it for a user; false for the requests that an agent makes itself. */
        public boolean isForwarded() {
            return provenance.hopCount() > 0;
        }

        public Request withQuery(String newQuery) {
            return new Request(method, path, newQuery, origin, host, provenance, secret, body, lacksCertificate);
        }

        @Override
        public String toString() {
            return method + " " + path;
        }
    }

    /** A whole response. */
    record Response(int status, String contentType, Map<String, String> headers, Content body) {
        public static final String TEXT = "text/plain; charset=utf-8";

        public static Response text(int status, String message) {
            return new Response(status, TEXT, Map.of(), Content.of(message));
        }
    }

    /** Where the response to one request goes. Any thread. */
    interface Exchange {
        /** Sends the response; may be called once, without effect if the client is gone. */
        void respond(Response response);

        /** Begins a response that has no end. */
        default Stream stream(String contentType) {
            return stream(contentType, Map.of());
        }

        /** Begins a response with status 200 that is sent piece by piece; {@code headers} may have its length. */
        Stream stream(String contentType, Map<String, String> headers);

        /** The body of a request that is too large to be collected; null if the body is in the request. */
        @Nullable
        Upload upload();

        /** The sender if it has shown the certificate of a node's client, which is good for one route; else null. */
        default @Nullable Principal client() {
            return null;
        }

        /** The IP address of the sender; empty if the request did not come over a network. */
        default String remoteAddress() {
            return "";
        }

        /** The header {@code If-None-Match}; empty if there is none. */
        default String knownEntityTags() {
            return "";
        }

        /** The subject of the sender's certificate; empty if it has shown none. */
        default String certificateSubject() {
            return "";
        }

        /** The region in the sender's certificate; empty if it has shown none, or an operator's. */
        default String certificateRegion() {
            return "";
        }

        /** Whether the sender has shown the certificate of a server of any region. It may be forwarding for a user. */
        default boolean isFromServer() {
            return false;
        }

        /** Whether the client requested a WebSocket. */
        boolean isUpgrade();

        /** Goes on as a WebSocket, if the client requested one. Completes when it is open, or the client is gone. */
        CompletionStage<Socket> socket(SocketReceiver receiver);

        /** Calls {@code closed} if the client goes away before it was answered, or when a stream ends. */
        void onClosed(Runnable closed);
    }

    /** A body that is read part by part. Any thread. */
    interface Upload {
        /** The next part, empty after the last one; fails if the client is gone. One call at a time. */
        CompletionStage<Content> next();
    }

    /** A response that is written piece by piece. Any thread. */
    interface Stream {
        /** Sends {@code piece}; false if the client reads too slowly, and it was not sent. */
        boolean write(Content piece);

        /** Sends {@code piece}. Completes when the network has taken it; fails if the client is gone. */
        CompletionStage<Void> send(Content piece);

        void end();

        /** Closes the connection, so that the client does not take what it has for the whole. */
        void fail();
    }

    /** A connection on which both sides send texts. Any thread. */
    interface Socket {
        /** Sends a text. Completes when the network has taken it, so that a sender can wait for a slow reader. */
        CompletionStage<Void> send(Content text);

        /** Ends the connection after what was sent. */
        void close();
    }

    /** Receives what the client sends, on a thread that must not be blocked. */
    interface SocketReceiver {
        /** Takes a text; the next one is read when the stage has completed. */
        CompletionStage<Void> onText(String text);

        /** The connection has ended, whoever ended it; texts may still follow. Called once. */
        void onClosed();

        /** The connection has ended, and every text was taken. Called once. */
        default void onEnd() {
            // The end of the connection is enough to know.
        }
    }
}
