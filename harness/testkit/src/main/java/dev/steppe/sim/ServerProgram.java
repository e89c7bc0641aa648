package dev.steppe.sim;

import dev.steppe.base.OperatingFault;
import dev.steppe.raft.api.RaftConfig;
import dev.steppe.raft.node.NodeWorld;
import dev.steppe.raft.node.RaftNode;
import dev.steppe.raft.storage.StorageDirectory;
import java.util.List;
import org.agrona.concurrent.Agent;

/** The program that the simulated machines run: a state machine on the production log, and perhaps further agents. */
@FunctionalInterface
public interface ServerProgram {
    /** Starts a process on a machine's disk, clock and network. */
    ServerProcess open(RaftConfig config, StorageDirectory directory, NodeWorld world) throws OperatingFault;

    /** One run of the program on one machine. */
    interface ServerProcess {
        RaftNode<?> node();

        /** All agents, those of the node first. The simulation runs each as if it had a thread of its own. */
        List<Agent> agents();

        /** How many of the first agents may have work now; the others are not woken, which saves their idle turns. */
        default int activeAgentCount() {
            return Integer.MAX_VALUE;
        }

        long stateHash();

        /** The process has died; none of its agents runs again. */
        default void ended() {}
    }
}
