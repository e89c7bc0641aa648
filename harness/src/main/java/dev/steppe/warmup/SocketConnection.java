package dev.steppe.warmup;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Sends HTTP requests to the API on a Unix socket, one at a time and without blocking. The JDK's client cannot use such
 * a socket, and compiling it would take longer than compiling the server. Owned by one thread.
 */
final class SocketConnection implements Closeable {
    private static final int RESPONSE_MAX_BYTES = 64 << 10;
    private static final String END_OF_HEAD = "\r\n\r\n";
    private static final String LENGTH = "\r\ncontent-length:";

    private final SocketChannel channel;
    private final ByteBuffer input = ByteBuffer.allocate(RESPONSE_MAX_BYTES);
    private ByteBuffer request = ByteBuffer.allocate(0);

    SocketConnection(Path socket) throws IOException {
        channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
        channel.configureBlocking(false);
    }

    /** Begins a request; the previous one must have succeeded. */
    void send(String method, String target, String json) throws IOException {
        String head = method + " " + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/json"
                + "\r\nContent-Length: " + json.getBytes(StandardCharsets.UTF_8).length + END_OF_HEAD;
        request = ByteBuffer.wrap((head + json).getBytes(StandardCharsets.UTF_8));
        channel.write(request);
    }

    /** True once, when the whole response has arrived. Repeats the request if the API is busy, and fails if refused. */
    boolean hasSucceeded() throws IOException {
        if (transfer() == 0) {
            return false;
        }
        String response = new String(input.array(), 0, input.position(), StandardCharsets.ISO_8859_1);
        int bodyOffset = response.indexOf(END_OF_HEAD) + END_OF_HEAD.length();
        if (bodyOffset < END_OF_HEAD.length() || response.length() < bodyOffset + bodyBytes(response, bodyOffset)) {
            return false;
        }
        input.clear();
        if (response.startsWith("HTTP/1.1 503")) {
            request.rewind();
            return false;
        }
        if (!response.startsWith("HTTP/1.1 200")) {
            throw new IOException("its API has refused a request: " + response.substring(bodyOffset));
        }
        return true;
    }

    private static int bodyBytes(String response, int bodyOffset) throws IOException {
        String head = response.substring(0, bodyOffset).toLowerCase(Locale.ROOT);
        int header = head.indexOf(LENGTH);
        if (header < 0) {
            throw new IOException("a response of its API has no length");
        }
        int from = header + LENGTH.length();
        return Integer.parseInt(head.substring(from, head.indexOf('\r', from)).strip());
    }

    /** For a response without an end; true if anything has arrived. */
    boolean discardInput() throws IOException {
        boolean hasArrived = false;
        while (transfer() > 0) {
            input.clear();
            hasArrived = true;
        }
        return hasArrived;
    }

    /** Returns the number of bytes that were read. */
    private int transfer() throws IOException {
        if (request.hasRemaining()) {
            channel.write(request);
        }
        int readBytes = channel.read(input);
        if (readBytes < 0) {
            throw new EOFException("its API has closed a connection");
        }
        return readBytes;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
