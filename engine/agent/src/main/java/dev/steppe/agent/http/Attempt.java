package dev.steppe.agent.http;

import static dev.steppe.agent.http.HttpStatus.BAD_REQUEST;
import static dev.steppe.agent.http.HttpStatus.OK;
import static dev.steppe.agent.http.HttpStatus.SWITCHING_PROTOCOLS;

import dev.steppe.agent.http.AgentConnections.Peer;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Request;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.http.HttpServer.Upload;
import io.vertx.core.Context;
import io.vertx.core.MultiMap;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClientRequest;
import io.vertx.core.http.HttpClientResponse;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.UpgradeRejectedException;
import io.vertx.core.http.WebSocket;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Moves the bytes of one request to one agent, and those of the response back to the user. The faster side waits for
 * the slower one. Owned by the forwarder's event loop.
 */
final class Attempt {
    /** A longer response is relayed piece by piece. */
    private static final int WHOLE_MAX_BYTES = 32 << 10;
    /** A refusal is collected whatever its length, and a client's agent is not trusted to end one. */
    private static final int REFUSAL_MAX_BYTES = 4 << 20;

    private static final String NOMAD_HEADERS = "x-nomad-";

    private final Transfer transfer;
    private final Exchange exchange;
    private final Peer peer;
    private final Runnable onEnd;
    private final Consumer<Throwable> onFailure;
    private Runnable release = () -> {};
    /** The connection until the last part of an upload is sent. */
    private @Nullable HttpConnection uploading;

    private boolean hasWriteId;
    private boolean isRepetition;
    private boolean isDeclined;
    private boolean isSent;
    private boolean isRelaying;
    private boolean hasProgressed;
    private boolean isOver;

    /** What all attempts of one request have in common. */
    record Transfer(Request request, Exchange exchange, AgentConnections connections, Context loop) {}

    /**
     * At most one of the two callbacks is called, and none after {@link #abandon}.
     *
     * @param onEnd the user has the response, or has seen it break off
     * @param onFailure the user has received nothing
     */
    Attempt(Transfer transfer, Peer peer, Runnable onEnd, Consumer<Throwable> onFailure) {
        this.transfer = transfer;
        exchange = transfer.exchange();
        this.peer = peer;
        this.onEnd = onEnd;
        this.onFailure = onFailure;
    }

    Peer peer() {
        return peer;
    }

    /** Whether the peer may have received the request. */
    boolean isSent() {
        return isSent;
    }

    /** Whether no attempt has begun the write, and the peer accepts it only without an id. */
    boolean isDeclined() {
        return isDeclined;
    }

    /** Whether the user has received the beginning of the response. */
    boolean isRelaying() {
        return isRelaying;
    }

    /** Whether the peer has sent or taken bytes since the last call. */
    boolean takeProgress() {
        boolean progress = hasProgressed;
        hasProgressed = false;
        return progress;
    }

    /** {@code repeatsWrite}: whether an earlier attempt may have carried out the write. */
    void start(String writeId, boolean repeatsWrite) {
        hasWriteId = !writeId.isEmpty();
        isRepetition = repeatsWrite;
        Request request = transfer.request();
        String uri = request.query().isEmpty() ? request.path() : request.path() + "?" + request.query();
        MultiMap headers = request.provenance().next(writeId).headers();
        if (!request.secret().isEmpty()) {
            headers.add(Request.TOKEN_HEADER, request.secret());
        }
        if (exchange.isUpgrade()) {
            isSent = true;
            transfer.connections().openSocket(peer, uri, headers).onComplete(this::join, this::onSocketRefused);
        } else {
            transfer.connections()
                    .open(peer, HttpMethod.valueOf(request.method()), uri, headers)
                    .onComplete(this::send, this::fail);
        }
    }

    /** Closes the connection to the peer, and breaks off a response that has begun. */
    void abandon() {
        if (!isOver) {
            isOver = true;
            release.run();
        }
    }

    private void end() {
        if (!isOver) {
            isOver = true;
            if (uploading != null) {
                uploading.close(); // The peer has responded early. A reset would leave the connection open.
            }
            onEnd.run();
        }
    }

    private void fail(Throwable fault) {
        if (!isOver) {
            abandon();
            if (isRelaying) {
                onEnd.run();
            } else {
                onFailure.accept(fault);
            }
        }
    }

    private void respond(Response response) {
        if (!isOver) {
            end();
            exchange.respond(response);
        }
    }

