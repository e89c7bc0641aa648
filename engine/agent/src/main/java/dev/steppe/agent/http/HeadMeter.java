package dev.steppe.agent.http;

import dev.steppe.agent.http.MemoryBudget.Lease;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Holds a lease for a request whose line and headers have not arrived whole, and limits their number. Vert.x shows
 * nothing of such a request, so this stands before its decoder, and takes bytes that the decoder swallows between two
 * requests for a head. Owned by the event loop of the connection.
 */
final class HeadMeter extends ChannelInboundHandlerAdapter {
    /** Checked before the decoder runs: a short header grows thirty times when it is parsed. */
    private static final int HEADERS_MAX = 100;

    private static final String REFUSAL = "the request has more than " + HEADERS_MAX + " headers: send fewer";
    /** What a header takes once it is parsed, without its text. */
    private static final int LINE_BYTES = 128;

    private final MemoryBudget budget;
    private @Nullable Lease lease;
    private long headBytes;
    private int lineCount;
    private boolean isLineEmpty = true;
    private boolean isBetweenRequests = true;
    private boolean hasDecoded;

    private HeadMeter(MemoryBudget budget) {
        this.budget = budget;
    }

    static void attach(HttpConnection connection, MemoryBudget budget) {
        ChannelPipeline pipeline = ((ConnectionBase) connection).channel().pipeline();
        String decoder = pipeline.context(HttpRequestDecoder.class).name();
        HeadMeter meter = new HeadMeter(budget);
        pipeline.addBefore(decoder, null, meter).addAfter(decoder, null, meter.new Decoded());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        // The decoder is gone once the connection is a WebSocket.
        boolean isHead = isBetweenRequests && context.pipeline().get(HttpRequestDecoder.class) != null;
        if (isHead && message instanceof ByteBuf buffer) {
            scan(buffer);
            if (lineCount > 1 + HEADERS_MAX) {
                buffer.release();
                refuse(context);
                return;
            }
        }
        hasDecoded = false;
        context.fireChannelRead(message);
        if (hasDecoded) {
            release();
        } else if (isHead) {
            lease = lease == null ? budget.lease(() -> close(context)) : lease;
            if (!lease.resize(2 * headBytes + (long) LINE_BYTES * lineCount)) {
                close(context);
            }
        }
    }

    private static void close(ChannelHandlerContext context) {
        var _ = context.close();
    }

    /** Counts up to the empty line that ends the head. */
    private void scan(ByteBuf buffer) {
        buffer.forEachByte(next -> {
            headBytes++;
            if (next != '\n') {
                isLineEmpty &= next == '\r';
                return true;
            }
            boolean isEnd = isLineEmpty && lineCount > 0;
            lineCount += isLineEmpty ? 0 : 1;
            isLineEmpty = true;
            return !isEnd && lineCount <= 1 + HEADERS_MAX;
        });
    }

    private static void refuse(ChannelHandlerContext context) {
        String response = "HTTP/1.1 431 Request Header Fields Too Large\r\nConnection: close\r\nContent-Length: "
                + REFUSAL.length() + "\r\n\r\n" + REFUSAL;
        var _ = context.writeAndFlush(Unpooled.copiedBuffer(response, StandardCharsets.US_ASCII));
        close(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        release();
        context.fireChannelInactive();
    }

    private void release() {
        if (lease != null) {
            lease.release();
            lease = null;
        }
        headBytes = 0;
        lineCount = 0;
    }

    /** Stands behind the decoder. */
    private final class Decoded extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            hasDecoded = true;
            isBetweenRequests = message instanceof LastHttpContent;
            context.fireChannelRead(message);
        }
    }
}
