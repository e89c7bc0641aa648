package dev.steppe.benchmarks.api;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Many connections to an agent, each idle or with one request. Owned by one thread. */
final class HeldConnections implements AutoCloseable {
    private final URI address;
    private final Selector selector = Selector.open();
    private final ByteBuffer buffer = LoadConnection.newBuffer();
    private final List<LoadConnection> connections = new ArrayList<>();

    HeldConnections(String address) throws IOException {
        this.address = URI.create(address);
    }

    /** Opens a connection that sends no request. */
    void open() throws IOException {
        connections.add(new LoadConnection(address));
    }

    /** Opens a connection and sends a request whose response may take long. */
    void sendRequest(String path) throws IOException {
        LoadConnection connection = new LoadConnection(address);
        connections.add(connection);
        connection.sendGet(path);
        connection.register(selector, connection);
    }

    /** How many whole responses arrive before {@code count} have, or nothing comes for {@code timeoutMs}. */
    int receive(int count, long timeoutMs) throws IOException {
        int received = 0;
        while (received < count && selector.select(timeoutMs) > 0) {
            for (Iterator<SelectionKey> keys = selector.selectedKeys().iterator(); keys.hasNext(); ) {
                SelectionKey key = keys.next();
                keys.remove();
                if (((LoadConnection) key.attachment()).receive(buffer)) {
                    key.interestOps(0);
                    received++;
                }
            }
        }
        return received;
    }

    @Override
    public void close() throws IOException {
        for (LoadConnection connection : connections) {
            connection.close();
        }
        selector.close();
    }
}