    private void send(HttpClientRequest outgoing) {
        outgoing.exceptionHandler(this::fail);
        if (isOver) {
            outgoing.reset();
            return;
        }
        isSent = true;
        release = outgoing::reset;
        outgoing.response().onComplete(response -> receive(outgoing, response), this::fail);
        Upload upload = exchange.upload();
        if (upload == null) {
            outgoing.end(Buffer.buffer(transfer.request().body().bytes()));
        } else {
            uploading = outgoing.connection();
            pump(upload, outgoing.setChunked(true));
        }
    }

    private void pump(Upload upload, HttpClientRequest outgoing) {
        upload.next()
                .whenComplete((part, fault) -> transfer.loop().runOnContext(now -> {
                    if (isOver) {
                        return;
                    } else if (fault != null) {
                        fail(fault);
                    } else if (part.bytes().length == 0) {
                        uploading = null;
                        outgoing.end();
                    } else {
                        outgoing.write(Buffer.buffer(part.bytes())).onSuccess(written -> {
                            hasProgressed = true;
                            pump(upload, outgoing);
                        });
                    }
                }));
    }

    private void receive(HttpClientRequest outgoing, HttpClientResponse response) {
        if (isOver) {
            return;
        }
        String type = Objects.requireNonNullElse(response.getHeader("Content-Type"), "");
        Map<String, String> headers = new LinkedHashMap<>();
        response.headers().forEach((name, value) -> {
            if (name.regionMatches(true, 0, NOMAD_HEADERS, 0, NOMAD_HEADERS.length())
                    || name.equalsIgnoreCase("Digest")) {
                headers.put(name, value);
            }
        });
        // The peer chooses the type. No browser may run its content with the origin, and so the token, of our page.
        headers.put("Content-Security-Policy", "sandbox");
        headers.put("X-Content-Type-Options", "nosniff");
        String length = response.getHeader("Content-Length");
        if (response.statusCode() != OK || (length != null && Long.parseLong(length) <= WHOLE_MAX_BYTES)) {
            collect(response, type, headers);
            return;
        }
        if (length != null) {
            headers.put("Content-Length", length);
        }
        relay(outgoing, response, exchange.stream(type.isEmpty() ? "application/octet-stream" : type, headers));
    }

    private void collect(HttpClientResponse response, String type, Map<String, String> headers) {
        Buffer body = Buffer.buffer();
        response.exceptionHandler(this::fail);
        response.handler(piece -> {
            if (body.length() + piece.length() > REFUSAL_MAX_BYTES) {
                fail(new IOException("its refusal has more than " + REFUSAL_MAX_BYTES + " bytes"));
            } else {
                body.appendBuffer(piece);
            }
        });
        response.endHandler(last -> {
            int status = response.statusCode();
            if (isRepetition && status >= BAD_REQUEST && !Provenance.isOutcome(response.headers())) {
                // The user would conclude that nothing has happened, and send the write again under a new id.
                fail(new RequestRefused(status, body.toString()));
            } else if (hasWriteId && Provenance.isNoReceipt(response.headers())) {
                isDeclined = true;
                fail(new RequestRefused(status, body.toString()));
            } else {
                respond(new Response(status, type, headers, Content.of(body.getBytes())));
            }
        });
    }

    private void relay(HttpClientRequest outgoing, HttpClientResponse response, Stream stream) {
        isRelaying = true;
        release = () -> {
            outgoing.reset();
            stream.fail();
        };
        response.exceptionHandler(this::fail);
        response.handler(piece -> {
            hasProgressed = true;
            response.pause();
            stream.send(Content.of(piece.getBytes()))
                    .whenComplete((sent, fault) -> transfer.loop().runOnContext(now -> response.resume()));
        });
        response.endHandler(last -> {
            if (!isOver) {
                end();
                stream.end();
            }
        });
    }

    /** Joins the peer's WebSocket with the one that the user has requested. */
    private void join(WebSocket remote) {
        if (isOver) {
            remote.close();
            return;
        }
        isRelaying = true;
        remote.pause();
        SocketRelay toUser = new SocketRelay(true, this::end);
        SocketRelay toPeer = new SocketRelay(false, () -> {}); // A command ends when nobody is there for it.
        release = () -> {
            remote.close();
            toUser.onEnd();
        };
        toPeer.connect(new VertxSocket(remote, transfer.loop(), toUser));
        exchange.socket(toPeer).whenComplete((own, fault) -> {
            if (fault == null) {
                toUser.connect(own);
            } else {
                transfer.loop().runOnContext(now -> fail(fault));
            }
        });
        remote.resume();
    }

    private void onSocketRefused(Throwable fault) {
        if (fault instanceof UpgradeRejectedException refusal && refusal.getStatus() != SWITCHING_PROTOCOLS) {
            respond(Response.text(
                    refusal.getStatus(), Objects.toString(refusal.getBody(), "refused by " + peer.address())));
        } else {
            fail(fault);
        }
    }
}
