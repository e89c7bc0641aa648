package dev.steppe.connect;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The addresses of a host, resolved as for every other program of the machine. The address that accepted the latest
 * connection comes first, so a dead address costs its timeout only once.
 */
public final class HostAddresses {
    private static final int REMEMBERED_MAX = 1_024;
    /** By host and port, for hosts with several addresses. */
    private static final Map<String, InetSocketAddress> LATEST = new ConcurrentHashMap<>(); // look-up only

    private final String key;
    private final List<InetSocketAddress> addresses = new ArrayList<>();

    HostAddresses(String host, int port, List<InetAddress> found) {
        key = host + ":" + port;
        found.forEach(address -> addresses.add(new InetSocketAddress(address, port)));
        InetSocketAddress latest = LATEST.get(key);
        if (latest != null && addresses.remove(latest)) {
            addresses.add(0, latest);
        }
    }

    /** Blocks unless {@code host} is an address. */
    public static HostAddresses of(String host, int port) throws UnknownHostException {
        return new HostAddresses(host, port, List.of(InetAddress.getAllByName(host)));
    }

    /** In the order in which they are to be tried; never empty. */
    public List<InetSocketAddress> all() {
        return List.copyOf(addresses);
    }

    /** Records that {@code address} has accepted a connection. */
    public void reached(InetSocketAddress address) {
        if (addresses.size() > 1) {
            if (LATEST.size() >= REMEMBERED_MAX) {
                LATEST.clear();
            }
            LATEST.put(key, address);
        }
    }

    /**
     * Connects to the first address that accepts, or throws the fault of the last one.
     *
     * @param timeoutMs is divided among the addresses
     */
    public Socket connect(long timeoutMs) throws IOException {
        long deadlineNs = System.nanoTime() + Math.min(Integer.MAX_VALUE, timeoutMs) * 1_000_000;
        for (int i = 0; ; i++) {
            long shareMs = (deadlineNs - System.nanoTime()) / 1_000_000 / (addresses.size() - i);
            Socket socket = new Socket();
            try {
                socket.connect(addresses.get(i), (int) Math.max(1, shareMs));
                reached(addresses.get(i));
                return socket;
            } catch (IOException fault) {
                socket.close();
                if (i == addresses.size() - 1) {
                    throw fault;
                }
            }
        }
    }
}
