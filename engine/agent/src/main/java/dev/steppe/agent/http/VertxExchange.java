package dev.steppe.agent.http;

import static dev.steppe.agent.http.HttpStatus.UNAVAILABLE;

import dev.steppe.access.Principal;
import dev.steppe.agent.http.HttpServer.Exchange;
import dev.steppe.agent.http.HttpServer.Response;
import dev.steppe.agent.http.HttpServer.Socket;
import dev.steppe.agent.http.HttpServer.SocketReceiver;
import dev.steppe.agent.http.HttpServer.Stream;
import dev.steppe.agent.http.HttpServer.Upload;
import dev.steppe.agent.http.MemoryBudget.Lease;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import io.vertx.core.internal.buffer.BufferInternal;
import io.vertx.core.net.SocketAddress;
import io.vertx.core.net.impl.ConnectionBase;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;

/**
 * The response to one request. Bytes that the network has not taken have a lease, and the connection is closed if it is
 * revoked. Everything that touches the response runs on its event loop.
 */
final class VertxExchange implements Exchange, Stream {
    /** A connection copies what it is given, so a larger body is given to it piece by piece. */
    private static final int PIECE_MAX_BYTES = 32 << 10;
    /** What a write takes beside its bytes. */
    private static final int WRITE_BYTES = 1 << 10;
    /** A stream is full while this much is unsent. */
    private static final int UNSENT_MAX_BYTES = 256 << 10;
    /** How long a request whose client is gone keeps its lease, should no response come. */
    private static final long ORPHAN_MAX_MS = 60_000;

    private final HttpServerRequest request;
    private final HttpServerResponse response;
    private final Context context;
    private final MemoryBudget budget;
    private final HttpMeter meter;
    private final RequestDrain drain;
    private final long startNs = System.nanoTime();
    private final AtomicBoolean answered = new AtomicBoolean();
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private final AtomicLong unsentBytes = new AtomicLong();
    private volatile Runnable onClosed = () -> {};
    private @Nullable Lease requestLease;
    private boolean isRequestInUse;
    private boolean lacksCertificate;
    private volatile @Nullable Upload upload;
    private volatile @Nullable Principal client;

    VertxExchange(HttpServerRequest request, Context context, MemoryBudget budget, OpenConnections connections) {
        meter = connections.meter();
        drain = connections.drain();
        this.request = request;
        response = request.response();
        this.context = context;
        this.budget = budget;
        response.closeHandler(gone -> closed());
    }

    boolean isAnswered() {
        return answered.get();
    }

    void onLoop(Runnable task) {
        context.runOnContext(now -> task.run());
    }

    /** Keeps the lease of the request until it is answered or its client is gone. */
    void releaseWhenEnded(Lease lease) {
        requestLease = lease;
    }

    /** Keeps it even if the client goes away: the request is still in a queue then, or being handled. */
    void releaseWhenAnswered(Lease lease) {
        requestLease = lease;
        isRequestInUse = true;
    }

    private void releaseRequest() {
        if (requestLease != null) {
            requestLease.release();
            requestLease = null;
        }
    }

    /** The client is gone, or is treated so. */
    void closed() {
        if (!isClosed.compareAndSet(false, true)) {
            return;
        }
        if (requestLease != null && isRequestInUse && !isAnswered()) {
            context.owner().setTimer(ORPHAN_MAX_MS, late -> releaseRequest());
        } else {
            releaseRequest();
        }
        onClosed.run();
    }

    @Override
    public void onClosed(Runnable closed) {
        onClosed = closed;
        if (isClosed.get()) {
            closed.run();
        }
    }

    @Override
    public void respond(Response response) {
        if (!answered.compareAndSet(false, true)) {
            return;
        }
        if (Vertx.currentContext() == context) { // A known response: the request was read by this very call.
            deliver(response);
        } else {
            onLoop(() -> deliver(response));
        }
    }

    void respondAndClose(int status, String message) {
        respond(new Response(status, "text/plain; charset=utf-8", Map.of("Connection", "close"), Content.of(message)));
    }

    /** Ends the exchange for want of memory: with {@code message} if nothing was sent yet. */
    void abort(String message) {
        if (isAnswered()) {
            disconnect();
        } else {
            respondAndClose(UNAVAILABLE, message);
        }
        closed();
    }

    /** Drops what is unsent; {@code HttpConnection.close} would wait for the client to read it. */
    private void disconnect() {
        ChannelHandlerContext first =
                ((ConnectionBase) request.connection()).channel().pipeline().firstContext();
        if (first != null) { // A connection that has closed has no handlers any more.
            var _ = first.close();
        }
    }

    private void deliver(Response reply) {
        releaseRequest();
        if (response.closed()) {
            return;
        }
        Content body = reply.body();
        int length = body.bytes().length;
        boolean isLarge = length > PIECE_MAX_BYTES;
        Lease lease = isLarge ? budget.lease(body, this::disconnect) : budget.lease(this::disconnect);
        if (!lease.resize(WRITE_BYTES + Math.min(length, PIECE_MAX_BYTES))) {
            // Only a large one: small leases of responses can always be revoked, so there is room for the refusal.
            deliver(Response.text(
                    UNAVAILABLE, "the server has no memory for this response while it sends others: try again"));
            return;
        }
        if (isLarge && !drain.admitsStream(request)) {
            lease.release();
            disconnect();
            return;
        }
        HttpMeter.Kind kind = HttpMeter.Kind.of(request.method().name(), request.query());
        meter.onResponse(kind, reply.status(), System.nanoTime() - startNs);
        response.setStatusCode(reply.status());
        if (!reply.contentType().isEmpty()) {
            response.putHeader("Content-Type", reply.contentType());
        }
        reply.headers().forEach(response::putHeader);
        if (isLarge) {
            response.putHeader("Content-Length", Integer.toString(length));
        }
        request.resume();
        ByteBuffer outside = body.outside();
        sendRest(outside == null ? Unpooled.wrappedBuffer(body.bytes()) : Unpooled.wrappedBuffer(outside), lease);
    }

