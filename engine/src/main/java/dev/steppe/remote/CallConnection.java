package dev.steppe.remote;

import dev.steppe.remote.WorkerProtocol.Reply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One connection of a worker, which carries one call at a time. It holds no thread while it waits, and every phase has
 * a deadline. A body is kept only if its token is valid and the budget has room. Owned by the event loop.
 */
final class CallConnection extends ChannelInboundHandlerAdapter {
    private static final String NO_ROOM = "this member has no memory for the call just now: try again";
    private static final int HEAD_TOO_LARGE = 431;
    private static final byte[] NO_BODY = {};

    private final Channel channel;
    private final WorkerListener.Backend backend;
    private final ListenerBudget budget;
    private final BooleanSupplier isOutdated;
    private final StringBuilder headText = new StringBuilder();
    private Phase phase = Phase.HEAD;
    private @Nullable Future<?> deadline;
    private @Nullable RequestHead head;
    private byte[] body = NO_BODY;
    private int receivedBytes;

    /** What the connection waits for, and for how long. */
    enum Phase {
        /** Waits for the end of the headers; on a new connection also for the handshake. */
        HEAD(10),
        BODY(30),
        /** Waits for the engine, which lets a call wait for at most a minute. */
        ENGINE(120),
        /** Waits for the client to read the response. */
        WRITE(30),
        /** Waits for the next request. */
        IDLE(120),
        /**
         * Waits for the client to read a refusal and close. Its input is dropped: closing at once would destroy the
         * refusal.
         */
        CLOSE(10);

        private final int timeoutSeconds;

        Phase(int timeoutSeconds) {
            this.timeoutSeconds = timeoutSeconds;
        }
    }

    /** Once {@code isOutdated}, as after a renewal of the certificates, the connection ends with its next response. */
    CallConnection(Channel channel, WorkerListener.Backend backend, ListenerBudget budget, BooleanSupplier isOutdated) {
        this.channel = channel;
        this.backend = backend;
        this.budget = budget;
        this.isOutdated = isOutdated;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        enter(Phase.HEAD);
        budget.onOpen(channel);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        budget.onClosed(channel);
        budget.release(takeBody().length);
        enter(Phase.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable fault) {
        System.getLogger("dev.steppe")
                .log(
                        System.Logger.Level.DEBUG,
                        "the connection of the worker at " + channel.remoteAddress() + " ends",
                        fault);
        close();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf input = (ByteBuf) message;
        try {
            while (input.isReadable() && channel.isActive()) {
                switch (phase) {
                    case IDLE -> enter(Phase.HEAD);
                    case HEAD -> readHead(input);
                    case BODY -> readBody(input);
                    case ENGINE, WRITE -> close(); // Requests are not pipelined.
                    case CLOSE -> input.skipBytes(input.readableBytes());
                }
            }
        } finally {
            input.release();
        }
    }

    private void readHead(ByteBuf input) {
        while (input.isReadable() && headText.length() < RequestHead.MAX_BYTES) {
            headText.append((char) input.readUnsignedByte());
            int end = headText.length() - 4;
            if (end >= 0 && headText.indexOf("\r\n\r\n", end) == end) {
                String text = headText.substring(0, end);
                headText.setLength(0);
                onHead(text, input);
                return;
            }
        }
        if (input.isReadable()) {
            refuse(Reply.refused(HEAD_TOO_LARGE, "the headers have more than " + RequestHead.MAX_BYTES + " bytes"));
        }
    }

    private void onHead(String text, ByteBuf input) {
        RequestHead parsed;
        try {
            parsed = RequestHead.parse(text);
        } catch (RequestHead.Rejected rejected) {
            refuse(rejected.reply());
            return;
        }
        if (!backend.admits(parsed.secret())) {
            enter(Phase.CLOSE);
            var _ = backend.confirmDenial(parsed.secret())
                    .handle((message, fault) -> fault == null ? Reply.busy(message) : Reply.ofFault(fault))
                    .thenAcceptAsync(this::refuse, channel.eventLoop());
        } else if (budget.tryTake(parsed.bodyBytes())) {
            budget.onAdmitted(channel);
            head = parsed;
            body = new byte[parsed.bodyBytes()];
            enter(Phase.BODY);
            if (parsed.awaitsContinue()) {
                var _ = channel.writeAndFlush(ascii("HTTP/1.1 100 Continue\r\n\r\n"));
            }
            readBody(input);
        } else {
            refuse(Reply.busy(NO_ROOM));
        }
    }

    private void readBody(ByteBuf input) {
        int count = Math.min(input.readableBytes(), body.length - receivedBytes);
        input.readBytes(body, receivedBytes, count);
        receivedBytes += count;
        if (receivedBytes == body.length) {
            RequestHead call = Objects.requireNonNull(head);
            enter(Phase.ENGINE);
            var _ = WorkerProtocol.serve(takeBody(), request -> backend.exchange(call.secret(), request))
                    .thenAcceptAsync(reply -> respond(call, reply), channel.eventLoop());
        }
    }

    private byte[] takeBody() {
        byte[] taken = body;
        body = NO_BODY;
        receivedBytes = 0;
        return taken;
    }

    /**
     * Writes the response, or drops it if the budget has no room. That loses nothing, since the next call is offered
     * the same work.
     */
    private void respond(RequestHead call, Reply reply) {
        budget.release(call.bodyBytes());
        if (!channel.isActive()) {
            return;
        }
        byte[] json = reply.body();
        if (!budget.tryTake(json.length)) {
            refuse(Reply.busy(NO_ROOM));
            return;
        }
        boolean keepsAlive = call.keepsAlive() && !isOutdated.getAsBoolean();
        enter(Phase.WRITE);
        var _ = write(reply.httpStatus(), json, keepsAlive).addListener(written -> {
            budget.release(json.length);
            if (written.isSuccess() && keepsAlive) {
                enter(Phase.IDLE);
            } else {
                close();
            }
        });
    }

    private void refuse(Reply reply) {
        enter(Phase.CLOSE);
        var _ = write(reply.httpStatus(), reply.body(), false);
    }

    private ChannelFuture write(int httpStatus, byte[] json, boolean keepsAlive) {
        String text = "HTTP/1.1 " + httpStatus + " \r\nContent-Type: " + WorkerProtocol.CONTENT_TYPE
                + "\r\nContent-Length: " + json.length + (keepsAlive ? "" : "\r\nConnection: close") + "\r\n\r\n";
        return channel.writeAndFlush(Unpooled.wrappedBuffer(ascii(text), Unpooled.wrappedBuffer(json)));
    }

    private static ByteBuf ascii(String text) {
        return Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.US_ASCII));
    }

    private void enter(Phase next) {
        phase = next;
        if (deadline != null) {
            deadline.cancel(false);
        }
        deadline = channel.isActive()
                ? channel.eventLoop().schedule(this::close, next.timeoutSeconds, TimeUnit.SECONDS)
                : null;
    }

    private void close() {
        phase = Phase.CLOSE;
        var _ = channel.close();
    }
}
