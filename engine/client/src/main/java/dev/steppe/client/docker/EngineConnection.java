package dev.steppe.client.docker;

import dev.steppe.client.docker.EngineClient.Request;
import dev.steppe.jobspec.Jackson;
import java.io.Closeable;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.SeekableByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/**
 * One request to an engine and its response. Every wait ends at a timeout, by {@link SocketTimeoutException}, or at an
 * interrupt. Owned by one thread.
 */
final class EngineConnection implements Closeable {
    private static final int BUFFER_BYTES = 1 << 16;

    private final long startNanos = System.nanoTime();
    private final long silenceMaxMs;
    private final long totalMaxMs;
    private final Selector selector;
    private final SocketChannel channel;
    private boolean isDetached;

    EngineConnection(long silenceMaxMs, long totalMaxMs) throws IOException {
        this.silenceMaxMs = silenceMaxMs;
        this.totalMaxMs = totalMaxMs;
        selector = Selector.open();
        try {
            channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        } catch (IOException e) {
            selector.close();
            throw e;
        }
    }

    /** Connects and writes the request, with {@code prefix} before its path. */
    void send(Path socket, String prefix, Request request) throws IOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new ClosedByInterruptException();
        }
        channel.configureBlocking(false); // A blocking connect never returns once an engine's backlog is full.
        channel.connect(UnixDomainSocketAddress.of(socket));
        while (!channel.finishConnect()) {
            await(SelectionKey.OP_CONNECT);
        }
        if (request.body() instanceof SeekableByteChannel archive) {
            write(head(prefix, request, "application/x-tar", archive.size()));
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            archive.position(0);
            while (archive.read(buffer.clear()) >= 0) {
                write(buffer.flip());
            }
        } else {
            byte[] body = request.body() == null ? new byte[0] : Jackson.MAPPER.writeValueAsBytes(request.body());
            ByteBuffer head = head(prefix, request, "application/json", body.length);
            write(ByteBuffer.allocate(head.remaining() + body.length)
                    .put(head)
                    .put(body)
                    .flip());
        }
    }

    private static ByteBuffer head(String prefix, Request request, String contentType, long contentBytes) {
        StringBuilder head = new StringBuilder(request.method() + " " + prefix + request.path() + " HTTP/1.1\r\n");
        head.append("Host: engine\r\nContent-Type: " + contentType + "\r\nContent-Length: " + contentBytes + "\r\n");
        request.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        return StandardCharsets.US_ASCII.encode(head + "\r\n");
    }

    private void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            if (channel.write(bytes) == 0) {
                await(SelectionKey.OP_WRITE);
            }
        }
    }

    /** Reads the whole response into {@code decoder}. */
    void receive(ResponseDecoder decoder) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        while (!decoder.isComplete()) {
            await(SelectionKey.OP_READ);
            if (channel.read(buffer.clear()) < 0) {
                decoder.end();
            } else {
                decoder.accept(buffer.flip());
            }
        }
    }

    private void await(int operation) throws IOException {
        channel.register(selector, operation);
        long leftMs = totalMaxMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        boolean isReady = leftMs > 0 && selector.select(Math.min(silenceMaxMs, leftMs)) > 0;
        selector.selectedKeys().clear();
        if (Thread.currentThread().isInterrupted()) {
            throw new ClosedByInterruptException();
        } else if (!isReady) {
            throw new SocketTimeoutException(
                    leftMs <= silenceMaxMs
                            ? "the engine has not finished within " + totalMaxMs + " ms"
                            : "the engine has not answered for " + silenceMaxMs + " ms");
        }
    }

    /** Leaves the channel, in blocking mode, to the caller, who reads the response and closes it. */
    SocketChannel detach() throws IOException {
        selector.close();
        channel.configureBlocking(true);
        isDetached = true;
        return channel;
    }

    @Override
    public void close() throws IOException {
        selector.close();
        if (!isDetached) {
            channel.close();
        }
    }
}