    private void sendRest(ByteBuf rest, Lease lease) {
        if (response.closed()) {
            lease.release();
        } else if (rest.readableBytes() <= PIECE_MAX_BYTES) {
            response.end(BufferInternal.buffer(rest.slice())).onComplete(sent -> lease.release());
        } else {
            response.write(BufferInternal.buffer(rest.readSlice(PIECE_MAX_BYTES)))
                    .onFailure(fault -> lease.release())
                    .onSuccess(sent -> {
                        lease.onProgress();
                        onLoop(() -> sendRest(rest, lease));
                    });
        }
    }

    /** Leaves the body in the connection until the handler takes it. */
    void beginUpload() {
        upload = new VertxUpload(request, context);
    }

    @Override
    public @Nullable Upload upload() {
        return upload;
    }

    @Override
    public @Nullable Principal client() {
        return client;
    }

    /** Before the request is handled. */
    void sentWithoutCertificate() {
        lacksCertificate = true;
    }

    boolean lacksCertificate() {
        return lacksCertificate;
    }

    @Override
    public String certificateRegion() {
        return request.isSSL() && !lacksCertificate ? HttpTls.region(request.connection()) : "";
    }

    @Override
    public boolean isFromServer() {
        return request.isSSL() && !lacksCertificate && HttpTls.isOfServer(request.connection());
    }

    @Override
    public String certificateSubject() {
        try {
            return request.isSSL() ? request.sslSession().getPeerPrincipal().getName() : "";
        } catch (SSLPeerUnverifiedException none) {
            return "";
        }
    }

    @Override
    public String remoteAddress() {
        return hostOf(request.remoteAddress());
    }

    /** The peer of a Unix socket has no address. */
    static String hostOf(@Nullable SocketAddress peer) {
        return peer == null || peer.isDomainSocket() ? "task socket" : String.valueOf(peer.hostAddress());
    }

    @Override
    public String knownEntityTags() {
        return String.join(",", request.headers().getAll("If-None-Match"));
    }

    /** Before the request is handled. */
    void sentBy(Principal sender) {
        client = sender;
    }

    @Override
    public boolean isUpgrade() {
        return "websocket".equalsIgnoreCase(request.getHeader("Upgrade"));
    }

    @Override
    public CompletionStage<Socket> socket(SocketReceiver receiver) {
        CompletableFuture<Socket> opened = new CompletableFuture<>();
        if (isUpgrade() && answered.compareAndSet(false, true)) {
            meter.onResponse(HttpMeter.Kind.STREAM, HttpResponseStatus.SWITCHING_PROTOCOLS.code(), 0);
            onLoop(() -> {
                releaseRequest();
                request.toWebSocket()
                        .onSuccess(socket -> opened.complete(new VertxSocket(socket, context, receiver)))
                        .onFailure(opened::completeExceptionally);
                request.resume();
            });
        } else {
            opened.completeExceptionally(new IllegalStateException("the client asked for no WebSocket"));
        }
        return opened;
    }

    @Override
    public Stream stream(String contentType, Map<String, String> headers) {
        answered.set(true);
        meter.onResponse(HttpMeter.Kind.STREAM, HttpStatus.OK, 0);
        onLoop(() -> {
            if (!isOpen()) {
                releaseRequest();
            } else if (drain.admitsStream(request)) {
                headers.forEach(response::putHeader);
                response.setChunked(!response.headers().contains("Content-Length"))
                        .putHeader("Content-Type", contentType);
            } else {
                disconnect();
            }
        });
        return this;
    }

    private boolean isOpen() {
        return !response.closed() && !response.ended();
    }

    @Override
    public boolean write(Content piece) {
        if (unsentBytes.get() >= UNSENT_MAX_BYTES) {
            return false;
        }
        send(piece);
        return true;
    }

    @Override
    public CompletionStage<Void> send(Content piece) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        int length = piece.bytes().length;
        onLoop(() -> {
            Lease lease = budget.lease(this::disconnect);
            if (!isOpen() || !lease.resize((long) WRITE_BYTES + length)) {
                if (isOpen()) {
                    disconnect();
                }
                sent.completeExceptionally(new ClosedChannelException());
                return;
            }
            unsentBytes.addAndGet(length);
            response.write(BufferInternal.buffer(Unpooled.wrappedBuffer(piece.bytes())))
                    .onComplete(result -> {
                        lease.release();
                        unsentBytes.addAndGet(-length);
                    })
                    .onSuccess(sent::complete)
                    .onFailure(sent::completeExceptionally);
        });
        return sent;
    }

    @Override
    public void end() {
        onLoop(() -> {
            releaseRequest();
            if (isOpen()) {
                response.end();
            }
        });
    }

    @Override
    public void fail() {
        onLoop(this::disconnect);
    }
}
