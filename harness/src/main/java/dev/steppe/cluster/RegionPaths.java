package dev.steppe.cluster;

import dev.steppe.base.OperatingFault;
import dev.steppe.server.ServerConfig.RegionLane;
import dev.steppe.server.ServerConfig.ServerLane;
import dev.steppe.transport.tcp.PortReservations;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;

/**
 * Relays the connections between the regions of a {@link Federation}, so that a region can be cut off from the others.
 * Its own servers and clients keep their connections. Owned by the thread that runs it as an agent; {@link #cut} and
 * {@link #join} are thread-safe, and {@link #lanes} may be called until the agent starts.
 */
public final class RegionPaths implements Agent {
    private static final int BUFFER_BYTES = 64 << 10;

    private final Selector selector;
    private final List<Relayed> relayed = new ArrayList<>();
    private final Set<String> cutOff = ConcurrentHashMap.newKeySet();

    /** A relay between no regions yet. */
    public RegionPaths() throws OperatingFault {
        try {
            selector = Selector.open();
        } catch (IOException fault) {
            throw new OperatingFault("the connections between regions cannot be relayed: " + fault.getMessage(), fault);
        }
    }

    /** The addresses at which servers of {@code region} reach those of the others: each leads through a relay. */
    List<RegionLane> lanes(String region, List<RegionLane> actual) throws OperatingFault {
        List<RegionLane> lanes = new ArrayList<>();
        for (RegionLane lane : actual) {
            List<ServerLane> servers = new ArrayList<>();
            for (ServerLane server : lane.servers()) {
                boolean isOwn = lane.region().equals(region);
                servers.add(isOwn ? server : new ServerLane(server.memberId(), listen(region, lane.region(), server)));
            }
            lanes.add(new RegionLane(lane.region(), servers));
        }
        return lanes;
    }

    private String listen(String from, String to, ServerLane server) throws OperatingFault {
        int colon = server.address().lastIndexOf(':');
        int port = Integer.parseInt(server.address().substring(colon + 1));
        try {
            ServerSocketChannel listening = ServerSocketChannel.open();
            listening.configureBlocking(false);
            listening.register(
                    selector,
                    SelectionKey.OP_ACCEPT,
                    new Path(from, to, new InetSocketAddress(InetAddress.getLoopbackAddress(), port)));
            listening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            return PortReservations.HOST + ":" + listening.socket().getLocalPort();
        } catch (IOException fault) {
            throw new OperatingFault(
                    "region " + from + " cannot be connected with " + to + ": " + fault.getMessage(), fault);
        }
    }

    /** Ends the connections of {@code region} with all others, and refuses new ones. */
    public void cut(String region) {
        cutOff.add(region);
    }

    /** Lets {@code region} connect with the others again. */
    public void join(String region) {
        cutOff.remove(region);
    }

    @Override
    public String roleName() {
        return "region-paths";
    }

    @Override
    public int doWork() {
        relayed.removeIf(one -> one.endIf(one.isClosed || !one.near.isOpen() || isCut(one.path)));
        try {
            return selector.selectNow(this::serve);
        } catch (IOException fault) {
            throw new IllegalStateException("the connections between regions are lost", fault);
        }
    }

    private boolean isCut(Path path) {
        return cutOff.contains(path.from) || cutOff.contains(path.to);
    }

    private void serve(SelectionKey key) {
        if (!key.isValid()) {
            return;
        }
        if (key.attachment() instanceof Path path) {
            accept((ServerSocketChannel) key.channel(), path);
        } else if (key.attachment() instanceof Relayed one) {
            one.relay();
        }
    }

    private void accept(ServerSocketChannel listening, Path path) {
        SocketChannel near = null;
        try {
            near = listening.accept();
            if (near == null || isCut(path)) {
                CloseHelper.quietClose(near);
                return;
            }
            near.configureBlocking(false);
            SocketChannel far = SocketChannel.open();
            Relayed one = new Relayed(path, near, far);
            relayed.add(one);
            far.configureBlocking(false);
            far.connect(path.target);
            near.register(selector, 0, one);
            far.register(selector, SelectionKey.OP_CONNECT, one);
        } catch (IOException refused) {
            CloseHelper.quietClose(near); // Whoever connects tries again.
        }
    }

    @Override
    public void onClose() {
        relayed.forEach(one -> one.endIf(true));
        selector.keys().forEach(key -> CloseHelper.quietClose(key.channel()));
        CloseHelper.quietClose(selector);
    }

    /** From the servers of one region to a server of another one. */
    private record Path(String from, String to, InetSocketAddress target) {}

    /** One connection, and its continuation. */
    private final class Relayed {
        private final Path path;
        private final SocketChannel near;
        private final SocketChannel far;
        private final ByteBuffer forth = ByteBuffer.allocate(BUFFER_BYTES);
        private final ByteBuffer back = ByteBuffer.allocate(BUFFER_BYTES);
        private boolean isClosed;

        private Relayed(Path path, SocketChannel near, SocketChannel far) {
            this.path = path;
            this.near = near;
            this.far = far;
        }

        private void relay() {
            try {
                if (!far.isConnected() && !far.finishConnect()) {
                    return;
                }
                boolean isForth = move(near, forth, far);
                boolean isBack = move(far, back, near);
                isClosed = !isForth || !isBack;
                listen(near, forth, back);
                listen(far, back, forth);
            } catch (IOException ended) {
                isClosed = true;
            }
        }

        /** Passes on what there is; false at the end of {@code source}. */
        private boolean move(SocketChannel source, ByteBuffer buffer, SocketChannel target) throws IOException {
            boolean isOpen = source.read(buffer) >= 0;
            buffer.flip();
            target.write(buffer);
            buffer.compact();
            return isOpen;
        }

        private void listen(SocketChannel channel, ByteBuffer read, ByteBuffer written) throws IOException {
            int reads = read.hasRemaining() ? SelectionKey.OP_READ : 0;
            int writes = written.position() > 0 ? SelectionKey.OP_WRITE : 0;
            channel.register(selector, reads | writes, this);
        }

        /** Ends it if {@code isWanted}, and says so. */
        private boolean endIf(boolean isWanted) {
            if (isWanted) {
                CloseHelper.quietClose(near);
                CloseHelper.quietClose(far);
            }
            return isWanted;
        }
    }
}
