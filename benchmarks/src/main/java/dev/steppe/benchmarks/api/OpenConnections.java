package dev.steppe.benchmarks.api;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.Locale;

/** Many connections to an agent, each idle or with one request. Owned by one thread. */
final class OpenConnections implements AutoCloseable {
    private static final String LENGTH = "content-length: ";
    private static final int BUFFER_BYTES = 1 << 16;

    private final InetSocketAddress address;
    private final String host;
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

    OpenConnections(String address) throws IOException {
        URI uri = URI.create(address);
        host = uri.getAuthority();
        this.address = new InetSocketAddress(uri.getHost(), uri.getPort());
    }

    /** Opens a connection that sends no request. */
    void open() throws IOException {
        SocketChannel channel = SocketChannel.open(address);
        channel.configureBlocking(false);
        channel.register(selector, 0);
    }

    /** Opens a connection and sends a request whose response may take long. */
    void sendRequest(String path) throws IOException {
        SocketChannel channel = SocketChannel.open(address);
        String request = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n";
        channel.write(ByteBuffer.wrap(request.getBytes(StandardCharsets.US_ASCII))); // Shorter than any buffer.
        channel.configureBlocking(false);
        channel.register(selector, SelectionKey.OP_READ, new Reply());
    }

    /** What has arrived of a response. */
    private static final class Reply {
        private final StringBuilder head = new StringBuilder();
        private long missingBytes = -1;

        /** Whether the response is whole with these bytes. */
        private boolean take(ByteBuffer bytes) {
            while (missingBytes < 0 && bytes.hasRemaining()) {
                head.append((char) bytes.get());
                if (head.length() >= 4 && head.indexOf("\r\n\r\n", head.length() - 4) >= 0) {
                    int from = head.toString().toLowerCase(Locale.ROOT).indexOf(LENGTH) + LENGTH.length();
                    missingBytes = Long.parseLong(head.substring(from, head.indexOf("\r", from)));
                }
            }
            missingBytes -= missingBytes < 0 ? 0 : bytes.remaining();
            return missingBytes == 0;
        }
    }

    /** How many whole responses arrive before {@code count} have, or nothing comes for {@code timeoutMs}. */
    int receive(int count, long timeoutMs) throws IOException {
        int received = 0;
        while (received < count && selector.select(timeoutMs) > 0) {
            for (Iterator<SelectionKey> keys = selector.selectedKeys().iterator(); keys.hasNext(); ) {
                SelectionKey key = keys.next();
                keys.remove();
                buffer.clear();
                if (((SocketChannel) key.channel()).read(buffer) < 0) {
                    throw new EOFException("the agent closed a connection");
                }
                if (((Reply) key.attachment()).take(buffer.flip())) {
                    key.interestOps(0);
                    received++;
                }
            }
        }
        return received;
    }

    @Override
    public void close() throws IOException {
        for (SelectionKey key : selector.keys()) {
            key.channel().close();
        }
        selector.close();
    }
}
