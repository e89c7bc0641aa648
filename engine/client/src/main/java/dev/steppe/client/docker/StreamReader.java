package dev.steppe.client.docker;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ClosedSelectorException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Reads answers that last as long as their container or the client, all on one thread. Any thread may add one. */
final class StreamReader implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(StreamReader.class.getName());
    private static final int BUFFER_BYTES = 1 << 16;
    private static final long CLOSE_MAX_MS = 5_000;

    private final Selector selector;
    private final Thread thread;
    private final ConcurrentLinkedQueue<Stream> added = new ConcurrentLinkedQueue<>();

    private record Stream(SocketChannel channel, ResponseDecoder decoder, CompletableFuture<Integer> end) {}

    StreamReader() throws IOException {
        selector = Selector.open();
        thread = new Thread(this::run, "steppe-containers");
        thread.setDaemon(true);
        thread.start();
    }

    /**
     * Reads the response on {@code channel} and gives its body to {@code body}, on the reader's thread. Completes with
     * the status when the response has ended, however it did.
     */
    CompletableFuture<Integer> read(SocketChannel channel, ResponseDecoder.Body body) {
        Stream stream = new Stream(channel, new ResponseDecoder(body), new CompletableFuture<>());
        added.add(stream);
        selector.wakeup();
        return stream.end;
    }

    private void run() {
        ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            while (selector.isOpen()) {
                for (Stream next = added.poll(); next != null; next = added.poll()) {
                    register(next);
                }
                selector.select();
                for (SelectionKey key : List.copyOf(selector.selectedKeys())) {
                    read((Stream) key.attachment(), buffer);
                }
                selector.selectedKeys().clear();
            }
        } catch (ClosedSelectorException closed) {
            added.clear();
        } catch (IOException e) {
            LOG.log(Level.ERROR, "the output of containers is not read any more", e);
        }
    }

    private void register(Stream stream) {
        try {
            stream.channel.configureBlocking(false);
            stream.channel.register(selector, SelectionKey.OP_READ, stream);
        } catch (IOException e) {
            end(stream);
        }
    }

    private static void read(Stream stream, ByteBuffer buffer) {
        try {
            int count = stream.channel.read(buffer.clear());
            if (count >= 0) {
                stream.decoder.accept(buffer.flip());
            }
            if (count < 0 || stream.decoder.isComplete()) {
                end(stream);
            }
        } catch (ClosedChannelException noLongerWanted) {
            end(stream);
        } catch (IOException | RuntimeException e) {
            LOG.log(Level.WARNING, "a stream of the container engine ended: {0}", e);
            end(stream);
        }
    }

    private static void end(Stream stream) {
        try {
            stream.channel.close();
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "a connection to the container engine could not be closed", e);
        }
        stream.end.complete(stream.decoder.status());
    }

    /** Drops all connections, and waits until nothing more is delivered. */
    @Override
    public void close() throws IOException {
        for (SelectionKey key : List.copyOf(selector.keys())) {
            key.channel().close();
        }
        selector.close();
        try {
            thread.join(CLOSE_MAX_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
