package dev.steppe.agent.process;

import dev.steppe.agent.state.NodeClient;
import dev.steppe.agent.state.RegionAccess;
import dev.steppe.agent.state.RemoteRights;
import dev.steppe.agent.state.ServerApiAddresses;
import dev.steppe.agent.variable.VariableCipher;
import dev.steppe.api.DryRun;
import dev.steppe.client.AssignedAllocation;
import dev.steppe.gateway.GatewayMessage;
import dev.steppe.gateway.GatewayMessage.Answer;
import dev.steppe.gateway.GatewayMessage.Ask;
import dev.steppe.model.job.Job;
import dev.steppe.model.job.TaskGroup;
import dev.steppe.model.node.Node;
import dev.steppe.model.placement.AllocationId;
import dev.steppe.raft.api.RaftStatus;
import dev.steppe.state.StateView;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A region of which only a client runs in this process: it knows its own allocations, and no state. Any thread. */
record ClientAccess(
        String region,
        MachineClient machine,
        RemoteRights remoteRights,
        Places places,
        ServerApiAddresses apiAddresses,
        StateView view)
        implements RegionAccess {
    @Override
    public CompletionStage<List<String>> findServers() {
        return apiAddresses.find();
    }

    @Override
    public boolean isServer() {
        return false;
    }

    @Override
    public boolean isReady() {
        return machine.session().isRegistered();
    }

    @Override
    public void onViews(Consumer<StateView> listener) {
        // There are none.
    }

    @Override
    public void request(LongFunction<Ask> request, Consumer<Answer> onResponse) {
        onResponse.accept(new GatewayMessage.Busy(0));
    }

    @Override
    public VariableCipher variables() {
        throw new UnsupportedOperationException("a client has no keys");
    }

    @Override
    public DryRun explain(Job job) {
        throw new UnsupportedOperationException("a client plans nothing");
    }

    @Override
    public List<NodeClient> clients() {
        return List.of(machine);
    }

    @Override
    public @Nullable NodeClient client(String nodeId) {
        return machine.runtime().node().id().equals(nodeId) ? machine : null;
    }

    @Override
    public @Nullable NodeClient clientOf(AllocationId id) {
        return machine.latest(id) == null ? null : machine;
    }

    @Override
    public @Nullable String namespaceOf(AllocationId id) {
        AssignedAllocation allocation = machine.runtime().findAssigned(id);
        return allocation == null ? null : allocation.slot().job().namespace();
    }

    @Override
    public @Nullable Node nodeOf(AllocationId id) {
        return machine.runtime().findAssigned(id) == null
                ? null
                : machine.runtime().node();
    }

    @Override
    public @Nullable TaskGroup groupOf(AllocationId id) {
        AssignedAllocation allocation = machine.runtime().findAssigned(id);
        return allocation == null ? null : allocation.group();
    }

    @Override
    public RaftStatus status() {
        throw new UnsupportedOperationException("a client has no log");
    }
}
