package dev.steppe.server;

import dev.steppe.archive.Archive;
import dev.steppe.command.CommandOutcome;
import dev.steppe.leader.FederationTasks;
import dev.steppe.leader.LeaderAgent;
import dev.steppe.leader.node.PendingRegistrations;
import dev.steppe.metrics.ServerMeter;
import dev.steppe.planner.Planner;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.runtime.AgentHost;
import dev.steppe.runtime.FailStop;
import dev.steppe.runtime.Published;
import dev.steppe.runtime.SystemClocks;
import dev.steppe.runtime.ThreadLayout;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.agrona.concurrent.Agent;
import org.jspecify.annotations.Nullable;

/** The parts of one server, wired but not started; {@code agents} in the order of one duty cycle. */
record ServerParts(
        RaftNode<CommandOutcome> raft,
        Published<StateView> published,
        LeaderAgent leader,
        FederationTasks federation,
        PendingRegistrations pendingRegistrations,
        @Nullable ExternalLinks forward,
        @Nullable Archive archive,
        ServerMeter meter,
        LongSupplier requestedSnapshotIndex,
        Supplier<List<Planner>> planners,
        List<Agent> agents) {
    private static final long SNAPSHOT_WAIT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long HAND_OVER_MAX_MS = 5_000;

    /** Lets a requested snapshot finish; a program that runs only briefly would otherwise never get one. */
    void awaitRequestedSnapshot(AgentHost host) {
        long index = requestedSnapshotIndex.getAsLong();
        host.workUntil(
                () -> raft.status().group().snapshotIndex() >= index,
                () -> {},
                new AgentHost.Limit(SystemClocks.nano(), SNAPSHOT_WAIT_NS));
    }

    /** Hands the leadership over, and then works on for {@code linger}; does nothing on a follower. */
    void stepDown(AgentHost host, AgentHost.Limit linger) {
        long term = raft.status().term();
        raft.handOver(host, HAND_OVER_MAX_MS);
        if (raft.status().term() > term) {
            host.workUntil(() -> false, () -> {}, linger);
        }
    }

    /** Closes the links first: a server that is closing takes no requests. */
    void closeLinks() {
        if (forward != null) {
            forward.close();
        }
    }

    /**
     * Closes the files, those of the archive first, as the log holds the lock of the directory. After a fault the
     * archive is not marked as cleanly closed: the next start rebuilds it from snapshot and log.
     */
    void closeFiles(FailStop failStop) {
        try {
            if (archive != null && failStop.isStopped()) {
                archive.abandon();
            } else if (archive != null) {
                archive.close();
            }
        } finally {
            raft.close();
        }
    }

    AgentHost startAgents(ServerConfig config, ServerWorld.@Nullable Network network, FailStop failStop) {
        ServerConfig.Work work = config.work();
        if (work.layout() == ThreadLayout.SHARED && network != null && network.isRaftLoopExclusive()) {
            AgentHost.Carried replication = raft().replicationOn(network.raftLoops());
            return AgentHost.startWith(replication, config.serverName(), work.idle(), failStop, agents());
        }
        return AgentHost.start(config.serverName(), work.layout(), work.idle(), failStop, agents());
    }
}
