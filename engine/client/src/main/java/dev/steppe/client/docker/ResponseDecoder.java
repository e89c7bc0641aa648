package dev.steppe.client.docker;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Feeds an HTTP response to Netty's decoder as it arrives, in pieces of any length. The body is delivered without its
 * transfer encoding; after status 101, the rest of the connection is the body. Owned by one thread.
 */
final class ResponseDecoder {
    private static final int PART_MAX_BYTES = 1 << 16;
    /** Unpooled, on the heap and without leak detection, so that an abandoned decoder needs no closing. */
    private static final UnpooledByteBufAllocator HEAP = new UnpooledByteBufAllocator(false, true);

    private final EmbeddedChannel channel =
            new EmbeddedChannel(new HttpResponseDecoder(PART_MAX_BYTES, PART_MAX_BYTES, PART_MAX_BYTES));
    private final Body body;
    private @Nullable HttpResponse head;
    private boolean isComplete;

    /** Receives the body. */
    interface Body {
        /** The next bytes; must be taken at once. */
        void accept(ByteBuffer bytes) throws IOException;

        /** Called after the last chunk of a chunked body. */
        default void end() throws IOException {}
    }

    ResponseDecoder(Body body) {
        this.body = body;
        channel.config().setAllocator(HEAP);
    }

    /** The status code; 0 before the header has arrived. */
    int status() {
        return head == null ? 0 : head.status().code();
    }

    /** The value of a header, in lower case; empty if the response lacks it. */
    String headerValue(String name) {
        return head == null ? "" : head.headers().get(name, "").toLowerCase(Locale.ROOT);
    }

    boolean isComplete() {
        return isComplete;
    }

    /** Consumes all of {@code bytes}. */
    void accept(ByteBuffer bytes) throws IOException {
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        channel.writeInbound(Unpooled.wrappedBuffer(copy));
        drain();
    }

    /** The connection has ended; throws if the response has not. */
    void end() throws IOException {
        channel.finish();
        if (head != null) {
            drain();
        }
        if (!isComplete && !isUpgraded()) {
            throw new IOException("the engine closed the connection in the middle of its answer");
        }
        isComplete = true;
    }

    private boolean isUpgraded() {
        return status() == HttpResponseStatus.SWITCHING_PROTOCOLS.code();
    }

    private void drain() throws IOException {
        for (Object part = channel.readInbound(); part != null && !isComplete; part = channel.readInbound()) {
            try {
                deliver(part);
            } finally {
                ReferenceCountUtil.release(part);
            }
        }
    }

    private void deliver(Object part) throws IOException {
        if (part instanceof HttpObject decoded && decoded.decoderResult().isFailure()) {
            throw new IOException(
                    "the engine's answer is not HTTP", decoded.decoderResult().cause());
        } else if (part instanceof HttpResponse response) {
            head = response;
        } else {
            ByteBuf bytes = part instanceof HttpContent content ? content.content() : (ByteBuf) part;
            if (bytes.isReadable()) {
                body.accept(bytes.nioBuffer());
            }
        }
        if (part instanceof LastHttpContent && head != null && !isUpgraded()) {
            isComplete = true;
            if (HttpUtil.isTransferEncodingChunked(head)) {
                body.end();
            }
        }
    }
}
