package dev.steppe.benchmarks.api;

import static java.net.HttpURLConnection.HTTP_OK;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * One connection that puts load on an agent, with one request at a time. It finds the end of each response and discards
 * the body, without a thread of its own and without garbage: a load generator shares its processors with the server,
 * and must control its connections. Requests whose response matters go through {@code AgentClient}. Owned by one
 * thread; any thread may close it.
 */
final class LoadConnection implements AutoCloseable {
    private static final String VERSION = "HTTP/1.1";
    private static final String LENGTH = "content-length:";
    private static final String CHUNKED = "transfer-encoding: chunked";
    private static final int MESSAGE_MAX_BYTES = 4_096;

    /** The line that is read next, after any missing bytes of the body. */
    private enum Part {
        STATUS,
        HEADER,
        CHUNK_SIZE,
        CHUNK_END,
        TRAILER,
        NONE
    }

    private final URI agent;
    private final SocketChannel channel;
    private final StringBuilder line = new StringBuilder();
    private final StringBuilder refusal = new StringBuilder();
    private Part next = Part.NONE;
    private int status;
    private boolean isChunked;
    private long contentBytes;
    private long missingBytes;

    /** Connects. The connection blocks unless it is {@linkplain #register registered}. */
    LoadConnection(URI agent) throws IOException {
        this.agent = agent;
        channel = SocketChannel.open(new InetSocketAddress(agent.getHost(), agent.getPort()));
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    }

    /** The bytes of a request; each of {@code headers} is a line such as {@code Name: value}. */
    static byte[] request(URI agent, String method, String path, String body, String... headers) {
        StringBuilder text =
                new StringBuilder(method + " " + path + " " + VERSION + "\r\nHost: " + agent.getAuthority());
        for (String header : headers) {
            text.append("\r\n").append(header);
        }
        if (!method.equals("GET")) {
            text.append("\r\nContent-Length: ").append(body.getBytes(StandardCharsets.UTF_8).length);
        }
        return text.append("\r\n\r\n").append(body).toString().getBytes(StandardCharsets.UTF_8);
    }

    /** A buffer for {@link #receive}, which the connections of one thread may share. */
    static ByteBuffer newBuffer() {
        return ByteBuffer.allocateDirect(256 << 10);
    }

    /** From now on nothing blocks, and {@code selector} reports arriving bytes with {@code attachment}. */
    void register(Selector selector, Object attachment) throws IOException {
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, attachment);
    }

    void sendGet(String path) throws IOException {
        send(ByteBuffer.wrap(request(agent, "GET", path, "")));
    }

    /** Sends the remaining bytes of {@code request}. */
    void send(ByteBuffer request) throws IOException {
        next = Part.STATUS;
        isChunked = false;
        contentBytes = 0;
        refusal.setLength(0);
        while (request.hasRemaining()) {
            channel.write(request);
        }
    }

    /**
     * Reads once, and returns whether the response is whole. The limit of {@code buffer} is then the number of bytes
     * that have arrived. Fails at the end of a response whose status is not 200.
     */
    boolean receive(ByteBuffer buffer) throws IOException {
        if (channel.read(buffer.clear()) < 0) {
            throw new EOFException(agent + " closed a connection");
        }
        for (buffer.flip(); buffer.hasRemaining(); ) {
            if (missingBytes > 0) {
                skipBody(buffer);
            } else {
                take((char) (buffer.get() & 0xff));
            }
        }
        boolean isWhole = next == Part.NONE && missingBytes == 0;
        if (isWhole && status != HTTP_OK) {
            throw new IOException(agent + " refused a request with status " + status + ": " + refusal);
        }
        return isWhole;
    }

    /** Blocks until the response is whole. */
    void await(ByteBuffer buffer) throws IOException {
        for (boolean isWhole = false; !isWhole; ) {
            isWhole = receive(buffer);
        }
    }

    private void skipBody(ByteBuffer buffer) {
        int end = buffer.position() + (int) Math.min(missingBytes, buffer.remaining());
        missingBytes -= end - buffer.position();
        while (status != HTTP_OK && buffer.position() < end && refusal.length() < MESSAGE_MAX_BYTES) {
            refusal.append((char) (buffer.get() & 0xff));
        }
        buffer.position(end);
    }

    private void take(char character) throws IOException {
        if (character == '\n') {
            try {
                next = afterLine();
            } catch (NumberFormatException | IndexOutOfBoundsException malformed) {
                throw new IOException(agent + " does not speak HTTP: " + line, malformed);
            }
            line.setLength(0);
        } else if (character != '\r') {
            line.append(Character.toLowerCase(character));
        }
    }

    private Part afterLine() throws IOException {
        return switch (next) {
            case STATUS -> {
                status = Integer.parseInt(line, VERSION.length() + 1, VERSION.length() + 4, 10);
                yield Part.HEADER;
            }
            case HEADER -> afterHeader();
            case CHUNK_SIZE -> {
                missingBytes = Long.parseLong(line, 0, line.length(), 16);
                yield missingBytes == 0 ? Part.TRAILER : Part.CHUNK_END;
            }
            case CHUNK_END -> Part.CHUNK_SIZE;
            case TRAILER -> line.isEmpty() ? Part.NONE : Part.TRAILER;
            case NONE -> throw new IOException(agent + " responded without a request: " + line);
        };
    }

    private Part afterHeader() {
        if (line.isEmpty()) {
            missingBytes = contentBytes;
            return isChunked ? Part.CHUNK_SIZE : Part.NONE;
        }
        if (line.lastIndexOf(LENGTH, 0) == 0) {
            contentBytes = Long.parseLong(line, line.lastIndexOf(" ") + 1, line.length(), 10);
        }
        isChunked |= line.lastIndexOf(CHUNKED, 0) == 0;
        return Part.HEADER;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
