package dev.steppe.sim;

import dev.steppe.raft.node.RaftNode;
import java.util.List;
import org.agrona.concurrent.Agent;

/** The process of a server that only replicates a list. */
record AppendListProcess(RaftNode<Long> node, AppendListMachine machine) implements ServerProgram.ServerProcess {
    @Override
    public List<Agent> agents() {
        return node.agents();
    }

    @Override
    public long stateHash() {
        return machine.stateHash();
    }
}
