package dev.steppe.transport.tcp;

import dev.steppe.base.Invariant;
import dev.steppe.transport.FrameDecoder;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.TimeUnit;

/**
 * The last handler of a channel: passes the bytes from the socket, or from TLS, to the decoder, and events to the
 * {@link TcpConnection}. While the receiver cannot accept a frame the socket is not read, and the frame is offered
 * again every millisecond. Owned by the event loop.
 */
final class ChannelReader extends ChannelInboundHandlerAdapter {
    private static final long RETRY_MS = 1;

    private final TcpConnection connection;
    private final FrameDecoder decoder;

    ChannelReader(TcpConnection connection) {
        this.connection = connection;
        this.decoder = new FrameDecoder(connection);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof ByteBuf in)) {
            throw Invariant.broken("a channel read a message that is not a ByteBuf", message.toString());
        }
        try {
            int readBytes = in.readableBytes();
            boolean flowing = !decoder.isPaused();
            connection.onBytes();
            connection.setReading(true);
            decoder.take(
                    in.nioBufferCount() == 1
                            ? in.internalNioBuffer(in.readerIndex(), readBytes)
                            : in.nioBuffer(in.readerIndex(), readBytes));
            if (flowing && decoder.isPaused()) {
                pause(context);
            }
        } finally {
            connection.setReading(false);
            in.release();
        }
    }

    private void pause(ChannelHandlerContext context) {
        connection.onPause();
        context.channel().config().setAutoRead(false);
        retryLater(context);
    }

    private void retryLater(ChannelHandlerContext context) {
        TcpLoops.leave(context.executor().schedule(() -> retry(context), RETRY_MS, TimeUnit.MILLISECONDS));
    }

    private void retry(ChannelHandlerContext context) {
        connection.guard(() -> {
            if (connection.isOver()) {
                return;
            }
            decoder.resume();
            if (decoder.isPaused()) {
                retryLater(context);
            } else {
                context.channel().config().setAutoRead(true);
            }
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        connection.onActive();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent done) {
            connection.onTlsDone(done);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connection.onInactive();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        connection.onWritabilityChanged();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.onException(cause);
    }
}
