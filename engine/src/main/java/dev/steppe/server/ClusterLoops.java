package dev.steppe.server;

import dev.steppe.api.Cluster;
import dev.steppe.transport.LinkAudit;
import dev.steppe.transport.tcp.TcpLoops;

/** The event loops of an embedded engine that belongs to a cluster. Loaded only after the check of Netty's version. */
final class ClusterLoops implements AutoCloseable {
    private final TcpLoops raft;
    private final TcpLoops forward;
    private final ServerWorld.Network network;
    private boolean isClosed;

    ClusterLoops(String name, Cluster cluster, ServerWorld world) {
        raft = new TcpLoops(name + "-raft", world.clock(), world.entropy().get(), world.haltSwitch());
        forward =
                new TcpLoops(name + "-requests", world.clock(), world.entropy().get(), world.haltSwitch());
        network = new ServerWorld.Network(raft, forward, cluster.credentials(), LinkAudit.NONE);
    }

    ServerWorld.Network network() {
        return network;
    }

    /** Closes the loops; call it after the server that uses them has ended. Idempotent. */
    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            forward.close();
            raft.close();
        }
    }
}
