package dev.steppe.transport.tcp;

import dev.steppe.base.OperatingFault;
import dev.steppe.runtime.SeededEntropy;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves loopback ports for servers that must know each other's addresses before they listen. Thread-safe.
 *
 * <p>A process leases a block of ports by binding a UDP socket to the first of them, and hands out each of the others
 * once. No other process that uses this class gets those ports, even while their server is down; the leases end with
 * the process, or when it has leased {@value #LEASES_MAX} newer blocks. All blocks lie below the default dynamic ports
 * of tasks and below the ephemeral range.
 */
public final class PortReservations {
    /** The address that the ports belong to. */
    public static final String HOST = "127.0.0.1";

    /** The first port that may be leased; it lies above the ports of well-known servers. */
    static final int FIRST_PORT = 10_240;
    /** The end of the leased range, exclusive; the dynamic ports of tasks begin here. */
    static final int END_PORT = 20_000;

    static final int BLOCK_SIZE = 64;

    private static final int BLOCK_COUNT = (END_PORT - FIRST_PORT) / BLOCK_SIZE;
    private static final int LEASES_MAX = 8;
    private static final PortReservations OF_PROCESS = new PortReservations();

    /** The sockets that hold the leases, the oldest first. */
    private final Deque<DatagramSocket> leases = new ArrayDeque<>();

    /** Processes begin at different blocks, so that a process rarely leases a block that another has just released. */
    private int nextBlock = (int) SeededEntropy.fromSystem().nextBelow(BLOCK_COUNT);

    private int nextPort;
    private int endPort;

    /** Behaves like the instance of another process. */
    PortReservations() {}

    /** The first of {@code count} consecutive ports, 1 to 63, that are free for TCP and UDP. */
    public static int reserve(int count) throws OperatingFault {
        return OF_PROCESS.next(count);
    }

    /**
     * The first ports of {@code count} pairs: a server listens for its peers on one port, and for requests on the next.
     */
    public static List<Integer> reservePairs(int count) throws OperatingFault {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ports.add(reserve(2));
        }
        return List.copyOf(ports);
    }

    synchronized int next(int count) throws OperatingFault {
        if (count < 1 || count >= BLOCK_SIZE) {
            throw new IllegalArgumentException("count must be 1.." + (BLOCK_SIZE - 1) + ": " + count);
        }
        for (int attempt = 0; attempt <= BLOCK_COUNT; attempt++) {
            for (; nextPort + count <= endPort; nextPort++) {
                if (IntStream.range(nextPort, nextPort + count).allMatch(PortReservations::isFree)) {
                    nextPort += count;
                    return nextPort - count;
                }
            }
            tryLeaseNextBlock();
        }
        throw new OperatingFault(
                "no free port on loopback from " + FIRST_PORT + " to " + (END_PORT - 1) + ": free some, or try again");
    }

    /** Ends all leases. */
    synchronized void release() {
        leases.forEach(DatagramSocket::close);
        leases.clear();
        endPort = nextPort;
    }

    private void tryLeaseNextBlock() {
        int first = FIRST_PORT + nextBlock * BLOCK_SIZE;
        nextBlock = (nextBlock + 1) % BLOCK_COUNT;
        try {
            leases.add(new DatagramSocket(loopback(first)));
        } catch (SocketException leasedByAnother) {
            return;
        }
        nextPort = first + 1;
        endPort = first + BLOCK_SIZE;
        if (leases.size() > LEASES_MAX) {
            leases.remove().close();
        }
    }

    private static boolean isFree(int port) {
        try (ServerSocket stream = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                DatagramSocket packets = new DatagramSocket(loopback(port))) {
            return stream.isBound() && packets.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
